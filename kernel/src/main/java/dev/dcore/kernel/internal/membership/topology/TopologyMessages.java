package dev.dcore.kernel.internal.membership.topology;

import static dev.dcore.kernel.internal.membership.ClusterMessages.STATES;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.RecordCodec;

/// The schemas of [PeerReport] and its query, which travel in the bodies of requests and replies.
public final class TopologyMessages {
  private static final RecordCodec<NodeId> MEMBER_ID =
      RecordCodec.<NodeId>of("subject").id(1, id -> id).build(in -> in.id(1));

  public static final RecordCodec<PeerReport.Query> QUERY =
      RecordCodec.plain("peer query", PeerReport.Query.class, MEMBER_ID);

  /// The codec of a report's row. A duration in a row is -1 if the event never happened. Numbers on
  /// the wire cannot be negative, so 1 is added to each duration before it is sent.
  private static final RecordCodec<PeerReport.Row> ROW =
      RecordCodec.<PeerReport.Row>of("peer row")
          .id(1, PeerReport.Row::member)
          .constant(2, STATES, PeerReport.Row::state)
          .number(3, row -> row.heardAgoNanos() + 1)
          .number(4, row -> row.answeredAgoNanos() + 1)
          .number(5, row -> row.missedAgoNanos() + 1)
          .number(6, row -> row.roundTripNanos() + 1)
          .build(
              in ->
                  new PeerReport.Row(
                      in.id(1),
                      in.constant(2, STATES),
                      decodeDuration(in.number(3)),
                      decodeDuration(in.number(4)),
                      decodeDuration(in.number(5)),
                      decodeDuration(in.number(6))));

  public static final RecordCodec<PeerReport> REPORT =
      RecordCodec.<PeerReport>of("peer report")
          .bytes(1, TopologyMessages::packCoordinate)
          .list(2, ROW, PeerReport::rows)
          .build(in -> new PeerReport(Coordinate.unpack(in.bytes(1)), in.list(2, ROW)));

  private TopologyMessages() {}

  private static byte[] packCoordinate(PeerReport report) {
    Coordinate coordinate = report.coordinate();
    return coordinate == null ? new byte[0] : coordinate.pack();
  }

  private static long decodeDuration(long number) {
    if (number < 0) {
      throw new IllegalArgumentException("an age must not be negative");
    }
    return number - 1;
  }
}
