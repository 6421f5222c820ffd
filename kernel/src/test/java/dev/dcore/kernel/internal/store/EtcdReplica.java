package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StoreLimits;

/// A leader's state and companion, to which a test applies both etcd and native commands.
final class EtcdReplica {
  final ReplicatedState state;
  final Companion companion;
  long nowNanos;

  EtcdReplica() throws Exception {
    this(StoreLimits.DEFAULT, StoreVersion.ETCD);
  }

  EtcdReplica(StoreLimits limits, int version) throws Exception {
    KvMachine machine = new KvMachine(limits);
    state =
        new ReplicatedState(
            StateStore.late(new MemoryBytes(), ReplicatedState.BRIEF_FROM),
            machine,
            ReplicatedState.Config.DEFAULT);
    companion = machine.companion();
    companion.restored(state.reader());
    companion.lead(0, state.reader());
    var _ = apply(new Operation.AllowVersion(version));
  }

  Applied apply(Operation operation) throws Exception {
    Applied applied =
        state.apply(state.position() + 1, new ReplicatedEntry(nowNanos, operation).encode());
    companion.applied(nowNanos, applied);
    return applied;
  }

  byte[] execute(byte[] command) throws Exception {
    return ((Applied.Executed) apply(Operation.Execute.once(command))).result();
  }

  EtcdResponse write(EtcdRequest.Command command) throws Exception {
    return EtcdMessages.RESPONSES.decode(execute(EtcdMessages.COMMANDS.encode(command)));
  }

  KvAnswer write(KvMutation command) throws Exception {
    return KvMessages.ANSWERS.decode(execute(KvMessages.MUTATIONS.encode(command)));
  }

  /// Runs the query through the event loop's read path.
  EtcdResponse read(EtcdRequest.Query query) throws Exception {
    return EtcdMessages.RESPONSES.decode(state.query(EtcdMessages.QUERIES.encode(query)));
  }

  EtcdResponse readSnapshot(EtcdRequest.Query query) {
    try (StateView snapshot = state.snapshot()) {
      return EtcdQueries.answer(query, snapshot, Long.MAX_VALUE);
    }
  }

  EtcdResponse askLeader(EtcdRequest.LeaderQuery query) throws Exception {
    byte[] question = EtcdMessages.LEADER_QUERIES.encode(query);
    return EtcdMessages.RESPONSES.decode(
        companion.askedAsLeader(nowNanos, question, state.reader()));
  }

  Refusal refusal(byte[] command) {
    return state.codedRefusal(Operation.Execute.once(command), 0, StateHistory.UNLIMITED);
  }

  Refusal refusal(EtcdRequest.Command command) {
    return refusal(EtcdMessages.COMMANDS.encode(command));
  }

  /// Advances the clock, and applies what the companion proposes.
  void pass(long nanos) throws Exception {
    nowNanos += nanos;
    for (byte[] command : companion.due(nowNanos, Integer.MAX_VALUE)) {
      var _ = execute(command);
    }
  }
}
