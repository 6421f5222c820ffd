package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.membership.swim.Evidence;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.members.MembersApi.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Explains why a member is in its current state, from the evidence that the failure detector has
/// recorded.
public final class Explanation {
  /// One piece of evidence.
  ///
  /// @param kind an [Evidence.Kind#label]
  /// @param via the other node involved, or empty
  public record Step(Instant at, String kind, String via, String detail) {}

  private Explanation() {}

  /// Explains a member's state. This blocks while it also fetches the evidence of the *accuser*,
  /// which is the node that reported a failed probe of the member.
  ///
  /// @return empty if this node does not know the member
  static Optional<Verdict> of(NodeContext context, String member) {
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
    List<Step> own = steps(now, local);
    List<Step> accuserSteps = accuser == null ? List.of() : steps(now, accuser);
    List<String> confirmedBy =
        Stream.concat(own.stream(), accuserSteps.stream())
            .filter(step -> step.kind().equals(Evidence.Kind.CONFIRMED.label()))
            .map(Step::via)
            .filter(via -> !via.isEmpty())
            .distinct()
            .toList();
    return Optional.of(
        new Verdict(
            local.name(),
            local.target().toString(),
            local.state().label(),
            local.incarnation(),
            context.name(),
            now,
            own,
            Json.orNull(local.accuserName()),
            confirmedBy,
            accuser == null ? null : accuserSteps,
            Json.orNull(explained.note())));
  }

  private static Verdict ofSelf(Member self, Instant now) {
    return new Verdict(
        self.name(),
        self.id().toString(),
        self.state().label(),
        self.incarnation(),
        self.name(),
        now,
        List.of(),
        null,
        List.of(),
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
