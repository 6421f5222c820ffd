package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Timers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Stores the data of a leaderless [Replica] in [DurableKeys], using group commit. Edits are
/// visible to [#get] immediately, and are collected in a batch. The batch is written atomically
/// once the current iteration of the event loop has ended and the previous batch is durable.
final class Storage {
  /// A batch that reaches this size is written at the next [#boundary]. The size leaves room in
  /// [DurableKeys#WRITE_BYTES_MAX] for one more row of the maximum size and its metadata.
  static final int BATCH_BYTES = 64 << 10;

  /// Above this many unsaved bytes the replica takes no more updates, so that a stalled disk cannot
  /// fill the heap.
  private static final long BACKLOG_BYTES_MAX = 16 << 20;

  private static final class Batch {
    final Map<Key, Edit> edits = new LinkedHashMap<>();
    final List<Runnable> callbacks = new ArrayList<>();
    boolean dirty;
    int bytes;

    /// The memory that the callbacks in [#callbacks] retain.
    long heldBytes;
  }

  private final DurableKeys keys;
  private final Timers<Boolean> commitTimer;
  private final Consumer<String> failed;
  private final List<Runnable> beforeCommit = new ArrayList<>();

  /// The latest edit of each key in any batch.
  private final Map<Key, Edit> unsaved = new LinkedHashMap<>();

  private final Deque<Batch> inFlight = new ArrayDeque<>();
  private Batch open = new Batch();
  private long backlogBytes;
  private boolean stopped;

  /// @param timers a factory for timers, such as [dev.dcore.kernel.service.Host#timers]
  /// @param failed a callback that receives the reason if a write fails. No other callback runs
  ///   after it
  Storage(
      Function<Consumer<Boolean>, Timers<Boolean>> timers,
      DurableKeys keys,
      Consumer<String> failed) {
    this.keys = keys;
    this.failed = failed;
    this.commitTimer = timers.apply(_ -> commit());
  }

  /// Registers an action that runs just before each batch is written, and may add edits to the
  /// batch.
  void beforeCommit(Runnable action) {
    beforeCommit.add(action);
  }

  /// Returns the latest value, saved or not.
  byte @Nullable [] get(Key key) {
    Edit edit = unsaved.get(key);
    return edit != null ? edit.value() : saved(key);
  }

  /// Returns the key's value on disk, ignoring unsaved edits, or null if there is none.
  byte @Nullable [] saved(Key key) {
    return keys.read().get(key.bytes());
  }

  /// Returns up to `limit` keys from the start of a range, with their values. Unsaved edits are
  /// ignored.
  List<Edit> saved(KeyRange range, int limit) {
    return keys.read().list(range, limit, OrderedView.Order.ASCENDING).stream()
        .map(entry -> new Edit(entry.key(), entry.value()))
        .toList();
  }

  /// Sets a key's value, or deletes the key if `value` is null.
  void put(Key key, byte @Nullable [] value) {
    Edit edit = new Edit(key.bytes(), value);
    unsaved.put(key, edit);
    Edit replaced = open.edits.put(key, edit);
    open.bytes += bytes(edit) - (replaced == null ? 0 : bytes(replaced));
    touch();
  }

  /// Schedules the current batch to be written even if it has no edits yet, so that the
  /// [#beforeCommit] actions can add theirs.
  void touch() {
    if (!open.dirty && inFlight.isEmpty()) {
      commitTimer.set(true, 0);
    }
    open.dirty = true;
  }

  /// Declares that the edits so far form a consistent state. If the current batch is large, it is
  /// written now.
  void boundary() {
    if (open.bytes >= BATCH_BYTES) {
      commit();
    }
  }

  /// Runs the action once all edits so far are durable, or immediately if they already are. Actions
  /// run in the order in which they were added.
  void whenSaved(Runnable action) {
    whenSaved(0, action);
  }

  /// Runs the action once all edits so far are durable.
  ///
  /// @param heldBytes the memory that the action retains while it waits. It counts toward the
  ///   backlog limit
  void whenSaved(int heldBytes, Runnable action) {
    Batch last = open.dirty ? open : inFlight.peekLast();
    if (last == null) {
      action.run();
    } else {
      last.callbacks.add(action);
      last.heldBytes += heldBytes;
      backlogBytes += heldBytes;
    }
  }

  /// Returns the keys whose latest edit is not durable yet.
  List<Key> unsavedKeys() {
    return List.copyOf(unsaved.keySet());
  }

  boolean isStopped() {
    return stopped;
  }

  boolean overloaded() {
    return backlogBytes > BACKLOG_BYTES_MAX;
  }

  private void commit() {
    if (open.dirty) {
      beforeCommit.forEach(Runnable::run);
      commitTimer.cancel(true);
      Batch batch = open;
      open = new Batch();
      inFlight.add(batch);
      backlogBytes += batch.bytes;
      List<Edit> edits = List.copyOf(batch.edits.values());
      keys.write(
          batch.bytes > DurableKeys.WRITE_BYTES_MAX ? writeResiduals(edits) : edits,
          failure -> onWritten(batch, failure));
    }
  }

  /// Writes a batch's new [Residuals] ahead of it, and returns the other edits. The largest row,
  /// vector and residual do not fit in one write together. A crash in between is harmless, because
  /// a residual has no effect until a row refers to it. If this write fails, so does the batch.
  private List<Edit> writeResiduals(List<Edit> edits) {
    Predicate<Edit> isResidual = edit -> edit.key()[0] == Formats.RESIDUAL && edit.value() != null;
    keys.write(edits.stream().filter(isResidual).toList(), _ -> {});
    return edits.stream().filter(isResidual.negate()).toList();
  }

  private void onWritten(Batch batch, String failure) {
    if (!failure.isEmpty()) {
      stopped = true;
      failed.accept(failure);
      return;
    }
    backlogBytes -= batch.bytes;
    batch.edits.forEach(unsaved::remove);
    // Keep the batch in `inFlight` while its actions run. Otherwise an action that is added
    // meanwhile could run immediately, ahead of earlier ones.
    for (int i = 0; i < batch.callbacks.size(); i++) {
      batch.callbacks.get(i).run();
    }
    backlogBytes -= batch.heldBytes;
    inFlight.remove(batch);
    if (open.dirty && inFlight.isEmpty()) {
      commitTimer.set(true, 0);
    }
  }

  private static int bytes(Edit edit) {
    byte[] value = edit.value();
    return edit.key().length + (value == null ? 0 : value.length) + Long.BYTES;
  }
}
