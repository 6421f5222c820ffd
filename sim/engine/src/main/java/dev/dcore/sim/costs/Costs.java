package dev.dcore.sim.costs;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// The cost model of a simulated performance measurement: where the machines are, and how fast they
/// are.
///
/// @param regions the machines' locations and the latencies between them
/// @param sync the duration of one `fsync`
/// @param message the CPU time per message, which both the sender and the receiver spend
/// @param byteNanos the additional CPU time per byte, also for both sender and receiver
/// @param bitsPerSecond the outgoing bandwidth; may be infinite
@Internal
public record Costs(
    Regions regions, Duration sync, Duration message, double byteNanos, double bitsPerSecond) {
  private static final Duration TIME_MAX = Duration.ofMinutes(1);

  public Costs {
    if (sync.isNegative() || sync.compareTo(TIME_MAX) > 0) {
      throw new IllegalArgumentException("the time per sync must be between 0 and 1 minute");
    }
    if (message.isNegative() || message.compareTo(TIME_MAX) > 0) {
      throw new IllegalArgumentException("the time per message must be between 0 and 1 minute");
    }
    if (!(byteNanos >= 0 && byteNanos <= 1e6)) {
      throw new IllegalArgumentException("the time per byte must be between 0 and 1 ms");
    }
    if (!(bitsPerSecond >= 1_000)) {
      throw new IllegalArgumentException("the bandwidth must be at least 1,000 bits per second");
    }
  }

  /// Returns typical costs for a server with an SSD. A sync takes 1 ms, a message takes 10 µs plus
  /// 1 ns per byte, and the bandwidth is 10 Gbit/s.
  public static Costs of(Regions regions) {
    return new Costs(regions, Duration.ofMillis(1), Duration.ofNanos(10_000), 1, 10e9);
  }

  /// Infinitely fast machines: only the links take time.
  public static Costs free(Regions regions) {
    return new Costs(regions, Duration.ZERO, Duration.ZERO, 0, Double.POSITIVE_INFINITY);
  }

  public Costs withRegions(Regions value) {
    return new Costs(value, sync, message, byteNanos, bitsPerSecond);
  }

  public Costs withSync(Duration value) {
    return new Costs(regions, value, message, byteNanos, bitsPerSecond);
  }

  public Costs withMessage(Duration value) {
    return new Costs(regions, sync, value, byteNanos, bitsPerSecond);
  }

  public Costs withByteNanos(double value) {
    return new Costs(regions, sync, message, value, bitsPerSecond);
  }

  public Costs withBandwidth(double newBitsPerSecond) {
    return new Costs(regions, sync, message, byteNanos, newBitsPerSecond);
  }

  long processorNanos(int bytes) {
    return message.toNanos() + Math.round(byteNanos * bytes);
  }

  long wireNanos(int bytes) {
    return Math.round(bytes * 8e9 / bitsPerSecond);
  }
}
