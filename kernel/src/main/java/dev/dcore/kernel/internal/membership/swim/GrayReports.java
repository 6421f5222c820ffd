package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.identity.NodeId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/// Deduplicates and limits the [GrayReport]s that this node gossips. A report describes a gray
/// (partial) failure: most direct pings from one member, the *doubter*, to another, the *target*,
/// fail. Reports are timestamped with an *epoch*, which is the cluster-wide count of protocol
/// periods (see [ProbeSchedule]).
///
/// Because every report goes to all members, this class limits the number of targets and the number
/// of doubters per target. If all members doubt each other, the network is at fault, and more
/// messages would make it worse.
///
/// Invariant: a report is accepted at most once, and only while its epoch is near the local one.
final class GrayReports {
  /// Maximum age of a report, in epochs. With the default period of one second, an older report
  /// would be too old to count towards removing its target.
  private static final int EPOCHS_MAX = 32;

  /// How many epochs a report may be ahead of the local epoch. Some tolerance is needed, because
  /// the local epoch lags after this node was paused. A report from further ahead would take too
  /// long to expire.
  private static final int EPOCHS_AHEAD_MAX = 32;

  /// Maximum number of doubters per target. This is more than twice the number that it takes to
  /// remove the target from the cluster's agreed member list. The margin is needed because a
  /// doubter's report is ignored if many members have reported the doubter itself.
  private static final int DOUBTERS_MAX = 16;

  /// The number of targets is limited to the cluster's size divided by this, or [#TARGETS_MIN] if
  /// that is more.
  private static final int TARGETS_DIVISOR = 20;

  private static final int TARGETS_MIN = 16;

  /// Maps each target and doubter to the epoch of the latest report.
  private final Map<NodeId, Map<NodeId, Long>> epochsByTarget = new LinkedHashMap<>();

  /// The epoch of the last purge.
  private long purgedEpoch = -1;

  /// Records a report, unless it is a duplicate, its epoch is out of range, or a limit is reached.
  ///
  /// @param epoch the local epoch
  /// @param members the size of the cluster
  /// @return whether the report was recorded
  boolean add(GrayReport report, long epoch, int members) {
    if (report.epoch() < epoch - EPOCHS_MAX || report.epoch() > epoch + EPOCHS_AHEAD_MAX) {
      return false;
    }
    Map<NodeId, Long> byDoubter = epochsByTarget.get(report.target());
    if (byDoubter == null) {
      int targetsMax = Math.max(TARGETS_MIN, members / TARGETS_DIVISOR);
      if (epochsByTarget.size() >= targetsMax) {
        purge(epoch);
      }
      if (epochsByTarget.size() >= targetsMax) {
        return false;
      }
      byDoubter = new LinkedHashMap<>();
      epochsByTarget.put(report.target(), byDoubter);
    }
    Long recordedEpoch = byDoubter.get(report.doubter());
    if (recordedEpoch == null && byDoubter.size() >= DOUBTERS_MAX) {
      dropOld(byDoubter, epoch);
    }
    if (recordedEpoch == null
        ? byDoubter.size() >= DOUBTERS_MAX
        : recordedEpoch >= report.epoch()) {
      return false;
    }
    byDoubter.put(report.doubter(), report.epoch());
    return true;
  }

  /// Returns whether this report, or a later one of the same doubter, is recorded.
  boolean contains(GrayReport report) {
    Map<NodeId, Long> byDoubter = epochsByTarget.get(report.target());
    Long recordedEpoch = byDoubter == null ? null : byDoubter.get(report.doubter());
    return recordedEpoch != null && recordedEpoch >= report.epoch();
  }

  /// Removes expired reports, at most once per epoch.
  private void purge(long epoch) {
    if (epoch == purgedEpoch) {
      return;
    }
    purgedEpoch = epoch;
    Iterator<Map<NodeId, Long>> each = epochsByTarget.values().iterator();
    while (each.hasNext()) {
      Map<NodeId, Long> byDoubter = each.next();
      dropOld(byDoubter, epoch);
      if (byDoubter.isEmpty()) {
        each.remove();
      }
    }
  }

  private static void dropOld(Map<NodeId, Long> byDoubter, long epoch) {
    byDoubter.values().removeIf(reported -> reported < epoch - EPOCHS_MAX);
  }
}
