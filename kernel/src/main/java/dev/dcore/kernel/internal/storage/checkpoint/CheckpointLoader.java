package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect.Damage;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskFile;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Loads the newest intact checkpoint into the state's storage backend, and then reads the
/// manifests of the older checkpoints that are retained. A corrupt checkpoint is reported and
/// skipped in favour of the previous one. A backend that is already at or beyond the checkpoint is
/// left unchanged.
///
/// A partly loaded state never looks complete. The backend has a *progress record* that says how
/// far the log has been applied, and this record is written last. If the node crashes before then,
/// it loads the checkpoint again when it restarts.
final class CheckpointLoader {
  /// Maximum size of a manifest file, enough to describe about a terabyte of state. A larger file
  /// is treated as corrupt.
  private static final long MANIFEST_BYTES_MAX = 256L << 20;

  private enum Stage {
    LIST,
    MANIFEST,
    CHUNK,
    OLDER_MANIFEST,
    ENDED
  }

  private final PendingOperation operations;
  private final IntFunction<ByteBuffer> bufferAllocator;
  private final OrderedBytes backend;

  /// The high and low halves of this node's id. A checkpoint with a different owner is skipped.
  private final long ownerHigh;

  private final long ownerLow;
  private final int manifestsMax;
  private final List<Damage> damages = new ArrayList<>();
  private final List<CheckpointName> files = new ArrayList<>();

  /// The manifests that are still to be read, newest first. The first one is being processed.
  private final Deque<DiskFile> candidates = new ArrayDeque<>();

  private final List<Manifest> older = new ArrayList<>();
  private Stage stage = Stage.LIST;
  private CheckpointEffect.@Nullable Unlisted failure;
  private @Nullable Manifest loaded;
  private boolean alreadyCurrent;

  /// The manifest whose chunks are being loaded.
  private @Nullable Manifest loading;

  private int nextChunk;

  /// The progress record, withheld until all chunks are loaded.
  private @Nullable ByteWrites progressRecord;

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /// @param manifestsMax the number of manifests to read, including the loaded one
  CheckpointLoader(
      PendingOperation operations,
      IntFunction<ByteBuffer> bufferAllocator,
      OrderedBytes backend,
      CheckpointInput.Open open,
      int manifestsMax) {
    this.operations = operations;
    this.bufferAllocator = bufferAllocator;
    this.backend = backend;
    this.ownerHigh = open.ownerHigh();
    this.ownerLow = open.ownerLow();
    this.manifestsMax = manifestsMax;
  }

  void begin() {
    operations.submit(new DiskOperation.List(CheckpointName.DIRECTORY));
  }

  boolean ended() {
    return stage == Stage.ENDED;
  }

  /// Returns the failure if the directory could not be listed, and otherwise null.
  CheckpointEffect.@Nullable Unlisted failure() {
    return failure;
  }

  /// Returns the loaded checkpoint, or null if none was intact.
  @Nullable Manifest loaded() {
    return loaded;
  }

  /// Returns whether the backend was already at or beyond the checkpoint, so that no chunk was
  /// loaded.
  boolean alreadyCurrent() {
    return alreadyCurrent;
  }

  /// Returns the intact manifests before the loaded one, newest first.
  List<Manifest> older() {
    return older;
  }

  List<Damage> damages() {
    return damages;
  }

  /// Returns all checkpoint files in the directory.
  List<CheckpointName> files() {
    return files;
  }

  void on(DiskEvent event) {
    switch (stage) {
      case LIST -> onListed(event);
      case MANIFEST -> onManifest(event);
      case CHUNK -> onChunk(event);
      case OLDER_MANIFEST -> onOlderManifest(event);
      case ENDED -> Invariant.check(false, "a disk operation completed after loading ended");
    }
  }

  private void onListed(DiskEvent event) {
    switch (event) {
      case DiskEvent.Listed(long _, List<DiskFile> found) -> {
        List<DiskFile> manifests = new ArrayList<>();
        for (DiskFile file : found) {
          CheckpointName name = CheckpointName.parse(file.name());
          if (name != null) {
            files.add(name);
            if (name.kind() == CheckpointName.Kind.MANIFEST) {
              manifests.add(file);
            }
          }
        }
        manifests.sort(Comparator.comparingLong(CheckpointLoader::ordinal).reversed());
        candidates.addAll(manifests);
      }
      case DiskEvent.Failed(long _, String reason, boolean _) -> {
        failure = new CheckpointEffect.Unlisted(reason);
        stage = Stage.ENDED;
        return;
      }
      case DiskEvent.Read _, DiskEvent.Filled _, DiskEvent.Done _ ->
          Invariant.check(false, "expected a directory listing");
    }
    readNextManifest();
  }

  private void readNextManifest() {
    boolean enough = loaded != null && older.size() + 1 >= manifestsMax;
    if (candidates.isEmpty() || enough) {
      stage = Stage.ENDED;
      buffer = ByteBuffer.allocate(0);
      return;
    }
    DiskFile file = candidates.getFirst();
    stage = loaded == null ? Stage.MANIFEST : Stage.OLDER_MANIFEST;
    if (file.bytes() > MANIFEST_BYTES_MAX) {
      skip(new Damage(path(file), 0, "it has " + file.bytes() + " bytes, too many for a manifest"));
      return;
    }
    int length = (int) file.bytes();
    buffer = bufferAllocator.apply(Math.max(1, length));
    buffer.clear().limit(length);
    operations.submit(new DiskOperation.Read(path(file), 0, buffer));
  }

  private void onManifest(DiskEvent event) {
    Manifest manifest = decodeManifestOrSkip(event);
    if (manifest == null) {
      return;
    }
    loading = manifest;
    byte[] meta = backend.get(StateStore.progressKey());
    if (meta != null && StateStore.positionOf(meta) >= manifest.position()) {
      alreadyCurrent = true;
      onLoaded(manifest);
      return;
    }
    backend.clear();
    nextChunk = 0;
    int longest = 1;
    for (Chunk chunk : manifest.chunks()) {
      longest = Math.max(longest, chunk.length());
    }
    buffer = bufferAllocator.apply(longest);
    stage = Stage.CHUNK;
    readChunk(manifest);
  }

  private void onOlderManifest(DiskEvent event) {
    Manifest manifest = decodeManifestOrSkip(event);
    if (manifest != null) {
      older.add(manifest);
      candidates.removeFirst();
      readNextManifest();
    }
  }

  /// Decodes the manifest that has just been read. If it is unreadable or invalid, moves on to the
  /// next candidate and returns null.
  private @Nullable Manifest decodeManifestOrSkip(DiskEvent event) {
    DiskFile file = candidates.getFirst();
    if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
      skip(new Damage(path(file), 0, reason));
      return null;
    }
    byte[] encoded = new byte[buffer.limit()];
    buffer.get(0, encoded);
    Manifest manifest = Manifest.decode(encoded);
    if (manifest == null || manifest.ordinal() != ordinal(file)) {
      skip(new Damage(path(file), 0, "the manifest is invalid or its checksum does not match"));
      return null;
    }
    if (manifest.ownerHigh() != ownerHigh || manifest.ownerLow() != ownerLow) {
      skip(new Damage(path(file), 0, "it belongs to another node"));
      return null;
    }
    return manifest;
  }

  private void readChunk(Manifest manifest) {
    if (nextChunk == manifest.chunks().size()) {
      ByteWrites progress = progressRecord;
      if (progress != null) {
        backend.write(progress);
        progressRecord = null;
      }
      onLoaded(manifest);
      return;
    }
    Chunk chunk = manifest.chunks().get(nextChunk);
    buffer.clear().limit(chunk.length());
    operations.submit(new DiskOperation.Read(dataFilePath(chunk), chunk.offset(), buffer));
  }

  private void onChunk(DiskEvent event) {
    Manifest manifest = Invariant.present(loading, "no checkpoint is being loaded");
    Chunk chunk = manifest.chunks().get(nextChunk);
    if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
      skip(new Damage(dataFilePath(chunk), chunk.offset(), reason));
      return;
    }
    boolean intact =
        event instanceof DiskEvent.Filled(long _, int filled)
            && filled == chunk.length()
            && ChunkFormat.checksum(chunk.file(), chunk.offset(), buffer) == chunk.checksum();
    ByteWrites writes = intact ? ChunkFormat.parse(buffer.duplicate(), chunk.entries()) : null;
    if (writes == null) {
      skip(
          new Damage(
              dataFilePath(chunk),
              chunk.offset(),
              "the chunk is invalid or its checksum does not match"));
      return;
    }
    progressRecord = StateStore.takeProgress(writes, progressRecord);
    backend.write(writes);
    nextChunk++;
    readChunk(manifest);
  }

  private void onLoaded(Manifest manifest) {
    loaded = manifest;
    loading = null;
    candidates.removeFirst();
    readNextManifest();
  }

  /// Skips the current candidate, and discards whatever was loaded from it.
  private void skip(Damage damage) {
    damages.add(damage);
    if (stage == Stage.CHUNK) {
      backend.clear();
      progressRecord = null;
    }
    loading = null;
    candidates.removeFirst();
    readNextManifest();
  }

  private static long ordinal(DiskFile file) {
    return Invariant.present(CheckpointName.parse(file.name()), "not the name of a manifest")
        .ordinal();
  }

  private static String path(DiskFile file) {
    return CheckpointName.DIRECTORY + "/" + file.name();
  }

  private static String dataFilePath(Chunk chunk) {
    return new CheckpointName(chunk.file(), CheckpointName.Kind.DATA).path();
  }
}
