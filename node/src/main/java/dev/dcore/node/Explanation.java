package dev.dcore.node;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.swim.Evidence;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Explains why the failure detector considers a member alive, suspect or dead. It lists the
/// evidence, with wall-clock times.
///
/// @param member the member's name
/// @param id the member's ID
/// @param observer the name of the node that gives this explanation
/// @param own the observer's evidence, oldest first
/// @param accuser the name of the node that accused the member after a failed probe, or empty
/// @param accuserSteps the accuser's evidence, oldest first; null if there is no accuser, the
///   accuser is the observer, or the accuser did not respond
/// @param note why the accuser's evidence is missing, or empty
@Internal
public record Explanation(
    String member,
    String id,
    MemberState state,
    long incarnation,
    String observer,
    Instant observedAt,
    List<Step> own,
    String accuser,
    @Nullable List<Step> accuserSteps,
    String note) {
  /// Returns the names of the nodes that confirmed the suspicion, because their probes also failed.
  public List<String> confirmedBy() {
    List<Step> steps = new ArrayList<>(own);
    if (accuserSteps != null) {
      steps.addAll(accuserSteps);
    }
    return steps.stream()
        .filter(step -> step.kind().equals(Evidence.Kind.CONFIRMED.label()))
        .map(Step::via)
        .filter(via -> !via.isEmpty())
        .distinct()
        .toList();
  }

  /// One piece of evidence.
  ///
  /// @param kind an [Evidence.Kind#label]
  /// @param via the other node involved, or empty
  public record Step(Instant at, String kind, String via, String detail) {}
}
