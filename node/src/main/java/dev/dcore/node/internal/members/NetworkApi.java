package dev.dcore.node.internal.members;

import static dev.dcore.node.internal.members.MembersApi.millis;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.membership.topology.Coordinate;
import dev.dcore.kernel.internal.membership.topology.PeerReport;
import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API that reports on the network between the members.
public final class NetworkApi {
  public static final Endpoint<None, TopologyInfo> TOPOLOGY =
      Endpoint.get(
              "/v1/topology",
              "Returns zones, network coordinates, and round-trip times between zones.")
          .returns(TopologyInfo.class)
          .needs(Role.READ);

  public static final Endpoint<None, ReachabilityInfo> REACHABILITY =
      Endpoint.get("/v1/reachability", "Asks every member which peers answered its last ping.")
          .returns(ReachabilityInfo.class)
          .needs(Role.READ);

  public static final Endpoint<Between, RoundTripInfo> ROUND_TRIP =
      Endpoint.get("/v1/rtt", "Returns the round-trip time between two members.")
          .takes(Between.class)
          .returns(RoundTripInfo.class)
          .refuses(404, "The agent does not know this member.")
          .needs(Role.READ);

  private NetworkApi() {}

  static double rounded(double value) {
    return Math.round(value * 1e3) / 1e3;
  }

  public record TopologyInfo(String observer, List<Place> members, List<ZonePair> roundTrips) {}

  /// A member's zone and network coordinate.
  public record Place(
      String name,
      @Nullable String zone,
      String state,
      @Field("The member's network coordinate, in milliseconds.") @Nullable Position coordinate) {
    static Place of(Member member, @Nullable Coordinate coordinate) {
      return new Place(
          member.name(),
          Json.orNull(Zone.of(member)),
          member.state().label(),
          coordinate == null ? null : Position.of(coordinate));
    }
  }

  /// A network coordinate. The distance between two coordinates estimates the round-trip time.
  public record Position(
      double x, double y, double z, double height, double adjustment, double error) {
    static Position of(Coordinate coordinate) {
      return new Position(
          rounded(coordinate.x()),
          rounded(coordinate.y()),
          rounded(coordinate.z()),
          rounded(coordinate.height()),
          rounded(coordinate.adjustment()),
          rounded(coordinate.error()));
    }
  }

  public record ZonePair(
      @Field("A zone; null for members without a zone.") @Nullable String from,
      @Nullable String to,
      @Field("The median round-trip time over all pairs of members.") double millis,
      int pairs) {}

  public record ReachabilityInfo(
      String observer,
      List<String> members,
      List<PathInfo> paths,
      @Field("The paths that lose datagrams.") List<Reachability.Broken> broken,
      @Field("The members that did not respond.") List<Silent> silent) {}

  /// What the member `from` has observed about its connection to the member `to`.
  public record PathInfo(
      String from,
      String to,
      String state,
      @Field("The result of the last direct ping: `answered`, `missed` or `untried`.") String last,
      @Nullable Double roundTripMillis,
      @Field("The time since `from` last heard from `to`. In all age fields, null means never.")
          @Nullable Double heardAgoMillis,
      @Nullable Double answeredAgoMillis,
      @Nullable Double missedAgoMillis) {
    static PathInfo of(String from, String to, PeerReport.Row row) {
      return new PathInfo(
          from,
          to,
          row.state().label(),
          row.reached() ? "answered" : row.missed() ? "missed" : "untried",
          millis(row.roundTripNanos()),
          millis(row.heardAgoNanos()),
          millis(row.answeredAgoNanos()),
          millis(row.missedAgoNanos()));
    }
  }

  /// A member that did not respond, and the reason.
  public record Silent(String name, String reason) {}

  public record Between(
      @Param("The first member's name or ID.") String from,
      @Param("The second member's name or ID.") String to) {}

  public record RoundTripInfo(
      String from,
      String to,
      @Field("The round-trip time estimated from network coordinates.")
          @Nullable Double estimatedMillis,
      @Field("The relative error of the estimate.") @Nullable Double error,
      @Field("The round-trip time measured by the last direct ping.")
          @Nullable Double measuredMillis,
      @Field("Why a value is missing.") @Nullable String note) {}
}
