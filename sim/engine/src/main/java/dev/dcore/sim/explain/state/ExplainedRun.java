package dev.dcore.sim.explain.state;

import dev.dcore.sim.check.Step;
import java.util.AbstractList;
import java.util.List;

/// The steps of a counterexample, together with what each of them changed. It is a list because a
/// verdict's public record exposes only the steps.
public final class ExplainedRun extends AbstractList<Step> {
  private final List<Step> run;
  private final List<List<String>> changes;
  private final StateLog states;

  /// @param changes a phrase for each field that a step changed
  public ExplainedRun(List<Step> run, List<List<String>> changes, StateLog states) {
    this.run = List.copyOf(run);
    this.changes = List.copyOf(changes);
    this.states = states;
  }

  /// Returns the run of a verdict. One that the checker did not create has no states.
  public static ExplainedRun of(List<Step> run) {
    return run instanceof ExplainedRun explained
        ? explained
        : new ExplainedRun(
            run, run.stream().map(_ -> List.<String>of()).toList(), new StateLog(text -> text));
  }

  public List<String> changes(int index) {
    return changes.get(index);
  }

  public StateLog states() {
    return states;
  }

  @Override
  public Step get(int index) {
    return run.get(index);
  }

  @Override
  public int size() {
    return run.size();
  }
}
