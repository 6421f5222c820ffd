package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keys, values and leases in the state machine's own keys: their layout, reads of them, and the
/// writes of one command.
///
/// ```text
/// d key                   00, the value; or kind:1, lease:8, the value (LeaseKind)
/// l lease:8               what it is                                  (Lease)
/// a lease:8 key           that the key is attached to the lease       (empty, or 01: SHARED, OWN)
/// e lease:8               as l, for a lease of etcd's API
/// b lease:8 key           as a, for such a lease
/// c                       revision:8 of the last compaction through etcd's API
/// i                       id:8 of the cluster in etcd's API
/// ```
final class KvState {
  static final byte DATA = 'd';
  static final byte[] COMPACTED = {'c'};
  static final byte[] CLUSTER_ID = {'i'};

  /// Bytes at the start of a key's record that say which lease it has.
  static final int LEASE_BYTES = 1 + Long.BYTES;

  /// Keys of one scan: a page for people, and a step of a millisecond.
  static final int SCAN_KEYS_MAX = 1_000;

  /// Bytes of one answer: it fits a message and a record of the log with room to spare. Part of
  /// what a transaction means, so the same on all replicas.
  static final int ANSWER_BYTES_MAX = 1 << 20;

  /// Bytes that the numbers of a key take in an answer.
  private static final int ITEM_OVERHEAD_BYTES = 32;

  /// Keys that one command deletes by ranges, and that are attached to one lease: a step of about
  /// ten milliseconds. Part of what a command means, so the same on all replicas.
  static final int KEYS_MAX = 10_000;

  /// Values of attached keys: whether the lease came with the key, and ends when the key leaves it.
  private static final byte[] SHARED = {};

  static final byte[] OWN = {1};

  private final StateWriter state;
  private @Nullable DeletedKeys deleted;

  KvState(StateWriter state) {
    this.state = state;
  }

  // ---------------------------------------------------------------------------------------- layout

  static byte[] data(byte[] key) {
    return Bytes.prefixed(DATA, key);
  }

  static KeyRange data(KeyRange range) {
    byte[] to = range.to();
    return new KeyRange(data(range.from()), to == null ? new byte[] {DATA + 1} : data(to));
  }

  static byte[] keyOfData(byte[] data) {
    return Bytes.unprefixed(data);
  }

  /// The inverse of [#data(KeyRange)].
  static KeyRange rangeOfData(KeyRange data) {
    byte[] to = data.to();
    return new KeyRange(keyOfData(data.from()), to == null || to[0] != DATA ? null : keyOfData(to));
  }

  static byte[] value(byte[] value, LeaseKind kind, long lease) {
    return lease == 0
        ? Bytes.prefixed((byte) 0, value)
        : ByteBuffer.allocate(1 + Long.BYTES + value.length)
            .put(kind.mark)
            .putLong(lease)
            .put(value)
            .array();
  }

  /// @param data an entry of this machine's, not a tombstone
  static KvItem item(Entry data) {
    return new KvItem(
        keyOfData(data.key()),
        valueOfData(data),
        data.createdPosition(),
        data.position(),
        data.version(),
        leaseOfData(data));
  }

  /// @param data as for [#item]
  static byte[] valueOfData(Entry data) {
    byte[] stored = data.value();
    return Arrays.copyOfRange(stored, valueOffset(stored), stored.length);
  }

  /// Orders the users' values of two keys.
  static int compareValues(Entry data, Entry other) {
    byte[] left = data.value();
    byte[] right = other.value();
    return Arrays.compareUnsigned(
        left, valueOffset(left), left.length, right, valueOffset(right), right.length);
  }

  private static int valueOffset(byte[] stored) {
    return stored[0] == 0 ? 1 : LEASE_BYTES;
  }

  /// @param data as for [#item], or with no more of its value than [#LEASE_BYTES]
  /// @return the lease that the key is attached to, or 0
  static long leaseOfData(Entry data) {
    byte[] stored = data.value();
    return stored[0] == 0 ? 0 : Bytes.getLong(stored, 1);
  }

  /// Bytes that a key takes of a store, with the record that attaches it to its lease.
  static long heldBytes(byte[] key, int valueLength, long lease) {
    int attached = lease == 0 ? 0 : key.length + StoreLimits.KEY_OVERHEAD_BYTES;
    return (long) key.length + valueLength + StoreLimits.KEY_OVERHEAD_BYTES + attached;
  }

  /// @param data what the key has now, as for [#item]
  static long heldBytes(byte[] key, Entry data) {
    long lease = leaseOfData(data);
    return heldBytes(key, data.value().length - (lease == 0 ? 1 : LEASE_BYTES), lease);
  }

  /// Returns the bytes that a key takes now, or 0 if it does not exist.
  static long heldBytes(byte[] key, StateReader state) {
    Entry data = state.entry(data(key));
    return data == null ? 0 : heldBytes(key, data);
  }

  static byte[] keyOfAttached(byte[] attached) {
    return Arrays.copyOfRange(attached, LeaseKind.KEY_BYTES, attached.length);
  }

  // ----------------------------------------------------------------------------------------- reads

  /// Source of the entries of a range: the latest ones, or those of a position.
  @FunctionalInterface
  interface Source {
    /// @param visitor says whether it wants the next one
    void walk(KeyRange range, Order order, Predicate<Entry> visitor);
  }

  static @Nullable KvItem item(StateReader state, byte[] key) {
    Entry found = state.entry(data(key));
    return found == null ? null : item(found);
  }

  static KvAnswer.Found found(long revision, @Nullable KvItem item) {
    return new KvAnswer.Found(revision, item == null ? List.of() : List.of(item), false);
  }

  /// As many as the limit and the size of an answer allow, and one in any case.
  static KvAnswer.Found scan(
      long revision, Source source, KeyRange range, int limit, boolean descending) {
    Order order = descending ? Order.DESCENDING : Order.ASCENDING;
    Page page = new Page(Math.min(limit, SCAN_KEYS_MAX));
    source.walk(data(range), order, page::add);
    return new KvAnswer.Found(revision, page.items, page.full);
  }

  /// Entries that one answer has room for.
  private static final class Page {
    private final List<KvItem> items = new ArrayList<>();
    private final int keysMax;
    private long bytes;
    private boolean full;

    Page(int keysMax) {
      this.keysMax = keysMax;
    }

    /// @return whether there was room for it
    boolean add(Entry entry) {
      KvItem item = item(entry);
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

  /// Each write returns its answer; one that failed may have written something, which the caller
  /// undoes.
  ///
  /// A put that [names][KvMachine#keeping] the lease which its key has keeps that lease, even if it
  /// is one of etcd's API. That is how a compare-and-set keeps it.
  KvAnswer put(KvOp.Put put) {
    Entry before = put.lease() == 0 ? null : state.head(data(put.key()), LEASE_BYTES);
    return before != null && KvMachine.keeping(leaseOfData(before)) == put.lease()
        ? put(put.key(), put.value(), LeaseKind.ofData(before), leaseOfData(before))
        : put(put.key(), put.value(), LeaseKind.NATIVE, put.lease());
  }

  KvAnswer put(byte[] key, byte[] value, LeaseKind kind, long lease) {
    return put(key, value, kind, lease, SHARED);
  }

  private KvAnswer put(byte[] key, byte[] value, LeaseKind kind, long lease, byte[] use) {
    byte[] data = data(key);
    Entry before = state.head(data, LEASE_BYTES);
    boolean keepsLease =
        (before == null || leaseOfData(before) == 0)
            ? lease == 0
            : lease == leaseOfData(before) && kind == LeaseKind.ofData(before);
    if (!keepsLease) {
      if (lease != 0) {
        KvAnswer.Failed failed = attach(kind, lease, key, use);
        if (failed != null) {
          return failed;
        }
      }
      detach(before, key);
    }
    Entry entry = state.put(data, value(value, kind, lease));
    return new KvAnswer.Stored(state.position(), entry.version());
  }

  KvAnswer put(KvMutation.PutForTime put) {
    KvAnswer granted = grant(new KvMutation.GrantLease(0, put.ttlNanos()));
    return granted instanceof KvAnswer.Granted(long _, long lease, long _)
        ? put(
            put.key(),
            put.value(),
            LeaseKind.NATIVE,
            lease,
            state.version() < KvMachine.OWN_LEASES_END ? SHARED : OWN)
        : granted;
  }

  KvAnswer delete(KeyRange range) {
    if (deleted == null) {
      boolean longKeys = state.version() >= EtcdCommands.VERSION;
      deleted = new DeletedKeys(KEYS_MAX, longKeys ? DeletedKeys.BYTES_MAX : Long.MAX_VALUE);
    }
    state.walk(data(range), Order.ASCENDING, LEASE_BYTES, deleted);
    return deleted.fit()
        ? delete(deleted.take())
        : failed(KvFailure.TOO_MANY_KEYS, deleted.limit());
  }

  KvAnswer delete(KvMutation.DeletePart part) {
    return delete(list(part.range(), part.keysMax()));
  }

  /// Keys with as much of their values as says which lease they have: all that is deleted may be a
  /// whole store, of which memory has room for one and not for two.
  private List<Entry> list(KeyRange range, int limit) {
    return state.list(data(range), limit, Order.ASCENDING, LEASE_BYTES);
  }

  KvAnswer delete(List<Entry> found) {
    for (Entry entry : found) {
      detach(entry, keyOfData(entry.key()));
      Invariant.check(state.delete(entry.key()), "what is listed is there");
    }
    return new KvAnswer.Deleted(state.position(), found.size());
  }

  KvAnswer grant(KvMutation.GrantLease grant) {
    long id = grant.lease() == 0 ? state.position() : grant.lease();
    if (LeaseKind.NATIVE.find(state, id) != null) {
      return failed(KvFailure.LEASE_EXISTS, id);
    }
    write(LeaseKind.NATIVE, new Lease(id, grant.ttlNanos(), state.position(), 0));
    return new KvAnswer.Granted(state.position(), id, grant.ttlNanos());
  }

  KvAnswer revoke(long id) {
    Lease lease = LeaseKind.NATIVE.find(state, id);
    return lease == null
        ? failed(KvFailure.NO_SUCH_LEASE, id)
        : end(LeaseKind.NATIVE, lease, Integer.MAX_VALUE);
  }

  KvAnswer end(KvMutation.EndLeasePart part) {
    Lease lease = LeaseKind.NATIVE.find(state, part.lease());
    return lease != null && (part.granted() == 0 || part.granted() == lease.granted())
        ? end(LeaseKind.NATIVE, lease, part.keysMax())
        : failed(KvFailure.NO_SUCH_LEASE, part.lease());
  }

  KvAnswer expire(KvMutation.ExpireLease expire) {
    Lease lease = LeaseKind.NATIVE.find(state, expire.lease());
    return lease == null || lease.granted() != expire.granted()
        ? new KvAnswer.Revoked(state.position(), 0)
        : end(LeaseKind.NATIVE, lease, Integer.MAX_VALUE);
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

  KvAnswer end(LeaseKind kind, Lease lease, int keysMax) {
    List<Entry> attached = state.list(kind.allAttached(lease.id()), keysMax, Order.ASCENDING);
    Invariant.check(attached.size() == Math.min(lease.keys(), keysMax), "a lease counts its keys");
    for (Entry entry : attached) {
      byte[] key = keyOfAttached(entry.key());
      Invariant.check(state.delete(data(key)), "a key of a lease is there");
      Invariant.check(state.erase(entry.key()), "what is listed is there");
    }
    if (attached.size() < keysMax) {
      Invariant.check(state.erase(kind.lease(lease.id())), "a lease that ends is there");
    } else {
      write(kind, lease.withKeys(lease.keys() - keysMax));
    }
    return new KvAnswer.Revoked(state.position(), attached.size());
  }

  /// @return why it cannot be, or null
  private KvAnswer.@Nullable Failed attach(LeaseKind kind, long id, byte[] key, byte[] use) {
    Lease lease = kind.find(state, id);
    if (lease == null) {
      return failed(KvFailure.NO_SUCH_LEASE, id);
    }
    // The end of a lease cannot fail, so a long key is attached only to a lease with few keys.
    long keysMax =
        kind == LeaseKind.ETCD ? Math.min(KEYS_MAX, DeletedKeys.BYTES_MAX / key.length) : KEYS_MAX;
    if (lease.keys() >= keysMax) {
      return failed(KvFailure.LEASE_FULL, keysMax);
    }
    write(kind, lease.withKeys(lease.keys() + 1));
    Entry _ = state.overwrite(kind.attached(id, key), use);
    return null;
  }

  /// A lease that came with a key ends when the key leaves it, unless others were attached.
  ///
  /// @param data what the key holds, or null
  private void detach(@Nullable Entry data, byte[] key) {
    long id = data == null ? 0 : leaseOfData(data);
    if (data == null || id == 0) {
      return;
    }
    LeaseKind kind = LeaseKind.ofData(data);
    Lease lease = Invariant.present(kind.find(state, id), "a key's lease is there");
    byte[] attached = kind.attached(id, key);
    Entry use = Invariant.present(state.entry(attached), "a lease knows its keys");
    if (use.value().length > 0 && lease.keys() == 1) {
      Invariant.check(state.erase(kind.lease(id)), "a lease that ends is there");
    } else {
      write(kind, lease.withKeys(lease.keys() - 1));
    }
    Invariant.check(state.erase(attached), "what was found is there");
  }

  void write(LeaseKind kind, Lease lease) {
    Entry _ = state.overwrite(kind.lease(lease.id()), lease.encode());
  }
}
