package dev.dcore.checks.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Removes steps from a failing plan, for as long as it fails in the same way. The [Inventory]
/// drops the steps that a removal has made careless.
final class Shrinker {
  private static final int RUNS_MAX = Integer.getInteger("dcore.operator.shrink", 100);

  private Shrinker() {}

  static Complaint shrink(Stage stage, Complaint complaint) throws Exception {
    Complaint smallest = complaint;
    int runs = 0;
    for (int size = complaint.plan().steps().size() / 2; size > 0; size /= 2) {
      // The last step stays, because it finds the fault.
      for (int from = 0; from + size < smallest.plan().steps().size() && runs < RUNS_MAX; runs++) {
        List<Step> rest = new ArrayList<>(smallest.plan().steps());
        rest.subList(from, from + size).clear();
        Optional<Complaint> same =
            stage
                .rehearse(new Plan(complaint.plan().layout(), rest), complaint.schedule(), false)
                .filter(each -> each.kind() == complaint.kind())
                .filter(each -> each.plan().steps().getLast().verb() == rest.getLast().verb());
        smallest = same.orElse(smallest);
        from += same.isPresent() ? 0 : size;
      }
    }
    return smallest;
  }
}
