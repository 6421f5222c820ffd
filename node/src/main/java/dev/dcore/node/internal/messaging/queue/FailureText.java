package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.node.internal.base.Texts;
import java.util.Arrays;

/// Builds the text that is stored with a job as its last failure.
final class FailureText {
  /// Maximum depth when searching for the root cause, because a chain of causes can be cyclic.
  private static final int CAUSES_MAX = 20;

  private static final String ELLIPSIS = "…";

  private FailureText() {}

  /// Describes the exception, and appends its root cause unless the description already includes
  /// it.
  static String of(Throwable failure) {
    Throwable root = failure;
    for (int i = 0; i < CAUSES_MAX && root.getCause() != null; i++) {
      root = root.getCause();
    }
    String text = failure.toString();
    return text.contains(root.toString())
        ? text
        : truncate(text, QueueMachine.FAILURE_BYTES_MAX / 2) + "; caused by " + root;
  }

  /// Truncates a text to the store's size limit for failure messages.
  static String bounded(String text) {
    return truncate(text, QueueMachine.FAILURE_BYTES_MAX);
  }

  /// Truncates at a character boundary. An unpaired surrogate becomes a question mark.
  private static String truncate(String text, int bytesMax) {
    byte[] utf8 = Bytes.utf8(text);
    if (utf8.length <= bytesMax) {
      return Texts.of(utf8);
    }
    int end = bytesMax - Bytes.utf8(ELLIPSIS).length;
    while ((utf8[end] & 0xC0) == 0x80) {
      end--;
    }
    return Texts.of(Arrays.copyOf(utf8, end)) + ELLIPSIS;
  }
}
