package dev.dcore.node;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The way of one write through the replicated store.
///
/// @param traceId 32 hexadecimal digits, as in a `traceparent` header
/// @param parentId 16 hexadecimal digits of the caller's span, or empty
/// @param node that was asked to write
/// @param position of the write in the store
/// @param at the time by the wall clock of that node
/// @param took until that node had the answer
/// @param parts what replicas did meanwhile, in the order in which they began
public record WriteTrace(
    String traceId,
    String parentId,
    String node,
    long position,
    Instant at,
    Duration took,
    List<Part> parts) {
  public WriteTrace {
    parts = List.copyOf(parts);
  }

  /// One thing that one replica did. Times of different nodes are matched by the time that a
  /// message takes, so they can be wrong by a part of a millisecond.
  ///
  /// @param leads whether the replica led
  /// @param work `log`: until the disk had the entry; `apply`: from when the entry came until its
  ///   effect was there, which for the leader includes the wait for a majority
  /// @param ended false when it was still in progress when the trace was made, after the write was
  ///   done
  /// @param from the beginning, after that of the write
  public record Part(
      String node, boolean leads, String work, boolean ended, Duration from, Duration took) {}
}
