package dev.dcore.kernel.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Finds sessions that were not used for long, as a leader decides it by the logical time. A new
/// leader does not know the time before its own term, and forgets sessions later.
public final class SessionDisuse {
  /// A client that comes back later opens another session, and notices nothing unless a command was
  /// in progress.
  static final long DISUSE_NANOS = Duration.ofHours(1).toNanos();

  private static final long STEP_NANOS = DISUSE_NANOS / 8;

  /// The position of the state at that time.
  private record Mark(long nanos, long position) {}

  private final Deque<Mark> marks = new ArrayDeque<>();

  /// This node leads from now on.
  public void lead() {
    marks.clear();
  }

  /// @param position of the state
  /// @param nanos its logical time
  /// @return the position since which a session must have been used, or 0
  public long unusedSince(long position, long nanos) {
    if (marks.isEmpty() || nanos - marks.getLast().nanos() >= STEP_NANOS) {
      marks.add(new Mark(nanos, position));
    }
    long since = 0;
    while (nanos - marks.getFirst().nanos() >= DISUSE_NANOS) {
      since = marks.removeFirst().position();
    }
    return since;
  }
}
