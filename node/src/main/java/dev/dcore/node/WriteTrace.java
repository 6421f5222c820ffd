package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The trace of one write through the replicated store.
///
/// @param traceId the trace's ID as 32 hexadecimal digits, as in a `traceparent` header
/// @param parentId the ID of the caller's span as 16 hexadecimal digits, or empty if there is none
/// @param node the node that received the write request
/// @param position the revision of the write; read it with [#revision]
/// @param at the time of the write, by the receiving node's wall clock
/// @param took the time until the receiving node had the response
/// @param parts the steps that the replicas performed for the write, ordered by start time
@Api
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

  /// Returns the revision at which the store applied the write.
  public long revision() {
    return position;
  }

  /// One step of a write on one replica. Clocks of different nodes are aligned using message
  /// latency, so times can be off by a fraction of a millisecond.
  ///
  /// @param leads whether the replica was the leader
  /// @param work the kind of step, `log` or `apply`. A `log` step lasts until the entry is on disk.
  ///   An `apply` step lasts from the entry's arrival until it is applied, which on the leader
  ///   includes waiting for a majority
  /// @param ended whether the step had finished when the trace was collected. A step can still be
  ///   in progress after the write has completed
  /// @param from the start time, relative to the start of the write
  public record Part(
      String node, boolean leads, String work, boolean ended, Duration from, Duration took) {}
}
