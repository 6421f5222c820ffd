package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// What a hang and a check of determinism show of processes.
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
