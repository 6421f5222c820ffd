package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.topology.Coordinate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Places of the members of a cluster: their zones, their coordinates, and the round trips between
/// zones that these predict.
///
/// @param observer the member that asked the others
/// @param places of all members that take part, by zone and in the observer's order
/// @param roundTrips between each two zones and within each zone that has two members
public record Topology(String observer, List<Place> places, List<ZonePair> roundTrips) {
  public Topology {
    places = List.copyOf(places);
    roundTrips = List.copyOf(roundTrips);
  }

  /// @param zone empty when the member does not say
  /// @param coordinate null when no member that answered knows it
  public record Place(Member member, String zone, @Nullable Coordinate coordinate) {}

  /// @param millis the median over all pairs of members
  /// @param pairs how many these are
  public record ZonePair(String from, String to, double millis, int pairs) {}
}
