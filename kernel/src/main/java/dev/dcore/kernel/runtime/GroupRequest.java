package dev.dcore.kernel.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.store.ClientCall;
import java.util.List;

/// Requests to this node's replica of its group; each is answered once.
@Internal
public sealed interface GroupRequest {
  /// A client's call; answered by [GroupAnswer.Replied].
  record Call(ClientCall call) implements GroupRequest {}

  /// Begins to collect events of a kind, on this node; answered by [GroupAnswer.Watching], when
  /// this replica is open. A question that amends a watch is answered by [GroupAnswer.Done].
  ///
  /// @param question as the state machine's companion knows it
  record Watch(byte[] question) implements GroupRequest {}

  /// Takes what was collected; answered by [GroupAnswer.Noticed] as soon as there is something. A
  /// later one takes the place of one that waits, which is answered with nothing.
  record TakeNotices(long watch) implements GroupRequest {}

  record EndWatch(long watch) implements GroupRequest {}

  record AskStatus() implements GroupRequest {}

  /// Answered by [GroupAnswer.Usage].
  record AskUsage() implements GroupRequest {}

  /// Answered by [GroupAnswer.Failure].
  record AskFailure() implements GroupRequest {}

  /// Makes these the voters. Only a leader can.
  record Reconfigure(List<NodeId> voters) implements GroupRequest {
    public Reconfigure {
      voters = List.copyOf(voters);
    }
  }

  /// Adds and removes voters, starting from the voters when the leader gets this: so neither of two
  /// changes at once undoes the other. Only a leader can.
  record ChangeVoters(List<NodeId> add, List<NodeId> remove) implements GroupRequest {
    public ChangeVoters {
      add = List.copyOf(add);
      remove = List.copyOf(remove);
    }
  }

  /// Makes this the policy of commits. Only a leader can.
  ///
  /// @param force also when the voters that are alive do not meet it, so that writes wait
  record SetPolicy(QuorumPolicy policy, boolean force) implements GroupRequest {}

  /// Lets another voter lead. Only a leader can, and whether it succeeds is seen later.
  record TransferLeadership(NodeId to) implements GroupRequest {}

  /// Answered by [GroupAnswer.Snapshot].
  record TakeSnapshot() implements GroupRequest {}

  /// As [TakeSnapshot], with the record by which a store that is restored from it recognizes its
  /// earlier replicas.
  record TakeBackup() implements GroupRequest {}

  /// Answers [Delivery.ReplicaSuperseded]: the result of [TakeAll] is durably saved, so the replica
  /// may replace its data. Answered by [GroupAnswer.Done].
  ///
  /// @param savedPosition of that result
  record FollowRestore(long savedPosition) implements GroupRequest {}

  /// All that this replica holds, for when the others are gone for good: also the end of its log,
  /// of which only a majority could say that it is agreed on. A stopped replica has an answer too,
  /// when its state is whole. Answered by [GroupAnswer.Snapshot].
  ///
  /// @param partly when an entry cannot be applied here: the state before it, and a note that says
  ///   so, in place of a refusal
  record TakeAll(boolean partly) implements GroupRequest {}

  /// Writes checkpoints of this replica; answered by [GroupAnswer.Checkpointed] when the last is
  /// complete.
  ///
  /// @param count how many: with one the state is kept, and with
  ///   [dev.dcore.kernel.persistence.checkpoint.CheckpointConfig#KEPT_MIN] the log up to now can go
  record Checkpoint(int count) implements GroupRequest {}
}
