package dev.dcore.node.internal.store.reconciliation;

import dev.dcore.kernel.internal.recipes.reconciliation.Decision;
import java.util.List;
import java.util.Map;

/// The result of one step of a reconciliation. In a cluster without a replicated store, each member
/// has its own standalone store, so members can hold different values for a key. A step compares
/// one page of keys across the members, and merges the values that differ.
///
/// @param decisions the merge decision for each key on which the members differed
/// @param agreed the number of keys on which all members agreed
/// @param next the paging cursor: the next step resumes after this key. Empty if no keys are left
/// @param silent the members that could not be queried, as a map from member name to error message
/// @param failures the merged values that could not be delivered to a member
public record Reconciled(
    List<Decision> decisions,
    int agreed,
    byte[] next,
    Map<String, String> silent,
    List<Failure> failures) {
  /// Target size of one page, in bytes of keys and values summed over all members. A page with
  /// large entries can exceed this size.
  public static final int STEP_BYTES = 8 << 20;

  /// A failure to deliver the merged value of a key to a member. The member keeps its old value.
  public record Failure(String member, byte[] key, String reason) {}

  public Reconciled {
    decisions = List.copyOf(decisions);
    failures = List.copyOf(failures);
  }
}
