package dev.dcore.cli.sim;

import dev.dcore.sim.guided.Coverage;
import dev.dcore.sim.guided.GuidedSearch;
import dev.dcore.sim.guided.Variant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The runs of a guided search of a protocol or a program. Thread-safe.
final class GuidedFile implements GuidedSearch.Run {
  private final FilePlan plan;
  private final RunLimit limit;
  private final Map<String, Boolean> reached = new ConcurrentSkipListMap<>();

  GuidedFile(FilePlan plan, RunLimit limit) {
    this.plan = plan;
    this.limit = limit;
  }

  @Override
  public boolean passes(Variant variant, Coverage coverage) {
    FilePlan forked = plan.withForks(variant.forks());
    FileRun run =
        BranchProbes.listen(
            coverage::branched, () -> limit.run(forked.trial(variant.seed(), coverage::watch)));
    run.reached().forEach((situation, was) -> reached.merge(situation, was, Boolean::logicalOr));
    return run.passed();
  }

  /// The situations of `sometimes` that no run reached.
  List<String> unreached() {
    return reached.keySet().stream().filter(each -> !reached.getOrDefault(each, false)).toList();
  }
}
