package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Judge.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Removes steps, machines and time from a failing plan, for as long as it fails in the same way.
/// The [Inventory] drops the steps that a removal has made careless.
final class Shrinker {
  private static final int RUNS_MAX = Integer.getInteger("dcore.operator.shrink", 100);

  private final Judge judge;
  private final Set<Plan> tried = new HashSet<>();
  private Failure smallest;

  private Shrinker(Judge judge, Failure failure) {
    this.judge = judge;
    this.smallest = failure;
  }

  static Failure shrink(Judge judge, Failure failure) throws Exception {
    Shrinker shrinker = new Shrinker(judge, failure);
    Failure before;
    do {
      before = shrinker.smallest;
      for (int size = shrinker.steps().size() / 2; size > 1; size /= 2) {
        shrinker.removeSteps(size);
      }
      shrinker.removeSteps(1);
      shrinker.removeServers();
      shrinker.shortenWaits();
    } while (!before.equals(shrinker.smallest));
    return shrinker.smallest;
  }

  /// The last step stays, because it finds the fault.
  private void removeSteps(int size) throws Exception {
    for (int from = 0; from + size < steps().size(); ) {
      List<Step> rest = new ArrayList<>(steps());
      rest.subList(from, from + size).clear();
      if (!fails(smallest.plan().layout(), rest)) {
        from += size;
      }
    }
  }

  private void removeServers() throws Exception {
    for (int expect = 1; expect < smallest.plan().layout().expect(); expect += 2) {
      var _ = fails(smallest.plan().layout().withExpect(expect), steps());
    }
  }

  private void shortenWaits() throws Exception {
    for (int i = 0; i < steps().size(); i++) {
      if (steps().get(i).verb() == Step.Verb.WAIT && steps().get(i).seconds() > 60) {
        List<Step> shorter = new ArrayList<>(steps());
        shorter.set(i, Step.of(Step.Verb.WAIT, "60"));
        var _ = fails(smallest.plan().layout(), shorter);
      }
    }
  }

  private boolean fails(Layout layout, List<Step> wishes) throws Exception {
    Plan plan = Plan.allowed(layout, wishes);
    if (plan.steps().isEmpty()
        || !plan.steps().getLast().equals(wishes.getLast())
        || tried.size() >= RUNS_MAX
        || !tried.add(plan)) {
      return false;
    }
    Optional<Failure> failure =
        judge
            .failure(plan, smallest.schedule(), false)
            .filter(each -> each.complaint().kind() == smallest.complaint().kind());
    smallest = failure.orElse(smallest);
    return failure.isPresent();
  }

  private List<Step> steps() {
    return smallest.plan().steps();
  }
}
