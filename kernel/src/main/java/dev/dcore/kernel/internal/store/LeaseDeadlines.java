package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateHistory;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tracks when leases expire, according to the leader's clock. The native API and etcd's API each
/// have their own instance. On the leader, it has exactly one deadline for each lease in the state;
/// on a follower it is empty. A lease may expire late, but never early; [KvCompanion] gives the
/// rules.
final class LeaseDeadlines {
  private static final Comparator<Countdown> BY_DEADLINE =
      Comparator.comparingLong(Countdown::deadlineNanos)
          .thenComparingLong(countdown -> countdown.lease().id());

  private final LeaseKind kind;
  private final Map<Long, Countdown> leases = new LinkedHashMap<>();

  /// The same countdowns as [#leases], earliest first.
  private final TreeSet<Countdown> byDeadline = new TreeSet<>(BY_DEADLINE);

  /// The revision at which the store resumed after its last restore from a backup, or 0. Leases
  /// granted before it cannot be renewed.
  private long era;

  /// The number of [#leases] that need a [LeaseCheckpoint].
  private int longLeases;

  /// Whether this leader has seen a long lease without a checkpoint of its own.
  private boolean inherited;

  /// The timer of one lease.
  ///
  /// @param expiring whether the expiry command has been proposed; the deadline is then the time to
  ///   retry the proposal
  record Countdown(Lease lease, long deadlineNanos, boolean expiring) {
    long remainingNanos(long nowNanos) {
      return expiring ? 0 : Math.max(0, deadlineNanos - nowNanos);
    }
  }

  LeaseDeadlines(LeaseKind kind) {
    this.kind = kind;
  }

  /// Starts a countdown for every lease in the state. Each lease gets its full time to live, less
  /// the age that its checkpoint proves.
  void load(long nowNanos, StateHistory state) {
    era = state.era();
    for (Entry entry : state.list(kind.leases(), Integer.MAX_VALUE, Order.ASCENDING)) {
      start(nowNanos, entry, LeaseCheckpoint.ageNanos(entry, state));
    }
  }

  void clear() {
    leases.clear();
    byDeadline.clear();
    longLeases = 0;
    inherited = false;
  }

  boolean hasLongLeases() {
    return longLeases > 0;
  }

  /// Returns whether a lease may depend on [LeaseCheckpoint#INHERITED].
  boolean hasInheritedLeases() {
    return inherited && hasLongLeases();
  }

  /// Updates the countdowns when a lease is granted or revoked. A lease's record is also rewritten
  /// when its number of keys or its checkpoint changes, but that does not renew the lease.
  ///
  /// @param entry a record that a command wrote. Records other than leases are ignored
  void onWritten(long nowNanos, Entry entry) {
    if (!kind.isLease(entry.key())) {
      return;
    }
    long id = LeaseKind.idOf(entry.key());
    if (entry.tombstone()) {
      remove(id);
      return;
    }
    Lease lease = Lease.of(entry);
    Countdown countdown = leases.get(id);
    if (countdown == null || countdown.lease().granted() != lease.granted()) {
      start(nowNanos, entry, 0);
    } else {
      set(new Countdown(lease, countdown.deadlineNanos(), countdown.expiring()));
    }
  }

  @Nullable Countdown find(long id) {
    return leases.get(id);
  }

  long deadlineNanos() {
    return byDeadline.isEmpty() ? Companion.NEVER : byDeadline.first().deadlineNanos();
  }

  /// Marks the lease with the earliest deadline as expiring, and returns it.
  Lease expireFirst(long nowNanos) {
    Lease lease = byDeadline.first().lease();
    set(new Countdown(lease, deadlineAfter(nowNanos, KvCompanion.EXPIRY_RETRY_NANOS), true));
    return lease;
  }

  /// Renews a lease.
  ///
  /// @return its time to live, or 0 if it does not exist, has run out, or predates a restore
  long keepAlive(long nowNanos, long id) {
    Countdown countdown = leases.get(id);
    if (countdown == null
        || countdown.remainingNanos(nowNanos) == 0
        || countdown.lease().granted() < era) {
      return 0;
    }
    Lease lease = countdown.lease();
    set(new Countdown(lease, deadlineAfter(nowNanos, lease.ttlNanos()), false));
    return lease.ttlNanos();
  }

  private void start(long nowNanos, Entry record, long ageNanos) {
    Lease lease = Lease.of(record);
    inherited |= LeaseCheckpoint.isNeededBy(lease) && Lease.checkpointOf(record) == null;
    long remainingNanos = Math.max(0, lease.ttlNanos() - ageNanos);
    set(new Countdown(lease, deadlineAfter(nowNanos, remainingNanos), false));
  }

  private void set(Countdown countdown) {
    remove(countdown.lease().id());
    leases.put(countdown.lease().id(), countdown);
    longLeases += LeaseCheckpoint.isNeededBy(countdown.lease()) ? 1 : 0;
    Invariant.check(byDeadline.add(countdown), "a lease must have only one deadline");
  }

  private void remove(long id) {
    Countdown removed = leases.remove(id);
    if (removed != null) {
      longLeases -= LeaseCheckpoint.isNeededBy(removed.lease()) ? 1 : 0;
      Invariant.check(byDeadline.remove(removed), "a lease must be in both indexes");
    }
  }

  private static long deadlineAfter(long nowNanos, long nanos) {
    return nanos >= Companion.NEVER - nowNanos ? Companion.NEVER : nowNanos + nanos;
  }
}
