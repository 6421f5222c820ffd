package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.checkpoint.ChunkFormat;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A snapshot that a follower is receiving. Its chunks are staged in a file, because memory has
/// room for only one state. When all chunks have arrived, they replace the storage backend's
/// contents, one chunk per step.
///
/// Invariant: the snapshot's applied index (*position*) is written to the backend last, so a partly
/// loaded state is never mistaken for a complete one. After a restart the replica ignores the
/// staged file, and recovers the old state from its checkpoints.
final class StagedSnapshot {
  static final String FILE = "state.received";

  /// The next chunk is not requested while this many bytes wait for the disk. That bounds memory
  /// use when the disk is slower than the network.
  private static final long UNWRITTEN_BYTES_MAX = 4L << 20;

  /// While loading, a durable backend is flushed after this many bytes. Otherwise its write buffer
  /// could fill up and block the event loop.
  private static final long FLUSH_BYTES = 16L << 20;

  private record Chunk(long offset, int length, int checksum) {}

  private final Disk disk;
  private final OrderedBytes bytes;
  private final long bytesMax;

  /// Lets the simulator force early flushes, so that small snapshots also test that path.
  private final BuggifyPoint flushesSoon;

  private final List<Chunk> chunks = new ArrayList<>();

  /// The length of the staged file.
  private long end;

  private long lastTicket;

  /// Each disk operation has an increasing id, its *ticket*. Operations up to this ticket belong to
  /// a dropped snapshot, and their results are ignored.
  private long staleTicket;

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /// The size of each write in flight by its ticket, including those of dropped snapshots.
  private final Map<Long, Integer> unwritten = new LinkedHashMap<>();

  private long unwrittenBytes;

  /// The request for the next chunk, while it waits for the disk.
  private @Nullable Runnable heldRequest;

  /// How many of [#chunks] have been read back for the backend.
  private int loadedChunks;

  private ChunkFragments fragments = new ChunkFragments();

  /// Whether the old state has been cleared from the backend.
  private boolean cleared;

  private boolean loading;
  private long unflushedBytes;
  private long flushTicket;

  /// The writes that record the snapshot's position, held back until the last chunk is loaded.
  private @Nullable ByteWrites positionWrites;

  private @Nullable ReplicaFailure failure;

  /// Creates an empty staging area.
  ///
  /// @param bytes the storage backend whose contents the snapshot will replace
  /// @param capacity the maximum total size of the state machine's keys and values
  StagedSnapshot(SharedDisk disk, OrderedBytes bytes, long capacity, Choices choices) {
    this.disk = disk.of((_, event) -> onDisk(event));
    this.bytes = bytes;
    // Allow a margin above the capacity, because a snapshot also contains client sessions and old
    // versions of keys.
    this.bytesMax =
        capacity > Long.MAX_VALUE / 2 ? Long.MAX_VALUE : capacity + capacity / 4 + (64L << 20);
    this.flushesSoon = choices.buggify("flush-within-received-state", 0.9);
  }

  /// Stages the next chunk. If that fails, the whole snapshot is dropped.
  ///
  /// @param first whether the chunk begins a new snapshot
  /// @return the failure, or null on success
  @Nullable ReplicaFailure add(byte[] content, boolean first) {
    if (first) {
      drop();
    }
    ReplicaFailure refusal = failure;
    if (end + content.length > bytesMax) {
      refusal =
          ReplicaFailure.of("it exceeds this replica's memory limit of " + bytesMax + " bytes");
    }
    if (refusal != null) {
      drop();
      return refusal;
    }
    int checksum = ChunkFormat.checksum(chunks.size(), end, ByteBuffer.wrap(content));
    chunks.add(new Chunk(end, content.length, checksum));
    unwritten.put(++lastTicket, content.length);
    unwrittenBytes += content.length;
    disk.write(lastTicket, FILE, end, content);
    end += content.length;
    return null;
  }

  /// Runs the request for the next chunk as soon as the disk has caught up. It replaces any earlier
  /// request that still waits.
  void whenReadyForChunk(Runnable request) {
    heldRequest = request;
    requestIfReady();
  }

  private void requestIfReady() {
    Runnable request = heldRequest;
    if (request != null && unwrittenBytes < UNWRITTEN_BYTES_MAX) {
      heldRequest = null;
      request.run();
    }
  }

  /// Drops all staged chunks.
  void drop() {
    staleTicket = lastTicket;
    if (!chunks.isEmpty()) {
      disk.delete(++lastTicket, FILE);
      staleTicket = lastTicket;
    }
    chunks.clear();
    end = 0;
    heldRequest = null;
    loadedChunks = 0;
    fragments = new ChunkFragments();
    cleared = false;
    loading = false;
    positionWrites = null;
    failure = null;
  }

  boolean isEmpty() {
    return chunks.isEmpty();
  }

  /// Begins to load the chunks into the backend.
  void beginLoading() {
    loading = true;
    if (bytes.prepareToClear()) {
      flushTicket = flush();
    } else {
      readNext();
    }
  }

  /// Whether the backend holds the whole snapshot.
  boolean isLoaded() {
    return loading && loadedChunks == chunks.size();
  }

  /// Whether the backend holds neither the old state nor all of the new one.
  boolean isPartlyLoaded() {
    return cleared && loadedChunks < chunks.size();
  }

  /// Returns why the snapshot cannot be staged or loaded, or null if nothing has failed.
  @Nullable ReplicaFailure failure() {
    return failure;
  }

  private void onDisk(DiskEvent event) {
    Integer written = unwritten.remove(event.ticket());
    if (written != null) {
      unwrittenBytes -= written;
      requestIfReady();
    }
    if (event.ticket() <= staleTicket || failure != null) {
      return;
    }
    switch (event) {
      case DiskEvent.Failed(long _, String reason, boolean full) ->
          failure = full ? ReplicaFailure.diskFull(reason) : ReplicaFailure.of(reason);
      case DiskEvent.Filled(long _, int length) -> onRead(length);
      case DiskEvent.Done _, DiskEvent.Read _, DiskEvent.Listed _ -> {
        if (event.ticket() == flushTicket) {
          readNext();
        }
      }
    }
  }

  /// Begins to flush the backend, and returns the ticket.
  private long flush() {
    disk.syncDirectory(++lastTicket, OrderedBytes.DIRECTORY);
    return lastTicket;
  }

  private void readNext() {
    Chunk next = chunks.get(loadedChunks);
    if (buffer.capacity() < next.length()) {
      buffer = disk.buffer(next.length());
    }
    buffer.clear().limit(next.length());
    disk.read(++lastTicket, FILE, next.offset(), buffer);
  }

  private void onRead(int length) {
    Chunk chunk = chunks.get(loadedChunks);
    byte[] content = new byte[chunk.length()];
    buffer.get(0, content);
    if (length != chunk.length()
        || ChunkFormat.checksum(loadedChunks, chunk.offset(), ByteBuffer.wrap(content))
            != chunk.checksum()) {
      failure = ReplicaFailure.of(FILE + " is corrupt at byte " + chunk.offset());
      return;
    }
    byte[] whole = fragments.join(content);
    if (whole == null && loadedChunks + 1 < chunks.size()) {
      loadedChunks++;
      readNext();
    } else {
      load(whole);
    }
  }

  /// Writes one chunk to the backend, and continues with the next.
  ///
  /// @param content the reassembled chunk, or null if its last fragment is missing
  private void load(byte @Nullable [] content) {
    ByteWrites writes = content == null ? null : ChunkFormat.parse(ByteBuffer.wrap(content));
    if (content == null || writes == null) {
      failure = ReplicaFailure.of("chunk " + (loadedChunks + 1) + " is malformed");
      return;
    }
    if (!cleared) {
      cleared = true;
      bytes.clear();
    }
    positionWrites = StateStore.takeProgress(writes, positionWrites);
    bytes.write(writes);
    loadedChunks++;
    unflushedBytes += content.length;
    if (loadedChunks < chunks.size()
        && bytes.durable()
        && (unflushedBytes >= FLUSH_BYTES || flushesSoon.fires())) {
      unflushedBytes = 0;
      flushTicket = flush();
    } else if (loadedChunks < chunks.size()) {
      readNext();
    } else if (positionWrites != null) {
      bytes.write(positionWrites);
    }
  }
}
