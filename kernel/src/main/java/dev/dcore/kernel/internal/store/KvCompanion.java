package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.internal.store.watch.WatchRequests;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of the key-value store that is not replicated. It serves watches (`Watches`). On the
/// leader it also expires leases, as etcd's lessor does, and keys with a deadline ([KeyExpiry]).
///
/// These rules ensure that a lease may expire late, but never early:
///
/// - Only the leader's clock times leases. Renewals of a short lease are not in the log, so a new
///   leader restarts it with its full time to live. A long lease continues from its
///   [LeaseCheckpoint].
/// - The replica confirms its leadership before a renewal, as for a linearizable read. Otherwise a
///   deposed leader could promise more time than its successor grants.
/// - Expiry is one command ([KvMutation.ExpireLease]), which deletes all the lease's keys
///   atomically. Once that command is proposed, the lease cannot be renewed.
/// - A lease that was restored from a backup cannot be renewed, because its holder may have
///   released its keys since the backup was taken. The lease still lasts for one more full time to
///   live, so that the old holder has stopped before a new one starts.
final class KvCompanion extends WatchRequests {
  /// An expiry that is not applied within this time is proposed again.
  static final long EXPIRY_RETRY_NANOS = 1_000_000_000L;

  /// How far ahead [#awaitedNanos] lies. The exact expiry is not needed, because logical time only
  /// has to advance, and a distant time asks for the fewest entries.
  private static final long AWAITED_NANOS = Duration.ofHours(1).toNanos();

  private static final byte[] INHERITED_KEY = KvLayout.leaseCheckpointKey();

  private final LeaseDeadlines leases = new LeaseDeadlines(LeaseKind.NATIVE);
  private final LeaseDeadlines etcdLeases = new LeaseDeadlines(LeaseKind.ETCD);

  /// Null unless this replica is the leader.
  private @Nullable KeyExpiry keyExpiry;

  /// The earliest time at which to propose [LeaseCheckpoint#INHERITED], or [#NEVER] once it is in
  /// the state. The replica drops the proposal until the command version allows it.
  private long inheritNanos = NEVER;

  KvCompanion(WatchLimits limits) {
    super(limits);
  }

  @Override
  public void lead(long nowNanos, StateHistory state) {
    follow();
    keyExpiry = new KeyExpiry(nowNanos, state);
    inheritNanos = state.get(INHERITED_KEY) == null ? nowNanos : NEVER;
    leases.load(nowNanos, state);
    etcdLeases.load(nowNanos, state);
  }

  @Override
  public void follow() {
    keyExpiry = null;
    leases.clear();
    etcdLeases.clear();
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    List<Entry> written =
        applied instanceof Applied.Executed executed ? executed.written() : List.of();
    if (keyExpiry != null) {
      keyExpiry.onApplied(nowNanos, written);
      for (Entry entry : written) {
        leases.onWritten(nowNanos, entry);
        etcdLeases.onWritten(nowNanos, entry);
        if (Arrays.equals(entry.key(), INHERITED_KEY)) {
          inheritNanos = NEVER;
        }
      }
    }
    onWritten(applied.position(), written);
  }

  @Override
  public long deadlineNanos() {
    return Math.min(leasesDueNanos(), keyExpiry == null ? NEVER : keyExpiry.dueNanos());
  }

  private long leasesDueNanos() {
    return Math.min(
        inheritDueNanos(), Math.min(leases.deadlineNanos(), etcdLeases.deadlineNanos()));
  }

  private long inheritDueNanos() {
    return leases.hasInheritedLeases() || etcdLeases.hasInheritedLeases() ? inheritNanos : NEVER;
  }

  @Override
  public long awaitedNanos(StateHistory state) {
    boolean ages = leases.hasLongLeases() || etcdLeases.hasLongLeases();
    long keysNanos = keyExpiry == null ? NEVER : keyExpiry.awaitedNanos();
    return Math.min(
        keysNanos > state.nowNanos() ? keysNanos : NEVER,
        ages && state.storeVersion() >= StoreVersion.LEASE_CHECKPOINT
            ? state.nowNanos() + AWAITED_NANOS
            : NEVER);
  }

  @Override
  public List<byte[]> due(long nowNanos, int max) {
    List<byte[]> due = new ArrayList<>();
    while (due.size() < max && leasesDueNanos() <= nowNanos && leasesDueNanos() != NEVER) {
      if (inheritDueNanos() <= nowNanos) {
        inheritNanos = nowNanos + EXPIRY_RETRY_NANOS;
        due.add(LeaseCheckpoint.INHERITED.encode());
      } else if (leases.deadlineNanos() <= etcdLeases.deadlineNanos()) {
        Lease lease = leases.expireFirst(nowNanos);
        due.add(
            KvMessages.MUTATIONS.encode(new KvMutation.ExpireLease(lease.id(), lease.granted())));
      } else {
        Lease lease = etcdLeases.expireFirst(nowNanos);
        due.add(
            EtcdMessages.COMMANDS.encode(new EtcdRequest.LeaseExpire(lease.id(), lease.granted())));
      }
    }
    // Leases come first, because locks wait for them.
    if (due.size() < max && keyExpiry != null && keyExpiry.isDue(nowNanos)) {
      due.add(keyExpiry.next(nowNanos));
    }
    return due;
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    if (EtcdMessages.isRequest(question)) {
      EtcdRequest.LeaderQuery query =
          EtcdMessages.LEADER_QUERIES.decodeOrThrow(question, "a query", UnknownQuery::new);
      return EtcdMessages.RESPONSES.encode(answer(nowNanos, query, state.lastChange()));
    }
    long lease =
        KvMessages.KEEP_ALIVES.decodeOrThrow(question, "a query", UnknownQuery::new).lease();
    long ttl = keepAlive(nowNanos, lease);
    return KvMessages.ANSWERS.encode(
        ttl == 0
            ? new KvAnswer.Failed(state.position(), KvFailure.NO_SUCH_LEASE, lease)
            : new KvAnswer.Granted(state.position(), lease, ttl));
  }

  /// Renews a lease that was granted through the native API rather than etcd's.
  ///
  /// @return the lease's time to live, or 0 if this node is not the leader or
  ///   [LeaseDeadlines#keepAlive] refuses the renewal
  long keepAlive(long nowNanos, long lease) {
    return leases.keepAlive(nowNanos, lease);
  }

  private EtcdResponse answer(long nowNanos, EtcdRequest.LeaderQuery query, long revision) {
    return switch (query) {
      case EtcdRequest.LeaseKeepAlive(long id) ->
          new EtcdResponse.Lease(revision, id, seconds(etcdLeases.keepAlive(nowNanos, id)));
      case EtcdRequest.LeaseTimeToLive(long id) -> {
        LeaseDeadlines.Countdown countdown = etcdLeases.find(id);
        // In etcd's API, a remaining time of -1 means that the lease does not exist.
        long remaining = countdown == null ? -1 : seconds(countdown.remainingNanos(nowNanos));
        long granted = countdown == null ? 0 : seconds(countdown.lease().ttlNanos());
        yield new EtcdResponse.TimeToLive(revision, id, remaining, granted, List.of());
      }
    };
  }

  private static long seconds(long nanos) {
    return Duration.ofNanos(nanos).toSeconds();
  }
}
