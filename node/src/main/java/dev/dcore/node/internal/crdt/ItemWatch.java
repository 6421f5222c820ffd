package dev.dcore.node.internal.crdt;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.kernel.internal.protocols.crdt.Sibling;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.crdt.CrdtPort.Notice;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Watches one CRDT: first scans and returns all its items (a *resync*), and then returns their
/// changes. The node's event loop never waits for the watcher. Only the latest change of each key
/// is buffered, and a watcher that falls too far behind starts over with a resync. One thread
/// polls; any thread may close the watch.
///
/// A buffered change is never older than the scanned item, so the watcher never sees an older value
/// of a key after a newer one.
final class ItemWatch implements Watch<Notice> {
  /// The buffer limit per watcher: about 40,000 small changes, or 250 of the largest values.
  static final long BEHIND_BYTES_MAX = 8 << 20;

  /// The backoff after a failed scan, when the replica is loading, overloaded or stopped.
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(500);

  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

  private final NodeContext context;
  private final CrdtPort replica;
  private final ObjectId object;
  private final Consumer<ItemWatch> onClose;
  private final Questions.Subscribe subscription;

  // The notices of a resync that have not been returned yet. The last one is held back until it is
  // known whether it completes the resync. This field and the next two are confined to the polling
  // thread.
  private final Queue<Notice> scanned = new ArrayDeque<>();

  /// The cursor of the next page to scan, or null if no scan is in progress.
  private byte @Nullable [] scanFrom;

  private final Backoff backoff;

  // The latest change of each key that has not been returned yet. Guarded by `this`.
  private final SequencedMap<ByteBuffer, Entry> changed = new LinkedHashMap<>();
  private long changedBytes;
  private boolean needsResync = true;
  private boolean closed;

  ItemWatch(NodeContext context, CrdtPort replica, ObjectId object, Consumer<ItemWatch> onClose) {
    this.context = context;
    this.replica = replica;
    this.object = object;
    this.onClose = onClose;
    this.backoff = context.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
    this.subscription = new Questions.Subscribe(object, this::onChanged);
  }

  /// Subscribes to the object's changes.
  ///
  /// @throws IllegalStateException if the node is stopped or overloaded
  void open() {
    if (!context.tell(subscription, _ -> {})) {
      throw closeAsRejected();
    }
  }

  /// Closes a watch whose subscription the node rejected, and returns the exception to throw.
  IllegalStateException closeAsRejected() {
    close();
    return context.isStopped()
        ? new IllegalStateException("the node is stopped")
        : new TooManyRequests();
  }

  ObjectId object() {
    return object;
  }

  /// Buffers a change, or schedules a resync if the buffer overflows. Called on the event loop.
  private synchronized void onChanged(Entry entry) {
    if (needsResync || closed) {
      return;
    }
    Entry replaced = changed.put(ByteBuffer.wrap(entry.key()), entry);
    changedBytes += bytes(entry) - (replaced == null ? 0 : bytes(replaced));
    if (changedBytes > BEHIND_BYTES_MAX) {
      changed.clear();
      changedBytes = 0;
      needsResync = true;
    }
    notifyAll();
  }

  private static long bytes(Entry entry) {
    long bytes = (long) Limits.ROW_OVERHEAD_BYTES + entry.key().length;
    for (Sibling each : entry.siblings()) {
      bytes += each.value().length;
    }
    return bytes;
  }

  @Override
  public @Nullable Notice poll(Duration timeout) throws InterruptedException {
    while (!isClosed()) {
      byte[] from = scanFrom;
      if (takeResync()) {
        scanned.clear();
        scanFrom = new byte[0];
        scanned.add(new Notice(object, null, false));
      } else if (scanned.size() > 1) {
        return scanned.remove();
      } else if (from != null) {
        if (!scan(from)) {
          boolean _ = context.scheduler().await(this, backoff.next().toNanos(), () -> closed);
          return null;
        }
        backoff.reset();
      } else if (!scanned.isEmpty()) {
        return new Notice(object, scanned.remove().item(), true);
      } else if (!context.scheduler().await(this, timeout.toNanos(), this::shouldWake)) {
        return null;
      } else {
        Entry entry = takeChange();
        if (entry != null) {
          return new Notice(object, Item.of(object.kind(), entry), false);
        }
      }
    }
    return null;
  }

  /// Reads the next page of items into `scanned`.
  ///
  /// @return false if the replica cannot be read now
  private boolean scan(byte[] from) throws InterruptedException {
    try {
      Page<Item> page = replica.scan(object, from, ReplicatedObject.PAGE_ITEMS).get();
      page.items().forEach(item -> scanned.add(new Notice(object, item, false)));
      scanFrom = page.next();
      // An object without keys, such as a counter, has one item. Report it even if it is unset.
      if (!object.kind().keyed()) {
        scanFrom = null;
        if (page.items().isEmpty()) {
          scanned.add(new Notice(object, Item.absent(ReplicatedObject.WHOLE), false));
        }
      }
      return true;
    } catch (ExecutionException _) {
      return false;
    }
  }

  private synchronized boolean shouldWake() {
    return closed || needsResync || !changed.isEmpty();
  }

  private synchronized boolean takeResync() {
    boolean needed = needsResync;
    needsResync = false;
    return needed;
  }

  private synchronized @Nullable Entry takeChange() {
    if (changed.isEmpty()) {
      return null;
    }
    Entry entry = changed.pollFirstEntry().getValue();
    changedBytes -= bytes(entry);
    return entry;
  }

  @Override
  public synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      changed.clear();
      notifyAll();
    }
    boolean _ = context.tell(new Questions.Unsubscribe(subscription), _ -> {});
    onClose.accept(this);
  }
}
