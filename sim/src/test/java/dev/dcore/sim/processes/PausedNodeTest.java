package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Node;
import dev.dcore.sim.program.Simulated;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class PausedNodeTest {
  private static final Duration PAUSE = Duration.ofSeconds(30);

  static final class Member {
    void main() throws Exception {
      Node node =
          Node.builder()
              .name("one")
              .dataDirectory(Path.of("data"))
              .tracer((_, event) -> Trials.say(event.name()))
              .start();
      Trials.say("members: " + node.members().size());
    }
  }

  @Test
  void aPauseDuringTheStartIsNotTakenForAnUnresponsiveDisk() {
    Trials.passes(
        said -> {
          var machine = Simulated.machine("one").start(Member.class);
          while (said.isEmpty()) {
            Thread.sleep(Duration.ofNanos(10_000));
          }
          assertEquals(List.of("disk-synced"), said, "one copy of the identity is saved");

          machine.pause(PAUSE);
          Thread.sleep(PAUSE.plusMillis(500));

          assertTrue(said.contains("members: 1"), said::toString);
        });
  }
}
