package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.node.GroupFailed;
import java.util.List;

/// The result of polling a watch with a limit on memory. What exceeds the limit stays at the
/// replica, which can drop it and read it from the history again.
///
/// @param bytes the size of the items or, if there are none, the limit that the next one needs
public record Batch<T>(List<T> items, long bytes) {
  /// The limit of a poll for which no memory is reserved, beyond that of the watch itself.
  public static final long SMALL_BYTES = 16 << 10;

  static <T> Batch<T> of(GroupAnswer answer, SharedNotices<T> decoder) throws GroupFailed {
    if (answer instanceof GroupAnswer.NoticeTooLarge(long bytes)) {
      return new Batch<>(List.of(), bytes);
    }
    List<byte[]> notices = ((GroupAnswer.Noticed) answer).notices();
    long bytes = 0;
    for (byte[] each : notices) {
      bytes += each.length;
    }
    try {
      return new Batch<>(decoder.decodeAll(notices), bytes);
    } catch (MalformedFrame e) {
      throw new GroupFailed(ErrorCode.UNSUPPORTED, "a notice cannot be read: " + e.reason());
    }
  }

  /// Returns the limit that the next poll needs, or 0 if this one's was enough.
  public long neededBytes() {
    return items.isEmpty() ? bytes : 0;
  }
}
