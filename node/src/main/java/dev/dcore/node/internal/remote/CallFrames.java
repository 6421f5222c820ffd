package dev.dcore.node.internal.remote;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.LargePut;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.ReadLevel;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The binary frames in the request and response bodies of [RemoteApi#CALLS]. Numbers are
/// big-endian, and a length counts the bytes after it.
///
/// ```text
/// call     length:4 id:4 kind:1 level:1 nameLength:1 machine body      the id is positive
/// reply    length:4 id:4 0:1 answer
///          length:4 id:4 code:1 message       an error: its ErrorCode number and UTF-8 text
///          length:4 0:4 0:1                   a heartbeat
///          length:4 -1:4 0:1                  the end: the calls without a reply had no effect
/// ```
///
/// A holder's write follows a call of the kind [Kind#FENCE], which gets no reply. An agent that
/// does not know this kind refuses that call, and executes the write all the same.
///
/// The agent submits calls in order, and replies as they complete. If the stream breaks before the
/// end frame, the calls without a reply may or may not have taken effect.
public final class CallFrames {
  static final int HEARTBEAT = 0;
  static final int END = -1;

  /// The id of every [Kind#FENCE]. Other calls have lower ones.
  static final int FENCE_ID = Integer.MAX_VALUE;

  /// The largest command that a client sends.
  static final int BODY_BYTES_MAX = LargePut.COMMAND_BYTES_MAX;

  private static final int CALL_HEADER_BYTES = 7;
  private static final int CALL_BYTES_MAX = CALL_HEADER_BYTES + 255 + BODY_BYTES_MAX;
  private static final int REPLY_HEADER_BYTES = 5;

  /// The maximum size of a reply, the same as for any other response from an agent.
  static final int REPLY_BYTES_MAX = 64 << 20;

  /// Kinds and read levels are encoded as their indexes in these lists, so append new ones.
  private static final List<Kind> KINDS =
      List.of(
          Kind.EXECUTE,
          Kind.ADD,
          Kind.QUERY,
          Kind.SUBMIT,
          Kind.ASK,
          Kind.ASK_LEADER,
          Kind.NOTICE,
          Kind.FENCE);

  private static final List<ReadLevel> LEVELS =
      List.of(ReadLevel.LINEARIZABLE, ReadLevel.FOLLOWER, ReadLevel.LOCAL);

  /// The operation that a call requests. The agent passes key-value calls to its `KvStore`, and
  /// state machine calls to its `StorePort`.
  public enum Kind {
    /// A key-value write.
    EXECUTE,
    /// An addition to a counter key.
    ADD,
    /// A key-value read.
    QUERY,
    /// A command for a state machine.
    SUBMIT,
    /// A query to a state machine.
    ASK,
    /// A query that only the leader can answer.
    ASK_LEADER,

    /// A long poll for the next update of a [BriefWatch].
    NOTICE,

    /// The [Fence] of the next call.
    FENCE,

    /// A kind that a later release has added.
    UNKNOWN;

    boolean writes() {
      return this == EXECUTE || this == ADD || this == SUBMIT;
    }
  }

  /// One request from a client.
  ///
  /// @param machine the name of the target state machine, or empty for the key-value store
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Call(Kind kind, ReadLevel level, String machine, byte[] body, Fence fence) {
    public Call(Kind kind, ReadLevel level, String machine, byte[] body) {
      this(kind, level, machine, body, Fence.NONE);
    }

    Call(Kind kind, String machine, byte[] body) {
      this(kind, ReadLevel.LINEARIZABLE, machine, body);
    }

    Call under(Fence other) {
      return other.isEmpty() ? this : new Call(kind, level, machine, body, other);
    }
  }

  /// A call together with the id that its reply must carry.
  record Numbered(int id, Call call) {}

  /// The reply to the call with the same id.
  ///
  /// @param code the error, or null if the call succeeded
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Reply(int id, @Nullable ErrorCode code, byte[] body) {
    Reply(int id, ErrorCode code, String message) {
      this(id, code, message.getBytes(StandardCharsets.UTF_8));
    }

    /// Creates a heartbeat or an end frame.
    static Reply signal(int id) {
      return new Reply(id, null, new byte[0]);
    }

    /// Returns the message of an error reply.
    String sentence() {
      return new String(body, StandardCharsets.UTF_8);
    }
  }

  /// Supplies an HTTP body chunk by chunk, as it arrives.
  @FunctionalInterface
  interface Parts {
    /// Returns the next chunk, or an empty array at the end of the body.
    byte[] next() throws IOException;
  }

  private CallFrames() {}

  /// Returns the size of a call's frames.
  static int size(Call call) {
    int fenceBytes = call.fence.isEmpty() ? 0 : size(fenceOf(call));
    return fenceBytes
        + Integer.BYTES
        + CALL_HEADER_BYTES
        + call.machine.length()
        + call.body.length;
  }

  static byte[] encode(int id, Call call) {
    return call.fence.isEmpty()
        ? frame(id, call)
        : Bytes.joined(frame(FENCE_ID, fenceOf(call)), frame(id, call));
  }

  private static Call fenceOf(Call call) {
    return new Call(Kind.FENCE, "", Fence.CODEC.encode(call.fence));
  }

  /// Decodes a call of the kind [Kind#FENCE].
  static Fence fence(Call call) throws IOException {
    try {
      return Fence.CODEC.decode(call.body);
    } catch (MalformedFrame e) {
      throw new IOException("a fence is malformed: " + e.reason(), e);
    }
  }

  private static byte[] frame(int id, Call call) {
    byte[] name = call.machine.getBytes(StandardCharsets.US_ASCII);
    return frame(CALL_HEADER_BYTES + name.length + call.body.length, id)
        .put((byte) KINDS.indexOf(call.kind))
        .put((byte) LEVELS.indexOf(call.level))
        .put((byte) name.length)
        .put(name)
        .put(call.body)
        .array();
  }

  static byte[] encode(Reply reply) {
    return frame(REPLY_HEADER_BYTES + reply.body.length, reply.id)
        .put((byte) (reply.code == null ? 0 : reply.code.number()))
        .put(reply.body)
        .array();
  }

  private static ByteBuffer frame(int length, int id) {
    return ByteBuffer.allocate(Integer.BYTES + length).putInt(length).putInt(id);
  }

  /// Reads the length of a call, so that the agent can reserve memory before it reads the rest.
  static int callLength(DataInputStream in) throws IOException {
    return requireInRange(in.readInt(), CALL_HEADER_BYTES, CALL_BYTES_MAX);
  }

  static Numbered call(DataInputStream in, int length) throws IOException {
    int id = requireInRange(in.readInt(), 1, Integer.MAX_VALUE);
    int kind = in.readUnsignedByte();
    int level = in.readUnsignedByte();
    int rest = length - CALL_HEADER_BYTES;
    byte[] name = bytes(in, requireInRange(in.readUnsignedByte(), 0, rest));
    byte[] body = bytes(in, rest - name.length);
    String machine = new String(name, StandardCharsets.US_ASCII);
    return new Numbered(
        id,
        kind < KINDS.size() && level < LEVELS.size()
            ? new Call(KINDS.get(kind), LEVELS.get(level), machine, body)
            : new Call(Kind.UNKNOWN, machine, body));
  }

  static Reply reply(DataInputStream in) throws IOException {
    int length = requireInRange(in.readInt(), REPLY_HEADER_BYTES, REPLY_BYTES_MAX);
    int id = in.readInt();
    int code = in.readUnsignedByte();
    return new Reply(
        id,
        code == 0 ? null : ErrorCode.numbered(code).orElse(ErrorCode.INDETERMINATE),
        bytes(in, length - REPLY_HEADER_BYTES));
  }

  private static byte[] bytes(DataInputStream in, int count) throws IOException {
    byte[] bytes = new byte[count];
    in.readFully(bytes);
    return bytes;
  }

  private static int requireInRange(int number, int min, int max) throws IOException {
    if (number < min || number > max) {
      throw new IOException("a frame is malformed");
    }
    return number;
  }

  /// Presents the chunks of a body as one stream, because a frame may span several chunks.
  static DataInputStream joined(Parts parts) {
    return new DataInputStream(
        new InputStream() {
          private ByteBuffer part = ByteBuffer.allocate(0);

          private boolean fill() throws IOException {
            if (!part.hasRemaining()) {
              part = ByteBuffer.wrap(parts.next());
            }
            return part.hasRemaining();
          }

          @Override
          public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(part.get()) : -1;
          }

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, into.length);
            if (length > 0 && !fill()) {
              return -1;
            }
            int count = Math.min(length, part.remaining());
            part.get(into, offset, count);
            return count;
          }
        });
  }
}
