import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.net.*;
import java.nio.file.*;
import java.time.Duration;

/// Simulates a server that counts without syncing its file, and prints the first failure.
class LostWrite {
  static class Counter {
    public static void main(String[] arguments) throws IOException {
      Path file = Path.of("count");
      ServerSocket server = new ServerSocket(80);
      while (true) {
        try (Socket client = server.accept()) {
          Files.writeString(file, "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
          client.getOutputStream().write((int) Files.size(file));
        } catch (IOException _) {
          // Normal under faults.
        }
      }
    }
  }

  static void count() throws Exception {
    Simulated.machine("counter").start(Counter.class);
    Simulated.faults(Duration.ofSeconds(30));
    int last = 0;
    for (int i = 0; i < 30; i++) {
      Thread.sleep(1_000);
      try (Socket socket = new Socket("counter", 80)) {
        socket.setSoTimeout(1_000);
        int count = socket.getInputStream().read();
        assert count < 0 || count > last : "an acknowledged write is lost";
        last = Math.max(last, count);
      } catch (IOException _) {
        // Normal under faults.
      }
    }
  }

  public static void main(String[] arguments) {
    try {
      for (long seed = 1; seed <= 100; seed++) {
        Simulated.run(seed, LostWrite::count);
      }
    } catch (AssertionError failure) {
      IO.println(failure.getMessage());
    }
  }
}
