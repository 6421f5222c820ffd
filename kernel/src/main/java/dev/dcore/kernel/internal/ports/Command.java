package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.PeerReport;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.Address;
import java.util.List;

/// The requests that an application sends to its node's event loop.
///
/// A `ticket` is a correlation id that the caller chooses. The [Delivery] that answers a command
/// carries the same ticket. A command that is answered *within the same step* gets its answer
/// before the loop handles another input. The *group* is the Raft group of the replicated store.
public sealed interface Command {
  /// Leaves the cluster gracefully. When the node has left, it reports the phase `DOWN` in a
  /// [Delivery.PhaseChanged].
  record Leave() implements Command {}

  /// Merges this node's cluster with the given member's cluster. An unanswered request is retried
  /// for ten seconds. The member list shows whether it succeeded.
  record Join(Address member) implements Command {}

  /// Starts or stops draining, in which the node declines new work. Answered by [Delivery.Drained],
  /// within the same step.
  record Drain(long ticket, boolean on) implements Command {}

  /// Declares that a member is permanently gone. Answered by [Delivery.ForcedToLeave], within the
  /// same step.
  ///
  /// @param member a name or an id
  record ForceLeave(long ticket, String member) implements Command {}

  record SetMetadata(Metadata metadata) implements Command {}

  /// Replaces the seeds that were discovered in files and DNS. May be sent before the node has
  /// started.
  ///
  /// @param trouble a sentence that says why a source yielded no seeds, or an empty string if there
  ///   was no problem
  record UseSeeds(List<Address> seeds, String trouble) implements Command {
    public UseSeeds {
      seeds = List.copyOf(seeds);
    }
  }

  /// Asks for the member list. Answered by [Delivery.Members], within the same step.
  record ListMembers(long ticket) implements Command {}

  /// Asks for this node's health. Answered by [Delivery.Health], within the same step.
  record AskHealth(long ticket) implements Command {}

  /// Asks for the evidence behind a member's state. Answered once, by [Delivery.Explained].
  ///
  /// @param member a name or an id
  record Explain(long ticket, String member) implements Command {}

  /// Broadcasts an event to all members. Answered once, by [Delivery.EventSent].
  ///
  /// @param payload the event's data, which must not be modified
  /// @param coalesced whether a newer event of the same name supersedes this one
  record SendEvent(long ticket, String name, byte[] payload, boolean coalesced)
      implements Command {}

  /// Collects the members' network measurements. Answered once, by [Delivery.Surveyed].
  ///
  /// @param asked the members to query; empty for all
  record Survey(long ticket, List<NodeId> asked, PeerReport.Query query) implements Command {
    public Survey {
      asked = List.copyOf(asked);
    }
  }

  /// Asks for the status of the store on this node's disk. If the node has an unreplicated store
  /// that is not open yet, the command opens it. Answered once, by [Delivery.StoreAnswered].
  record UseStore(long ticket) implements Command {}

  /// Runs a command ahead of users' calls, whose backlog never sheds it.
  record Prioritize(Command command) implements Command {}

  /// Drops the call with this ticket unless it has been sent, because its caller has left. There is
  /// no answer.
  record Withdraw(long ticket) implements Command {}

  /// Commands for the consensus group that the node belongs to.
  sealed interface OfGroup extends Command {}

  /// Sends a request to this node's replica. Answered once, by [Delivery.GroupAnswered].
  record UseGroup(long ticket, GroupRequest request) implements OfGroup {}

  /// Executes a state machine command at most once, through whichever node is the leader. Answered
  /// once, by [Delivery.Completed].
  record Submit(long ticket, byte[] command, long timeoutNanos, Fence fence) implements OfGroup {
    public Submit(long ticket, byte[] command, long timeoutNanos) {
      this(ticket, command, timeoutNanos, Fence.NONE);
    }
  }

  /// Queries the group's state machine. Answered once, by [Delivery.Completed].
  record Ask(long ticket, byte[] query, ReadLevel level, long timeoutNanos) implements OfGroup {}

  /// Sends a request to the leader's *companion*, the component that holds the unreplicated state
  /// of the state machine. The request may arrive more than once. Answered once, by
  /// [Delivery.Completed].
  record AskLeader(long ticket, byte[] question, long timeoutNanos) implements OfGroup {}

  /// Adds an access check to a [Submit], [Ask] or [AskLeader]. The replica first runs `guard` as a
  /// query, and refuses the request unless the result is empty. See
  /// [dev.dcore.kernel.internal.store.client.ClientCall.Guarded].
  record Guarded(byte[] guard, OfGroup request) implements OfGroup {}
}
