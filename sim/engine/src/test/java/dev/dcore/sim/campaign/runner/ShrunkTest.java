package dev.dcore.sim.campaign.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.RunChoices.Drawn;
import dev.dcore.sim.shrink.Attempt.Happened;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShrunkTest {
  @Test
  void aLongStoryKeepsItsFaults() {
    List<Happened> story = new ArrayList<>();
    story.add(new Happened(0, new Fault("a", "crash", "a is killed", 0)));
    story.add(new Happened(0, "b cannot sync /log"));
    for (int i = 1; i <= 100; i++) {
      story.add(new Happened(i * 1_000_000L, new Drawn("world/tcp/jitter", i, 1_000, 0)));
    }

    assertEquals(
        List.of(
            "  … 62 more, which --json lists",
            "   0.000  a is killed",
            "   0.000  b cannot sync /log",
            "   0.063  a packet arrives 0.001 ms later"),
        Shrunk.abridged(story, Dialect.COMMAND).lines().limit(4).toList());
  }
}
