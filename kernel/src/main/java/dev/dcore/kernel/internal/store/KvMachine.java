package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.KvRetention;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.internal.store.watch.KvItems;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// The state machine of the key-value store, with revisions, transactions and leases. A revision is
/// a log position.
///
/// Commands are [KvMutation]s and [KvAddition]s, queries are [KvQuery]s, and results are
/// [KvAnswer]s. [KvMessages] encodes them. Besides this native API, the state machine executes the
/// requests of etcd's API.
///
/// A command is atomic: if it fails, its writes are discarded. [StoreLimits] are checked only
/// before a command is proposed, so replicas with different limits still apply the log identically.
public final class KvMachine implements StateMachine {
  /// The maximum number of leases in one answer.
  public static final int LEASES_MAX = 1_000;

  /// Minimum time to live of a lease. A shorter lease would expire during a failover, even though
  /// its holder is alive.
  private static final long LEASE_NANOS_MIN = 100_000_000L;

  private static final long LEASE_NANOS_MAX = 366L * 24 * 3_600 * 1_000_000_000L;

  /// Lease grants may exceed the store's size limit by `limit / LEASE_MARGIN_DIVISOR`. A full store
  /// should still grant leases, because keys that expire release their space.
  private static final int LEASE_MARGIN_DIVISOR = 16;

  private static final Refusal ONLY_LEADER_MAY_EXPIRE =
      new Refusal(ErrorCode.INVALID_ARGUMENT, "only the leader can expire a lease");

  private final StoreLimits limits;
  private final WatchLimits watchLimits;
  private final HistoryLimits historyLimits;

  /// Creates a state machine with the default limits on watches and history.
  ///
  /// @param limits the limits on proposals, which may differ between replicas
  public KvMachine(StoreLimits limits) {
    this(limits, WatchLimits.DEFAULT, HistoryLimits.DEFAULT);
  }

  /// Creates a state machine with the given limits.
  ///
  /// @param historyLimits the limits on retained history. While this replica is the leader, they
  ///   apply to all replicas
  public KvMachine(StoreLimits limits, WatchLimits watchLimits, HistoryLimits historyLimits) {
    this.limits = limits;
    this.watchLimits = watchLimits;
    this.historyLimits = historyLimits;
  }

  HistoryLimits historyLimits() {
    return historyLimits;
  }

  @Override
  public String name() {
    return "keys and values";
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    if (state.version() >= StoreVersion.JOURNAL) {
      state.journal();
    }
    if (KvRetention.isIn(command)) {
      state.retain(KvRetention.decode(command));
      return KvMessages.ANSWERS.encode(new KvAnswer.Compacted(state.position()));
    }
    if (LeaseCheckpoint.isIn(command)) {
      LeaseCheckpoint.decode(command).apply(state);
      return new byte[0];
    }
    if (KeyExpiry.isIn(command)) {
      return KvMessages.ANSWERS.encode(KeyExpiry.apply(state));
    }
    if (EtcdMessages.isRequest(command)) {
      return EtcdCommands.apply(command, state);
    }
    if (KvAddition.isIn(command)) {
      return KvMessages.ANSWERS.encode(
          add(
              KvMessages.ADDITIONS.decodeOrThrow(command, "a command", UnknownCommand::new),
              state));
    }
    KvMutation mutation =
        KvMessages.MUTATIONS.decodeOrThrow(command, "a command", UnknownCommand::new);
    return finish(apply(mutation, state), state);
  }

  /// Applies the keys of an extended transaction, but not its steps.
  static byte[] applyExtended(StoreTransaction transaction, StateWriter state) {
    state.journal();
    boolean unchanged = ListedRange.areUnchanged(transaction.listed(), state.before());
    return finish(
        applyTransaction(transaction.keys(), unchanged, transaction::ttlNanos, state), state);
  }

  private static byte[] finish(KvAnswer answer, StateWriter state) {
    if (answer instanceof KvAnswer.Failed) {
      state.discard();
    }
    return KvMessages.ANSWERS.encode(answer);
  }

  private static KvAnswer apply(KvMutation mutation, StateWriter state) {
    KvState writes = new KvState(state);
    return switch (mutation) {
      case KvOp.Put put -> writes.put(put);
      case KvOp.Delete(KeyRange range) -> writes.delete(range);
      case KvMutation.Txn txn -> {
        KvSwap swap = state.version() >= StoreVersion.SWAP ? KvSwap.decode(txn) : null;
        yield applyTransaction(swap == null ? txn : swap.resolve(state), true, _ -> 0, state);
      }
      case KvMutation.PutForTime put -> writes.put(put);
      case KvMutation.GrantLease grant -> writes.grant(grant);
      case KvMutation.RevokeLease(long lease) -> writes.revoke(lease);
      case KvMutation.ExpireLease expire -> writes.expire(expire);
      case KvMutation.DeletePart part -> writes.delete(part);
      case KvMutation.EndLeasePart part -> writes.revoke(part);
      case KvMutation.Compact(long revision) -> writes.compact(revision);
    };
  }

  private static KvAnswer add(KvAddition addition, StateWriter state) {
    KvOp.Put put = addition.toPut(state);
    if (put == null) {
      return new KvAnswer.Decided(state.position(), false, List.of());
    }
    KvAnswer _ = new KvState(state).put(put); // It has no lease, so it cannot fail.
    KvAnswer.Found sum = KvState.found(state.position(), KvState.item(state, put.key()));
    return new KvAnswer.Decided(state.position(), true, List.of(sum));
  }

  /// @param mayHold false to run the branch `otherwise`, whatever the comparisons say
  /// @param ttlNanos gives the time to live of each step of `then`, or 0
  private static KvAnswer applyTransaction(
      KvMutation.Txn txn, boolean mayHold, IntToLongFunction ttlNanos, StateWriter state) {
    KvState writes = new KvState(state);
    boolean succeeded = mayHold;
    for (KvCompare compare : txn.compares()) {
      succeeded &= compare.holds(item(state, compare.key()));
    }
    List<KvAnswer.OfOp> answers = new ArrayList<>();
    long bytes = 0;
    List<KvOp> branch = succeeded ? txn.then() : txn.otherwise();
    for (KvOp op : branch) {
      long ttl = succeeded ? ttlNanos.applyAsLong(answers.size()) : 0;
      switch (step(op, ttl, state, writes)) {
        case KvAnswer.OfOp answer -> {
          bytes += answer instanceof KvAnswer.Found found ? KvState.bytes(found) : 0;
          answers.add(answer);
        }
        case KvAnswer failed -> {
          return failed;
        }
      }
      // A value written through etcd's API may exceed the answer limit. Allow reading it if that is
      // the branch's only step.
      boolean singleGet =
          state.version() >= StoreVersion.ETCD && op instanceof KvOp.Get && branch.size() == 1;
      if (bytes > KvState.ANSWER_BYTES_MAX && !singleGet) {
        return writes.failed(KvFailure.ANSWER_TOO_LARGE, KvState.ANSWER_BYTES_MAX);
      }
    }
    TokenOrigin.publish(branch, state, writes);
    return new KvAnswer.Decided(state.position(), succeeded, answers);
  }

  private static @Nullable KvItem item(StateWriter state, byte[] key) {
    return TokenOrigin.read(state.before(), key, KvState.item(state, key));
  }

  private static KvAnswer step(KvOp op, long ttlNanos, StateWriter state, KvState writes) {
    return switch (op) {
      case KvOp.Put put when ttlNanos > 0 ->
          writes.put(put.key(), put.value(), LeaseKind.DEADLINE, KeyExpiry.idFor(ttlNanos, state));
      case KvOp.Put put -> writes.put(put);
      case KvOp.Delete(KeyRange range) -> writes.delete(range);
      case KvOp.Get(byte[] key) -> KvState.found(state.position(), item(state, key));
      case KvOp.Scan(KeyRange range, int limit, boolean descending) ->
          KvState.scan(
              state.position(),
              (keys, order, visitor) -> state.walk(keys, order, Integer.MAX_VALUE, visitor),
              range,
              limit,
              descending);
    };
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    if (EtcdMessages.isRequest(query)) {
      return EtcdQueries.answer(query, state);
    }
    if (AttachedKeys.matches(query)) {
      return KvMessages.ANSWERS.encode(AttachedKeys.answer(query, state));
    }
    KvQuery decoded = KvMessages.QUERIES.decodeOrThrow(query, "a query", UnknownQuery::new);
    return KvMessages.ANSWERS.encode(query(decoded, state));
  }

  /// Like [#query(byte\[\], StateHistory)], but takes and returns records instead of bytes.
  public static KvAnswer query(KvQuery query, StateHistory state) {
    return switch (query) {
      case KvQuery.Get get -> onGet(get, state);
      case KvQuery.Scan scan -> onScan(scan, state);
      case KvQuery.Leases(long after, int limit) -> onLeases(after, limit, state);
      case KvQuery.Predecessor search ->
          new PredecessorSearch(search.revision()).run(search, state);
    };
  }

  private static KvAnswer onGet(KvQuery.Get get, StateHistory state) {
    // Revision 0 means the current state.
    if (get.at() == 0) {
      return KvState.found(
          state.position(), TokenOrigin.read(state, get.key(), KvEra.item(state, get.key())));
    }
    if (get.at() < state.horizon() || get.at() > state.position()) {
      return revisionUnavailable(get.at(), state);
    }
    Entry found = state.entry(KvLayout.data(get.key()), get.at());
    return KvState.found(state.position(), found == null ? null : KvItems.of(found));
  }

  private static KvAnswer onScan(KvQuery.Scan scan, StateHistory state) {
    long at = scan.at();
    if (at != 0 && (at < state.horizon() || at > state.position())) {
      return revisionUnavailable(at, state);
    }
    KvState.Source source =
        at == 0
            ? (range, order, visitor) -> state.walk(range, order, Integer.MAX_VALUE, visitor)
            : (range, order, visitor) -> state.walkAt(range, order, at, visitor);
    return KvState.scan(state.position(), source, scan.range(), scan.limit(), scan.descending());
  }

  private static KvAnswer revisionUnavailable(long at, StateHistory state) {
    return at < state.horizon()
        ? new KvAnswer.Failed(state.position(), KvFailure.COMPACTED, state.horizon())
        : new KvAnswer.Failed(state.position(), KvFailure.FUTURE_REVISION, state.position());
  }

  private static KvAnswer onLeases(long after, int limit, StateHistory state) {
    List<Lease> leases = leases(state, after, Math.min(limit, LEASES_MAX));
    return new KvAnswer.Leases(state.position(), leases);
  }

  /// Returns leases in order of their ids.
  ///
  /// @param after the exclusive lower bound for the ids
  public static List<Lease> leases(StateReader state, long after, int limit) {
    KeyRange range = LeaseKind.NATIVE.leases().after(LeaseKind.NATIVE.lease(after));
    return state.list(range, limit, Order.ASCENDING).stream().map(Lease::of).toList();
  }

  /// Returns the lease id to pass to a [KvOp.Put] so that the key keeps its current `lease`.
  /// Normally that is the same id. However, clients of etcd's API may choose negative ids, which
  /// [KvOp.Put] rejects, so `Long.MAX_VALUE` stands in for those.
  public static long keeping(long lease) {
    return lease < 0 ? Long.MAX_VALUE : lease;
  }

  @Override
  public long heldBytesMax() {
    return limits.stateBytesMax();
  }

  /// Returns the number of user keys in a replica's state.
  public static long keys(StateView state) {
    // There may be many user keys, so count the few other records and subtract them from the total.
    KeyRange data = KeySpace.MACHINE.in(KvLayout.data(KeyRange.ALL));
    KeyRange rangeBeforeData = new KeyRange(new byte[0], data.from());
    byte[] end = data.to();
    long after = end == null ? 0 : state.count(new KeyRange(end, null));
    return state.keys() - state.count(rangeBeforeData) - after;
  }

  /// Like [#keys], but without the product's own keys.
  public static long userKeys(StateView state) {
    KeyRange reserved = KeyRange.ofPrefix(EtcdKeys.reservedPrefix());
    return keys(state) - state.count(KeySpace.MACHINE.in(KvLayout.data(reserved)));
  }

  @Override
  public int version() {
    return StoreVersion.LATEST;
  }

  @Override
  public int versionRequired() {
    return StoreVersion.REQUIRED;
  }

  @Override
  public int versionOf(byte[] command) {
    if (EtcdMessages.isRequest(command)) {
      return EtcdCommands.versionOf(command);
    }
    if (LeaseCheckpoint.isIn(command)) {
      return StoreVersion.LEASE_CHECKPOINT;
    }
    if (command[0] == KvMessages.TRANSACT_EXTENDED || KeyExpiry.isIn(command)) {
      return StoreVersion.EXTENDED_TRANSACTIONS;
    }
    // The first byte is the type code, and each version added higher codes.
    return command[0] < KvMessages.VERSION_2_FROM ? 1 : command[0] < KvMessages.ADD ? 2 : 3;
  }

  @Override
  public Companion companion() {
    return new KvCompanion(watchLimits);
  }

  // -------------------------------------------------------------------------------------- refusals

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  @Override
  public Refusal codedRefusal(byte[] command, StateReader state) {
    try {
      if (EtcdMessages.isRequest(command)) {
        return refusal(EtcdMessages.COMMANDS.decode(EtcdMessages.unmarked(command)), state);
      }
      if (KvAddition.isIn(command)) {
        KvOp.Put put = KvMessages.ADDITIONS.decode(command).toPut(state);
        return put == null ? Refusal.NONE : refusal((KvMutation) put, state);
      }
      return refusal(KvMessages.MUTATIONS.decode(command), state);
    } catch (MalformedFrame e) {
      return new Refusal(ErrorCode.UNSUPPORTED, "a command cannot be read: " + e.reason());
    }
  }

  private Refusal refusal(KvMutation mutation, StateReader state) {
    return switch (mutation) {
      case KvOp.Put put -> refusal(put).or(capacityRefusal(List.of(put), state, bytesMax(state)));
      case KvOp.Delete delete -> {
        // Always allow deleting one existing key: etcd's API can write keys that exceed the native
        // length limit.
        Refusal refusal = refusal(delete);
        yield refusal.isEmpty() || !deletesOneKey(delete, state) ? refusal : Refusal.NONE;
      }
      case KvMutation.Txn txn -> refusal(txn, state);
      case KvMutation.PutForTime(byte[] key, byte[] value, long _) -> {
        // This lease is not meant to be renewed, so any time to live is allowed.
        KvOp.Put put = new KvOp.Put(key, value);
        Refusal refusal = refusal(put).or(leaseCapacityRefusal(state));
        yield refusal.or(capacityRefusal(List.of(put), state, bytesMax(state)));
      }
      case KvMutation.GrantLease(long _, long ttl) ->
          ttlRefusal(ttl).or(leaseCapacityRefusal(state));
      case KvMutation.RevokeLease _, KvMutation.Compact _ -> Refusal.NONE;
      case KvMutation.DeletePart(KeyRange range, int keys) ->
          rangeRefusal(range).or(partRefusal(keys));
      case KvMutation.EndLeasePart(long _, long _, int keys) -> partRefusal(keys);
      case KvMutation.ExpireLease _ -> ONLY_LEADER_MAY_EXPIRE;
    };
  }

  /// Checks whether the store has room for an etcd request. Nothing else is validated here, because
  /// an invalid request gets etcd's own error when it is applied.
  private Refusal refusal(EtcdRequest.Command command, StateReader state) {
    long limit = bytesMax(state);
    return switch (command) {
      case EtcdRequest.Put put ->
          capacityRefusal(EtcdCommands.sizeEquivalentOps(List.of(put), state), state, limit);
      case EtcdRequest.Txn txn ->
          capacityRefusal(EtcdCommands.sizeEquivalentOps(txn.success(), state), state, limit)
              .or(
                  capacityRefusal(
                      EtcdCommands.sizeEquivalentOps(txn.failure(), state), state, limit));
      case EtcdRequest.LeaseGrant _ ->
          capacityRefusal(StoreLimits.KEY_OVERHEAD_BYTES, state, limit);
      case EtcdRequest.DeleteRange _,
          EtcdRequest.Compact _,
          EtcdRequest.LeaseRevoke _,
          EtcdRequest.ProposeClusterId _ ->
          Refusal.NONE;
      case EtcdRequest.LeaseExpire _ -> ONLY_LEADER_MAY_EXPIRE;
    };
  }

  private static boolean deletesOneKey(KvOp.Delete delete, StateReader state) {
    return KvOp.isOnly(delete.range()) && KvState.heldBytes(delete.range().from(), state) > 0;
  }

  /// Validates the keys of an extended transaction. The markers of [TxnCommand] mean nothing here.
  Refusal extendedRefusal(StoreTransaction transaction, StateReader state) {
    KvMutation.Txn txn = transaction.keys();
    Refusal refusal = lengthRefusal(txn, transaction.listed().size());
    if (!refusal.isEmpty()) {
      return refusal;
    }
    for (ListedRange listed : transaction.listed()) {
      refusal = refusal.or(rangeRefusal(listed.range()));
    }
    List<KvOp> then = new ArrayList<>(txn.then());
    for (int i = 0; i < then.size(); i++) {
      if (transaction.ttlNanos(i) > 0 && then.get(i) instanceof KvOp.Put put) {
        then.set(i, new KvOp.Put(put.key(), put.value(), 1)); // A deadline has a lease's size.
      }
    }
    var sized = new KvMutation.Txn(txn.compares(), then, txn.otherwise());
    return refusal.or(refusal(sized, state, bytesMax(state)));
  }

  private Refusal lengthRefusal(KvMutation.Txn txn, int listings) {
    int steps =
        Math.max(
            txn.compares().size() + listings, Math.max(txn.then().size(), txn.otherwise().size()));
    return steps > limits.operationsMax()
        ? new Refusal(
            ErrorCode.LIMIT_EXCEEDED,
            "the transaction has " + steps + " steps; the limit is " + limits.operationsMax())
        : Refusal.NONE;
  }

  private Refusal refusal(KvMutation.Txn txn, StateReader state) {
    Refusal tooLong = lengthRefusal(txn, 0);
    if (!tooLong.isEmpty()) {
      return tooLong;
    }
    long limit = bytesMax(state);
    return switch (TxnCommand.of(txn)) {
      case TxnCommand.Plain _ -> refusal(txn, state, limit);
      case KvSwap swap -> refusal(swap.resolve(state), state, limit);
      case LargePut(KvOp.Put put) -> capacityRefusal(List.of(put), state, limit);
      case TxnCommand.Urgent urgent -> refusal(txn, state, urgent.bytesMax(limit));
      case TxnCommand.InEra(long era) -> KvEra.refusal(era, state).or(refusal(txn, state, limit));
    };
  }

  private Refusal refusal(KvMutation.Txn txn, StateReader state, long sizeLimit) {
    Refusal refusal = Refusal.NONE;
    for (KvCompare compare : txn.compares()) {
      refusal = refusal.or(keyRefusal(compare.key()));
    }

    for (List<KvOp> branch : List.of(txn.then(), txn.otherwise())) {
      for (KvOp op : branch) {
        refusal = refusal.or(refusal(op));
      }
      refusal = refusal.or(capacityRefusal(branch, state, sizeLimit));
    }
    return refusal;
  }

  private Refusal refusal(KvOp op) {
    return switch (op) {
      case KvOp.Put(byte[] key, byte[] value, long _) -> valueRefusal(value).or(keyRefusal(key));
      case KvOp.Delete(KeyRange range) -> rangeRefusal(range);
      case KvOp.Get(byte[] key) -> keyRefusal(key);
      case KvOp.Scan scan -> rangeRefusal(scan.range());
    };
  }

  private static Refusal partRefusal(int keys) {
    return keys > KvMutation.PART_KEYS
        ? new Refusal(
            ErrorCode.LIMIT_EXCEEDED,
            "a partial deletion can remove at most " + KvMutation.PART_KEYS + " keys")
        : Refusal.NONE;
  }

  private static Refusal ttlRefusal(long ttl) {
    return ttl < LEASE_NANOS_MIN || ttl > LEASE_NANOS_MAX
        ? new Refusal(
            ErrorCode.INVALID_ARGUMENT,
            "a lease must last between " + LEASE_NANOS_MIN / 1_000_000 + " ms and a year")
        : Refusal.NONE;
  }

  private Refusal keyRefusal(byte[] key) {
    return key.length > limits.keyBytesMax()
        ? new Refusal(
            ErrorCode.LIMIT_EXCEEDED,
            "the key has " + key.length + " bytes; the limit is " + limits.keyBytesMax())
        : Refusal.NONE;
  }

  private Refusal rangeRefusal(KeyRange range) {
    byte[] to = range.to();
    // Allow one extra byte, because the exclusive end of a single-key range is the key plus a zero
    // byte.
    return keyRefusal(range.from())
        .or(to == null || to.length <= limits.keyBytesMax() + 1 ? Refusal.NONE : keyRefusal(to));
  }

  private Refusal valueRefusal(byte[] value) {
    return value.length > limits.valueBytesMax()
        ? new Refusal(
            ErrorCode.LIMIT_EXCEEDED,
            "the value has " + value.length + " bytes; the limit is " + limits.valueBytesMax())
        : Refusal.NONE;
  }

  /// Returns an upper bound on the bytes that the steps add to the store. Deletions count only if
  /// they name a single key.
  private static long growth(List<KvOp> steps, StateReader state) {
    Map<byte[], Long> sizes = new TreeMap<>(Arrays::compareUnsigned);
    long growth = 0;
    for (KvOp step : steps) {
      switch (step) {
        case KvOp.Put(byte[] key, byte[] value, long lease) -> {
          long size = KvLayout.heldBytes(key, value.length, lease);
          growth += size - sizes.computeIfAbsent(key, each -> KvState.heldBytes(each, state));
          sizes.put(key, size);
        }
        case KvOp.Delete(KeyRange range) when KvOp.isOnly(range) -> {
          growth -= sizes.computeIfAbsent(range.from(), each -> KvState.heldBytes(each, state));
          sizes.put(range.from(), 0L);
        }
        case KvOp.Delete _, KvOp.Get _, KvOp.Scan _ -> {}
      }
    }
    return growth;
  }

  /// Refuses steps that would grow the store beyond the limit. Steps that do not grow the store are
  /// always accepted, because otherwise a full store could never free space.
  private static Refusal capacityRefusal(List<KvOp> steps, StateReader state, long limit) {
    // If all the new values fit, the values that they replace need not be read.
    long newBytes = 0;
    for (KvOp step : steps) {
      if (step instanceof KvOp.Put(byte[] key, byte[] value, long lease)) {
        newBytes += KvLayout.heldBytes(key, value.length, lease);
      }
    }
    if (capacityRefusal(newBytes, state, limit).isEmpty()) {
      return Refusal.NONE;
    }
    long growth = growth(steps, state);
    return growth <= 0 ? Refusal.NONE : capacityRefusal(growth, state, limit);
  }

  private Refusal leaseCapacityRefusal(StateReader state) {
    long limit = bytesMax(state);
    return capacityRefusal(
        StoreLimits.KEY_OVERHEAD_BYTES, state, limit + limit / LEASE_MARGIN_DIVISOR);
  }

  private static Refusal capacityRefusal(long growth, StateReader state, long limit) {
    long held = state.heldBytes();
    return held + growth > limit
        ? new Refusal(
            ErrorCode.STORE_FULL,
            "the store is full: it holds "
                + held
                + " of at most "
                + limit
                + " bytes; delete some keys")
        : Refusal.NONE;
  }

  private long bytesMax(StateReader state) {
    return Math.min(limits.stateBytesMax(), state.heldBytesMax());
  }
}
