package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.raft.RaftMessage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Splits a snapshot chunk into fragments if a large value makes the chunk too big for one message,
/// and reassembles the fragments at the receiver.
///
/// A receiver normally requests the next chunk by echoing the last key of the previous chunk. In
/// place of that key, a fragment carries a *resume key*, which identifies the next fragment.
///
/// ```text
/// fragment:     | -1: 4 | length of the chunk: 4 | bytes of the chunk |      big endian
/// resume key:   | ff | offset in the chunk: 4 | key after which the chunk begins |
/// ```
///
/// Invariant: a fragment cannot be mistaken for a chunk, which never begins with a negative length.
/// A resume key cannot be mistaken for a real key, which never begins with `ff`.
final class ChunkFragments {
  /// Maximum size of a fragment. It is well below the message limit, but still large, because the
  /// sender rereads the whole value for each fragment.
  private static final int FRAGMENT_BYTES = 4 << 20;

  private static final int FRAGMENT_TAG = -1;
  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final byte RESUME_TAG = (byte) 0xff;
  private static final int RESUME_HEADER_BYTES = 1 + Integer.BYTES;

  private ByteArrayOutputStream received = new ByteArrayOutputStream();

  /// Whether the receiver requests a later fragment of a chunk.
  static boolean isResumeKey(byte[] requested) {
    return requested.length >= RESUME_HEADER_BYTES && requested[0] == RESUME_TAG;
  }

  /// Returns the key after which the requested chunk begins.
  static byte[] chunkAfter(byte[] requested) {
    return isResumeKey(requested)
        ? Arrays.copyOfRange(requested, RESUME_HEADER_BYTES, requested.length)
        : requested;
  }

  /// Returns the fragment of `chunk` that the receiver has asked for.
  ///
  /// @param requested the key in the receiver's request. A resume key selects a later fragment, and
  ///   an ordinary key selects the first
  static RaftMessage.Chunk fragment(RaftMessage.Chunk chunk, byte[] requested) {
    byte[] whole = chunk.content();
    int from = isResumeKey(requested) ? Math.clamp(Bytes.getInt(requested, 1), 0, whole.length) : 0;
    int length = Math.min(FRAGMENT_BYTES, whole.length - from);
    ByteBuffer content = ByteBuffer.allocate(HEADER_BYTES + length);
    content.putInt(FRAGMENT_TAG).putInt(whole.length).put(whole, from, length);
    boolean last = from + length == whole.length;
    byte[] next = last ? chunk.last() : resumeKey(from + length, chunk.after());
    return new RaftMessage.Chunk(
        chunk.term(), chunk.index(), requested, next, content.array(), last && chunk.done());
  }

  private static byte[] resumeKey(int offset, byte[] after) {
    return ByteBuffer.allocate(RESUME_HEADER_BYTES + after.length)
        .put(RESUME_TAG)
        .putInt(offset)
        .put(after)
        .array();
  }

  /// Adds the content of a received message, which is either a fragment or a whole chunk.
  ///
  /// @return the whole chunk, or null while fragments are missing
  byte @Nullable [] join(byte[] content) {
    if (content.length < HEADER_BYTES || Bytes.getInt(content, 0) != FRAGMENT_TAG) {
      return content;
    }
    received.write(content, HEADER_BYTES, content.length - HEADER_BYTES);
    if (received.size() < Bytes.getInt(content, Integer.BYTES)) {
      return null;
    }
    byte[] whole = received.toByteArray();
    received = new ByteArrayOutputStream();
    return whole;
  }
}
