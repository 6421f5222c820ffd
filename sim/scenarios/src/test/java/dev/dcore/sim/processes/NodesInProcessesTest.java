package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Node;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes that a simulated process starts, on their production sockets and files.
final class NodesInProcessesTest {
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
  @Tag("slow")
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

  static final class OnLoopback {
    void main() throws Exception {
      System.setProperty("user.home", "/simulated");
      Node.builder().name("one").dataDirectory(Path.of("data")).start().halt();
      Trials.say("key: " + Files.exists(Path.of("/simulated/.config/dcore/loopback.pem")));
    }
  }

  @Test
  void aNodeOnLoopbackUsesNoKeyOfTheUser() {
    Trials.passes(
        said -> {
          var _ = Simulated.machine("one").start(OnLoopback.class);
          while (said.isEmpty()) {
            Thread.sleep(10);
          }
          assertEquals(List.of("key: false"), said);
        });
  }

  static final class Counter {
    void main() throws Exception {
      String name = System.getenv("HOSTNAME");
      Node node =
          Node.builder()
              .name(name)
              .bind(name + ":7000")
              .seeds("n1:7000", "n2:7000", "n3:7000")
              .insecure(true)
              .expect(3)
              .start();
      while (true) {
        try {
          Trials.say(node.locks().counter("calls").add(1));
        } catch (DcoreException _) {
          // The store currently has no leader.
        }
        Thread.sleep(500);
      }
    }
  }

  @Test
  void aNodeBelongsToTheProcessThatMadeIt() {
    Simulated.Outcome end =
        Trials.attempt(
            1,
            Trials.heavy(FaultKind.POWER_LOSS),
            said -> {
              Simulated.heal();
              List.of("n1", "n2", "n3")
                  .forEach(name -> Simulated.machine(name).start(Counter.class));
              awaitMore(said);
              Simulated.faults(Duration.ofMillis(600));
              Thread.sleep(1_000);
              Simulated.heal();
              awaitMore(said);
              assertEquals(said.size(), Set.copyOf(said).size(), said::toString);
            });

    Trials.assertPassed(end);
    assertTrue(end.faults().get(FaultKind.POWER_LOSS) > 0);
  }

  private static void awaitMore(List<String> said) throws InterruptedException {
    for (int before = said.size(), tries = 0; said.size() < before + 5; tries++) {
      assertTrue(tries < 600, "the counter stands still");
      Thread.sleep(100);
    }
  }
}
