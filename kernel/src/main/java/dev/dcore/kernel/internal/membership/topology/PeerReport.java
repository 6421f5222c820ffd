package dev.dcore.kernel.internal.membership.topology;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One member's report on its direct network paths to other members, as its SWIM probes have
/// measured them.
///
/// @param coordinate the reporter's Vivaldi coordinate, or null if it could not be decoded
/// @param rows one for each member that the query selected
public record PeerReport(@Nullable Coordinate coordinate, List<Row> rows) {
  /// Maximum number of rows. A longer report is truncated, so that it takes only a small part of a
  /// stream's flow-control window.
  public static final int ROWS_MAX = 1_024;

  /// @throws IllegalArgumentException when it has too many rows
  public PeerReport {
    rows = List.copyOf(rows);
    if (rows.size() > ROWS_MAX) {
      throw new IllegalArgumentException("the report has too many rows: " + rows.size());
    }
  }

  /// The reporter's direct path to one member. Each age is the number of nanoseconds between an
  /// event and the report, or -1 if the event has never happened.
  ///
  /// @param state the member's state in the reporter's view
  /// @param heardAgoNanos the time since a datagram last arrived from the member
  /// @param answeredAgoNanos the time since the member last acknowledged a direct ping
  /// @param missedAgoNanos the time since a direct ping last timed out
  /// @param roundTripNanos the last measured round-trip time, or -1 if there is none
  public record Row(
      NodeId member,
      MemberState state,
      long heardAgoNanos,
      long answeredAgoNanos,
      long missedAgoNanos,
      long roundTripNanos) {
    /// Whether the last direct ping was answered.
    public boolean reached() {
      return answeredAgoNanos >= 0 && (missedAgoNanos < 0 || answeredAgoNanos <= missedAgoNanos);
    }

    /// Whether the last direct ping was not answered.
    public boolean missed() {
      return missedAgoNanos >= 0 && !reached();
    }
  }

  /// A request for a report.
  ///
  /// @param about the members to report on; empty for all
  /// @param missedOnly whether to report only members whose last direct ping timed out
  public record Query(List<NodeId> about, boolean missedOnly) {
    /// @throws IllegalArgumentException if the query names more than `ROWS_MAX` members
    public Query {
      about = List.copyOf(about);
      if (about.size() > ROWS_MAX) {
        throw new IllegalArgumentException("the query names too many members: " + about.size());
      }
    }
  }
}
