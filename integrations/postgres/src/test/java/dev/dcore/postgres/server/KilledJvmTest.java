package dev.dcore.postgres.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class KilledJvmTest {
  /// Has one backend that waits for its turn, and one that computes forever.
  static final class Victim {
    public static void main(String[] arguments) throws Exception {
      Cluster cluster = Cluster.of(null, List.of(), Instant.now());
      cluster.restart(Instant.now());
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
      var _ = cluster.connect(new Backend.Identity(Backend.PID_BASE + 1, 1, address, address));
      Backend busy =
          cluster.connect(new Backend.Identity(Backend.PID_BASE + 2, 2, address, address));
      String input =
          "\0\0\0\23\0\3\0\0user\0test\0\0" + "Q\0\0\0\46do $$ begin loop end loop; end $$\0";
      System.out.println(Templates.ofJvm().workspace.resolve(""));
      var _ =
          busy.run(new Backend.Turn(Instant.now(), 1, 0, input.getBytes(UTF_8), 0, false, false));
      Thread.sleep(Patience.PATIENCE);
    }
  }

  @Test
  void noProcessAndNoFileIsLeft() throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Victim.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Path directory;
    List<ProcessHandle> started;
    try {
      directory = Path.of(jvm.inputReader(UTF_8).readLine());
      started = jvm.descendants().toList();
      assertTrue(
          PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)).endsWith("---"));
      assertTrue(started.size() >= 4, started::toString);
    } finally {
      jvm.destroyForcibly();
    }
    Instant deadline = Instant.now().plus(Patience.PATIENCE);
    // A zombie has no command. In a container, nothing may reap it.
    while (started.stream().anyMatch(KilledJvmTest::runs)) {
      assertTrue(Instant.now().isBefore(deadline), "processes are left");
      Thread.sleep(20);
    }
    assertFalse(Files.exists(directory));
  }

  private static boolean runs(ProcessHandle process) {
    try {
      return process.isAlive()
          && Files.readAllBytes(Path.of("/proc/" + process.pid() + "/cmdline")).length > 0;
    } catch (IOException _) {
      return false;
    }
  }
}
