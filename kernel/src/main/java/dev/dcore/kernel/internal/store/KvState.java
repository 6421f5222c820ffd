package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.DeletedKeys;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.internal.store.watch.KvItems;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Implements the reads and writes of the key-value store on top of the storage records that
/// [KvLayout] defines. Reads are static methods. An instance performs the writes of one command.
///
/// Every key with a lease has one *attachment*, an index record that lists the key under the lease.
/// The writes ensure that a lease's key count always equals the number of its attachments.
///
/// A write that returns [KvAnswer.Failed] may have made some of its changes, which the caller must
/// discard.
final class KvState {
  /// The maximum number of keys per scan, which takes about a millisecond.
  static final int SCAN_KEYS_MAX = 1_000;

  /// The maximum size of an answer, which fits easily in a message and in a log record. It affects
  /// the results of transactions, so it must be the same on all replicas.
  static final int ANSWER_BYTES_MAX = 1 << 20;

  /// Estimated metadata per key in an answer (revisions, version and lease), in bytes.
  private static final int ITEM_OVERHEAD_BYTES = 32;

  /// The maximum number of keys that the range deletions of one command may remove. It is also the
  /// maximum number of keys per lease. Deleting that many takes about ten milliseconds. The value
  /// must be the same on all replicas.
  static final int KEYS_MAX = 10_000;

  private final StateWriter state;

  /// Counts the keys that all range deletions of this command remove. It is null until the first
  /// range deletion.
  private @Nullable DeletedKeys deleted;

  KvState(StateWriter state) {
    this.state = state;
  }

  // ----------------------------------------------------------------------------------------- reads

  /// Source of the entries of a range: the latest ones, or those of an earlier revision.
  @FunctionalInterface
  interface Source {
    /// Passes each entry of the range to `visitor`, until the visitor returns false.
    void walk(KeyRange range, Order order, Predicate<Entry> visitor);
  }

  /// Returns the bytes that a key takes now, or 0 if it does not exist.
  static long heldBytes(byte[] key, StateReader state) {
    Entry data = state.entry(KvLayout.data(key));
    return data == null ? 0 : KvLayout.heldBytes(key, data);
  }

  static @Nullable KvItem item(StateReader state, byte[] key) {
    Entry found = state.entry(KvLayout.data(key));
    return found == null ? null : KvItems.of(found);
  }

  static KvAnswer.Found found(long revision, @Nullable KvItem item) {
    return new KvAnswer.Found(revision, item == null ? List.of() : List.of(item), false);
  }

  /// Returns as many keys as the limit and the maximum answer size allow, but at least one if there
  /// are any.
  static KvAnswer.Found scan(
      long revision, Source source, KeyRange range, int limit, boolean descending) {
    Order order = descending ? Order.DESCENDING : Order.ASCENDING;
    Page page = new Page(Math.min(limit, SCAN_KEYS_MAX));
    source.walk(KvLayout.data(range), order, page::add);
    return new KvAnswer.Found(revision, page.items, page.full);
  }

  /// The items of one answer.
  private static final class Page {
    private final List<KvItem> items = new ArrayList<>();
    private final int keysMax;
    private long bytes;
    private boolean full;

    Page(int keysMax) {
      this.keysMax = keysMax;
    }

    /// Adds the entry if it fits in the page, and returns whether it was added.
    boolean add(Entry entry) {
      KvItem item = KvItems.of(entry);
      bytes += bytes(item);
      full = items.size() == keysMax || (!items.isEmpty() && bytes > ANSWER_BYTES_MAX);
      return !full && items.add(item);
    }
  }

  static long bytes(KvAnswer.Found found) {
    long bytes = 0;
    for (KvItem item : found.items()) {
      bytes += bytes(item);
    }
    return bytes;
  }

  private static long bytes(KvItem item) {
    return (long) ITEM_OVERHEAD_BYTES + item.key().length + item.value().length;
  }

  // ---------------------------------------------------------------------------------------- writes

  /// Puts a key.
  ///
  /// A put normally refers to a native lease. But if its lease id [matches][KvMachine#keeping] the
  /// key's current lease, the key keeps that lease, even if it was granted through etcd's API.
  /// Compare-and-set relies on this.
  KvAnswer put(KvOp.Put put) {
    Entry existing =
        put.lease() == 0 ? null : state.head(KvLayout.data(put.key()), KvLayout.LEASE_BYTES);
    return existing != null && KvMachine.keeping(KvLayout.leaseOfData(existing)) == put.lease()
        ? put(put.key(), put.value(), LeaseKind.ofData(existing), KvLayout.leaseOfData(existing))
        : put(put.key(), put.value(), LeaseKind.NATIVE, put.lease());
  }

  KvAnswer put(byte[] key, byte[] value, LeaseKind kind, long lease) {
    return put(key, value, kind, lease, false);
  }

  private KvAnswer put(byte[] key, byte[] value, LeaseKind kind, long lease, boolean ownsLease) {
    byte[] data = KvLayout.data(key);
    Entry existing = state.head(data, KvLayout.LEASE_BYTES);
    boolean keepsLease =
        (existing == null || KvLayout.leaseOfData(existing) == 0)
            ? lease == 0
            : lease == KvLayout.leaseOfData(existing) && kind == LeaseKind.ofData(existing);
    if (!keepsLease) {
      if (lease != 0) {
        KvAnswer.Failed failed = attach(kind, lease, key, ownsLease);
        if (failed != null) {
          return failed;
        }
      }
      detach(existing, key);
    }
    Entry entry = state.put(data, KvLayout.value(value, kind, lease));
    return new KvAnswer.Stored(state.position(), entry.version());
  }

  KvAnswer put(KvMutation.PutForTime put) {
    KvAnswer granted = grant(new KvMutation.GrantLease(state.position(), put.ttlNanos()));
    return granted instanceof KvAnswer.Granted(long _, long lease, long _)
        ? put(
            put.key(),
            put.value(),
            LeaseKind.NATIVE,
            lease,
            state.version() >= StoreVersion.OWNED_LEASES)
        : granted;
  }

  KvAnswer delete(KeyRange range) {
    if (deleted == null) {
      // Versions that support etcd's API allow long keys, so they also limit the keys' total size.
      boolean longKeys = state.version() >= StoreVersion.ETCD;
      deleted = new DeletedKeys(KEYS_MAX, longKeys ? DeletedKeys.BYTES_MAX : Long.MAX_VALUE);
    }
    state.walk(KvLayout.data(range), Order.ASCENDING, KvLayout.LEASE_BYTES, deleted);
    return deleted.withinLimits()
        ? delete(deleted.take())
        : failed(KvFailure.TOO_MANY_KEYS, deleted.limit());
  }

  KvAnswer delete(KvMutation.DeletePart part) {
    return delete(list(part.range(), part.keysMax()));
  }

  /// Reads only the lease header of each record. The range may hold most of the store, and there is
  /// no memory for a second copy of its values.
  private List<Entry> list(KeyRange range, int limit) {
    return state.list(KvLayout.data(range), limit, Order.ASCENDING, KvLayout.LEASE_BYTES);
  }

  KvAnswer delete(List<Entry> found) {
    for (Entry entry : found) {
      detach(entry, KvLayout.keyOfData(entry.key()));
      Invariant.check(state.delete(entry.key()), "a key that was just listed must exist");
    }
    return new KvAnswer.Deleted(state.position(), found.size());
  }

  KvAnswer grant(KvMutation.GrantLease grant) {
    long id = grant.lease() == 0 ? IdOffset.leaseId(state) : grant.lease();
    if (Lease.find(state, LeaseKind.NATIVE, id) != null) {
      return failed(KvFailure.LEASE_EXISTS, id);
    }
    write(LeaseKind.NATIVE, new Lease(id, grant.ttlNanos(), state.position(), 0));
    return new KvAnswer.Granted(state.position(), id, grant.ttlNanos());
  }

  KvAnswer revoke(long id) {
    Lease lease = Lease.find(state, LeaseKind.NATIVE, id);
    return lease == null
        ? failed(KvFailure.NO_SUCH_LEASE, id)
        : deleteLease(LeaseKind.NATIVE, lease, Integer.MAX_VALUE);
  }

  KvAnswer revoke(KvMutation.EndLeasePart part) {
    Lease lease = Lease.find(state, LeaseKind.NATIVE, part.lease());
    return lease != null && (part.granted() == 0 || part.granted() == lease.granted())
        ? deleteLease(LeaseKind.NATIVE, lease, part.keysMax())
        : failed(KvFailure.NO_SUCH_LEASE, part.lease());
  }

  KvAnswer expire(KvMutation.ExpireLease expire) {
    Lease lease = Lease.find(state, LeaseKind.NATIVE, expire.lease());
    return lease == null || lease.granted() != expire.granted()
        ? new KvAnswer.Revoked(state.position(), 0)
        : deleteLease(LeaseKind.NATIVE, lease, Integer.MAX_VALUE);
  }

  KvAnswer compact(long revision) {
    if (revision > state.position()) {
      return failed(KvFailure.FUTURE_REVISION, state.position());
    }
    state.forget(revision);
    return new KvAnswer.Compacted(state.position());
  }

  KvAnswer.Failed failed(KvFailure failure, long detail) {
    return new KvAnswer.Failed(state.position(), failure, detail);
  }

  /// Deletes up to `keysMax` keys of a lease. If the lease had fewer than `keysMax` keys, also
  /// deletes the lease itself.
  KvAnswer deleteLease(LeaseKind kind, Lease lease, int keysMax) {
    List<Entry> attached = state.list(kind.allAttached(lease.id()), keysMax, Order.ASCENDING);
    Invariant.check(
        attached.size() == Math.min(lease.keys(), keysMax),
        "a lease's key count must match its attachments");
    for (Entry entry : attached) {
      byte[] key = KvLayout.keyOfAttached(entry.key());
      Invariant.check(state.delete(KvLayout.data(key)), "an attached key must exist");
      Invariant.check(state.erase(entry.key()), "a key that was just listed must exist");
    }
    if (attached.size() < keysMax) {
      Invariant.check(state.erase(kind.lease(lease.id())), "the lease to revoke must exist");
    } else {
      write(kind, lease.withKeys(lease.keys() - keysMax));
    }
    return new KvAnswer.Revoked(state.position(), attached.size());
  }

  /// Attaches a key to a lease.
  ///
  /// @param ownsLease whether the lease was created only for this key's time to live
  /// @return the failure, or null on success
  private KvAnswer.@Nullable Failed attach(LeaseKind kind, long id, byte[] key, boolean ownsLease) {
    if (kind == LeaseKind.DEADLINE) {
      Entry _ = state.overwrite(kind.attached(id, key), KvLayout.attachment(false));
      return null;
    }
    Lease lease = Lease.find(state, kind, id);
    if (lease == null) {
      return failed(KvFailure.NO_SUCH_LEASE, id);
    }
    // Revoking a lease deletes all its keys in one command, which must stay within
    // DeletedKeys.BYTES_MAX. So the longer the key, the fewer keys the lease may have.
    long keysMax =
        kind == LeaseKind.ETCD ? Math.min(KEYS_MAX, DeletedKeys.BYTES_MAX / key.length) : KEYS_MAX;
    if (lease.keys() >= keysMax) {
      return failed(KvFailure.LEASE_FULL, keysMax);
    }
    write(kind, lease.withKeys(lease.keys() + 1));
    Entry _ = state.overwrite(kind.attached(id, key), KvLayout.attachment(ownsLease));
    return null;
  }

  /// Detaches a key from its lease, if it has one. Also revokes the lease if it was created just
  /// for this key's time to live ([KvMutation.PutForTime]) and has no other keys.
  ///
  /// @param data the key's data record, or null if the key does not exist
  private void detach(@Nullable Entry data, byte[] key) {
    long id = data == null ? 0 : KvLayout.leaseOfData(data);
    if (data == null || id == 0) {
      return;
    }
    LeaseKind kind = LeaseKind.ofData(data);
    if (kind == LeaseKind.DEADLINE) {
      Invariant.check(state.erase(kind.attached(id, key)), "a deadline must be in the index");
      return;
    }
    Lease lease = Invariant.present(Lease.find(state, kind, id), "a key's lease must exist");
    byte[] attached = kind.attached(id, key);
    Entry attachment =
        Invariant.present(state.entry(attached), "a leased key must have an attachment");
    if (KvLayout.ownsLease(attachment) && lease.keys() == 1) {
      Invariant.check(state.erase(kind.lease(id)), "the lease to revoke must exist");
    } else {
      write(kind, lease.withKeys(lease.keys() - 1));
    }
    Invariant.check(state.erase(attached), "the attachment must exist");
  }

  private void write(LeaseKind kind, Lease lease) {
    byte[] key = kind.lease(lease.id());
    Entry existing = state.entry(key);
    byte[] record =
        existing == null
            ? lease.encode(LeaseCheckpoint.atGrant(lease, state), null)
            : lease.encode(Lease.checkpointOf(existing), Lease.ownerOf(existing));
    Entry _ = state.overwrite(key, record);
  }
}
