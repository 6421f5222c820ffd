package dev.dcore.cli.sim.run;

import dev.dcore.cli.sim.source.BranchProbes;
import dev.dcore.sim.guided.Coverage;
import dev.dcore.sim.guided.GuidedSearch;
import dev.dcore.sim.guided.Variant;
import dev.dcore.sim.runner.Findings;
import dev.dcore.sim.runner.RunLimit;
import dev.dcore.sim.runner.RunResult;
import dev.dcore.sim.runner.TargetPlan;

/// Simulates a user's source file on behalf of a coverage-guided search (`--guided`). The search
/// chooses each run. This class executes the run, and reports its coverage back. Thread-safe.
final class GuidedFile implements GuidedSearch.Run {
  private final TargetPlan plan;
  private final RunLimit limit;
  private final Findings findings;

  GuidedFile(TargetPlan plan, RunLimit limit) {
    this.plan = plan;
    this.limit = limit;
    this.findings = new Findings(Findings.Subject.of(plan));
  }

  @Override
  public boolean passes(Variant variant, Coverage coverage) {
    // A variant consists of a seed and its forks. A fork is a virtual time at which the random
    // generators are reseeded, so that the run diverges from an earlier run.
    TargetPlan forked = plan.withForks(variant.forks());
    RunResult run =
        BranchProbes.listen(
            coverage::branched, () -> limit.run(forked.trial(variant.seed(), coverage::watch)));
    synchronized (findings) {
      findings.add(run);
    }
    return run.passed();
  }

  /// Returns the aggregated results of all runs. Failed runs are counted, but the caller must add
  /// the details of the failures. Call this only after the search has finished.
  Findings findings() {
    return findings;
  }
}
