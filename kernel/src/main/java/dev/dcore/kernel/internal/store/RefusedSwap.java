package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// A command that the leader logs in place of a [KvSwap] that a full store has no room for. It
/// decides, in the order of the caller's writes, whether the caller gets a mismatch or the refusal.
/// It never succeeds.
///
/// @param comparison the swap's [comparison][KvSwap#comparison]
/// @param reason the error message for a swap that matches
record RefusedSwap(KvMutation.Txn comparison, String reason) {
  /// No other command of the key-value store may have this type.
  private static final int TYPE = 125;

  private static final MessageTable.Typed<RefusedSwap> COMMANDS =
      new MessageTable.Builder<RefusedSwap>()
          .add(
              TYPE,
              RefusedSwap.class,
              RecordCodec.plain("refused swap", RefusedSwap.class, KvMessages.TXN))
          .typed();

  RefusedSwap {
    if (comparison.compares().size() != 1) {
      throw new IllegalArgumentException("a refused swap must have one comparison");
    }
  }

  boolean matches(StateReader state) {
    return expected().holds(KvState.item(state, expected().key()));
  }

  /// Returns a command that answers like a swap that does not match, in every command version.
  byte[] asMismatch() {
    KvCompare never = KvSwap.never(expected().key(), new byte[0]);
    return KvMessages.MUTATIONS.encode(
        new KvMutation.Txn(List.of(never), List.of(), comparison.otherwise()));
  }

  private KvCompare expected() {
    return comparison.compares().getFirst();
  }

  static boolean isIn(byte[] command) {
    return command.length > 0 && command[0] == TYPE;
  }

  byte[] encode() {
    return COMMANDS.encode(this);
  }

  static RefusedSwap decode(byte[] command) throws UnknownCommand {
    return COMMANDS.decodeOrThrow(command, "a command", UnknownCommand::new);
  }
}
