package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.say;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What ends the wait for a reply that has stalled.
@SuppressWarnings("AddressSelection") // Names are looked up as programs do it.
final class StalledRepliesTest {
  /// This seed prefers stalls to delays.
  private static final long SEED = 4;

  private static final String ADVICE = "give each read a timeout";

  /// Calls until a reply stalls, and then tries the remedy that its argument names.
  static final class Client {
    void main(String[] remedy) throws Exception {
      while (true) {
        Socket socket = new Socket("server", 80);
        socket.getOutputStream().write(1);
        int _ = socket.getInputStream().read();
        Thread.sleep(100);
        if (socket.getInputStream().available() == 0) {
          say("stalled");
          awaitRest(socket, remedy[0]);
          Thread.sleep(Duration.ofDays(1));
        }
        socket.close();
      }
    }

    private void awaitRest(Socket socket, String remedy) throws InterruptedException {
      Thread.sleep(2_000); // The test may heal meanwhile.
      try (socket) {
        switch (remedy) {
          case "timeout" -> socket.setSoTimeout(1_000);
          case "keepalive" -> socket.setKeepAlive(true);
          case "quick keepalive" -> {
            socket.setKeepAlive(true);
            socket.setOption(SocketContract.option(socket, "TCP_KEEPIDLE"), 10);
          }
          case "write" -> socket.getOutputStream().write(1);
          default -> {}
        }
        say(socket.getInputStream().read());
      } catch (IOException e) {
        say(e.getMessage());
      }
    }
  }

  private static Simulated.Outcome afterStall(String remedy, Trials.Test rest) {
    return Trials.attempt(
        SEED,
        Trials.heavy(FaultKind.REPLY_STALL),
        said -> {
          Simulated.faults(Duration.ofMinutes(20));
          Simulated.machine("server").start(AimedFaultsTest.Server.class).awaitPort(80);
          Simulated.machine("client").start(Client.class, remedy);
          Simulated.await("no stall", Duration.ofMinutes(1), () -> said.contains("stalled"));
          said.clear();
          rest.run(said);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "write, true, 3, Connection reset",
    "write, false, 930, Connection timed out",
    "keepalive, true, 7201, Connection reset",
    "quick keepalive, false, 690, Connection timed out"
  })
  void aReaderRecoversAsOnLinux(String remedy, boolean heals, int seconds, String error) {
    Trials.assertPassed(
        afterStall(
            remedy,
            said -> {
              if (heals) {
                Simulated.heal();
              }
              Thread.sleep(Duration.ofSeconds(seconds));
              assertEquals(List.of(error), said);
            }));
  }

  @Test
  void aFailureNamesTheRemedyOnlyIfTheClientHasNotGivenUp() {
    Trials.Test fails =
        _ -> {
          Simulated.heal();
          Thread.sleep(30_000);
          fail("out of date");
        };

    String details = afterStall("none", fails).details();
    assertTrue(details.contains("from client to server:80 is still open 30 s after"), details);
    assertTrue(details.contains(ADVICE), details);
    assertFalse(afterStall("timeout", fails).details().contains(ADVICE));
  }
}
