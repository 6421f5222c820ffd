package dev.dcore.node;

import dev.dcore.node.messaging.TopicBuffer.Overflow;
import java.util.function.Function;

/// Messages of a topic that wait for a subscriber, and those that it misses when it is too slow.
/// However many they may be, they have at most 64 MiB.
public final class Backlog<T> {
  final Overflow<T> overflow;

  private Backlog(Overflow<T> overflow) {
    this.overflow = overflow;
  }

  /// The subscriber misses the oldest messages. Other subscriptions have this with 10,000 messages.
  public static <T> Backlog<T> dropOldest(int messagesMax) {
    return new Backlog<>(new Overflow<T>(messagesMax, false, null));
  }

  /// The subscriber misses those that come when there is no room.
  public static <T> Backlog<T> dropNewest(int messagesMax) {
    return new Backlog<>(new Overflow<T>(messagesMax, true, null));
  }

  /// The subscriber gets only the latest message of each key that it has not seen yet.
  public static <T> Backlog<T> latest(Function<? super T, ?> key) {
    return new Backlog<>(new Overflow<T>(Overflow.MESSAGES_MAX, false, key));
  }

  static <T> Backlog<T> usual() {
    return new Backlog<>(Overflow.usual());
  }
}
