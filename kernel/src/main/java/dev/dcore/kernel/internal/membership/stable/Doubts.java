package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/// Tracks recent reports that a node does not answer direct pings. These reports correspond to the
/// alerts of the Rapid membership protocol. A report is called a *doubt*, its sender the *accuser*
/// or *doubter*, and the reported node the *target*. [CutDetector] removes a member that has enough
/// accusers. Reports are kept for as long as a removed node must wait to rejoin (see [Probation]),
/// whether or not the target is a member.
///
/// Invariant: each accuser counts at most once per target. A report applies to one *boot* of the
/// target, which is one run of its process, and only the latest reported boot counts.
final class Doubts {
  /// Maximum number of accusers per target; more would add no confidence. At the limit, a new
  /// report evicts the oldest.
  private static final int DOUBTERS_MAX = 32;

  /// The reports against one boot of a node.
  ///
  /// @param timeByAccuser the time of each accuser's latest report, oldest first
  private record Reports(long boot, Map<NodeId, Long> timeByAccuser) {
    void doubt(long nowNanos, NodeId accuser) {
      timeByAccuser.remove(accuser);
      if (timeByAccuser.size() >= DOUBTERS_MAX) {
        timeByAccuser.remove(timeByAccuser.keySet().iterator().next());
      }
      timeByAccuser.put(accuser, nowNanos);
    }
  }

  private final Map<NodeId, Reports> byTarget = new LinkedHashMap<>();

  /// Expired reports are purged when [#byTarget] reaches this size.
  private int purgeAt = DOUBTERS_MAX;

  /// Records a report. The report counts until it expires or the target restarts, even if the
  /// target raises its incarnation to refute a suspicion. A refutation does not repair the network
  /// path.
  void add(long nowNanos, NodeId accuser, NodeId target, long incarnation) {
    long boot = Incarnation.boot(incarnation);
    Reports targetReports = byTarget.get(target);
    if (targetReports == null || targetReports.boot < boot) {
      targetReports = new Reports(boot, new LinkedHashMap<>());
      byTarget.put(target, targetReports);
    }
    if (targetReports.boot == boot) {
      targetReports.doubt(nowNanos, accuser);
    }
    if (byTarget.size() >= purgeAt) {
      purge(nowNanos);
      purgeAt = Math.max(DOUBTERS_MAX, 2 * byTarget.size());
    }
  }

  /// Returns the number of credible accusers that reported the target within the last
  /// `withinNanos`.
  ///
  /// A node that has lost its own connectivity accuses everyone else, and is accused by them in
  /// turn. An accuser is therefore ignored if both of these hold:
  ///
  /// - It has at least `minAccusersToDiscredit` accusers of its own.
  /// - It has at least as many accusers as the target has.
  int doubters(
      long nowNanos, NodeId target, long boot, long withinNanos, int minAccusersToDiscredit) {
    Reports targetReports = byTarget.get(target);
    if (targetReports == null || targetReports.boot != boot) {
      return 0;
    }
    int discreditedAt = Math.max(minAccusersToDiscredit, count(nowNanos, target, withinNanos));
    int total = 0;
    for (Map.Entry<NodeId, Long> each : targetReports.timeByAccuser.entrySet()) {
      boolean recent = nowNanos - each.getValue() <= withinNanos;
      if (recent && count(nowNanos, each.getKey(), withinNanos) < discreditedAt) {
        total++;
      }
    }
    return total;
  }

  /// Returns the number of nodes that doubted the target within the window, credible or not.
  private int count(long nowNanos, NodeId target, long withinNanos) {
    Reports targetReports = byTarget.get(target);
    int total = 0;
    if (targetReports != null) {
      for (long since : targetReports.timeByAccuser.values()) {
        total += nowNanos - since <= withinNanos ? 1 : 0;
      }
    }
    return total;
  }

  private void purge(long nowNanos) {
    Iterator<Reports> each = byTarget.values().iterator();
    while (each.hasNext()) {
      Map<NodeId, Long> reports = each.next().timeByAccuser;
      reports.values().removeIf(since -> nowNanos - since > Probation.DURATION_NANOS);
      if (reports.isEmpty()) {
        each.remove();
      }
    }
  }
}
