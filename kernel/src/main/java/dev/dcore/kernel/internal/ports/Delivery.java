package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.events.UserEvent;
import dev.dcore.kernel.internal.membership.swim.Evidence;
import dev.dcore.kernel.internal.membership.topology.Coordinate;
import dev.dcore.kernel.internal.membership.topology.PeerReport;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.service.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outputs of a node's event loop for the application: answers to each [Command], and events.
/// The *group* is the Raft group of the replicated store.
public sealed interface Delivery {
  /// Returns the correlation id of the command that this answers, or 0 for an event.
  default long ticket() {
    return 0;
  }

  record MemberChanged(MemberEvent event) implements Delivery {}

  /// This node has entered a new phase of its life cycle. While the node is joining, the event is
  /// also repeated whenever a seed refuses it.
  ///
  /// @param detail a sentence that gives the reason, or an empty string
  record PhaseChanged(Phase phase, String detail) implements Delivery {}

  /// This node is up in its own cluster, and another cluster has refused its request to join.
  ///
  /// @param reason an explanation that names the refusing member
  record JoinRefused(String reason) implements Delivery {}

  /// The answer to a request for the member list.
  ///
  /// @param members all known members, starting with this node
  record Members(long ticket, List<Member> members) implements Delivery {
    public Members {
      members = List.copyOf(members);
    }
  }

  /// The answer to a request to start or stop draining. A draining node declines new work.
  ///
  /// @param phase the node's phase after the request. The request has no effect on a node that is
  ///   not up
  record Drained(long ticket, Phase phase) implements Delivery {}

  /// The answer to a request to mark a member as having left.
  ///
  /// @param before the member as it was before the request, or null if this node knows no such
  ///   member
  record ForcedToLeave(long ticket, @Nullable Member before) implements Delivery {}

  /// This node has installed a new member list that the cluster has agreed on.
  ///
  /// @param member true if this process is in the list, and false if it is only an observer
  record StableViewChanged(StableView view, boolean member) implements Delivery {}

  /// The answer to a request for the evidence behind a member's state.
  ///
  /// @param own this node's evidence, or null if it knows no such member
  /// @param accuser the evidence from the node that reported the member as failed, if that is
  ///   another node and it answered
  /// @param note why the accuser's evidence is missing, or an empty string
  record Explained(long ticket, @Nullable Evidence own, @Nullable Evidence accuser, String note)
      implements Delivery {}

  /// A broadcast event has arrived. An event that is marked as coalesced is never delivered after a
  /// newer one of the same name.
  ///
  /// @param origin the name of the member that sent it
  record EventHappened(UserEvent event, String origin) implements Delivery {}

  /// The answer to a request to broadcast an event.
  ///
  /// @param refused why the event was not sent, or an empty string on success
  /// @param time the event's Lamport time, or 0 if it was not sent
  record EventSent(long ticket, String refused, long time) implements Delivery {}

  /// The node's own view of its health.
  ///
  /// @param viewAgreement the fraction of recently contacted peers whose member list matched this
  ///   node's, from 0 to 1
  /// @param localHealth Lifeguard's local health score, which is 0 for a healthy node
  record Health(long ticket, double viewAgreement, int localHealth) implements Delivery {}

  /// The members' network measurements.
  ///
  /// @param replies one for each selected member
  /// @param refused why no member was queried, or empty
  record Surveyed(long ticket, List<Reply> replies, String refused) implements Delivery {
    public Surveyed {
      replies = List.copyOf(replies);
    }

    /// One member's reply to the survey.
    ///
    /// @param report the member's report, or null if it sent none
    /// @param lastCoordinate the member's network coordinate when this node last pinged it, or null
    ///   if unknown
    /// @param error why there is no report, or an empty string if there is one
    public record Reply(
        Member member,
        @Nullable PeerReport report,
        @Nullable Coordinate lastCoordinate,
        String error) {}
  }

  /// The answer to a request about the store on this node's disk.
  record StoreAnswered(long ticket, StoreAnswer answer) implements Delivery {}

  /// The answer to a request that was sent to this node's replica.
  record GroupAnswered(long ticket, GroupAnswer answer) implements Delivery {}

  /// The outcome of a command or query. On success, its body is the state machine's result.
  record Completed(long ticket, Outcome outcome) implements Delivery {}

  /// The group's leader has changed, as far as this node knows.
  ///
  /// @param role this node's role
  /// @param leader the new leader, or null if none is known
  record LeaderChanged(Role role, long term, @Nullable NodeId leader) implements Delivery {}

  /// The store was restored from a backup on other nodes, so this node's replica is obsolete.
  /// Before the replica discards its data, the application must save a copy and send
  /// [GroupRequest.FollowRestore]. This event is repeated until then.
  record ReplicaSuperseded() implements Delivery {}

  /// The node cannot start or continue, and accepts no more input.
  record Failed(String reason) implements Delivery {}
}
