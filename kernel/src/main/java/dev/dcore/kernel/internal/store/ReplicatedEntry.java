package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The encoding of an [Operation] as a log entry.
///
/// ```text
/// offset  0         1      2      10
///         +---------+------+------+---------
///         | version | type | time | message      big endian
///         +---------+------+------+---------
/// ```
///
/// An unknown version or type stops the replica that applies the entry. An unknown field would be
/// skipped silently and let replicas diverge, so a new field may be used only from a command
/// version that all replicas have.
///
/// @param nowNanos the logical time: the leader's timestamp, which is the only clock that a state
///   machine sees
public record ReplicatedEntry(long nowNanos, Operation operation) {
  private static final byte VERSION = 1;
  private static final int TIME_OFFSET = 2;
  static final int HEADER_BYTES = 10;

  public static final RecordCodec<SessionId> SESSION =
      RecordCodec.<SessionId>of("session")
          .number(1, SessionId::opened)
          .fixed(2, SessionId::nonce)
          .build(in -> new SessionId(in.number(1), in.number(2)));

  private static final RecordCodec<Operation.Execute> EXECUTE =
      RecordCodec.<Operation.Execute>of("execute")
          .record(1, SESSION, Operation.Execute::session)
          .number(2, Operation.Execute::sequence)
          .number(3, Operation.Execute::firstIncomplete)
          .bytes(4, Operation.Execute::command)
          .list(5, Fence.KEY, execute -> execute.fence().keys())
          .build(
              in ->
                  new Operation.Execute(
                      in.record(1, SESSION),
                      in.number(2),
                      in.number(3),
                      in.bytes(4),
                      Fence.of(in.list(5, Fence.KEY))));

  private static final RecordCodec<Operation.OpenSession> OPEN =
      RecordCodec.<Operation.OpenSession>of("open session")
          .fixed(1, Operation.OpenSession::nonce)
          .build(in -> new Operation.OpenSession(in.number(1)));

  /// The type codes of the operations. Never reuse a code for another operation.
  public static final MessageTable<Operation> OPERATIONS =
      new MessageTable.Builder<Operation>()
          .add(1, Operation.Execute.class, EXECUTE)
          .add(2, Operation.OpenSession.class, OPEN)
          .plain(3, "close session", Operation.CloseSession.class, SESSION)
          .plain(4, "tick", Operation.Tick.class)
          .plain(5, "allow version", Operation.AllowVersion.class)
          .plain(6, "trim sessions", Operation.TrimSessions.class)
          .plain(7, "begin", Operation.Begin.class)
          .build();

  public byte[] encode() {
    byte[] bytes = OPERATIONS.encode(operation, HEADER_BYTES, 0).bytes();
    bytes[0] = VERSION;
    bytes[1] = (byte) OPERATIONS.typeOf(operation);
    Bytes.putLong(bytes, TIME_OFFSET, nowNanos);
    return bytes;
  }

  /// Decodes a log entry.
  ///
  /// @throws UnknownCommand if the bytes are not a valid entry. No other exception is thrown.
  public static ReplicatedEntry decode(byte[] bytes) throws UnknownCommand {
    if (bytes.length < HEADER_BYTES) {
      throw new UnknownCommand("an entry of " + bytes.length + " bytes is too short");
    }
    int version = bytes[0];
    int type = Byte.toUnsignedInt(bytes[1]);
    if (version != VERSION || !OPERATIONS.knows(type)) {
      throw new UnknownCommand(
          "operation " + type + " of version " + version + " is unknown; a newer dcore wrote it");
    }
    try {
      Slice message = new Slice(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
      return new ReplicatedEntry(
          Bytes.getLong(bytes, TIME_OFFSET), OPERATIONS.decode(type, message));
    } catch (MalformedFrame e) {
      throw new UnknownCommand("an entry cannot be read: " + e.reason());
    }
  }
}
