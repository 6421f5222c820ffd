package dev.dcore.sim.monitoring.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EvidenceTest {
  @Test
  void aCampaignKeepsTheSameFewPlacesInAnyOrderOfItsRuns() {
    List<Integer> seeds = IntStream.range(0, 10_000).boxed().toList();
    Evidence all = campaign(seeds);

    assertEquals(2_000, all.places().size());
    assertEquals(all.places(), campaign(seeds.reversed()).places());
    assertTrue(EvidenceText.of(all).contains(" of the first 2000\n"));
  }

  private static Evidence campaign(List<Integer> seeds) {
    Evidence all = new Evidence();
    for (int seed : seeds) {
      Evidence run = new Evidence();
      run.place("GET /users/" + seed / 2, "lost reply", seed % 3 == 0);
      all.add(run);
    }
    return all;
  }
}
