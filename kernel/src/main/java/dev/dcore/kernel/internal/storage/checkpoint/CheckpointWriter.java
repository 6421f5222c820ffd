package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.checkpoint.DirtyChunks.Part;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Writes one checkpoint from a snapshot. A checkpoint consists of a data file of [Chunk]s (key
/// ranges) and a [Manifest]. The manifest lists both the new chunks and those that are reused from
/// an earlier checkpoint. It is first written to a temporary file, the *draft*. The disk operations
/// run one at a time, in this order:
///
/// ```text
/// chunks -> sync -> draft of the manifest -> sync -> sync of the directories -> rename
///        -> sync of the directory -> read the manifest -> read each new chunk -> complete
/// ```
///
/// Invariant: renaming the draft commits the checkpoint. All data and file names are synced before
/// the rename, so a manifest never refers to anything that a power loss can remove.
///
/// Each step encodes at most one chunk, so that the node's event loop stays responsive. The data is
/// synced every few chunks, so that syncs of the write-ahead log never queue behind a large flush.
final class CheckpointWriter {
  private enum Stage {
    CHUNK,
    SYNC,
    DRAFT,
    SYNC_DRAFT,
    SYNC_NAMES,
    SYNC_ROOT,
    RENAME,
    SYNC_DIRECTORY,
    READ_MANIFEST,
    READ_CHUNK,
    COMPLETE,
    FAILED
  }

  private final CheckpointConfig config;
  private final PendingOperation operations;
  private final IntFunction<ByteBuffer> bufferAllocator;
  private final StateView snapshot;
  private final Manifest manifestTemplate;

  /// The chunks to reuse and the key ranges to write, in key order.
  private final List<Part> plan;

  /// All chunks of the new manifest so far, whether reused or written.
  private final List<Chunk> chunks = new ArrayList<>();

  /// The chunks in this checkpoint's own data file.
  private final List<Chunk> written = new ArrayList<>();

  private final CheckpointName dataFile;

  /// The manifest's temporary file name.
  private final CheckpointName draft;

  /// The manifest's final file name.
  private final CheckpointName name;

  private Stage stage = Stage.CHUNK;
  private int nextPart;

  /// Positioned at the next key to write; null between key ranges.
  private OrderedView.@Nullable Cursor cursor;

  /// The length of the data file, including the write in flight.
  private long offset;

  private long syncedOffset;

  /// The encoded manifest, for comparison with what is read back.
  private byte[] encodedManifest = {};

  private ByteBuffer readBack = ByteBuffer.allocate(0);

  /// The number of written chunks that have been read back.
  private int verified;

  private CheckpointEffect.@Nullable Failed failure;

  /// @param manifestTemplate a template for the new manifest, complete except for the list of
  ///   chunks
  CheckpointWriter(
      CheckpointConfig config,
      PendingOperation operations,
      IntFunction<ByteBuffer> bufferAllocator,
      StateView snapshot,
      Manifest manifestTemplate,
      List<Part> plan) {
    this.config = config;
    this.operations = operations;
    this.bufferAllocator = bufferAllocator;
    this.snapshot = snapshot;
    this.manifestTemplate = manifestTemplate;
    this.plan = plan;
    this.dataFile = new CheckpointName(manifestTemplate.ordinal(), CheckpointName.Kind.DATA);
    this.draft = new CheckpointName(manifestTemplate.ordinal(), CheckpointName.Kind.DRAFT);
    this.name = new CheckpointName(manifestTemplate.ordinal(), CheckpointName.Kind.MANIFEST);
  }

  void begin() {
    writeChunk();
  }

  boolean complete() {
    return stage == Stage.COMPLETE;
  }

  /// Returns the failure if the checkpoint was abandoned, and otherwise null.
  CheckpointEffect.@Nullable Failed failure() {
    return failure;
  }

  Manifest manifest() {
    return new Manifest(
        manifestTemplate.ownerHigh(),
        manifestTemplate.ownerLow(),
        manifestTemplate.ordinal(),
        manifestTemplate.position(),
        manifestTemplate.index(),
        chunks);
  }

  /// Returns the files that this checkpoint may have created. To discard the checkpoint, delete
  /// them in this order, which starts with the manifest.
  List<CheckpointName> names() {
    return List.of(name, draft, dataFile);
  }

  int chunksWritten() {
    return written.size();
  }

  long bytesWritten() {
    return offset + encodedManifest.length;
  }

  void on(DiskEvent event) {
    if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
      fail(reason);
      return;
    }
    switch (stage) {
      case CHUNK -> onChunk();
      case SYNC -> {
        syncedOffset = offset;
        writeChunk();
      }
      case DRAFT -> submit(Stage.SYNC_DRAFT, new DiskOperation.Sync(draft.path()));
      case SYNC_DRAFT ->
          submit(Stage.SYNC_NAMES, new DiskOperation.SyncDirectory(CheckpointName.DIRECTORY));
      case SYNC_NAMES -> submit(Stage.SYNC_ROOT, new DiskOperation.SyncDirectory(Disk.ROOT));
      case SYNC_ROOT -> submit(Stage.RENAME, new DiskOperation.Rename(draft.path(), name.path()));
      case RENAME ->
          submit(Stage.SYNC_DIRECTORY, new DiskOperation.SyncDirectory(CheckpointName.DIRECTORY));
      case SYNC_DIRECTORY -> readManifest();
      case READ_MANIFEST -> onManifest(event);
      case READ_CHUNK -> onReadBack(event);
      case COMPLETE, FAILED -> Invariant.check(false, "unexpected disk event in stage " + stage);
    }
  }

  private void onChunk() {
    if (offset - syncedOffset >= config.syncBytes()) {
      submit(Stage.SYNC, new DiskOperation.Sync(dataFile.path()));
    } else {
      writeChunk();
    }
  }

  /// Writes the next chunk. After the last one, syncs the data and then writes the draft.
  private void writeChunk() {
    OrderedView.Cursor from = nextCursor();
    if (from == null) {
      if (syncedOffset < offset) {
        submit(Stage.SYNC, new DiskOperation.Sync(dataFile.path()));
      } else {
        writeDraft();
      }
      return;
    }
    ChunkFormat.Filled filled = ChunkFormat.fill(from, config.chunkBytes());
    if (!filled.more()) {
      closeCursor();
    }
    ByteBuffer bytes = filled.bytes();
    Chunk chunk =
        new Chunk(
            manifestTemplate.ordinal(),
            offset,
            bytes.remaining(),
            ChunkFormat.checksum(manifestTemplate.ordinal(), offset, bytes),
            filled.entries(),
            filled.firstKey());
    chunks.add(chunk);
    written.add(chunk);
    offset += chunk.length();
    submit(Stage.CHUNK, new DiskOperation.Write(dataFile.path(), chunk.offset(), bytes));
  }

  /// Returns a cursor at the next key to write, or null if the plan is finished.
  private OrderedView.@Nullable Cursor nextCursor() {
    while (cursor == null && nextPart < plan.size()) {
      switch (plan.get(nextPart++)) {
        case Part.Reuse(Chunk chunk) -> chunks.add(chunk);
        case Part.Write(byte[] from, byte[] to) -> {
          OrderedView.Cursor opened =
              snapshot.bytes().cursor(from, to, OrderedView.Order.ASCENDING);
          if (opened.next()) {
            cursor = opened;
          } else {
            opened.close();
          }
        }
      }
    }
    return cursor;
  }

  private void writeDraft() {
    snapshot.close();
    encodedManifest = manifest().encode();
    submit(Stage.DRAFT, new DiskOperation.Write(draft.path(), 0, ByteBuffer.wrap(encodedManifest)));
  }

  private void readManifest() {
    // Read one extra byte, to verify that nothing follows the manifest.
    int longest = encodedManifest.length + 1;
    for (Chunk chunk : written) {
      longest = Math.max(longest, chunk.length());
    }
    readBack = bufferAllocator.apply(longest);
    readBack.clear().limit(encodedManifest.length + 1);
    submit(Stage.READ_MANIFEST, new DiskOperation.Read(name.path(), 0, readBack));
  }

  private void onManifest(DiskEvent event) {
    byte[] found = new byte[encodedManifest.length];
    readBack.get(0, found);
    if (bytesRead(event) != encodedManifest.length || !Arrays.equals(found, encodedManifest)) {
      fail(name.path() + " does not read back as it was written");
      return;
    }
    readChunk();
  }

  private void readChunk() {
    if (verified == written.size()) {
      stage = Stage.COMPLETE;
      return;
    }
    Chunk chunk = written.get(verified);
    readBack.clear().limit(chunk.length());
    submit(Stage.READ_CHUNK, new DiskOperation.Read(dataFile.path(), chunk.offset(), readBack));
  }

  private void onReadBack(DiskEvent event) {
    Chunk chunk = written.get(verified);
    boolean intact =
        bytesRead(event) == chunk.length()
            && ChunkFormat.checksum(chunk.file(), chunk.offset(), readBack) == chunk.checksum();
    if (!intact) {
      fail(dataFile.path() + " does not read back as it was written, at byte " + chunk.offset());
      return;
    }
    verified++;
    readChunk();
  }

  /// Returns the number of bytes that were read, or -1 if the event is not a completed read.
  private static int bytesRead(DiskEvent event) {
    return event instanceof DiskEvent.Filled(long _, int bytes) ? bytes : -1;
  }

  private void submit(Stage next, DiskOperation operation) {
    stage = next;
    operations.submit(operation);
  }

  private void fail(String reason) {
    boolean allWritten = stage.compareTo(Stage.DRAFT) >= 0;
    stage = Stage.FAILED;
    failure = new CheckpointEffect.Failed(manifestTemplate.ordinal(), reason);
    closeCursor();
    if (!allWritten) {
      snapshot.close();
    }
  }

  private void closeCursor() {
    OrderedView.Cursor open = cursor;
    if (open != null) {
      open.close();
      cursor = null;
    }
  }
}
