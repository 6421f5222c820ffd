package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.store.Lease;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tracks the leases that this member has granted in the [GossipStore], and the keys attached to
/// them. Thread-safe.
///
/// Leases are kept only in memory. After a restart, those that have keys are rebuilt from the
/// stored rows, and are called *inherited* until they are renewed. An inherited lease is *dormant*
/// if it ran out while this member was down. Its keys are then hidden until it is renewed. An extra
/// row, called a *mark*, records that a lease is dormant. Another one records the [LeaseAge] of an
/// inherited lease.
final class OwnLeases {
  /// Maximum number of leases. This many take about 30 MB of heap, and a few milliseconds per
  /// expiry scan.
  private static final int LEASES_MAX = 100_000;

  /// Maximum number of dormant leases reported to other members, which keeps a [Vouch] message
  /// below 100 KiB.
  private static final int DORMANT_MAX = 5_000;

  /// How long an expired lease is still reported as dormant, so that its keys stay hidden until
  /// their deletion has reached all members.
  private static final long PROPAGATION_NANOS = Duration.ofSeconds(30).toNanos();

  private static final class LeaseState {
    private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private long ttlNanos;
    private long renewedNanos;

    /// Whether the lease was created for a single put with a time to live. Such a lease ends when
    /// its key is replaced.
    private boolean implicit;

    /// Whether the lease has expired or was revoked. It stays in the table until its keys are
    /// deleted.
    private boolean ended;

    /// The key of the row that [marks][DormantMarks] this lease as dormant, or null if there is
    /// none.
    private byte @Nullable [] mark;

    /// Whether the lease was ever marked as dormant. It stays true after the mark is deleted,
    /// because other members may still have the keys and must keep hiding them.
    private boolean wasMarked;

    /// The key of this lease's [LeaseAge] row, or null if there is none.
    private byte @Nullable [] ageKey;

    /// The value of that row.
    private byte[] age = {};
  }

  private final Scheduler scheduler;
  private final NavigableMap<Long, LeaseState> leases = new TreeMap<>();

  /// The inherited leases, by id. The service catalogue's leases are excluded.
  private final NavigableMap<Long, LeaseState> inherited = new TreeMap<>();

  private long absentNanos;

  /// This member's id, once [#restartInherited] has been called.
  private NodeId self = NodeId.NONE;

  OwnLeases(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Grants a lease, and returns its id.
  ///
  /// @param requestedId the requested id, or 0 for a random id that fits into a JSON number
  synchronized long grant(long requestedId, long ttlNanos, boolean implicit) throws KvStoreFailed {
    if (leases.size() >= LEASES_MAX) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "an agent keeps at most " + LEASES_MAX + " leases; revoke some, or use another agent");
    }
    long id = requestedId != 0 ? requestedId : scheduler.random().nextLong(1, 1L << 53);
    if (leases.containsKey(id)) {
      throw new KvStoreFailed(ErrorCode.CONFLICT, "there is already a lease " + id);
    }
    restartTimer(id, ttlNanos).implicit = implicit;
    return id;
  }

  /// Renews a lease, and creates it if it is unknown.
  synchronized void renewOrCreate(long id, long ttlNanos) {
    restartTimer(id, ttlNanos).ended = false;
  }

  private LeaseState restartTimer(long id, long ttlNanos) {
    LeaseState lease = leases.computeIfAbsent(id, _ -> new LeaseState());
    inherited.remove(id);
    lease.ttlNanos = ttlNanos;
    lease.renewedNanos = scheduler.nanoTime();
    return lease;
  }

  /// Returns the lease's time to live, or 0 if it does not exist.
  synchronized long ttlNanos(long id) {
    LeaseState lease = leases.get(id);
    return lease == null || lease.ended ? 0 : lease.ttlNanos;
  }

  /// Renews a lease, and returns its time to live, or 0 if it does not exist.
  synchronized long renew(long id) {
    long ttlNanos = ttlNanos(id);
    return ttlNanos == 0 ? 0 : restartTimer(id, ttlNanos).ttlNanos;
  }

  /// Records that a stored row belongs to a lease. If the lease is unknown, it is rebuilt from the
  /// row.
  synchronized void attach(byte[] key, Row row) {
    LeaseState lease = leases.get(row.lease());
    if (DormantMarks.isMark(key) || LeaseAge.isKey(key)) {
      if (lease == null) {
        lease = restartTimer(row.lease(), row.ttlNanos());
        inherited.put(row.lease(), lease);
      }
      if (LeaseAge.isKey(key)) {
        lease.ageKey = key;
        lease.age = row.value();
      } else {
        lease.mark = key;
        lease.wasMarked = true;
      }
      return;
    }
    (lease == null ? restartTimer(row.lease(), row.ttlNanos()) : lease).keys.add(key);
    LeaseState attached = leases.get(row.lease());
    if (row.expires() && attached != null) {
      attached.implicit = true;
    } else if (attached != null && lease == null && !CatalogueKeys.ALL.contains(key)) {
      inherited.put(row.lease(), attached);
    }
  }

  synchronized boolean hasInherited() {
    return !inherited.isEmpty();
  }

  /// Resets the inherited leases to their time to live, less their saved age. Called after a
  /// restart, at the point when clients can renew their leases again.
  synchronized void restartInherited(NodeId ownId) {
    self = ownId;
    inherited
        .values()
        .forEach(
            lease -> lease.renewedNanos = scheduler.nanoTime() - LeaseAge.decode(lease.age, self));
  }

  /// Returns the encoded ages that are due to be saved, by lease.
  synchronized NavigableMap<Long, byte[]> unsavedAges() {
    NavigableMap<Long, byte[]> ages = new TreeMap<>();
    long now = scheduler.nanoTime();
    inherited.forEach(
        (id, lease) -> {
          long age = now - lease.renewedNanos;
          if (!lease.ended
              && age - LeaseAge.decode(lease.age, self)
                  >= Lease.checkpointIntervalNanos(lease.ttlNanos)) {
            ages.put(id, LeaseAge.encode(age, self));
          }
        });
    return ages;
  }

  /// Records another member's report of how long this member was absent. An inherited lease is
  /// dormant if its time to live does not exceed the longest reported absence.
  synchronized void onAbsence(long nanos) {
    absentNanos = Math.max(absentNanos, nanos);
  }

  /// Returns the inherited leases that ran out while this member was absent. They can still be
  /// renewed, but their keys stay hidden until then.
  synchronized List<Long> dormant() {
    return inherited.entrySet().stream()
        .filter(each -> each.getValue().wasMarked || each.getValue().ttlNanos <= absentNanos)
        .limit(DORMANT_MAX)
        .map(each -> each.getKey())
        .toList();
  }

  /// Returns whether renewing this lease may require a write: either to extend a key's time to
  /// live, or to delete a dormant mark or an age.
  synchronized boolean renewalNeedsWrite(long id) {
    LeaseState lease = leases.get(id);
    return lease != null
        && (lease.implicit
            || lease.mark != null
            || lease.ageKey != null
            || inherited.containsKey(id));
  }

  synchronized void detach(byte[] key, Row row) {
    LeaseState lease = leases.get(row.lease());
    if (lease != null && DormantMarks.isMark(key)) {
      lease.mark = null;
    } else if (lease != null && LeaseAge.isKey(key)) {
      lease.ageKey = null;
    } else if (lease != null && lease.keys.remove(key) && lease.keys.isEmpty() && lease.implicit) {
      leases.remove(row.lease());
    }
  }

  synchronized List<byte[]> keys(long id) {
    LeaseState lease = leases.get(id);
    return lease == null ? List.of() : List.copyOf(lease.keys);
  }

  /// Ends a lease, and returns the keys to delete.
  synchronized List<byte[]> end(long id) {
    LeaseState lease = leases.get(id);
    if (lease != null) {
      lease.ended = true;
    }
    return keys(id);
  }

  /// Ends the leases that were not renewed in time, and returns the keys of all ended leases. A
  /// dormant mark comes after the keys that it hides, so it is deleted last. The result also has
  /// the age rows that no longer apply.
  synchronized List<byte[]> expire() {
    long now = scheduler.nanoTime();
    List<byte[]> keys = new ArrayList<>();
    for (var each : leases.entrySet()) {
      LeaseState lease = each.getValue();
      lease.ended |= now - lease.renewedNanos >= lease.ttlNanos;
      if (lease.ageKey != null && (lease.ended || !inherited.containsKey(each.getKey()))) {
        keys.add(lease.ageKey);
      }
      if (lease.ended) {
        keys.addAll(lease.keys);
        if (lease.mark != null) {
          keys.add(lease.mark);
        }
      }
    }
    leases
        .values()
        .removeIf(
            lease ->
                lease.ended && lease.keys.isEmpty() && lease.mark == null && lease.ageKey == null);
    inherited
        .values()
        .removeIf(
            lease ->
                lease.keys.isEmpty()
                    && now - lease.renewedNanos - PROPAGATION_NANOS >= lease.ttlNanos);
    return keys;
  }

  synchronized List<Lease> list(long after, int limit) {
    return leases.tailMap(after, false).entrySet().stream()
        .filter(each -> !each.getValue().ended)
        .limit(limit)
        .map(it -> new Lease(it.getKey(), it.getValue().ttlNanos, 0, it.getValue().keys.size()))
        .toList();
  }

  synchronized Occupancy occupancy() {
    return new Occupancy("gossip_leases", leases.size(), LEASES_MAX);
  }
}
