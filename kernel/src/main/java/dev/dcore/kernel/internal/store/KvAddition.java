package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StateReader;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A command that adds `amount` to a key's value, which is a decimal number. A missing key counts
/// as 0. The command is not a `KvMutation`, because every backend must support those, and etcd and
/// ZooKeeper cannot add.
///
/// It is answered like a transaction, with a [KvAnswer.Decided]. On success, that contains one
/// result, which holds the updated key. If the value is not a number or the sum overflows a `long`,
/// `succeeded` is false and there are no results.
public record KvAddition(byte[] key, long amount) {
  public KvAddition {
    KvOp.checkKey(key);
  }

  /// Returns whether an encoded command is an addition, judging by its type byte.
  public static boolean isIn(byte[] command) {
    return command.length > 0 && command[0] == KvMessages.ADD;
  }

  /// Returns the sum in an answer, or empty if nothing was added.
  public static OptionalLong sum(KvAnswer answer) {
    return answer instanceof KvAnswer.Decided decided && decided.succeeded()
        ? OptionalLong.of(
            parseValue(((KvAnswer.Found) decided.answers().getFirst()).items().getFirst()))
        : OptionalLong.empty();
  }

  /// Returns the equivalent put, or null if the key holds no number or the sum overflows.
  KvOp.@Nullable Put toPut(StateReader state) {
    KvItem item = KvState.item(state, key);
    try {
      long sum = Math.addExact(item == null ? 0 : parseValue(item), amount);
      return new KvOp.Put(key, Long.toString(sum).getBytes(StandardCharsets.US_ASCII));
    } catch (NumberFormatException | ArithmeticException _) {
      return null;
    }
  }

  /// Parses the value as ASCII. Other Unicode digits are rejected, because replicas on different
  /// JDKs could disagree about them.
  private static long parseValue(KvItem item) {
    return Long.parseLong(new String(item.value(), StandardCharsets.US_ASCII));
  }
}
