package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.LeaseUsage;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Limits the space used by two kinds of records that storage quotas do not cover:
///
/// - Leases without keys. (A lease with an ordinary key is limited by that key's quota.)
/// - *Guard keys*, the internal keys that locks write under `dcore/guard/`.
///
/// [QuotaLedger] charges these records to their *owner*, the client that created them. Every owner
/// has the same fixed allowance.
///
/// In the native API, only clients that are restricted to certain prefixes have an allowance, and
/// the owner is encoded in the lease id. Clients of etcd's API choose their own ids, so their
/// [Lease] records store the owner's name. All etcd leases without an owner share one allowance.
///
/// The usage is derived from the state, and is kept only in memory. These rules must never change:
/// they affect the results of commands, which must be the same on every replica.
final class LeaseAllowance {
  /// Each owner's allowance: about 25,000 leases without keys, or 13,000 with a guard key.
  static final long BYTES_MAX = 4 << 20;

  static final int LEASE_BYTES = StoreLimits.KEY_OVERHEAD_BYTES + 32;

  /// The maximum number of owners in [#usage]. They fit in one answer even with the longest names.
  private static final int LISTED_MAX = 4_000;

  private static final Owner UNNAMED = new Owner(true, "(unnamed)");

  /// The number of leading characters in a guard key's name that identify its owner.
  private static final int OWNER_DIGITS = 8;

  private static final byte[] GUARDS = KvLayout.data(Bytes.utf8("dcore/guard/"));

  /// The bytes charged to each owner. Owners without usage have no entry.
  private final Map<Owner, Long> bytesByOwner =
      new TreeMap<>(Comparator.comparing(Owner::etcd).thenComparing(Owner::name));

  private record Owner(boolean etcd, String name) {}

  private record Charge(Owner owner, long bytes) {}

  void load(StateHistory state) {
    bytesByOwner.clear();
    for (KeyRange range :
        List.of(LeaseKind.NATIVE.leases(), LeaseKind.ETCD.leases(), KeyRange.ofPrefix(GUARDS))) {
      state.walk(
          range,
          Order.ASCENDING,
          Integer.MAX_VALUE,
          each -> {
            add(chargeFor(each), 1);
            return true;
          });
    }
  }

  LeaseUsage usage() {
    return new LeaseUsage(
        BYTES_MAX,
        bytesByOwner.entrySet().stream()
            .sorted(Map.Entry.<Owner, Long>comparingByValue().reversed())
            .limit(LISTED_MAX)
            .map(
                each ->
                    new LeaseUsage.Owner(each.getKey().etcd, each.getKey().name, each.getValue()))
            .toList());
  }

  /// Charges a command's writes to their owners. If `enforces` is true and the writes exceed an
  /// allowance, refuses them and charges nothing. Removing keys from a lease is always allowed,
  /// even if the lease's owner then exceeds the allowance.
  ///
  /// @return why the writes must be dropped, or an empty string if they are accepted
  String charge(StateWriter state, boolean enforces) {
    Owner ownerOverLimit = null;
    List<Entry> written = state.written();
    for (Entry newEntry : written) {
      if (isCounted(newEntry.key())) {
        Entry before = state.before().entry(newEntry.key());
        Charge oldCharge = chargeFor(before);
        Charge newCharge = chargeFor(newEntry);
        add(oldCharge, -1);
        add(newCharge, 1);
        boolean grows =
            newCharge != null && (oldCharge == null || newCharge.bytes > oldCharge.bytes);
        // A lease can be refused only when it is created. A guard key can be refused unless the
        // write releases a lock.
        boolean refusable =
            isGuard(newEntry.key()) ? !releasesLock(newEntry, state) : before == null;
        if (newCharge != null
            && grows
            && refusable
            && bytesByOwner.getOrDefault(newCharge.owner, 0L) > BYTES_MAX) {
          ownerOverLimit = newCharge.owner;
        }
      }
    }
    if (ownerOverLimit == null || !enforces) {
      return "";
    }
    for (Entry newEntry : written) {
      add(chargeFor(newEntry), -1);
      add(chargeFor(state.before().entry(newEntry.key())), 1);
    }
    return "%s too many leases that hold no data; revoke some, or let them expire"
        .formatted(ownerOverLimit.equals(UNNAMED) ? "etcd's clients have" : "this holder has");
  }

  /// Returns whether this write comes from releasing a lock. A release leaves an empty guard key
  /// that is named after the lease's id. Such a write is never refused, which is safe because each
  /// lease has only one such key.
  private static boolean releasesLock(Entry guard, StateWriter state) {
    if (state.version() < StoreVersion.TEAMS || guard.value().length != KvLayout.LEASE_BYTES) {
      return false;
    }
    byte[] name = Bytes.utf8(Long.toHexString(KvLayout.leaseOfData(guard)));
    return Arrays.equals(guard.key(), Bytes.joined(GUARDS, name));
  }

  private void add(@Nullable Charge charge, int sign) {
    if (charge != null) {
      bytesByOwner.merge(charge.owner, sign * charge.bytes, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  private static boolean isCounted(byte[] key) {
    return LeaseKind.NATIVE.isLease(key) || LeaseKind.ETCD.isLease(key) || isGuard(key);
  }

  private static boolean isGuard(byte[] key) {
    return key.length >= GUARDS.length + OWNER_DIGITS
        && Arrays.mismatch(key, GUARDS) == GUARDS.length;
  }

  /// Returns a record's owner and size, or null if the record is not charged to any allowance.
  private static @Nullable Charge chargeFor(@Nullable Entry record) {
    if (record == null || record.tombstone() || !isCounted(record.key())) {
      return null;
    }
    byte[] key = record.key();
    if (isGuard(key)) {
      String name =
          new String(key, GUARDS.length, key.length - GUARDS.length, StandardCharsets.ISO_8859_1);
      long lease = KvLayout.leaseOfData(record);
      // Do not charge a guard key that is named after a store-assigned lease id. Such leases belong
      // to cluster members or to clients that are not restricted to prefixes, and no allowance
      // applies to them.
      return lease < Lease.OWNED_IDS && name.equals(Long.toHexString(lease))
          ? null
          : new Charge(
              new Owner(false, name.substring(0, OWNER_DIGITS)),
              KvLayout.heldBytes(KvLayout.keyOfData(key), record));
    }
    Lease lease = Lease.of(record);
    if (lease.keys() > 0) {
      return null;
    }
    if (LeaseKind.ETCD.isLease(key)) {
      String owner = Lease.ownerOf(record);
      return new Charge(owner == null ? UNNAMED : new Owner(true, owner), LEASE_BYTES);
    }
    return lease.id() < Lease.OWNED_IDS
        ? null
        : new Charge(new Owner(false, LeaseUsage.nativeOwner(lease.id())), LEASE_BYTES);
  }
}
