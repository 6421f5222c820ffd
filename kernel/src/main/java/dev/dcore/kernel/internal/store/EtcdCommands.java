package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.DeleteRange;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Put;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.internal.store.mvcc.DeletedKeys;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes one command of etcd's API. A command that fails changes nothing.
///
/// The limits here affect the results of commands, so they must never change: all releases must
/// replay a log identically.
final class EtcdCommands {
  /// Maximum size of a response. With its envelope, it fits in a `ClientMessage` of every release.
  static final int RESPONSE_BYTES_MAX = 1_792 << 10;

  /// Maximum size of the response to an oversized command.
  static final int OVERSIZED_RESPONSE_BYTES_MAX = 3_840 << 10;

  /// The maximum number of keys that one command deletes. That takes about a tenth of a second,
  /// well below the election timeout.
  static final int DELETED_MAX = 25_000;

  /// Limits how many keys and bytes one command may read. A command may read more keys than it may
  /// delete, because reading is much cheaper.
  private static final EtcdReads.Budget BUDGET =
      new EtcdReads.Budget(8 * DELETED_MAX, RESPONSE_BYTES_MAX);

  /// Maximum total size of the existing values that one command rewrites through `ignoreValue`
  /// puts. It allows several values of the largest size.
  private static final long REWRITTEN_BYTES_MAX = 8 << 20;

  /// The first lease id that the store assigns. It is far above the small ids that people choose by
  /// hand.
  private static final long FIRST_GENERATED_LEASE_ID = 1L << 61;

  /// The prefix of the placeholder keys that [#sizeEquivalentOps] uses to estimate space. Attaching
  /// an existing key to a lease uses extra space, which is counted as a put of such a key. These
  /// keys are never stored.
  private static final byte[] ATTACHMENT = Bytes.utf8("dcore/attached/");

  private final StateWriter state;
  private final KvState writes;
  private final EtcdReads reads;
  private final DeletedKeys deleted = new DeletedKeys(DELETED_MAX, DeletedKeys.BYTES_MAX);
  private long rewrittenBytes;

  /// The first error of a read in the transaction, held back until the end. etcd validates all puts
  /// before any read, so the error of a later put must take precedence.
  private @Nullable EtcdFailed failedRead;

  private EtcdCommands(StateWriter state, EtcdReads.Budget budget) {
    this.state = state;
    this.writes = new KvState(state);
    this.reads = new EtcdReads(state.before(), state, budget);
  }

  static byte[] apply(byte[] bytes, StateWriter state) throws UnknownCommand {
    EtcdRequest.Command command =
        EtcdMessages.COMMANDS.decodeOrThrow(
            EtcdMessages.unmarked(bytes), "a command", UnknownCommand::new);
    EtcdResponse response;
    try {
      EtcdRules.check(command, EtcdMessages.limitsOf(bytes));
      response = new EtcdCommands(state, BUDGET.forRequest(bytes)).apply(command);
    } catch (EtcdFailed e) {
      state.discard();
      response = new EtcdResponse.Failed(state.before().lastChange(), e.error());
    }
    return EtcdMessages.RESPONSES.encode(response);
  }

  /// Returns the version that introduced an encoded command.
  static int versionOf(byte[] command) {
    if (EtcdMessages.isOversized(command)) {
      return StoreVersion.OVERSIZED;
    }
    return EtcdMessages.proposesClusterId(command) ? StoreVersion.CLUSTER_ID : StoreVersion.ETCD;
  }

  /// Translates a branch of an etcd transaction into native puts and single-key deletions that have
  /// the same effect on the store's size. The result is used only to check that the store has
  /// enough space, and is never executed.
  static List<KvOp> sizeEquivalentOps(List<Op> branch, StateReader state) {
    List<KvOp> steps = new ArrayList<>(branch.size());
    for (Op op : branch) {
      switch (op) {
        case Put put when !put.ignoreValue() && put.key().length > 0 ->
            steps.add(equivalentPut(put, state));
        case Put put when put.ignoreValue() && attaches(put, state) ->
            // The value is unchanged, and the attachment costs as much as a new, empty key.
            steps.add(new KvOp.Put(Bytes.joined(ATTACHMENT, put.key()), new byte[0]));
        case DeleteRange(byte[] key, byte[] end, boolean _)
            when end.length == 0 && !EtcdKeys.isReserved(key) ->
            steps.add(new KvOp.Delete(EtcdKeys.range(key, end)));
        case Txn nested -> steps.addAll(sizeEquivalentOps(nested, state));
        case Put _, DeleteRange _, Range _ -> {}
      }
    }
    return steps;
  }

  /// Returns whether the put gives a lease to an existing key that has none.
  private static boolean attaches(Put put, StateReader state) {
    Entry before = put.lease() == 0 ? null : state.entry(KvLayout.data(put.key()));
    return before != null && KvLayout.leaseOfData(before) == 0;
  }

  /// Returns the puts that describe the worst-case growth of a nested transaction. Either branch
  /// may run, so this collects every put in both branches that would grow the store. The puts are
  /// sorted by ascending size. If several write the same key, the largest therefore comes last and
  /// is the one that counts.
  private static List<KvOp.Put> sizeEquivalentOps(Txn nested, StateReader state) {
    return Stream.of(nested.success(), nested.failure())
        .flatMap(branch -> sizeEquivalentOps(branch, state).stream())
        .filter(KvOp.Put.class::isInstance)
        .map(KvOp.Put.class::cast)
        .filter(put -> heldBytes(put) > KvState.heldBytes(put.key(), state))
        .sorted(Comparator.comparingLong(EtcdCommands::heldBytes))
        .toList();
  }

  private static long heldBytes(KvOp.Put put) {
    return KvLayout.heldBytes(put.key(), put.value().length, put.lease());
  }

  /// Converts an etcd put into a native put that uses the same amount of space. The size depends on
  /// whether the key has a lease but not on which one, so 1 serves as a dummy lease id.
  private static KvOp.Put equivalentPut(Put put, StateReader state) {
    Entry before = put.ignoreLease() ? state.entry(KvLayout.data(put.key())) : null;
    long lease = before == null ? put.lease() : KvLayout.leaseOfData(before);
    return new KvOp.Put(put.key(), put.value(), lease == 0 ? 0 : 1);
  }

  private EtcdResponse apply(EtcdRequest.Command command) throws EtcdFailed {
    return switch (command) {
      case Put put -> {
        // Outside a transaction, etcd checks the lease before the key.
        if (put.ignoreValue() && put.lease() != 0) {
          var _ = lease(put.lease());
        }
        yield put(put);
      }
      case DeleteRange delete -> delete(delete);
      case Txn txn -> {
        EtcdResponse.Txn executed = executeTxn(txn);
        if (failedRead != null) {
          throw failedRead;
        }
        yield new EtcdResponse.Txn(reads.revision(), executed.succeeded(), executed.responses());
      }
      case EtcdRequest.Compact(long revision) -> compact(revision);
      case EtcdRequest.LeaseGrant grant -> grant(grant);
      case EtcdRequest.LeaseRevoke(long id) -> revoke(lease(id));
      case EtcdRequest.LeaseExpire(long id, long granted) -> {
        Lease lease = lease(id);
        EtcdRules.require(lease.granted() == granted, EtcdError.LEASE_NOT_FOUND);
        yield revoke(lease);
      }
      case EtcdRequest.ProposeClusterId(long id) -> adoptClusterId(id);
    };
  }

  // ------------------------------------------------------------------------------------------ keys

  /// Evaluates the comparisons, and runs the branch that they select.
  private EtcdResponse.Txn executeTxn(Txn txn) throws EtcdFailed {
    boolean succeeded = reads.allHold(txn.compares());
    List<EtcdResponse.Op> responses = new ArrayList<>();
    for (Op op : succeeded ? txn.success() : txn.failure()) {
      reads.chargeOperation();
      switch (op) {
        case Put put -> responses.add(put(put));
        case DeleteRange delete -> responses.add(delete(delete));
        case Txn nested -> responses.add(executeTxn(nested));
        case Range range -> read(range, responses);
      }
    }
    return new EtcdResponse.Txn(0, succeeded, responses);
  }

  private void read(Range range, List<EtcdResponse.Op> responses) {
    try {
      if (failedRead == null) {
        responses.add(reads.range(range));
      }
    } catch (EtcdFailed e) {
      failedRead = e;
    }
  }

  private EtcdResponse.Put put(Put put) throws EtcdFailed {
    byte[] data = KvLayout.data(put.key());
    KeyValue previous = put.prevKv() ? reads.previous(data) : null;
    byte[] value = put.value();
    LeaseKind kind = LeaseKind.ETCD;
    long lease = put.lease();
    if (put.ignoreValue() || put.ignoreLease()) {
      Entry before = state.head(data, put.ignoreValue() ? Integer.MAX_VALUE : KvLayout.LEASE_BYTES);
      if (before == null) {
        throw new EtcdFailed(EtcdError.KEY_NOT_FOUND);
      }
      if (put.ignoreValue()) {
        value = KvLayout.valueOfData(before);
        rewrittenBytes += value.length;
        EtcdRules.require(rewrittenBytes <= REWRITTEN_BYTES_MAX, EtcdError.REQUEST_TOO_LARGE);
      }
      if (put.ignoreLease()) {
        kind = LeaseKind.ofData(before);
        lease = KvLayout.leaseOfData(before);
      }
    }
    if (writes.put(put.key(), value, kind, lease) instanceof KvAnswer.Failed failed) {
      boolean full = failed.failure() == KvFailure.LEASE_FULL;
      throw new EtcdFailed(full ? EtcdError.LEASE_FULL : EtcdError.LEASE_NOT_FOUND);
    }
    return new EtcdResponse.Put(state.position(), previous);
  }

  private EtcdResponse.DeleteRange delete(DeleteRange delete) throws EtcdFailed {
    List<Entry> found = reads.heads(delete.key(), delete.rangeEnd(), deleted);
    List<KeyValue> previous = new ArrayList<>();
    if (delete.prevKv()) {
      for (Entry head : found) {
        previous.add(
            Invariant.present(reads.previous(head.key()), "a key that was just listed must exist"));
      }
    }
    var _ = writes.delete(found);
    return new EtcdResponse.DeleteRange(reads.revision(), found.size(), previous);
  }

  /// Compacts the history before a revision. The changes of the revision itself are retained,
  /// because a watch may start there. It is not an error if automatic compaction has already
  /// discarded that revision.
  private EtcdResponse compact(long revision) throws EtcdFailed {
    EtcdRules.require(revision > EtcdReads.compacted(state), EtcdError.COMPACTED);
    EtcdRules.require(revision <= state.before().position(), EtcdError.FUTURE_REVISION);
    Entry _ = state.overwrite(KvLayout.compactedKey(), Bytes.ofLong(revision));
    state.forget(Math.max(0, revision - 1));
    return new EtcdResponse.Done(Math.max(revision, reads.revision()));
  }

  private EtcdResponse adoptClusterId(long clusterId) {
    EtcdResponse.ClusterId existing = EtcdQueries.clusterId(state.before(), reads.revision());
    if (existing.exists()) {
      return existing;
    }
    Entry _ = state.overwrite(KvLayout.clusterIdKey(), Bytes.ofLong(clusterId));
    return new EtcdResponse.ClusterId(existing.revision(), clusterId, false);
  }

  // ---------------------------------------------------------------------------------------- leases

  private EtcdResponse grant(EtcdRequest.LeaseGrant grant) throws EtcdFailed {
    long id = grant.id();
    if (id == 0) {
      id = FIRST_GENERATED_LEASE_ID + state.position();
      while (Lease.find(state, LeaseKind.ETCD, id) != null) {
        id += 1L << 53; // Exceeds any log position, so no later generated id collides.
      }
    }
    EtcdRules.require(
        id != 0 && Lease.find(state, LeaseKind.ETCD, id) == null, EtcdError.LEASE_EXISTS);
    long seconds = Math.max(grant.ttlSeconds(), EtcdRules.TTL_SECONDS_MIN);
    Lease lease = new Lease(id, Duration.ofSeconds(seconds).toNanos(), state.position(), 0);
    String owner = state.version() >= StoreVersion.TEAMS ? grant.owner() : null;
    Entry _ =
        state.overwrite(
            LeaseKind.ETCD.lease(id), lease.encode(LeaseCheckpoint.atGrant(lease, state), owner));
    return new EtcdResponse.Lease(reads.revision(), id, seconds);
  }

  private EtcdResponse revoke(Lease lease) {
    var _ = writes.deleteLease(LeaseKind.ETCD, lease, Integer.MAX_VALUE);
    return new EtcdResponse.Done(reads.revision());
  }

  private Lease lease(long id) throws EtcdFailed {
    Lease lease = Lease.find(state, LeaseKind.ETCD, id);
    if (lease == null) {
      throw new EtcdFailed(EtcdError.LEASE_NOT_FOUND);
    }
    return lease;
  }
}
