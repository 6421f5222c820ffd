package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.transport.MessageTable;

/// A log entry in the format that an earlier release used for its standalone (unreplicated) store.
/// [KvStateMachine] replays these entries. The byte layout is the same as that of
/// [ReplicatedEntry].
///
/// @param nowNanos the logical time of the entry
@Internal
public record KvEntry(long nowNanos, KvCommand command) {
  /// Types are append-only: a number that was used is never given to another command.
  private static final MessageTable<KvCommand> COMMANDS =
      new MessageTable.Builder<KvCommand>()
          .plain(1, "put", KvCommand.Put.class)
          .plain(2, "delete", KvCommand.Delete.class)
          .plain(3, "tick", KvCommand.Tick.class)
          .build();

  public byte[] encode() {
    return ReplicatedEntry.encode(COMMANDS, nowNanos, command);
  }

  /// Decodes an entry that [#encode] produced.
  ///
  /// @throws UnknownCommand if the bytes are not a valid entry; no other exception is thrown
  public static KvEntry decode(byte[] bytes) throws UnknownCommand {
    KvCommand command = ReplicatedEntry.decode(COMMANDS, "command", bytes);
    return new KvEntry(ReplicatedEntry.nowNanos(bytes), command);
  }
}
