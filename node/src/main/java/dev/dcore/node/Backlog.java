package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The overflow policy of a [Topic] subscriber: how many messages are buffered, and which are
/// dropped when the subscriber is too slow. The buffer never exceeds 64 MiB, whatever the limit on
/// messages.
@Api
public final class Backlog<T> {
  /// The default limit. It is roughly the number of messages that a member can send in a few tenths
  /// of a second.
  private static final int MESSAGES_MAX = 10_000;

  private final int messagesMax;
  private final boolean dropsNewest;
  private final @Nullable Function<? super T, ?> key;

  private Backlog(int messagesMax, boolean dropsNewest, @Nullable Function<? super T, ?> key) {
    if (messagesMax < 1) {
      throw new IllegalArgumentException("messagesMax must be at least 1");
    }
    this.messagesMax = messagesMax;
    this.dropsNewest = dropsNewest;
    this.key = key;
  }

  /// Drops the oldest messages when the buffer is full. This is the default, with a limit of 10,000
  /// messages.
  public static <T> Backlog<T> dropOldest(int messagesMax) {
    return new Backlog<>(messagesMax, false, null);
  }

  /// Drops incoming messages while the buffer is full.
  public static <T> Backlog<T> dropNewest(int messagesMax) {
    return new Backlog<>(messagesMax, true, null);
  }

  /// Keeps only the latest undelivered message for each key. Beyond 10,000 keys or 32 MiB, it drops
  /// the keys that have waited longest.
  public static <T> Backlog<T> latest(Function<? super T, ?> key) {
    return new Backlog<>(MESSAGES_MAX, false, key);
  }

  static <T> Backlog<T> defaultPolicy() {
    return dropOldest(MESSAGES_MAX);
  }

  /// Returns the maximum number of buffered messages. For a policy that keeps only the latest
  /// message per key, this is the maximum number of keys.
  public int messagesMax() {
    return messagesMax;
  }

  /// Returns whether a full buffer drops incoming messages instead of the oldest.
  public boolean dropsNewest() {
    return dropsNewest;
  }

  /// Returns the function that was given to [#latest], or null for the other policies.
  public @Nullable Function<? super T, ?> key() {
    return key;
  }
}
