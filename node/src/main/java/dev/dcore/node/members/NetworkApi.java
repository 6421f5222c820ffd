package dev.dcore.node.members;

import static dev.dcore.node.members.MembersApi.millis;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.topology.Coordinate;
import dev.dcore.kernel.cluster.topology.PeerReport;
import dev.dcore.node.Reachability;
import dev.dcore.node.RoundTrip;
import dev.dcore.node.Topology;
import dev.dcore.node.admin.Role;
import dev.dcore.node.base.Field;
import dev.dcore.node.endpoints.Endpoint;
import dev.dcore.node.endpoints.Json;
import dev.dcore.node.endpoints.None;
import dev.dcore.node.endpoints.Param;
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

  private static double rounded(double value) {
    return Math.round(value * 1e3) / 1e3;
  }

  private static @Nullable Double roundedOrNull(@Nullable Double value) {
    return value == null ? null : rounded(value);
  }

  public record TopologyInfo(String observer, List<Place> members, List<ZonePair> roundTrips) {
    static TopologyInfo of(Topology topology) {
      return new TopologyInfo(
          topology.observer(),
          topology.places().stream().map(Place::of).toList(),
          topology.roundTrips().stream().map(ZonePair::of).toList());
    }
  }

  /// A member's zone and network coordinate.
  public record Place(
      String name,
      @Nullable String zone,
      String state,
      @Field("The member's network coordinate, in milliseconds.") @Nullable Position coordinate) {
    static Place of(Topology.Place place) {
      Coordinate coordinate = place.coordinate();
      return new Place(
          place.member().name(),
          Json.orNull(place.zone()),
          place.member().state().label(),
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
      int pairs) {
    static ZonePair of(Topology.ZonePair pair) {
      return new ZonePair(
          Json.orNull(pair.from()), Json.orNull(pair.to()), rounded(pair.millis()), pair.pairs());
    }
  }

  public record ReachabilityInfo(
      String observer,
      List<String> members,
      List<PathInfo> paths,
      @Field("The paths that lose datagrams.") List<Reachability.Broken> broken,
      @Field("The members that did not respond.") List<Silent> silent) {
    static ReachabilityInfo of(Reachability reachability) {
      return new ReachabilityInfo(
          reachability.observer(),
          reachability.members().stream().map(Member::name).toList(),
          reachability.paths().stream().map(PathInfo::of).toList(),
          reachability.broken(),
          reachability.silent().entrySet().stream()
              .map(each -> new Silent(each.getKey(), each.getValue()))
              .toList());
    }
  }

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
    static PathInfo of(Reachability.Path path) {
      PeerReport.Row row = path.row();
      return new PathInfo(
          path.from(),
          path.to(),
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
      @Field("Why a value is missing.") @Nullable String note) {
    static RoundTripInfo of(RoundTrip trip) {
      return new RoundTripInfo(
          trip.from(),
          trip.to(),
          roundedOrNull(trip.estimated()),
          roundedOrNull(trip.error()),
          roundedOrNull(trip.measured()),
          Json.orNull(trip.note().strip()));
    }
  }
}
