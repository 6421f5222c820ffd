package dev.dcore.node.internal.crdt;

import static dev.dcore.node.Dcore.await;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.node.CrdtListener;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.crdt.CrdtPort.Quorum;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A handle to one CRDT, with the operations that all CRDT types have in common. Thread-safe.
///
/// @param ttlMillis the time to live of values written through this handle, or 0 for no expiry
public record ReplicatedObject(CrdtSession session, ObjectId id, long ttlMillis) {
  /// The key under which an object stores its single value, if it is neither a set nor a map.
  public static final String WHOLE = "";

  /// Maximum number of items per page of a scan. The event loop reads this many in about a
  /// millisecond.
  static final int PAGE_ITEMS = 1_000;

  /// Maximum total size of the keys and values in one batch. A batch must fit into a client's
  /// request even if JSON escapes every byte.
  static final int BATCH_BYTES_MAX = 256 << 10;

  /// Decodes a stored item into the application's value type.
  @FunctionalInterface
  public interface Reader<V> {
    V read(Item item) throws DcoreException;
  }

  public ReplicatedObject(CrdtSession session, ObjectId id) {
    this(session, id, 0);
  }

  ReplicatedObject expiringAfter(Duration ttl) {
    return new ReplicatedObject(session, id, ttlMillis(ttl));
  }

  /// Validates a time to live and converts it to milliseconds, rounding up so that nothing expires
  /// early.
  static long ttlMillis(Duration ttl) {
    Objects.requireNonNull(ttl, "the time to live is null");
    if (!ttl.isPositive() || ttl.compareTo(Duration.ofMillis(Limits.TTL_MILLIS_MAX)) > 0) {
      throw new IllegalArgumentException("a time to live must be positive, and at most 3650 days");
    }
    return Math.ceilDiv(ttl.toNanos(), 1_000_000);
  }

  // --------------------------------------------------------------------------------------- writing

  public CompletableFuture<Long> add(long amount, Consistency level) {
    return session.replica().add(id.name(), amount, quorum(level));
  }

  public CompletableFuture<Void> put(String key, byte[] value, Consistency level) {
    try {
      return write(List.of(buildPut(key, value)), level);
    } catch (DcoreException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  public CompletableFuture<Void> remove(String key, Consistency level) {
    try {
      session.lastReads().forget(id, key);
      return write(List.of(new Change.Delete(encodeKey(key))), level);
    } catch (DcoreException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Returns the change that writes a value, after checking the size limits.
  public Change buildPut(String key, byte[] value) throws DcoreException {
    return new Change.Put(encodeKey(key), requireValueFits(value));
  }

  /// Writes any number of changes, in batches.
  public void writeAll(List<Change> changes, Consistency level)
      throws DcoreException, InterruptedException {
    writeAll(changes, level, 0);
  }

  /// Writes changes in batches, as part of a larger operation.
  ///
  /// @param earlierChanges the number of changes that the operation has already made, for error
  ///   reporting
  private void writeAll(List<Change> changes, Consistency level, long earlierChanges)
      throws DcoreException, InterruptedException {
    int written = 0;
    try {
      while (written < changes.size()) {
        int end = batchEnd(changes, written);
        await(write(List.copyOf(changes.subList(written, end)), level));
        written = end;
      }
    } catch (DcoreException e) {
      throw partialFailure(earlierChanges + written, e);
    }
  }

  private static int batchEnd(List<Change> changes, int first) {
    int last = Math.min(changes.size(), first + Limits.CHANGES_MAX);
    long bytes = 0;
    for (int i = first; i < last; i++) {
      bytes += changes.get(i).bytes();
      if (bytes > BATCH_BYTES_MAX) {
        return i;
      }
    }
    return last;
  }

  /// Returns the exception to throw when an operation fails after it has made `changes` changes. If
  /// it has made any, the code becomes `INDETERMINATE`, because every other code promises that the
  /// call had no effect.
  private static DcoreException partialFailure(long changes, DcoreException e) {
    return changes == 0
        ? e
        : new DcoreException(
            ErrorCode.INDETERMINATE,
            "the call failed after it had changed " + changes + " keys: " + e.sentence(),
            e);
  }

  /// Removes the object, or all the keys that this replica has.
  public void clear(Consistency level) throws DcoreException, InterruptedException {
    if (!id.kind().keyed()) {
      await(remove(WHOLE, level));
      return;
    }
    long removed = 0;
    for (byte[] from = new byte[0]; from != null; ) {
      Page<Item> page;
      try {
        page = await(session.replica().scan(id, from, PAGE_ITEMS));
      } catch (DcoreException e) {
        throw partialFailure(removed, e);
      }
      List<Change> removals = new ArrayList<>();
      for (Item each : page.items()) {
        session.lastReads().forget(id, each.key());
        removals.add(new Change.Delete(Texts.utf8(each.key())));
      }
      writeAll(removals, level, removed);
      removed += removals.size();
      from = page.next();
    }
  }

  public byte[] merge(String key, Merges.Step step, Consistency level)
      throws DcoreException, InterruptedException {
    byte[] _ = encodeKey(key); // Validates the key.
    return await(session.merges().submit(id, key, ttlMillis, quorum(level), step));
  }

  CompletableFuture<Void> write(List<Change> changes, Consistency level) {
    return session.replica().write(id, changes, ttlMillis, quorum(level));
  }

  // --------------------------------------------------------------------------------------- reading

  public Item read(String key, Consistency level) throws DcoreException, InterruptedException {
    byte[] _ = encodeKey(key); // Validates the key.
    return await(session.replica().read(id, key, quorum(level)));
  }

  public long size() throws DcoreException, InterruptedException {
    return await(session.replica().size(id));
  }

  /// Decodes each item, and passes its key and value to `action`.
  ///
  /// @throws DcoreException if an item cannot be decoded. All other items are visited first.
  public <V> void forEach(Reader<V> reader, BiConsumer<String, ? super V> action)
      throws DcoreException, InterruptedException {
    DcoreException first = null;
    long unreadable = 0;
    for (byte[] from = new byte[0]; from != null; ) {
      Page<Item> page = await(session.replica().scan(id, from, PAGE_ITEMS));
      for (Item each : page.items()) {
        try {
          action.accept(each.key(), reader.read(each));
        } catch (DcoreException e) {
          first = first == null ? e : first;
          unreadable++;
        }
      }
      from = page.next();
    }
    if (first != null) {
      String count = " (the first of " + unreadable + " unreadable keys)";
      throw unreadable == 1
          ? first
          : new DcoreException(first.code(), first.sentence() + count, first);
    }
  }

  /// Subscribes to an object that is neither a set nor a map.
  public <V> Subscription onChange(Reader<V> reader, Consumer<? super V> listener) {
    Objects.requireNonNull(listener, "the listener is null");
    return onKeyChange(reader, (_, value) -> listener.accept(value));
  }

  public <V> Subscription onKeyChange(Reader<V> reader, CrdtListener<V> listener) {
    Objects.requireNonNull(listener, "the listener is null");
    AtomicBoolean subscribed = new AtomicBoolean(true);
    var complete =
        new MissedRemovals(notice -> notifyListener(notice.item(), reader, listener, subscribed));
    Subscription notices = session.replica().subscribe(id, complete);
    return () -> {
      subscribed.set(false);
      notices.close();
    };
  }

  /// Decodes an item and passes it to the listener. A null item means that changes may have been
  /// missed, and the listener is told to resync.
  ///
  /// @param subscribed whether the subscription is still open. It is checked after decoding,
  ///   because the subscription may be closed in the meantime.
  private static <V> void notifyListener(
      @Nullable Item item, Reader<V> reader, CrdtListener<V> listener, AtomicBoolean subscribed) {
    try {
      if (item == null) {
        listener.resync();
      } else {
        V value = reader.read(item);
        if (subscribed.get()) {
          listener.changed(item.key(), value);
        }
      }
    } catch (DcoreException e) {
      throw new IllegalArgumentException(e.sentence(), e);
    }
  }

  // -------------------------------------------------------------------------------------- encoding

  private Quorum quorum(Consistency level) {
    return new Quorum(Objects.requireNonNull(level, "the consistency is null"), session.timeout());
  }

  static byte[] encodeKey(String key) throws DcoreException {
    return requireSize(Limits.KEY_BYTES_MAX, "a key or element", Texts.utf8(key));
  }

  static byte[] requireValueFits(byte[] encoded) throws DcoreException {
    return requireSize(Limits.VALUE_BYTES_MAX, "a value", encoded);
  }

  byte[] encode(Object value, Class<?> type) throws DcoreException {
    Objects.requireNonNull(value, "the value must not be null");
    try {
      return session.payloads().encodeAs(value, type);
    } catch (IOException e) {
      throw unencodable(e);
    }
  }

  static DcoreException unencodable(IOException cause) {
    return new DcoreException(
        ErrorCode.INVALID_ARGUMENT,
        "the value cannot be encoded: " + Failures.lineOf(cause),
        cause);
  }

  private static byte[] requireSize(int bytesMax, String description, byte[] bytes)
      throws DcoreException {
    if (bytes.length > bytesMax) {
      throw new DcoreException(
          ErrorCode.LIMIT_EXCEEDED,
          description
              + " may have at most "
              + bytesMax
              + " bytes, and this one has "
              + bytes.length);
    }
    return bytes;
  }
}
