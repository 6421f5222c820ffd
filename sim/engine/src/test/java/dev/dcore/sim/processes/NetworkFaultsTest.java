package dev.dcore.sim.processes;

import static dev.dcore.sim.chaos.FaultKind.CONNECTION_RESET;
import static dev.dcore.sim.chaos.FaultKind.DNS_FAILURE;
import static dev.dcore.sim.chaos.FaultKind.IDLE_DROP;
import static dev.dcore.sim.chaos.FaultKind.SLOW_DNS;
import static dev.dcore.sim.processes.Trials.say;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import dev.dcore.sim.runtime.Preemption;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/// Faults of connections and name lookups, drawn or chosen, and the options that cure them.
@SuppressWarnings("AddressSelection") // Names are looked up as programs do it.
final class NetworkFaultsTest {
  /// Replies to each byte with the number of bytes so far.
  static final class Counter {
    private int count;

    void main() throws IOException {
      ServerSocket server = new ServerSocket(80);
      while (true) {
        Socket socket = server.accept();
        Thread.ofPlatform().start(() -> serve(socket));
      }
    }

    private void serve(Socket socket) {
      try (socket) {
        while (socket.getInputStream().read() >= 0) {
          socket.getOutputStream().write(++count);
        }
      } catch (IOException e) {
        IO.println(e);
      }
    }
  }

  /// Says the result of each step, and how many seconds it took.
  static final class Client {
    private Socket socket;

    void main(String[] steps) throws Exception {
      for (String step : steps) {
        switch (step) {
          case "connect" -> socket = new Socket("server", 80);
          case "rest" -> Thread.sleep(5_000);
          case "call" -> say(timed(() -> call(socket)));
          case "listen" -> say(timed(this::listen));
          case "lookup" -> say(timed(() -> InetAddress.getByName("server").getHostAddress()));
          default -> say(timed(() -> query(step)));
        }
      }
    }

    private int listen() throws IOException {
      socket.setKeepAlive(true);
      socket.setOption(SocketContract.option(socket, "TCP_KEEPIDLE"), 10);
      socket.setOption(SocketContract.option(socket, "TCP_KEEPINTERVAL"), 5);
      socket.setOption(SocketContract.option(socket, "TCP_KEEPCOUNT"), 3);
      return socket.getInputStream().read();
    }

    private static String query(String name) throws IOException {
      String text = "id\1\0\0\1\0\0\0\0\0\0" + (char) name.length() + name + "\0\0\1\0\1";
      byte[] reply = new byte[text.length() + 16];
      try (DatagramSocket udp = new DatagramSocket()) {
        for (int length : List.of(3, 15, text.length())) { // The truncated ones get no answer.
          udp.send(
              new DatagramPacket(
                  text.getBytes(ISO_8859_1), length, InetAddress.getLoopbackAddress(), 53));
        }
        udp.receive(new DatagramPacket(reply, reply.length));
      }
      return reply[7] == 1 ? "host " + reply[reply.length - 1] : "error " + (reply[3] & 15);
    }
  }

  private static int call(Socket socket) throws IOException {
    socket.getOutputStream().write(1);
    return socket.getInputStream().read();
  }

  private static String timed(Callable<?> step) throws Exception {
    long begin = Simulated.nanos();
    Object result;
    try {
      result = step.call();
    } catch (IOException e) {
      result = e.getMessage();
    }
    return result + " after " + Math.round((Simulated.nanos() - begin) / 1e9);
  }

  private static SimulatedMachine server() throws InterruptedException {
    Simulated.preempt(Preemption.NONE);
    Simulated.heal();
    return Simulated.machine("server").start(Counter.class).awaitPort(80);
  }

  private static SimulatedMachine client(String... steps) {
    return Simulated.machine("client").start(Client.class, steps);
  }

  private static List<FaultKind> kinds(Simulated.Outcome end) {
    Trials.assertPassed(end);
    return end.faults().keySet().stream().filter(kind -> end.faults().get(kind) > 0).toList();
  }

  /// Only that kind strikes, it appears in the story, and the run repeats.
  private static void under(FaultKind kind, String words, Trials.Test test) {
    Simulated.Outcome end = Trials.attempt(1, Trials.heavy(kind), test);
    assertEquals(List.of(kind), kinds(end));
    assertTrue(end.lately().toString().contains(words), end.lately()::toString);
    assertEquals(end, Trials.attempt(1, Trials.heavy(kind), test));
  }

  @Test
  void aResetIsAimedBetweenARequestAndItsReply() {
    under(
        CONNECTION_RESET,
        "from main to server:80 is reset between a request and its reply",
        _ -> {
          server();
          Simulated.faults(ofSeconds(10));
          int replies = 0;
          try (Socket socket = new Socket("server", 80)) {
            while (replies < 20) {
              replies = call(socket);
            }
          } catch (SocketException _) {
            Simulated.heal();
          }
          assertEquals(replies + 2, call(new Socket("server", 80)));
        });
  }

  @Test
  void aResetStrikesAConnectionAtRest() {
    under(
        CONNECTION_RESET,
        "from client to server:80 is reset",
        said -> {
          server();
          Simulated.faults(ofSeconds(10));
          client("connect", "rest", "call", "call").awaitExit();
          assertEquals(List.of("Connection reset by peer after 0", "Broken pipe after 0"), said);
        });
  }

  @Test
  void aDroppedConnectionIsSilentUntilKeepaliveFailsOrTheFaultsEnd() {
    under(
        IDLE_DROP,
        "is idle, and is dropped silently",
        said -> {
          server();
          Socket own = new Socket("server", 80);
          Simulated.faults(ofSeconds(60));
          client("connect", "listen", "connect", "rest", "call").awaitExit();
          assertEquals(List.of("Connection timed out after 25", "Connection reset after 31"), said);
          assertEquals(1, call(own));
        });
  }

  @Test
  void keepaliveSparesAPausedPeerAndFindsARebootedOne() {
    Trials.passes(
        said -> {
          SimulatedMachine server = server();
          server.pause(ofSeconds(200));
          SimulatedMachine client = client("connect", "listen");
          Thread.sleep(105_000);
          server.losePower();
          server.start(Counter.class);
          client.awaitExit();
          assertEquals(List.of("Connection reset after 110"), said);
        });
  }

  @Test
  void lookupsFailUnlessTheNameIsCached() {
    under(
        DNS_FAILURE,
        "client cannot look up names",
        said -> {
          server();
          SimulatedMachine client = client("connect", "rest", "lookup", "server");
          Thread.sleep(1_000);
          Simulated.faults(ofSeconds(60));
          client.awaitExit();
          client("lookup").awaitExit();
          Simulated.heal();
          client("lookup").awaitExit();
          String failure = "server: Temporary failure in name resolution after 0";
          assertEquals(
              List.of("10.0.0.2 after 0", "error 2 after 0", failure, "10.0.0.2 after 0"), said);
        });
  }

  @Test
  void lookupsAreSlow() {
    under(
        SLOW_DNS,
        "s per name lookup",
        said -> {
          server();
          Simulated.faults(ofSeconds(60));
          client("lookup", "rest", "server").awaitExit();
          assertTrue(
              String.join(",", said).matches("10.0.0.2 after [1-9]0?,host 2 after [1-9]0?"),
              said::toString);
        });
  }

  @Test
  void aResolverOfItsOwnFindsALaterMachine() {
    Trials.passes(
        said -> {
          Simulated.preempt(Preemption.NONE);
          SimulatedMachine client = client("later", "rest", "LATER");
          Thread.sleep(1_000);
          Simulated.machine("later");
          client.awaitExit();
          assertEquals(List.of("error 3 after 0", "host 3 after 0"), said);
        });
  }

  @Test
  void theyStrikeByDefaultButNotUnderAListOfOtherKinds() {
    Trials.Test test =
        _ -> {
          server();
          Simulated.faults(ofSeconds(60));
          client("connect", "rest", "call", "rest", "call", "rest", "listen");
          Thread.sleep(60_000);
        };
    Set<FaultKind> missing = EnumSet.range(CONNECTION_RESET, SLOW_DNS);
    for (int seed = 1; seed <= 100 && !missing.isEmpty(); seed++) {
      kinds(Trials.attempt(seed, FaultChoice.DRAWN, test)).forEach(missing::remove);
    }

    assertEquals(Set.of(), missing);
    assertEquals(
        List.of(FaultKind.PAUSE), kinds(Trials.attempt(1, Trials.heavy(FaultKind.PAUSE), test)));
  }

  @Test
  void aTestChoosesAResetOrALostReply() {
    Trials.passes(
        _ -> {
          SimulatedMachine server = server();
          server.loseNextReply();
          assertThrows(SocketException.class, () -> call(new Socket("server", 80)));
          Socket socket = new Socket("server", 80);
          assertEquals(2, call(socket));
          server.resetConnections();
          assertThrows(SocketException.class, () -> call(socket));
          assertEquals(3, call(new Socket("server", 80)));
          server.loseNextReply();
          server.loseNextReply();
          assertThrows(SocketException.class, () -> call(new Socket("server", 80)));
          assertThrows(SocketException.class, () -> call(new Socket("server", 80)));
          assertEquals(6, call(new Socket("server", 80)));
        });
  }

  @Test
  void aChosenPauseOutlastsRandomOnesUntilItsTimeOrHeal() {
    under(
        FaultKind.PAUSE,
        "server is paused for 100.0 s",
        _ -> {
          SimulatedMachine server = server();
          Simulated.faults(ofSeconds(30));
          Thread.sleep(1_000);
          server.pause(ofSeconds(100));
          server.pause(ofSeconds(50));
          assertEquals("1 after 100", timed(() -> call(new Socket("server", 80))));
          server.pause(ofSeconds(100));
          Simulated.heal();
          assertEquals("2 after 0", timed(() -> call(new Socket("server", 80))));
          assertThrows(IllegalArgumentException.class, () -> server.pause(Duration.ZERO));
        });
  }

  @Test
  void aChosenPartitionOutlastsRandomFaultsAndSparesTheTest() {
    Trials.passes(
        said -> {
          SimulatedMachine server = server();
          SimulatedMachine client = client("connect", "rest", "call");
          Thread.sleep(1_000);
          client.partitionFrom(server, ofSeconds(20));
          Simulated.faults(ofSeconds(1));
          assertEquals(1, call(new Socket("server", 80)));
          client.awaitExit();
          assertEquals(List.of("2 after 25"), said); // The first retransmission after its end.
          assertThrows(
              IllegalArgumentException.class, () -> server.partitionFrom(server, ofSeconds(1)));
        });
  }
}
