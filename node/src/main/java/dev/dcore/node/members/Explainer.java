package dev.dcore.node.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.swim.Evidence;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.node.Explanation;
import dev.dcore.node.Explanation.Step;
import dev.dcore.node.context.NodeContext;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Builds an [Explanation] of why a member is in its current state, from the evidence that the
/// failure detector has recorded.
final class Explainer {
  private Explainer() {}

  /// Explains a member's state. This blocks while it also fetches the evidence of the *accuser*,
  /// which is the node that reported a failed probe of the member.
  ///
  /// @return empty if this node does not know the member
  static Optional<Explanation> explain(NodeContext context, String member) {
    Delivery answer = context.command(ticket -> new Command.Explain(ticket, member)).join();
    Delivery.Explained explained = (Delivery.Explained) answer;
    Instant now = context.scheduler().now();
    Evidence local = explained.own();
    if (local == null) {
      return context.members().stream()
          .limit(1)
          .filter(self -> self.name().equals(member) || self.id().toString().equals(member))
          .map(self -> ofSelf(self, now))
          .findFirst();
    }
    Evidence accuser = explained.accuser();
    return Optional.of(
        new Explanation(
            local.name(),
            local.target().toString(),
            local.state(),
            local.incarnation(),
            context.name(),
            now,
            steps(now, local),
            local.accuserName(),
            accuser == null ? null : steps(now, accuser),
            explained.note()));
  }

  private static Explanation ofSelf(Member self, Instant now) {
    return new Explanation(
        self.name(),
        self.id().toString(),
        self.state(),
        self.incarnation(),
        self.name(),
        now,
        List.of(),
        "",
        null,
        "a node has no evidence about itself; ask another node");
  }

  /// Converts the age of each recorded event to an instant on the local clock. Evidence carries
  /// ages instead of timestamps, because two nodes' monotonic clocks cannot be compared.
  private static List<Step> steps(Instant now, Evidence evidence) {
    return evidence.steps().stream()
        .map(
            step ->
                new Step(
                    now.minusNanos(step.agoNanos()),
                    step.kind().label(),
                    step.via(),
                    step.detail()))
        .toList();
  }
}
