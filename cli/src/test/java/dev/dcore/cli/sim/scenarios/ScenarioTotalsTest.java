package dev.dcore.cli.sim.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.sim.campaign.runner.Draws;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ScenarioTotalsTest {
  private static SimReport campaign(int nodes, int mustAgree, int needNotAgree) {
    List<RunResult> results = new ArrayList<>();
    for (int seed = 1; seed <= mustAgree + needNotAgree; seed++) {
      Map<String, Object> figures = Map.of(MembershipScenario.MUST_AGREE, seed <= mustAgree);
      results.add(RunResult.of(seed, RunResult.Verdict.PASSED).with(figures));
    }
    TargetPlan plan =
        new ScenarioTarget(SimScenario.MEMBERSHIP, null, Duration.ZERO, true, List.of(), false)
            .plan(nodes, Draws.ALL);
    return new ScenarioTotals(plan, results, 1).report();
  }

  @Test
  void aCampaignThatSeldomAsksForAgreementFails() {
    SimReport seldom = campaign(5, 79, 21);

    assertFalse(seldom.passed());
    assertTrue(
        seldom
            .text()
            .contains("the stable views had to agree in 79 of 100 runs: too few to test it\n"),
        seldom.text());
    assertEquals(79L, seldom.json().get("stableMustAgree"));
    assertEquals(21L, seldom.json().get("stableNeedNotAgree"));
  }

  @Test
  void aCampaignThatMostlyAsksForAgreementPasses() {
    SimReport often = campaign(5, 80, 20);

    assertTrue(often.passed());
    assertTrue(often.text().contains("had to agree in 80 of 100 runs\n"), often.text());
  }

  @Test
  void smallCampaignsNeedNoMinimumShareOfAgreement() {
    assertTrue(campaign(5, 1, 48).passed());
    assertTrue(campaign(2, 20, 80).passed());
  }

  /// Given enough runs, a campaign fails if a fault never occurred. A buggify point that never
  /// fired fails the campaign only if there are also enough nodes.
  @Test
  void whatNeverFiredFailsACampaignThatIsLargeEnough() {
    assertFalse(fired(50, 2, 0, 1).passed());
    assertTrue(fired(50, 49, 1, 0).passed());
    assertFalse(fired(50, 50, 1, 0).passed());
    assertTrue(fired(49, 60, 0, 0).passed());
  }

  @Test
  void aVeryRareEventIsListedAndFailsNoCampaign() {
    SimReport campaign = fired(50, 50, Map.of("tails_settled_by_all", 0), 1);

    assertTrue(campaign.passed());
    assertTrue(campaign.text().contains("not tested:  tails_settled_by_all"), campaign.text());
  }

  @Test
  void aTerminalIsToldWhyACampaignOfPassingRunsFails() {
    System.setProperty("dcore.terminals", "1");
    try {
      String text = fired(50, 3, Map.of("power_loss", 0, "tails_settled_by_all", 0), 0).text();

      assertTrue(text.endsWith("  fails because these never happened: power loss\n"), text);
    } finally {
      System.clearProperty("dcore.terminals");
    }
  }

  private static SimReport fired(int runs, int nodes, int faults, int buggified) {
    return fired(runs, nodes, Map.of("crash", faults), buggified);
  }

  private static SimReport fired(int runs, int nodes, Map<String, Integer> faults, int buggified) {
    List<RunResult> results = new ArrayList<>();
    for (int seed = 1; seed <= runs; seed++) {
      Map<String, Object> figures = Map.of("faults", faults, "buggify", Map.of("point", buggified));
      results.add(RunResult.of(seed, RunResult.Verdict.PASSED).with(figures));
    }
    TargetPlan plan =
        new ScenarioTarget(SimScenario.MEMBERSHIP, null, Duration.ZERO, true, List.of(), false)
            .plan(nodes, Draws.ALL);
    return new ScenarioTotals(plan, results, 1).report();
  }
}
