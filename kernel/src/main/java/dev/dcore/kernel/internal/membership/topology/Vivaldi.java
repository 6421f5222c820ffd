package dev.dcore.kernel.internal.membership.topology;

import dev.dcore.kernel.internal.base.Mix;

/// Maintains this node's network coordinate. Each measured round trip moves it as a spring would
/// (Dabek et al., "Vivaldi: A Decentralized Network Coordinate System", SIGCOMM 2004, figure 3,
/// with the height vectors of section 5.4).
///
/// Like Serf, it adds two refinements. An adjustment term corrects latencies that violate the
/// triangle inequality (Lee et al., "On Suitability of Euclidean Embedding for Host-Based Network
/// Coordinate Systems", IEEE/ACM Transactions on Networking 18(1), 2010). Gravity pulls towards the
/// origin, so that the system does not drift (Ledlie, Gardner, Seltzer, "Network Coordinates in the
/// Wild", NSDI 2007).
///
/// Invariant: the force of one sample is at most [#FORCE_MAX] or the measured round trip, and the
/// result is clamped. A peer with a false coordinate can only degrade the estimates.
public final class Vivaldi {
  /// The paper's c_c: the fraction of the force that one sample turns into movement.
  private static final double MOVEMENT_FRACTION = 0.25;

  /// The paper's c_e: the weight of one sample in the local error.
  private static final double ERROR_WEIGHT = 0.25;

  /// The lower bound of a coordinate's error estimate. A peer with an error of zero would outweigh
  /// all others.
  private static final double ERROR_MIN = 0.02;

  /// The cap on the force of one sample, in milliseconds. If the measured round trip is longer,
  /// that is the cap instead. The value is about the latency between continents. With a smaller
  /// cap, coordinates converge more slowly, and their heights grow too large in the meantime.
  static final double FORCE_MAX = 100;

  /// At this distance from the origin, in milliseconds, gravity moves a node one millisecond per
  /// sample.
  private static final double GRAVITY_MILLIS = 1_000;

  /// The number of recent samples that the adjustment term averages, as in Serf.
  private static final int ADJUSTMENT_SAMPLES = 20;

  /// Longer round trips are ignored, because their probe would have timed out long before.
  private static final double ROUND_TRIP_MAX_MILLIS = Coordinate.COMPONENT_MAX;

  private static final double NANOS_PER_MILLI = 1e6;

  /// Below this distance, in milliseconds, two positions count as the same.
  private static final double ZERO_DISTANCE = 1e-6;

  /// A ring buffer of the latest forces. A force is the measured round trip minus the estimated
  /// one.
  private final double[] residuals = new double[ADJUSTMENT_SAMPLES];

  private int samples;
  private Coordinate local = Coordinate.ORIGIN;

  public Coordinate coordinate() {
    return local;
  }

  /// Updates the coordinate with one measured round trip to a peer.
  ///
  /// @param pairHash a hash that has the same value on this node and on the peer. If both are at
  ///   the same position, it selects the axis along which they move apart
  /// @param sign 1 on one of the two nodes and -1 on the other, so that they move in opposite
  ///   directions
  public void observe(long pairHash, int sign, Coordinate peer, long roundTripNanos) {
    double measured = roundTripNanos / NANOS_PER_MILLI;
    if (measured <= 0 || measured > ROUND_TRIP_MAX_MILLIS) {
      return;
    }
    double distance = local.distanceMillis(peer);
    double peerError = Math.max(peer.error(), ERROR_MIN);
    double localError = Math.max(local.error(), ERROR_MIN);
    double weight = localError / (localError + peerError);
    double sampleError = Math.min(Math.abs(distance - measured) / measured, Coordinate.ERROR_MAX);
    double force = Math.max(measured - distance, -Math.max(measured, FORCE_MAX));
    double[] direction = direction(pairHash, sign, peer);
    double move = MOVEMENT_FRACTION * weight * force;
    double gravity = gravity(local);
    local =
        new Coordinate(
            local.x() * gravity + move * direction[0],
            local.y() * gravity + move * direction[1],
            local.z() * gravity + move * direction[2],
            local.height() + move * (local.height() + peer.height()) / distance,
            adjustment(force),
            blend(localError, sampleError, weight * ERROR_WEIGHT));
  }

  static double blend(double previous, double sample, double sampleWeight) {
    return sample * sampleWeight + previous * (1 - sampleWeight);
  }

  /// Returns the Euclidean part of the unit vector from the peer to this node.
  private double[] direction(long pairHash, int sign, Coordinate peer) {
    double euclidean = local.euclideanDistance(peer);
    if (euclidean > ZERO_DISTANCE) {
      double distance = local.distanceMillis(peer);
      return new double[] {
        (local.x() - peer.x()) / distance,
        (local.y() - peer.y()) / distance,
        (local.z() - peer.z()) / distance
      };
    }
    double x = sign * toUniform(Mix.combine(pairHash, 1));
    double y = sign * toUniform(Mix.combine(pairHash, 2));
    double z = sign * toUniform(Mix.combine(pairHash, 3));
    double length = Math.max(StrictMath.sqrt(x * x + y * y + z * z), ZERO_DISTANCE);
    return new double[] {x / length, y / length, z / length};
  }

  /// Maps random bits to a uniformly distributed number in [-1, 1).
  private static double toUniform(long bits) {
    return (bits >> 10) * 0x1.0p-53;
  }

  /// Returns the factor by which gravity scales the position.
  private static double gravity(Coordinate local) {
    double distance = local.euclideanDistance(Coordinate.ORIGIN);
    double force = (distance / GRAVITY_MILLIS) * (distance / GRAVITY_MILLIS);
    return distance <= ZERO_DISTANCE ? 1 : Math.max(0, 1 - force / distance);
  }

  /// Records a residual, and returns the new adjustment term: half the mean of the recent
  /// residuals. It is halved because an estimate adds the adjustments of both nodes.
  private double adjustment(double residual) {
    residuals[samples % ADJUSTMENT_SAMPLES] = residual;
    samples++;
    double sum = 0;
    for (double each : residuals) {
      sum += each;
    }
    return sum / (2 * ADJUSTMENT_SAMPLES);
  }
}
