package dev.dcore.cli.sim.scenarios;

import static dev.dcore.sim.cluster.MembershipScenario.MUST_AGREE;

import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Adds up the counters of a built-in scenario's runs. Its campaign fails not only if a run fails,
/// but also if it tested too little: either some kind of fault never occurred, or too few runs
/// checked that the nodes agree on the stable membership view.
public record ScenarioTotals(TargetPlan plan, List<RunResult> results, double wallSeconds) {
  /// Coverage checks, such as whether every kind of fault occurred, apply only to campaigns with at
  /// least this many runs.
  private static final int COVERAGE_RUNS_MIN = 50;

  /// Once runs × nodes reaches this value, every buggify point (a fault injection site in the code)
  /// must have fired. The node count matters because each node triggers these points independently.
  /// The rarest point does not fire reliably at a threshold of 600.
  private static final int COVERAGE_NODE_RUNS_MIN = 50 * 50;

  /// The names of events that a campaign is not required to trigger. Their absence is only
  /// reported. The first is too rare, occurring in about one seed in 2,000. The second needs
  /// on-disk state, which the nodes of a campaign do not have.
  private static final List<String> OPTIONAL_EVENTS =
      List.of("tails_settled_by_all", "flush-within-received-state");

  /// Minimum fraction of runs that must check the stable views for agreement. A run skips that
  /// check if its faults remove a majority. Measured over 200 runs, the fraction is 91 % with 3
  /// nodes (94 % with `--swarm`), 96 % with 5, and 100 % with 50.
  private static final double MUST_AGREE_SHARE = 0.8;

  /// Minimum cluster size for [#MUST_AGREE_SHARE] to apply. A smaller cluster loses its majority
  /// whenever one node stays down.
  private static final int MUST_AGREE_NODES = 3;

  boolean passed() {
    return failed().isEmpty()
        && OPTIONAL_EVENTS.containsAll(neverFired())
        && hasAgreementCoverage();
  }

  private List<RunResult> failed() {
    return results().stream().filter(result -> !result.passed()).toList();
  }

  /// Number of faults of each kind, over all runs.
  Map<String, Long> faults() {
    return sum("faults");
  }

  /// Number of times that each buggify point fired, over all runs.
  Map<String, Long> buggify() {
    return sum("buggify");
  }

  /// Faults and buggify points that should have fired and did not.
  List<String> neverFired() {
    // Full coverage is not expected if there are few runs, or if options disable some faults.
    ScenarioTarget target = ScenarioTarget.of(plan);
    if (results().size() < COVERAGE_RUNS_MIN
        || Duration.ZERO.equals(target.faults())
        || !target.settled().isEmpty()
        || plan.draws().only() != null) {
      return List.of();
    }
    boolean nodesEnough = (long) results().size() * plan.nodes() >= COVERAGE_NODE_RUNS_MIN;
    Map<String, Long> buggifyCounts = nodesEnough ? buggify() : Map.of();
    return Stream.concat(faults().entrySet().stream(), buggifyCounts.entrySet().stream())
        .filter(each -> each.getValue() == 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the number of runs that required the stable views to agree at the end.
  long mustAgree() {
    return mustAgree(true);
  }

  /// Returns the number of runs that did not require the stable views to agree.
  long needNotAgree() {
    return mustAgree(false);
  }

  private long mustAgree(boolean agreementRequired) {
    return results().stream()
        .filter(
            result -> Boolean.valueOf(agreementRequired).equals(result.figures().get(MUST_AGREE)))
        .count();
  }

  /// Whether enough runs required the stable views to agree.
  boolean hasAgreementCoverage() {
    long totalRuns = mustAgree() + needNotAgree();
    return totalRuns < COVERAGE_RUNS_MIN
        || plan.nodes() < MUST_AGREE_NODES
        || mustAgree() >= MUST_AGREE_SHARE * totalRuns;
  }

  private Map<String, Long> sum(String figure) {
    Map<String, Long> sum = new LinkedHashMap<>();
    for (RunResult result : results()) {
      if (result.figures().get(figure) instanceof Map<?, ?> fired) {
        fired.forEach(
            (kind, count) -> {
              if (count instanceof Number times) {
                sum.merge(String.valueOf(kind), times.longValue(), Long::sum);
              }
            });
      }
    }
    return sum;
  }

  /// Reports the totals. The campaign's summary describes the failures.
  public SimReport report() {
    if (results.isEmpty()) {
      return new SimReport(false, new JsonObject().with("runs", 0), ""); // A signal came early.
    }
    boolean passes = passed();
    ScenarioReport.Totals totals =
        new ScenarioReport.Totals(
            plan.target().name(),
            results.getFirst().seed(),
            results.size(),
            plan.nodes(),
            traceHash(),
            results.stream().mapToDouble(RunResult::seconds).sum(),
            wallSeconds,
            results.stream().mapToLong(RunResult::events).sum());
    return totals
        .report(passes, text(totals, passes))
        .with("faults", faults())
        .with("buggify", buggify())
        .with("neverFired", neverFired())
        .with("stableMustAgree", mustAgree())
        .with("stableNeedNotAgree", needNotAgree())
        .with("failed", failed().stream().map(this::failure).toList());
  }

  private JsonObject failure(RunResult result) {
    return new JsonObject()
        .with("seed", result.seed())
        .with("violations", result.violations())
        .with("replay", plan.replay(result.seed()));
  }

  private String text(ScenarioReport.Totals totals, boolean passes) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "%s, %d nodes, seeds %d to %d: %s, %d of %d runs passed\n",
            plan.target().name(),
            plan.nodes(),
            results().getFirst().seed(),
            results().getLast().seed(),
            SimReport.verdict(passes),
            results().size() - failed().size(),
            results().size()));
    text.append(
        String.format(
            Locale.ROOT,
            "  %,.0f s of virtual time in %s\n",
            totals.virtualSeconds(),
            totals.wallTime()));
    text.append(Coverage.replacesCounters() ? coverage() : counters());
    if (mustAgree() + needNotAgree() > 0) {
      text.append(
          String.format(
              Locale.ROOT,
              "  the stable views had to agree in %d of %d runs%s\n",
              mustAgree(),
              mustAgree() + needNotAgree(),
              hasAgreementCoverage() ? "" : ": too few to test it"));
    }
    return text.toString();
  }

  private String coverage() {
    Map<String, Map<?, ?>> counters = new LinkedHashMap<>();
    counters.put("faults", faults());
    counters.put("buggify", faults().isEmpty() ? Map.of() : buggify());
    return Coverage.text(
        counters, neverFired().stream().filter(kind -> !OPTIONAL_EVENTS.contains(kind)).toList());
  }

  private String counters() {
    StringBuilder text = new StringBuilder();
    if (!faults().isEmpty()) {
      text.append("  faults: ").append(ScenarioReport.counts(faults())).append('\n');
    }
    if (!faults().isEmpty() && !buggify().isEmpty()) {
      text.append("  buggify points: ").append(ScenarioReport.counts(buggify())).append('\n');
    }
    text.append(ScenarioReport.untested(neverFired()));
    return text.toString();
  }

  /// One fingerprint for all runs.
  private String traceHash() {
    int hash = Objects.hash(results().stream().map(RunResult::traceHash).toArray());
    return String.format("%08x", hash);
  }
}
