package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
final class SimSignalIT {
  @TempDir private Path directory;

  @Test
  void aSignalDuringUnaskedShrinkingLeavesTheCampaignComplete() throws Exception {
    String program =
        """
        void main() throws Exception {
          if (dev.dcore.sim.machines.World.current().simulation().log().isRestricted()) {
            dev.dcore.sim.threads.Carrier.outside(() -> new PrintStream(new FileOutputStream(FileDescriptor.out)).append("is shrinking"));
            while (true) Thread.sleep(1);
          }
          dev.dcore.sim.program.Register.of("stock", 0).read(() -> 1);
        }
        """;
    Path file = Files.writeString(directory.resolve("Shop.java"), program);
    Dcore.Running running = new Dcore(directory).start("sim", "run", file.toString(), "--runs=2");
    try {
      running.awaitOutput("is shrinking");
    } finally {
      running.process().destroy();
    }

    Ended ended = running.await();

    assertEquals(143, ended.exitCode());
    assertTrue(ended.out().contains("main calls read -> 1"), ended.out());
    assertFalse(ended.out().contains("A signal stopped"), ended.out());
  }
}
