package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.shrink.Shrink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// What a hang, a power loss and a check of determinism show of processes.
final class EvidenceTest {
  static final class Hangs {
    static void main() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  static final class Emits {
    static void main(String... words) throws IOException {
      switch (words[0]) {
        case "prints" -> IO.println(words[1]);
        case "writes" -> Files.writeString(Files.createTempFile("order", ""), words[1]);
        default -> {
          try (var _ = new ServerSocket(7000);
              var socket = new Socket(InetAddress.getLoopbackAddress(), 7000)) {
            socket.getOutputStream().write(words[1].getBytes(StandardCharsets.UTF_8));
          }
        }
      }
    }
  }

  @Test
  void hangShowsWhereEachMachineWaits() {
    List<Simulated.Program> waits =
        List.of(
            () -> Simulated.machine("a").awaitPort(80),
            () -> Simulated.machine("a").awaitExit(),
            () -> new CompletableFuture<>().get(5, TimeUnit.SECONDS),
            () -> new CountDownLatch(1).await());
    for (Simulated.Program wait : waits) {
      Simulated.Outcome end =
          Trials.calmly(
              _ -> {
                Simulated.machine("a").start(Hangs.class);
                Simulated.machine("b").start(Hangs.class);
                wait.run();
              });

      String stack = ": \"main\" waits\n.*Hangs.main.*";
      assertTrue(end.details().matches("(?s).*\na" + stack + "\nb" + stack), end.details());
    }
  }

  static final class Exits {
    static void main() {
      System.exit(1);
    }
  }

  @Test
  void aFailureThatIsNoHangShowsNoIdleThreads() {
    Simulated.Outcome end =
        Trials.calmly(
            _ -> {
              Simulated.machine("a").start(Hangs.class);
              Simulated.machine("b").start(Exits.class).awaitExit();
            });

    assertTrue(end.why().startsWith("b fails repeatedly"), end.why());
    assertEquals("", end.details());
  }

  static final class HangsWithLocks {
    static void main() throws InterruptedException {
      ReentrantLock lock = new ReentrantLock();
      List<Integer> monitor = Collections.synchronizedList(new ArrayList<>());
      lock.lock();
      synchronized (monitor) {
        Thread.ofPlatform().name("locker").start(lock::lock);
        Thread.ofPlatform().name("writer").start(() -> monitor.add(1));
        Hangs.main();
      }
    }
  }

  @Test
  void anExpiredAwaitShowsWhoHoldsTheLocks() {
    Simulated.Outcome end =
        Trials.calmly(
            _ -> {
              Simulated.machine("a").start(HangsWithLocks.class);
              Simulated.await(
                  "no time passes", Duration.ofDays(1_000_000), () -> Simulated.nanos() > 1e8);
              Simulated.await("a never ends", Duration.ofMillis(9_200), () -> false);
            });

    assertTrue(end.why().startsWith("a never ends (EvidenceTest.java:"), end.why());
    assertEquals(9.7, end.nanos() / 1e9, 0.01);
    for (String thread : List.of("locker", "writer")) {
      assertTrue(
          end.details().contains(thread + "\" waits for a lock that \"main\" holds\n"),
          end.details());
    }
  }

  static final class Counts {
    private static final class Counter {
      final AtomicInteger value = new AtomicInteger();

      void add() {
        value.incrementAndGet();
      }
    }

    static void main() {
      for (int i = 0; i < 1_000; i++) {
        new Counter().add();
      }
    }
  }

  @Test
  void aPreemptionNamesTheCallingClassToo() {
    Trials.Test fails =
        _ -> {
          Simulated.heal();
          Simulated.machine("a").start(Counts.class).awaitExit();
          throw new AssertionError("only a failure shows preemptions");
        };
    String lines =
        LongStream.rangeClosed(1, 8)
            .mapToObj(seed -> Trials.attempt(seed, FaultChoice.DRAWN, fails).lately())
            .toList()
            .toString();

    assertTrue(
        lines.matches(".* at EvidenceTest.java:\\d+ \\(from EvidenceTest.java:\\d+\\) for .*"),
        lines);
  }

  static final class SyncsTooLittle {
    static void main() throws IOException {
      Path data = Files.createDirectory(Path.of("/stock"));
      Files.writeString(data.resolve("log"), "12345678");
      Files.writeString(
          data.resolve("new"), "synced", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
      Files.move(data.resolve("new"), data.resolve("current"));
    }
  }

  private static SimulatedMachine afterPowerLoss() throws InterruptedException {
    Simulated.heal();
    SimulatedMachine machine = Simulated.machine("a").start(SyncsTooLittle.class);
    machine.awaitExit();
    machine.losePower();
    return machine;
  }

  /// What the test finds on the disk, in the words that the run should have for it.
  private static List<String> losses(SimulatedMachine machine) throws IOException {
    List<String> losses = new ArrayList<>();
    try {
      var _ = machine.read("/stock/current");
    } catch (NoSuchFileException _) {
      losses.add("a loses the unsynced rename of /stock/new to /stock/current");
    }
    String log = new String(machine.read("/stock/log"), StandardCharsets.UTF_8);
    if (!log.equals("12345678")) {
      String how =
          log.isEmpty() ? "has 0 bytes instead of 8" : "first differs at offset " + log.indexOf(0);
      losses.add("a loses unsynced data: /stock/log " + how);
    }
    return losses;
  }

  @Test
  void aPowerLossNamesExactlyWhatItHasUndone() {
    List<String> all = new ArrayList<>();
    for (long seed = 1; seed <= 20; seed++) {
      List<String> found = new ArrayList<>();
      Simulated.Outcome end =
          Trials.attempt(seed, FaultChoice.DRAWN, _ -> found.addAll(losses(afterPowerLoss())));

      Trials.assertPassed(end);
      assertEquals(
          found,
          end.lately().stream()
              .filter(line -> line.contains("unsynced"))
              .map(line -> line.replaceFirst(" *\\S+ ", ""))
              .toList());
      all.addAll(found);
    }
    List.of("rename", "instead of", "offset")
        .forEach(kind -> assertTrue(all.toString().contains(kind), kind));
  }

  static final class RenamesUnsynced {
    static void main() throws IOException {
      Path file =
          Files.writeString(
              Path.of("/new"), "synced", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
      Files.move(Files.writeString(file, "more", StandardOpenOption.APPEND), Path.of("/current"));
    }
  }

  @Test
  void lostDataHasBothNamesOfARenamedFile() {
    List<String> lines = new ArrayList<>();
    for (long seed = 1; seed <= 20; seed++) {
      lines.addAll(
          Trials.attempt(
                  seed,
                  FaultChoice.DRAWN,
                  _ -> {
                    Simulated.heal();
                    Simulated.machine("a").start(RenamesUnsynced.class).awaitExit();
                    Simulated.machine("a").losePower();
                  })
              .lately());
    }

    assertTrue(
        lines.toString().contains("loses unsynced data: /new (renamed to /current) "),
        lines::toString);
  }

  @Test
  void aShrunkRunNamesTheFileInPlaceOfTheDraws() {
    Simulated.Program main = () -> assertTrue(afterPowerLoss().read("/stock/log").length > 0);
    Attempt smallest = null;
    for (long next = 1; smallest == null && next <= 20; next++) {
      long seed = next;
      Attempt.Run run =
          (choices, watch) ->
              Simulated.attempt(new Trial(seed, 0, FaultChoice.DRAWN, choices, watch), main).why();
      smallest = Shrink.of(run, 1, () -> 0, _ -> {});
    }

    assertNotNull(smallest);
    assertEquals(
        List.of("a loses unsynced data: /stock/log has 0 bytes instead of 8"),
        smallest.story().stream().map(Attempt.Happened::words).toList());
  }

  private static final class WarnsOnce {
    static {
      System.err.println("this library is deprecated");
    }

    static void use() {
      System.err.println("used");
    }
  }

  static final class UsesLibrary {
    static void main() {
      Simulated.shared("library", Runnable.class).run();
    }
  }

  @Test
  void verifyIgnoresOutputThatBelongsToTheJvm() {
    Simulated.Program main =
        () -> {
          Simulated.heal();
          Simulated.share("library", (Runnable) () -> WarnsOnce.use());
          Simulated.machine("shop").start(UsesLibrary.class).awaitExit();
        };

    assertEquals(
        "", Simulated.verify(() -> new Trial(1, 0, FaultChoice.DRAWN, _ -> {}), () -> main));
  }

  @Test
  void verifyComparesContents() {
    for (String verb : List.of("prints", "writes", "sends")) {
      AtomicInteger runs = new AtomicInteger();
      Simulated.Program main =
          () -> {
            Simulated.heal();
            Simulated.machine("shop")
                .start(Emits.class, verb, "order " + runs.incrementAndGet())
                .awaitExit();
          };

      String difference =
          Simulated.verify(() -> new Trial(1, 0, FaultChoice.DRAWN, _ -> {}), () -> main);

      assertTrue(
          difference.matches(".*shop " + verb + " \"order 1\".*\"order 2\".*"),
          verb + ": " + difference);
    }
  }
}
