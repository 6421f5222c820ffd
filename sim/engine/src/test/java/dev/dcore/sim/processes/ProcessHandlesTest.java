package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.say;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessHandlesTest {
  static final class Neighbours {
    public static void main(String[] arguments) {
      ProcessHandle self = ProcessHandle.current();
      say(ProcessHandle.of(1));
      say(self.parent());
      say(ProcessHandle.of(self.pid()).orElseThrow().equals(self));
      say(ProcessHandle.allProcesses().toList().toString().equals("[" + self.pid() + "]"));
      say(self.children().count() + self.descendants().count());
    }
  }

  @Test
  void aProcessSeesNoRealProcess() {
    assertEquals(
        List.of("Optional.empty", "Optional.empty", "true", "true", "0"),
        Trials.saidBy(Neighbours.class));
  }

  /// Does what Quarkus does when it starts.
  static final class Launched {
    public static void main(String[] arguments) {
      System.setProperty("jdk.console", "java.base");
      ProcessHandle.Info info = ProcessHandle.current().info();
      say(System.getProperty("sun.java.command"));
      say(String.join(" ", info.arguments().orElseThrow()));
      say(info.commandLine().orElseThrow().replace(info.command().orElseThrow(), "java"));
    }
  }

  @Test
  void itsCommandIsItsOwnAndCausesNoWarning() {
    var _ = System.console(); // The JDK reads jdk.console.
    String words = Launched.class.getName() + " serve";
    Trials.passes(
        said -> {
          Simulated.machine("one").start(Launched.class, "serve").awaitExit();
          assertEquals(List.of(words, words, "java " + words), said);
          assertEquals(List.of(), World.current().warnings());
        });
  }

  /// Reads what an embedded node reads for its status and its metrics.
  static final class Times {
    public static void main(String[] arguments) throws InterruptedException {
      Thread.sleep(Duration.ofSeconds(150));
      ProcessHandle.Info info = ProcessHandle.current().info();
      say(Duration.between(info.startInstant().orElseThrow(), Instant.now()).toMinutes());
      say(info.totalCpuDuration().orElseThrow());
    }
  }

  @Test
  void itsTimesAreVirtualAndCauseNoWarning() {
    Trials.passes(
        said -> {
          Simulated.machine("one").start(Times.class).awaitExit();
          assertEquals(List.of("2", "PT0S"), said);
          assertEquals(List.of(), World.current().warnings());
        });
  }
}
