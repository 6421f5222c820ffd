package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Manages the checkpoints of one state: loads the newest at startup, and writes incremental
/// checkpoints from snapshots in the background. A checkpoint is a [Manifest] that lists [Chunk]s,
/// each holding the entries of one key range. Checkpoints are numbered in order of creation, by
/// their *ordinal*.
///
/// Invariant: two consecutive checkpoints share no file, because checkpoint N reuses unchanged
/// chunks only from checkpoint N - 2. Corruption of any one file therefore leaves one of the last
/// two checkpoints intact, and the log can be truncated up to the older of them
/// ([CheckpointEffect.Completed#droppable]).
///
/// If the state's storage backend is itself durable ([OrderedBytes#durable]), taking a checkpoint
/// just flushes the backend, and writes no separate copy. An existing checkpoint file is still
/// loaded at startup if it is newer than the backend's contents.
public final class Checkpoints implements Protocol<CheckpointInput, CheckpointEffect> {
  private final OrderedBytes backend;
  private final IntFunction<ByteBuffer> bufferAllocator;
  private final CheckpointConfig config;
  private final PendingOperation operations;

  /// The retained checkpoints, newest first, each with the chunks that changed since its snapshot.
  private final List<DirtyChunks> retained = new ArrayList<>();

  /// The checkpoint files that may exist on the disk.
  private final Set<CheckpointName> files = new LinkedHashSet<>();

  private final ByteWrites.Visitor dirtyMarker = (key, _) -> markDirty(key);
  private @Nullable CheckpointLoader activeLoader;
  private @Nullable CheckpointWriter activeWriter;

  /// Tracks the key ranges that have changed since the checkpoint in progress took its snapshot.
  /// The chunk boundaries of that checkpoint are not known yet, so this tracker uses the boundaries
  /// of an earlier checkpoint. Null means that every chunk must be assumed dirty.
  private @Nullable DirtyChunks dirtySinceSnapshot;

  /// For a durable backend: the result to emit when the flush in flight completes.
  private CheckpointEffect.@Nullable Completed pendingFlush;

  /// For a durable backend: the last completed flush, or the state found at startup.
  private CheckpointEffect.@Nullable Completed lastFlush;

  /// Together with `ownerLow`, the id of the node that owns the checkpoints.
  private long ownerHigh;

  private long ownerLow;

  /// The highest ordinal used so far, including by failed checkpoints.
  private long lastOrdinal;

  /// How many more checkpoints must complete until none from before [#onReplaced] is retained.
  private int outdated;

  private boolean opened;

  /// Creates a manager that has not loaded a checkpoint yet.
  ///
  /// @param backend the storage backend that holds the state, and into which a checkpoint is loaded
  /// @param bufferAllocator allocates buffers for disk I/O; see
  ///   [dev.dcore.kernel.persistence.Disk#buffer]
  /// @param ticketBase a tag that is ORed into the ticket (request id) of every disk operation. Its
  ///   lower 56 bits must be zero
  public Checkpoints(
      OrderedBytes backend,
      IntFunction<ByteBuffer> bufferAllocator,
      CheckpointConfig config,
      long ticketBase) {
    this.operations = new PendingOperation(ticketBase);
    this.backend = backend;
    this.bufferAllocator = bufferAllocator;
    this.config = config;
  }

  /// Returns whether a checkpoint may begin.
  public boolean idle() {
    return opened && activeWriter == null && pendingFlush == null;
  }

  /// Returns the ordinal of the newest complete checkpoint, or 0.
  public long newest() {
    CheckpointEffect.Completed last = lastFlush;
    if (last != null) {
      return last.ordinal();
    }
    return retained.isEmpty() ? 0 : retained.getFirst().manifest().ordinal();
  }

  /// Returns the last log index in the newest complete checkpoint, or 0.
  public long newestIndex() {
    CheckpointEffect.Completed last = lastFlush;
    if (last != null) {
      return last.index();
    }
    return retained.isEmpty() ? 0 : retained.getFirst().manifest().index();
  }

  /// Marks the chunks that contain the written keys as dirty. Once loading has finished, this must
  /// be called for each write to the backend.
  public void onWritten(ByteWrites writes) {
    writes.forEach(dirtyMarker);
  }

  /// Must be called when the backend's whole content has been replaced. No existing chunk is reused
  /// afterwards, including those of a checkpoint in progress.
  public void onReplaced() {
    retained.replaceAll(each -> DirtyChunks.allDirty(each.manifest()));
    dirtySinceSnapshot = null;
    outdated = config.keptMax();
  }

  /// Estimates the heap needed by the state that a manifest describes; 0 if the manifest is
  /// invalid.
  public static long stateBytes(byte[] manifest) {
    Manifest decoded = Manifest.decode(manifest);
    return decoded == null ? 0 : decoded.stateBytes();
  }

  @Override
  public void step(long nowNanos, CheckpointInput input, Effects<CheckpointEffect> effects) {
    operations.begin(effects);
    try {
      switch (input) {
        case CheckpointInput.Open open -> onOpen(open);
        case CheckpointInput.Begin(StateView snapshot, long index) -> onBegin(snapshot, index);
        case CheckpointInput.Disk(DiskEvent event) -> onDisk(event);
      }
    } finally {
      operations.end();
    }
  }

  private void onOpen(CheckpointInput.Open open) {
    Invariant.check(!opened && activeLoader == null, "checkpoints must be opened only once");
    ownerHigh = open.ownerHigh();
    ownerLow = open.ownerLow();
    CheckpointLoader loader =
        new CheckpointLoader(operations, bufferAllocator, backend, open, config.keptMax());
    activeLoader = loader;
    loader.begin();
  }

  private void onBegin(StateView snapshot, long index) {
    Invariant.check(idle(), "cannot begin before loading or during another checkpoint");
    lastOrdinal++;
    if (backend.durable()) {
      pendingFlush = flushResult(snapshot.position(), index);
      snapshot.close();
      operations.submit(new DiskOperation.SyncDirectory(OrderedBytes.DIRECTORY));
      return;
    }
    Manifest template =
        new Manifest(ownerHigh, ownerLow, lastOrdinal, snapshot.position(), index, List.of());
    // Reuse chunks from the second newest checkpoint, never from the newest. The newest must stay
    // usable if any file of the checkpoint being written becomes corrupt.
    DirtyChunks base = retained.size() < 2 ? null : retained.get(1);
    CheckpointWriter writer =
        new CheckpointWriter(
            outdated > 0 ? config.inBulk() : config,
            operations,
            bufferAllocator,
            snapshot,
            template,
            base == null ? DirtyChunks.fullPlan() : base.plan(config.smallBytes()));
    dirtySinceSnapshot =
        retained.isEmpty() ? null : DirtyChunks.allClean(retained.getLast().manifest());
    activeWriter = writer;
    files.addAll(writer.names());
    writer.begin();
  }

  private void onDisk(DiskEvent event) {
    if (operations.isDeletion(event.ticket())) {
      return;
    }
    CheckpointLoader loader = activeLoader;
    if (loader != null) {
      loader.on(event);
      if (loader.ended()) {
        onLoaded(loader);
      }
      return;
    }
    CheckpointEffect.Completed flush = pendingFlush;
    if (flush != null) {
      pendingFlush = null;
      onFlushed(flush, event);
      return;
    }
    CheckpointWriter writer = Invariant.present(activeWriter, "no checkpoint is being written");
    writer.on(event);
    CheckpointEffect.Failed failure = writer.failure();
    if (writer.complete()) {
      onComplete(writer);
    } else if (failure != null) {
      // Delete the failed checkpoint's files. A restart must not find a checkpoint that failed
      // verification. And if the disk ran out of space, the partial files would keep it full.
      for (CheckpointName name : writer.names()) {
        operations.delete(name.path());
        files.remove(name);
      }
      activeWriter = null;
      dirtySinceSnapshot = null;
      operations.emit(failure);
    }
  }

  private CheckpointEffect.Completed flushResult(long position, long index) {
    return new CheckpointEffect.Completed(lastOrdinal, position, index, index, 0, 0, 0);
  }

  private void onFlushed(CheckpointEffect.Completed flush, DiskEvent event) {
    if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
      operations.emit(new CheckpointEffect.Failed(flush.ordinal(), reason));
      return;
    }
    lastFlush = flush;
    removeUnused();
    operations.emit(flush);
  }

  private void onLoaded(CheckpointLoader loader) {
    activeLoader = null;
    CheckpointEffect.Unlisted failure = loader.failure();
    if (failure != null) {
      operations.emit(failure);
      return;
    }
    opened = true;
    files.addAll(loader.files());
    for (CheckpointName file : files) {
      lastOrdinal = Math.max(lastOrdinal, file.ordinal());
    }
    Manifest newest = loader.loaded();
    if (backend.durable()) {
      byte[] progress = backend.get(StateStore.progressKey());
      long position = progress == null ? 0 : StateStore.positionOf(progress);
      // The backend stores its version number (position), but not the log index. Both advance by
      // one with each applied entry, so the index has advanced as far since the checkpoint as the
      // position has.
      long index = newest == null ? position : newest.index() + position - newest.position();
      lastFlush = flushResult(position, index);
      operations.emit(new CheckpointEffect.Loaded(lastOrdinal, position, index, loader.damages()));
      return;
    }
    if (newest == null) {
      operations.emit(new CheckpointEffect.Loaded(0, 0, 0, loader.damages()));
      return;
    }
    retained.add(
        loader.alreadyCurrent() ? DirtyChunks.allDirty(newest) : DirtyChunks.allClean(newest));
    loader.older().forEach(manifest -> retained.add(DirtyChunks.allDirty(manifest)));
    operations.emit(
        new CheckpointEffect.Loaded(
            newest.ordinal(), newest.position(), newest.index(), loader.damages()));
  }

  private void onComplete(CheckpointWriter writer) {
    Manifest manifest = writer.manifest();
    DirtyChunks dirty = dirtySinceSnapshot;
    outdated = Math.max(0, outdated - 1);
    activeWriter = null;
    dirtySinceSnapshot = null;
    retained.addFirst(dirty == null ? DirtyChunks.allDirty(manifest) : dirty.projectOnto(manifest));
    while (retained.size() > config.keptMax()) {
      retained.removeLast();
    }
    removeUnused();
    operations.emit(
        new CheckpointEffect.Completed(
            manifest.ordinal(),
            manifest.position(),
            manifest.index(),
            retained.size() < CheckpointConfig.KEPT_MIN ? 0 : retained.getLast().manifest().index(),
            writer.chunksWritten(),
            manifest.chunks().size() - writer.chunksWritten(),
            writer.bytesWritten()));
  }

  /// Deletes the files that no retained checkpoint refers to, including leftovers of crashes.
  private void removeUnused() {
    Set<CheckpointName> used = new LinkedHashSet<>();
    for (DirtyChunks each : retained) {
      Manifest manifest = each.manifest();
      used.add(new CheckpointName(manifest.ordinal(), CheckpointName.Kind.MANIFEST));
      for (Chunk chunk : manifest.chunks()) {
        used.add(new CheckpointName(chunk.file(), CheckpointName.Kind.DATA));
      }
    }
    for (Iterator<CheckpointName> each = files.iterator(); each.hasNext(); ) {
      CheckpointName file = each.next();
      if (!used.contains(file)) {
        operations.delete(file.path());
        each.remove();
      }
    }
  }

  private void markDirty(byte[] key) {
    // Only the two newest checkpoints need tracking, because chunks are never reused from older
    // ones.
    for (int i = 0; i < Math.min(2, retained.size()); i++) {
      retained.get(i).mark(key);
    }
    DirtyChunks dirty = dirtySinceSnapshot;
    if (dirty != null) {
      dirty.mark(key);
    }
  }
}
