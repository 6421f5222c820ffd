package dev.dcore.cli.sim.reports;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.campaign.runner.Findings;
import dev.dcore.sim.campaign.runner.Gaps;
import dev.dcore.sim.campaign.runner.Restarts;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.campaign.runner.Totals;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.shrink.Attempt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Converts the results of the runner to the JSON that the commands print.
public final class ResultJson {
  private ResultJson() {}

  public static JsonObject of(Findings findings, double wallSeconds) {
    Findings.Subject subject = findings.subject();
    Totals totals = findings.totals();
    Gaps gaps = new Gaps(findings);
    Map<String, Integer> faultCounts = new LinkedHashMap<>();
    findings.faults().forEach((kind, times) -> faultCounts.put(TargetPlan.faultName(kind), times));
    JsonObject json =
        new JsonObject()
            .with("file", subject.name())
            .with("seed", totals.firstSeed())
            .with("runs", totals.runs());
    if (findings.isIncomplete()) {
      json.put("incomplete", true);
    }
    return (subject.isProgram() ? json : json.with("nodes", subject.nodes()))
        .with("verdict", SimReport.verdict(findings.passed()))
        .with("traceHash", totals.traceHash())
        .with("wallSeconds", SimReport.rounded(wallSeconds))
        .with("faults", faultCounts)
        .with("restarts", findings.restarts().stream().map(ResultJson::restarts).toList())
        .with("differs", Objects.requireNonNullElse(findings.nondeterminism(), ""))
        .with("warnings", findings.warnings().stream().map(Findings.Warning::text).toList())
        .with("skipped", totals.skipped())
        .with("verified", totals.verified())
        .with("unexplored", gaps.unexplored())
        .with("unreached", gaps.unreached())
        .with("evidence", EvidenceJson.of(findings.evidence()))
        .with("failed", findings.failures().stream().map(ResultJson::failure).toList());
  }

  public static JsonObject of(Shrunk shrunk) {
    List<Map<String, Object>> events = new ArrayList<>();
    for (Attempt.Happened each : shrunk.smallest().story()) {
      Map<String, Object> event = new LinkedHashMap<>();
      event.put("seconds", SimReport.rounded(each.atNanos() / 1e9));
      event.put("what", each.words());
      events.add(event);
    }
    return new JsonObject()
        .with("failsWith", events)
        .with("violation", shrunk.smallest().violation())
        .with("surprisesBefore", shrunk.originalSurprises())
        .with("surprises", shrunk.smallest().surprises())
        .with("replay", shrunk.plan().replay(shrunk.seed()));
  }

  private static JsonObject restarts(Restarts restarts) {
    return new JsonObject()
        .with("why", restarts.why())
        .with("times", restarts.times())
        .with("seeds", List.copyOf(restarts.seeds()));
  }

  private static JsonObject failure(Findings.Failure failure) {
    RunResult run = failure.first().run();
    JsonObject json = new JsonObject().with("why", run.failure());
    if (!run.details().isEmpty()) {
      json.put("details", run.details());
    }
    return json.with("seeds", List.copyOf(failure.seeds()))
        .with("virtualSeconds", SimReport.rounded(run.seconds()))
        .with("replay", failure.first().replay());
  }
}
