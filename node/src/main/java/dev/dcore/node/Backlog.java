package dev.dcore.node;

import dev.dcore.node.messaging.TopicBuffer.Overflow;
import java.util.function.Function;

/// The overflow policy of a [Topic] subscriber: how many messages are buffered, and which are
/// dropped when the subscriber is too slow. The buffer never exceeds 64 MiB, whatever the limit on
/// messages.
public final class Backlog<T> {
  final Overflow<T> overflow;

  private Backlog(Overflow<T> overflow) {
    this.overflow = overflow;
  }

  /// Drops the oldest messages when the buffer is full. This is the default, with a limit of 10,000
  /// messages.
  public static <T> Backlog<T> dropOldest(int messagesMax) {
    return new Backlog<>(new Overflow<T>(messagesMax, false, null));
  }

  /// Drops incoming messages while the buffer is full.
  public static <T> Backlog<T> dropNewest(int messagesMax) {
    return new Backlog<>(new Overflow<T>(messagesMax, true, null));
  }

  /// Keeps only the latest undelivered message for each key. Beyond 10,000 keys or 32 MiB, it drops
  /// the keys that have waited longest.
  public static <T> Backlog<T> latest(Function<? super T, ?> key) {
    return new Backlog<>(new Overflow<T>(Overflow.MESSAGES_MAX, false, key));
  }

  static <T> Backlog<T> usual() {
    return new Backlog<>(Overflow.usual());
  }
}
