package dev.dcore.sim.explain.story;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StoryTest {
  private final Simulation simulation = new Simulation(1, RunChoices.plain(), false);
  private final Story story = new Story(simulation);
  private final SimProcess n1 = simulation.add("told", "n1", List.of("n1"));
  private final SimProcess n2 = simulation.add("told", "n2", List.of("n1"));

  private void prints(SimProcess node, String... lines) {
    List.of(lines).forEach(line -> story.traced(node, new Remark(line)));
  }

  @Test
  void linesBeforeAFaultOutlastLaterOutput() {
    prints(n1, "opens", "takes an order", "acknowledges it");
    prints(n2, "idles", "idles");
    story.struck(new Fault("n1", "crash", "n1 is killed", 0));
    prints(n2, "counts");
    story.traced(n2, new ApplicationFailure("the application shop failed"));
    for (int i = 0; i < 100; i++) {
      prints(i < 96 ? n2 : n1, "idles");
    }

    assertEquals(
        List.of(
            "       … 1 line is left out",
            "   0.000 n1 takes an order",
            "   0.000 n1 acknowledges it",
            "       … 1 line is left out",
            "   0.000 n2 idles",
            "   0.000 fault: n1 is killed",
            "   0.000 n2 counts",
            "   0.000 n2 the application shop failed",
            "       … 88 lines are left out",
            "   0.000 n2 idles"),
        story.excerpt("an order is lost").subList(0, 10));
  }

  @Test
  void anErrorOutlastsStackTracesAndTheOutputOfOthers() {
    prints(n1, "ERROR the log is corrupt", "closes", "closes", "closes", "closes", "gives up");
    for (int i = 0; i < 100; i++) {
      prints(n2, "idles");
    }
    prints(n2, "cannot connect");
    for (int i = 0; i < 30; i++) {
      prints(n2, "at shop.Client.call(Client.java:7)");
    }

    List<String> lines = story.excerpt("an order is lost");

    assertEquals("   0.000 n1 ERROR the log is corrupt", lines.getFirst());
    assertEquals("   0.000 n1 gives up", lines.get(5));
    assertEquals("   0.000 n2 cannot connect", lines.get(lines.size() - 2));
  }
}
