package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores one Vert.x map in the key-value store. Calls block. Keys and values are encoded by
/// [Values]. Thread-safe.
///
/// There are three kinds of item. Field sizes are in bytes:
///
/// ```text
/// kind                   store key               store value
/// entry                  PREFIX key              expiry (8), zero (4), value
/// entry with a long key  PREFIX '#' sha256(key)  expiry (8), key length (4), key, value
/// pointer                PREFIX canonical-key    zero (8), zero (4), the entry's store key
/// ```
///
/// The expiry is in milliseconds since 1970. Readers ignore an expired entry, and a store lease
/// deletes it later. The lease alone would be too imprecise, because it expires late and each new
/// leader of the store restarts its timer.
///
/// Pointers exist because Java serialization can encode equal keys differently. Each key also has a
/// [canonical form][Values#canonicalKey]. An entry is stored under the form that its creator used.
/// If that form is not canonical, a pointer under the canonical key leads to the entry, so that any
/// equal key can find it. A reader that knows no pointers takes them for expired entries.
final class StoredMap {
  /// The time to live, and the expiry, of an entry that never expires.
  static final long FOREVER = Long.MAX_VALUE;

  /// Maximum size of a key that is stored without hashing. Even with the longest prefix, it stays
  /// below the store's limit of 1,024 bytes.
  private static final int KEY_BYTES_MAX = 512;

  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  /// How long a write is retried after conflicts. The store uses the same limit for its own
  /// transactions.
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(StoredMap.class);

  /// The expiry that marks a pointer.
  private static final long POINTER = 0;

  private final KeyValues store;
  private final ExpiryLeases leases;
  private final byte[] prefix;

  /// A map key in its two forms.
  ///
  /// @param encoded the caller's key, encoded as given
  /// @param canonical the store key for the canonical form, which is the same for all equal keys
  record Key(byte[] encoded, byte[] canonical) {}

  /// The place where a key's entry is stored, or would be stored if it existed.
  ///
  /// @param encoded the form of the key under which the entry is stored
  /// @param unchanged transaction conditions that check that the keys read by the lookup have not
  ///   changed
  /// @param needsPointer whether a write must also update the pointer. False if the entry belongs
  ///   under the canonical key, or if another entry already occupies that key.
  private record Slot(
      byte[] encoded, @Nullable Entry entry, List<KvCompare> unchanged, boolean needsPointer) {}

  /// A map entry with its key and value still encoded.
  ///
  /// @param created the store revision at which the key was created
  record Entry(byte[] key, byte[] value, long created) {
    /// Decodes the value.
    ///
    /// @throws IllegalStateException if the value cannot be decoded. The message names the key.
    Object read(ClassLoader loader) {
      try {
        return Values.decode(value, loader);
      } catch (RuntimeException e) {
        throw new IllegalStateException(
            e.getMessage() + "; put or remove the key " + Values.decode(key, loader), e);
      }
    }
  }

  /// A request to put or delete an entry.
  ///
  /// @param value the encoded value, or null to delete the entry
  record Write(Key key, byte @Nullable [] value, long ttlMillis) {}

  /// The result of a conditional write.
  ///
  /// @param found the value before the call, or null if there was none
  record Outcome(@Nullable Object found, boolean written) {}

  StoredMap(KeyValues store, ExpiryLeases leases, byte[] prefix) {
    this.store = store;
    this.leases = leases;
    this.prefix = prefix;
  }

  /// Returns the key prefix that identifies this map. The caller must not modify it.
  byte[] prefix() {
    return prefix;
  }

  Key key(Object key) {
    byte[] encoded = Values.encodeKey(key);
    return new Key(encoded, storeKey(Values.canonicalKey(key, encoded)));
  }

  private byte[] storeKey(byte[] encoded) {
    return Bytes.joined(
        prefix,
        encoded.length <= KEY_BYTES_MAX
            ? encoded
            : Bytes.prefixed((byte) '#', Keys.digest(encoded)));
  }

  @Nullable Object get(Key key, ClassLoader loader) throws DcoreException, InterruptedException {
    Entry entry = find(key).entry();
    return entry == null ? null : entry.read(loader);
  }

  void put(Write write) throws DcoreException, InterruptedException {
    Key key = write.key();
    // Only keys that use Java serialization can have several forms. Other keys need no lookup.
    Slot directSlot = new Slot(key.encoded(), null, List.of(), false);
    long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    while (!tryWrite(write, Values.isSerialized(key.encoded()) ? find(key) : directSlot)) {
      checkDeadline(deadlineNanos);
    }
  }

  /// Atomically reads an entry, and writes it if its value meets a condition.
  Outcome writeIf(Predicate<@Nullable Object> condition, Write write, ClassLoader loader)
      throws DcoreException, InterruptedException {
    long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    while (true) {
      Slot slot = find(write.key());
      Entry entry = slot.entry();
      Object found = entry == null ? null : entry.read(loader);
      if (!condition.test(found)) {
        return new Outcome(found, false);
      }
      if (tryWrite(write, slot)) {
        return new Outcome(found, true);
      }
      checkDeadline(deadlineNanos);
    }
  }

  /// Removes an entry. Returns its value, or null if the entry was absent or cannot be decoded.
  @Nullable Object remove(Key key, ClassLoader loader) throws DcoreException, InterruptedException {
    long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    Slot slot = find(key);
    while (slot.entry() != null && !tryWrite(new Write(key, null, FOREVER), slot)) {
      checkDeadline(deadlineNanos);
      slot = find(key);
    }
    Entry removed = slot.entry();
    try {
      return removed == null ? null : Values.decode(removed.value(), loader);
    } catch (RuntimeException e) {
      LOG.warn("The value of a removed entry cannot be read, so remove returns null", e);
      return null;
    }
  }

  /// Finds a key's entry. The caller's form of the key is tried before the canonical form, because
  /// a store may hold a separate entry for each form.
  private Slot find(Key key) throws DcoreException, InterruptedException {
    List<KvCompare> unchanged = new ArrayList<>();
    byte[] callersStoreKey = storeKey(key.encoded());
    Optional<KvItem> item = read(callersStoreKey, unchanged);
    Optional<KvItem> canonical =
        Arrays.equals(callersStoreKey, key.canonical()) ? item : read(key.canonical(), unchanged);
    Optional<Entry> atCanonical = canonical.flatMap(this::entry);
    Optional<Entry> entry = item.flatMap(this::entry).or(() -> atCanonical);
    Optional<byte[]> pointerTarget = canonical.flatMap(StoredMap::pointerTarget);
    if (entry.isEmpty()
        && pointerTarget.isPresent()
        && !Arrays.equals(callersStoreKey, pointerTarget.get())) {
      entry = read(pointerTarget.get(), unchanged).flatMap(this::entry);
    }
    byte[] encoded = entry.map(Entry::key).orElseGet(key::encoded);
    boolean needsPointer =
        atCanonical.isEmpty() && !Arrays.equals(storeKey(encoded), key.canonical());
    return new Slot(encoded, entry.orElse(null), unchanged, needsPointer);
  }

  private Optional<KvItem> read(byte[] key, List<KvCompare> unchanged)
      throws DcoreException, InterruptedException {
    Optional<KvItem> item = Dcore.await(store.get(key));
    unchanged.add(
        item.isPresent()
            ? KvCompare.revisionIs(key, item.get().revision())
            : KvCompare.absent(key));
    return item;
  }

  private static Optional<byte[]> pointerTarget(KvItem item) {
    byte[] stored = item.value();
    return ByteBuffer.wrap(stored).getLong() == POINTER
        ? Optional.of(Arrays.copyOfRange(stored, HEADER_BYTES, stored.length))
        : Optional.empty();
  }

  private static void checkDeadline(long deadlineNanos) throws DcoreException {
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new DcoreException(
          ErrorCode.CONFLICT, "other instances keep changing this entry of the map; try again");
    }
  }

  /// Tries the write once. Returns false if it must be retried, because the slot has changed or the
  /// lease chosen for the entry has already ended.
  private boolean tryWrite(Write write, Slot slot) throws DcoreException, InterruptedException {
    byte[] value = write.value();
    long lease = value == null ? 0 : leases.lease(write.ttlMillis());
    byte[] key = storeKey(slot.encoded());
    List<KvOp> steps = new ArrayList<>();
    steps.add(
        value == null
            ? KvOp.Delete.of(key)
            : new KvOp.Put(key, encodeItem(write, slot, value), lease));
    if (slot.needsPointer()) {
      byte[] pointer = write.key().canonical();
      steps.add(
          value == null
              ? KvOp.Delete.of(pointer)
              : new KvOp.Put(pointer, encodeItem(POINTER, new byte[0], key), lease));
    }
    try {
      return Dcore.await(store.transact(new KvMutation.Txn(slot.unchanged(), steps, List.of())))
          .succeeded();
    } catch (DcoreException e) {
      if (lease == 0 || e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      leases.forget(lease);
      return false;
    }
  }

  private static byte[] encodeItem(Write write, Slot slot, byte[] value) {
    long now = System.currentTimeMillis();
    byte[] longKey = slot.encoded().length <= KEY_BYTES_MAX ? new byte[0] : slot.encoded();
    return encodeItem(now + Math.min(write.ttlMillis(), FOREVER - now), longKey, value);
  }

  private static byte[] encodeItem(long expiry, byte[] longKey, byte[] value) {
    return ByteBuffer.allocate(HEADER_BYTES + longKey.length + value.length)
        .putLong(expiry)
        .putInt(longKey.length)
        .put(longKey)
        .put(value)
        .array();
  }

  void clear() throws DcoreException, InterruptedException {
    var _ = Dcore.await(store.deleteAll(prefix, Integer.MAX_VALUE));
  }

  /// Visits the entries as of one revision.
  void forEach(Consumer<Entry> visitor) throws DcoreException, InterruptedException {
    Pages.readSnapshot(store, prefix, item -> entry(item).ifPresent(visitor));
  }

  private Optional<Entry> entry(KvItem item) {
    byte[] stored = item.value();
    ByteBuffer header = ByteBuffer.wrap(stored);
    if (header.getLong() <= System.currentTimeMillis()) {
      return Optional.empty();
    }
    int start = HEADER_BYTES + header.getInt();
    byte[] value = Arrays.copyOfRange(stored, start, stored.length);
    byte[] key =
        start == HEADER_BYTES
            ? Arrays.copyOfRange(item.key(), prefix.length, item.key().length)
            : Arrays.copyOfRange(stored, HEADER_BYTES, start);
    return Optional.of(new Entry(key, value, item.createRevision()));
  }
}
