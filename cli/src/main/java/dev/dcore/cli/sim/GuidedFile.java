package dev.dcore.cli.sim;

import dev.dcore.sim.guided.Coverage;
import dev.dcore.sim.guided.GuidedSearch;
import dev.dcore.sim.guided.Variant;

/// The runs of a guided search of a protocol or a program. Thread-safe.
final class GuidedFile implements GuidedSearch.Run {
  private final FilePlan plan;
  private final RunLimit limit;
  private final Findings findings;

  GuidedFile(FilePlan plan, RunLimit limit) {
    this.plan = plan;
    this.limit = limit;
    this.findings = new Findings(Findings.Subject.of(plan));
  }

  @Override
  public boolean passes(Variant variant, Coverage coverage) {
    FilePlan forked = plan.withForks(variant.forks());
    FileRun run =
        BranchProbes.listen(
            coverage::branched, () -> limit.run(forked.trial(variant.seed(), coverage::watch)));
    synchronized (findings) {
      findings.add(run);
    }
    return run.passed();
  }

  /// The sum of the runs, without their failures. Read it after the search.
  Findings findings() {
    return findings;
  }
}
