package dev.dcore.kernel.store;

import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The command that adds to the decimal number in a key; a missing key counts as 0. It is no
/// [KvMutation], since other coordinators do not have it.
///
/// The answer is a [KvAnswer.Decided] whose only step has the key as it is afterwards. It has not
/// succeeded, and has no step, when the key holds no number or the sum is no `long`.
public record KvAddition(byte[] key, long amount) {
  public KvAddition {
    KvOp.checkKey(key);
  }

  /// Whether these bytes are meant as such a command.
  public static boolean isIn(byte[] command) {
    return command.length > 0 && command[0] == KvMessages.ADD;
  }

  /// The sum that an answer reports, or empty when nothing was added.
  public static OptionalLong sum(KvAnswer answer) {
    return answer instanceof KvAnswer.Decided decided && decided.succeeded()
        ? OptionalLong.of(
            number(((KvAnswer.Found) decided.answers().getFirst()).items().getFirst()))
        : OptionalLong.empty();
  }

  /// The write that this command stands for, or null when nothing can be added.
  KvOp.@Nullable Put write(StateReader state) {
    KvItem item = KvState.item(state, key);
    try {
      long sum = Math.addExact(item == null ? 0 : number(item), amount);
      return new KvOp.Put(key, Long.toString(sum).getBytes(StandardCharsets.US_ASCII));
    } catch (NumberFormatException | ArithmeticException _) {
      return null;
    }
  }

  /// Only ASCII digits count: which other characters are digits depends on a replica's JDK.
  private static long number(KvItem item) {
    return Long.parseLong(new String(item.value(), StandardCharsets.US_ASCII));
  }
}
