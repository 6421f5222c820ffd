package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Delays the return of a process that was removed from the `StableView`. The process may rejoin
/// only after [#DURATION_NANOS] have passed in which it was neither suspected nor declared dead.
/// This keeps a flapping member from causing one view change after another.
final class Probation {
  /// How long a process stays out after it was last removed or suspected. [CutDetector] applies the
  /// same period to reports of failed pings ([Doubts]).
  static final long DURATION_NANOS = Duration.ofSeconds(60).toNanos();

  /// Maximum number of processes on probation. Above it, the oldest entry is evicted.
  private static final int REMOVED_MAX = 4_096;

  private record Removed(long boot, long sinceNanos) {}

  private final Map<NodeId, Removed> removed = new LinkedHashMap<>();

  void onRemoved(long nowNanos, StableMember member) {
    removed.put(member.id(), new Removed(member.boot(), nowNanos));
    if (removed.size() > REMOVED_MAX) {
      removed.remove(removed.keySet().iterator().next());
    }
  }

  /// Restarts the probation of a removed process that was suspected or declared dead.
  void onSuspected(long nowNanos, NodeId id, long incarnation) {
    Removed entry = removed.get(id);
    if (entry != null && entry.boot == Incarnation.boot(incarnation)) {
      removed.put(id, new Removed(entry.boot, nowNanos));
    }
  }

  /// Returns whether the process is on probation. A restart ends the probation, because a node with
  /// a new boot number counts as a new process.
  boolean holds(long nowNanos, NodeId id, long boot) {
    Removed entry = removed.get(id);
    return entry != null && entry.boot == boot && nowNanos - entry.sinceNanos < DURATION_NANOS;
  }
}
