package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.storage.checkpoint.ChunkFormat;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Holds a leader's snapshot, and reads it in chunks for followers whose next log entries have been
/// compacted.
///
/// Invariant: all chunks with the same index come from one immutable view of the state. Each
/// request names the last key that the follower has received, so the leader keeps no per-follower
/// cursor.
final class SnapshotServer {
  /// The target size of a chunk. A chunk is larger only if a single key and its value exceed this
  /// size. Chunks are kept small because each is built in one step of the event loop, and must be
  /// resent in full if the connection breaks.
  private static final int CHUNK_BYTES = 256 << 10;

  /// The size of a chunk when fault injection makes chunks small.
  private static final int SMALL_CHUNK_BYTES = 512;

  /// Room for the fields of a chunk's message other than keys and values.
  private static final int OVERHEAD_BYTES = 256;

  private final BuggifyPoint smallChunks;
  private @Nullable StateView snapshot;

  SnapshotServer(Choices choices) {
    this.smallChunks = choices.buggify("small-parts", 0.9);
  }

  /// Serves this view from now on, and closes the previous one.
  void serve(StateView view) {
    release();
    snapshot = view;
  }

  void release() {
    StateView last = snapshot;
    if (last != null) {
      last.close();
      snapshot = null;
    }
  }

  /// Whether the chunk fits in a message. Values can be fragmented, but a key cannot.
  static boolean fits(RaftMessage.Chunk chunk) {
    long bytes = (long) chunk.content().length + chunk.after().length + chunk.last().length;
    return bytes <= Frame.STREAM_BODY_BYTES_MAX - OVERHEAD_BYTES;
  }

  /// Reads the chunk that a follower has requested.
  ///
  /// @return null if the requested snapshot is not the one being served
  RaftMessage.@Nullable Chunk read(long term, RaftMessage.AskChunk request) {
    StateView view = snapshot;
    if (view == null || view.position() != request.index()) {
      return null;
    }
    if (ChunkFragments.isResumeKey(request.after())) {
      return fragment(view, term, request);
    }
    RaftMessage.Chunk chunk =
        chunk(view, term, request.after(), smallChunks.fires() ? SMALL_CHUNK_BYTES : CHUNK_BYTES);
    return fits(chunk) ? chunk : fragment(view, term, request);
  }

  /// Returns one fragment of a chunk that is too large for a message. The chunk is rebuilt for each
  /// fragment and must be identical each time, so fault injection does not vary its size here.
  private static RaftMessage.Chunk fragment(
      StateView view, long term, RaftMessage.AskChunk request) {
    byte[] after = ChunkFragments.chunkAfter(request.after());
    return ChunkFragments.fragment(chunk(view, term, after, CHUNK_BYTES), request.after());
  }

  private static RaftMessage.Chunk chunk(StateView view, long term, byte[] after, int chunkBytes) {
    byte[] from = after.length == 0 ? after : KeyRange.ALL.after(after).from();
    try (OrderedView.Cursor cursor = view.bytes().cursor(from, null, OrderedView.Order.ASCENDING)) {
      if (!cursor.next()) {
        return new RaftMessage.Chunk(term, view.position(), after, after, new byte[0], true);
      }
      ChunkFormat.Filled chunk = ChunkFormat.fill(cursor, chunkBytes);
      byte[] content = Arrays.copyOf(chunk.bytes().array(), chunk.bytes().limit());
      return new RaftMessage.Chunk(
          term, view.position(), after, ChunkFormat.lastKey(chunk), content, !chunk.more());
    }
  }
}
