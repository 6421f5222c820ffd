package dev.dcore.kernel.internal.membership.topology;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A Vivaldi network coordinate: the distance between two members' coordinates estimates their
/// round-trip time. Every component is finite and bounded.
///
/// ```text
/// offset  0    2    4    6        8            10      12
///         +----+----+----+--------+------------+-------+
///         | x  | y  | z  | height | adjustment | error |   binary16 each, big endian
///         +----+----+----+--------+------------+-------+
/// ```
///
/// All components except the error are in milliseconds. A binary16 has 11 significant bits, so
/// packing loses 0.05%, far less than the error of the estimates.
///
/// @param height the latency of the member's access link, which every path to it includes (Dabek et
///   al., "Vivaldi: A Decentralized Network Coordinate System", SIGCOMM 2004, section 5.4)
/// @param adjustment half of the mean error of the member's recent estimates, see [Vivaldi]
/// @param error the member's estimate of its own relative error
public record Coordinate(
    double x, double y, double z, double height, double adjustment, double error) {
  /// Packed size.
  public static final int BYTES = 12;

  /// The bound of each component, in milliseconds: more than any round trip on earth.
  static final double COMPONENT_MAX = 10_000;

  /// The height stays positive, so that the distance between two members is never zero.
  static final double HEIGHT_MIN = 0.01;

  /// The error of a node without samples.
  static final double ERROR_MAX = 1.5;

  /// The first coordinate of every node.
  public static final Coordinate ORIGIN = new Coordinate(0, 0, 0, HEIGHT_MIN, 0, ERROR_MAX);

  /// Clamps each component to its bounds.
  ///
  /// @throws IllegalArgumentException if a component is NaN
  public Coordinate {
    if (Double.isNaN(x + y + z) || Double.isNaN(height + adjustment + error)) {
      throw new IllegalArgumentException("a coordinate must not contain NaN");
    }
    x = Math.clamp(x, -COMPONENT_MAX, COMPONENT_MAX);
    y = Math.clamp(y, -COMPONENT_MAX, COMPONENT_MAX);
    z = Math.clamp(z, -COMPONENT_MAX, COMPONENT_MAX);
    height = Math.clamp(height, HEIGHT_MIN, COMPONENT_MAX);
    adjustment = Math.clamp(adjustment, -COMPONENT_MAX, COMPONENT_MAX);
    error = Math.clamp(error, 0, ERROR_MAX);
  }

  /// Returns the estimated round-trip time to another member, in milliseconds. Always positive.
  public double roundTripMillis(Coordinate other) {
    double raw = distanceMillis(other);
    double adjusted = raw + adjustment + other.adjustment;
    return adjusted > 0 ? adjusted : raw;
  }

  /// Returns the Euclidean distance plus both heights, without the adjustments.
  double distanceMillis(Coordinate other) {
    return euclideanDistance(other) + height + other.height;
  }

  double euclideanDistance(Coordinate other) {
    double dx = x - other.x;
    double dy = y - other.y;
    double dz = z - other.z;
    return StrictMath.sqrt(dx * dx + dy * dy + dz * dz);
  }

  public byte[] pack() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    for (double part : new double[] {x, y, z, height, adjustment, error}) {
      bytes.putShort(Float.floatToFloat16((float) part));
    }
    return bytes.array();
  }

  /// Decodes a peer's coordinate.
  ///
  /// @return null if the length is wrong or a component is not finite
  public static @Nullable Coordinate unpack(byte[] packed) {
    if (packed.length != BYTES) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(packed);
    double[] parts = new double[6];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = Float.float16ToFloat(bytes.getShort());
      if (!Double.isFinite(parts[i])) {
        return null;
      }
    }
    return new Coordinate(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5]);
  }
}
