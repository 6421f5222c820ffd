package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.membership.topology.PeerReport;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.node.internal.members.NetworkApi.PathInfo;
import dev.dcore.node.internal.members.NetworkApi.ReachabilityInfo;
import dev.dcore.node.internal.members.NetworkApi.Silent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Works out between which members, and in which direction, datagrams are being lost. It combines
/// the members' reports on their most recent pings. A *path* is one direction between two members.
public final class Reachability {
  /// Maximum cluster size at which all paths are reported. Larger clusters report only failing
  /// paths, because the number of paths grows quadratically.
  static final int ALL_PATHS_MEMBERS_MAX = 64;

  /// The tolerance when comparing the ages of two events that different members reported. It also
  /// covers the time between sending a ping and its timeout.
  private static final long SLACK_NANOS = Duration.ofSeconds(1).toNanos();

  /// A path on which datagrams from `from` do not reach `to`.
  ///
  /// @param bothWays whether the reverse direction fails too
  /// @param certain whether the reports of both members confirm the failure. If false, either `to`
  ///   sent no report, or the failure may be in the reverse direction
  public record Broken(String from, String to, boolean bothWays, boolean certain) {}

  private Reachability() {}

  static ReachabilityInfo of(String observer, List<Delivery.Surveyed.Reply> replies) {
    Map<String, Map<String, PeerReport.Row>> rows = new LinkedHashMap<>();
    List<String> members = new ArrayList<>();
    Map<String, Silent> silent = new LinkedHashMap<>();
    for (Delivery.Surveyed.Reply reply : replies) {
      Member member = reply.member();
      if (!member.state().participates()) {
        continue;
      }
      members.add(member.name());
      PeerReport report = reply.report();
      if (report == null) {
        silent.put(member.name(), new Silent(member.name(), reply.error()));
      } else {
        rows.put(member.name(), byName(report, replies));
      }
    }
    List<PathInfo> paths = new ArrayList<>();
    rows.forEach((from, row) -> row.forEach((to, each) -> paths.add(PathInfo.of(from, to, each))));
    return new ReachabilityInfo(
        observer, members, paths, broken(rows), List.copyOf(silent.values()));
  }

  private static Map<String, PeerReport.Row> byName(
      PeerReport report, List<Delivery.Surveyed.Reply> replies) {
    Map<Object, String> names = new LinkedHashMap<>();
    replies.forEach(reply -> names.put(reply.member().id(), reply.member().name()));
    Map<String, PeerReport.Row> rows = new LinkedHashMap<>();
    for (PeerReport.Row row : report.rows()) {
      String name = names.get(row.member());
      if (name != null && row.state().participates()) {
        rows.put(name, row);
      }
    }
    return rows;
  }

  private static List<Broken> broken(Map<String, Map<String, PeerReport.Row>> rows) {
    Map<String, Broken> broken = new LinkedHashMap<>();
    rows.forEach(
        (from, row) ->
            row.forEach(
                (to, each) -> {
                  Map<String, PeerReport.Row> targetRows = rows.get(to);
                  Broken found =
                      broken(from, to, each, targetRows == null ? null : targetRows.get(from));
                  boolean reverseReported =
                      found != null && broken.containsKey(found.to() + " " + found.from());
                  if (found != null && !(reverseReported && found.bothWays())) {
                    broken.put(found.from() + " " + found.to(), found);
                  }
                }));
    return List.copyOf(broken.values());
  }

  /// Diagnoses the path between two members, or returns null if it works. If a ping went
  /// unanswered, then either the ping or its acknowledgement was lost. If the target received
  /// something from the sender at about that time, the forward path works, so the acknowledgement
  /// was lost.
  ///
  /// @param from the name of the ping's sender
  /// @param to the name of the ping's target
  /// @param senderReport what the sender reports about the target
  /// @param targetReport what the target reports about the sender, or null if it sent no report
  static @Nullable Broken broken(
      String from, String to, PeerReport.Row senderReport, PeerReport.@Nullable Row targetReport) {
    if (!senderReport.missed()) {
      return null;
    }
    if (targetReport == null) {
      // The two flags are `bothWays` and `certain`. Without the target's report, the direction is
      // only a guess.
      return new Broken(from, to, false, false);
    }
    boolean recoveredSince =
        targetReport.reached() && targetReport.answeredAgoNanos() < senderReport.missedAgoNanos();
    if (recoveredSince) {
      return null;
    }
    boolean pingArrived =
        receivedSince(targetReport.heardAgoNanos(), senderReport.missedAgoNanos());
    if (pingArrived) {
      return new Broken(to, from, false, true);
    }
    boolean reversePingArrived =
        targetReport.missed()
            && receivedSince(senderReport.heardAgoNanos(), targetReport.missedAgoNanos());
    return new Broken(from, to, targetReport.missed() && !reversePingArrived, true);
  }

  /// Returns whether a datagram was received at about the time of a missed ping, or later. Both
  /// arguments are ages in nanoseconds, and a negative age means never.
  private static boolean receivedSince(long receivedAgo, long missedAgo) {
    return receivedAgo >= 0 && receivedAgo <= missedAgo + SLACK_NANOS;
  }
}
