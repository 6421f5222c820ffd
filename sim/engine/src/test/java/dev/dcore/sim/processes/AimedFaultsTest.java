package dev.dcore.sim.processes;

import static dev.dcore.sim.chaos.FaultKind.CONNECTION_RESET;
import static dev.dcore.sim.chaos.FaultKind.CRASH;
import static dev.dcore.sim.chaos.FaultKind.DISK_FULL;
import static dev.dcore.sim.chaos.FaultKind.REPLY_STALL;
import static dev.dcore.sim.processes.Trials.say;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.service.Trial;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Faults that are aimed at the steps of a program whose protocol the simulator does not know.
@SuppressWarnings("AddressSelection") // Names are looked up as programs do it.
final class AimedFaultsTest {
  /// Syncs each request, and replies with two writes.
  static final class Server {
    void main() throws IOException {
      ServerSocket server = new ServerSocket(80);
      while (true) {
        Socket socket = server.accept();
        Thread.ofPlatform().start(() -> serve(socket));
      }
    }

    private void serve(Socket socket) {
      try (socket) {
        int request = socket.getInputStream().read();
        if (request > 0) {
          try (var log = new FileOutputStream("/log", true)) {
            log.write(request);
            log.getFD().sync();
          }
          say("applied");
          socket.getOutputStream().write(1);
          socket.getOutputStream().write(2);
        }
      } catch (IOException e) {
        IO.println(e);
      }
    }
  }

  static final class Client {
    void main() throws InterruptedException {
      say("started");
      call();
      while (true) {
        Thread.sleep(500);
        call();
      }
    }

    static void call() {
      say("calling");
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress("server", 80), 400);
        socket.setSoTimeout(400);
        socket.getOutputStream().write(1);
        say("head " + socket.getInputStream().read());
        say("body " + socket.getInputStream().read());
      } catch (IOException e) {
        say(e.getMessage());
      }
    }
  }

  /// Sends each request again at once, as after an error.
  static final class RetryingClient {
    void main() throws InterruptedException {
      while (true) {
        for (int attempt = 0; attempt < 2; attempt++) {
          Client.call();
        }
        Thread.sleep(1_000);
      }
    }
  }

  /// Polls often, and now and then does a job of four steps. An error ends the job.
  static final class Worker {
    void main() throws InterruptedException {
      for (int round = 0; ; round++) {
        try {
          for (String step : round % 4 == 0 ? STEPS : STEPS.subList(0, 1)) {
            send(step);
          }
        } catch (IOException e) {
          IO.println(e);
        }
        Thread.sleep(400);
      }
    }

    private static void send(String command) throws IOException {
      try (Socket socket = new Socket("echo", 80)) {
        socket.setSoTimeout(2_000);
        socket.getOutputStream().write((command + "\n").getBytes(US_ASCII));
        var _ = socket.getInputStream().read();
      }
    }
  }

  static final class Echo {
    void main() throws IOException {
      ServerSocket server = new ServerSocket(80);
      while (true) {
        try (Socket socket = server.accept()) {
          socket.setSoTimeout(400);
          socket.getOutputStream().write(socket.getInputStream().readNBytes(5));
        } catch (IOException e) {
          IO.println(e);
        }
      }
    }
  }

  private static final List<String> STEPS = List.of("POLL", "LOCK", "LOAD", "SAVE", "FREE");

  /// @param said what the processes have said, with `FAULT` at each fault
  /// @param aimed the surprises that are aimed faults
  private record Run(List<String> said, List<Fault> faults, List<String> aimed) {
    boolean has(String regex) {
      return faults.stream().map(Fault::words).anyMatch(Pattern.compile(regex).asPredicate());
    }
  }

  /// Seeds 1 to 40, with the default faults.
  private static List<Run> runs;

  @BeforeAll
  static void campaign() {
    runs = LongStream.rangeClosed(1, 40).mapToObj(seed -> run(seed, FaultChoice.DRAWN)).toList();
  }

  private static Run run(long seed, FaultChoice faults) {
    return run(seed, faults, RunChoices.withSurprises(), AimedFaultsTest::startClient);
  }

  private static void startClient() throws InterruptedException {
    Simulated.machine("client").start(Client.class);
    Thread.sleep(20_000);
  }

  private static Run run(
      long seed, FaultChoice faults, RunChoices choices, Simulated.Program workload) {
    Run run = new Run(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    Observer observer =
        new Observer() {
          @Override
          public void struck(Fault fault) {
            run.said.add("FAULT");
            run.faults.add(fault);
          }
        };
    var trial =
        new Trial(
            seed, 0, faults, choices, it -> it.observe(Observer.both(it.observer(), observer)));
    Trials.assertPassed(
        Simulated.attempt(
            trial,
            () -> {
              Simulated.share("said", (Consumer<String>) run.said::add);
              Simulated.preempt(Preemption.NONE);
              Simulated.heal();
              Simulated.machine("server").start(Server.class).awaitPort(80);
              Simulated.faults(Duration.ofSeconds(25));
              workload.run();
              Simulated.heal();
              say("healed");
              Thread.sleep(12_000); // A slow lookup may still be in progress.
            }));
    choices.drawn().stream()
        .map(RunChoices.Drawn::name)
        .filter(name -> name.matches("chaos/aim/[^/]+/[^/]+"))
        .forEach(run.aimed::add);
    return run;
  }

  /// Each fault is taken from a run with many others, and replayed alone, as shrinking does.
  @ParameterizedTest
  @CsvSource({
    "lost-request, as client, calling; FAULT; Connection reset; calling",
    "lost-reply, after client, applied; FAULT; Connection reset",
    "late-request, as client, calling; FAULT; Read timed out",
    "late-reply, after client, applied; FAULT; Read timed out",
    "stalled-reply, after client, applied; FAULT; head 1; Read timed out",
    "crash-before, before client, calling; FAULT; started",
    "crash-after, after client, applied; FAULT; started",
    "crash-after, after server syncs log at AimedFaultsTest.java, calling; FAULT",
    "server-crash-halfway, during the reply, applied; FAULT; head 1; body -1",
    "server-crash-after, after the reply, body 2; calling",
    "pause-after, after client, applied; FAULT; head 1; body 2",
    "failed-sync, as server syncs, calling; FAULT"
  })
  void aFaultStrikesAtItsMomentWithoutTheOthers(String fault, String words, String expected) {
    Run alone =
        runs.stream()
            .flatMap(run -> run.aimed.stream())
            .filter(name -> name.contains("/" + fault))
            .distinct()
            .map(
                name ->
                    run(
                        2,
                        FaultChoice.DRAWN,
                        RunChoices.atMost(List.of(name)),
                        AimedFaultsTest::startClient))
            .filter(run -> run.has("^" + words))
            .findFirst()
            .orElseThrow();

    assertEquals(1, alone.faults.size());
    alone.said.remove("healed"); // A pause may last until then.
    assertTrue(String.join("; ", alone.said).contains(expected), alone.said::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "late-request | (\\w) client sends 0x01.*\\s.* \\1 fault: .*retransmits.*; this hits 0x01 to server:80",
        "pause-before | (\\w) client is about to send 0x01.*\\s.* \\1 fault: before client sends",
        "failed-sync | server fails to sync /log",
        "server-crash-halfway | gets only 1 of the 2 bytes of 0x0102, and then the end of the stream"
      })
  void aFailureShowsWhatAFaultDidToItsRequest(String fault, String expected) {
    String rows =
        runs.stream()
            .flatMap(run -> run.aimed.stream())
            .filter(each -> each.contains("/" + fault))
            .distinct()
            .map(AimedFaultsTest::explain)
            .filter(each -> each.contains("fault:"))
            .findFirst()
            .orElseThrow();

    assertTrue(Pattern.compile(expected).matcher(rows).find(), rows);
  }

  /// Returns the rows of a failing run that has only this fault. A disk draws its errors itself.
  private static String explain(String name) {
    List<String> surprises = new ArrayList<>(List.of(name));
    LongStream.range(1, 200).forEach(n -> surprises.add("world/server/disk/operation-fails#" + n));
    Simulated.Outcome failed =
        Simulated.attempt(
            new Trial(2, 0, FaultChoice.DRAWN, RunChoices.atMost(surprises), Tracer::attach),
            () -> {
              Simulated.share("said", (Consumer<String>) _ -> {});
              Simulated.heal();
              Simulated.machine("server").start(Server.class).awaitPort(80);
              Simulated.faults(Duration.ofSeconds(25));
              startClient();
              throw new AssertionError("the end");
            });

    return String.join("\n", failed.lately());
  }

  @Test
  void aPlaceThatIsReachedOnceIsStruckInManySeeds() {
    List<String> firstReplyLost = List.of("started", "calling", "applied", "FAULT");
    long seeds =
        runs.stream()
            .filter(run -> Collections.indexOfSubList(run.said, firstReplyLost) == 0)
            .filter(run -> run.faults.getFirst().words().startsWith("after client"))
            .count();
    assertTrue(seeds >= 8, seeds + " of 40");
  }

  @Test
  void theRetryAfterALostReplyUsuallySucceeds() {
    Simulated.Program retries =
        () -> {
          Simulated.machine("client").start(RetryingClient.class);
          Thread.sleep(900);
        };
    String lostReply = "calling; applied; FAULT; Connection reset; calling";

    List<String> stories =
        LongStream.rangeClosed(1, 200)
            .mapToObj(seed -> run(seed, FaultChoice.DRAWN, RunChoices.plain(), retries))
            .map(run -> String.join("; ", run.said))
            .filter(story -> story.startsWith(lostReply))
            .toList();

    long succeeded =
        stories.stream()
            .filter(story -> story.startsWith(lostReply + "; applied; head 1; body 2"))
            .count();
    assertTrue(3 * succeeded > 2L * stories.size(), succeeded + " of " + stories.size());
  }

  @Test
  void lateAndColdPlacesGetTheirShareOfFaultsThatHoldTheProgramUp() {
    Simulated.Program jobs =
        () -> {
          Simulated.machine("echo").start(Echo.class);
          Thread.sleep(100);
          Simulated.machine("worker").start(Worker.class);
          Thread.sleep(15_000);
        };
    List<Run> campaign =
        LongStream.rangeClosed(1, 160)
            .mapToObj(seed -> run(seed, FaultChoice.DRAWN, RunChoices.plain(), jobs))
            .toList();

    for (String fault : List.of("is paused", "is killed", "is delayed", "stalls")) {
      List<Long> seedsByStep =
          STEPS.stream()
              .map(step -> campaign.stream().filter(run -> run.has(step + ".*" + fault)).count())
              .toList();
      assertTrue(
          4 * Collections.min(seedsByStep) > Collections.max(seedsByStep), fault + seedsByStep);
    }
  }

  @Test
  void everyFourthSeedHasOnlyRandomFaults() {
    for (int i = 0; i < runs.size(); i += 4) {
      assertEquals(List.of(), runs.get(i).aimed);
    }
  }

  @Test
  void aSeedAloneRepeatsItsRun() {
    assertEquals(runs.get(6), run(7, FaultChoice.DRAWN));
  }

  @Test
  void everythingHeals() {
    for (Run run : runs) {
      assertTrue(run.said.lastIndexOf("FAULT") < run.said.indexOf("healed"));
      assertTrue(run.said.lastIndexOf("body 2") > run.said.indexOf("healed"));
    }
  }

  @Test
  void onlyTheChosenKindsStrike() {
    for (var kind : List.of(CRASH, CONNECTION_RESET, REPLY_STALL)) {
      Run run = run(2, Trials.heavy(kind));
      assertFalse(run.aimed.isEmpty(), kind::toString);
      assertTrue(
          run.faults.stream()
              .allMatch(it -> it.kind().replace(' ', '_').equalsIgnoreCase(kind.name())));
    }
    assertEquals(List.of(), run(2, new FaultChoice(List.of(), FaultChoice.Strength.NONE)).faults);
  }

  @Test
  void theRepliesToTheTestNeverStall() {
    Simulated.Program calls = () -> LongStream.range(0, 30).forEach(_ -> Client.call());
    assertEquals(List.of(), run(3, Trials.heavy(REPLY_STALL), RunChoices.plain(), calls).faults);
  }

  @Test
  void aFullDiskIsShownOnlyOnAMachineThatUsesItsDisk() {
    Run run = run(1, Trials.heavy(DISK_FULL));
    assertTrue(run.has("server has a full disk"));
    assertFalse(run.has("client has a full disk"));
  }
}
