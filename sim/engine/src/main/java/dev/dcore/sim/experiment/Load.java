package dev.dcore.sim.experiment;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;
import java.util.List;

/// The workload of a simulated load test, and the faults injected during it.
///
/// @param regions the indexes of the regions that have clients
/// @param reads the fraction of requests that are reads, from 0 to 1
/// @param keys the number of distinct keys
/// @param skew the exponent of the keys' Zipf distribution; 0 is uniform
/// @param operations the minimum number of operations to measure; ignored if `window` is not zero
/// @param window how long to measure, or zero to choose the duration automatically
@Internal
public record Load(
    Arrivals arrivals,
    List<Integer> regions,
    double reads,
    int keys,
    double skew,
    int operations,
    Duration window,
    List<TimedFault> faults) {
  /// Maximum number of operations per run. A run keeps its whole history in memory, at about 150
  /// bytes per operation.
  static final int OPERATIONS_MAX = 2_000_000;

  private static final int KEYS_MAX = 1_000_000;
  private static final int RATE_MAX = 10_000_000;
  private static final int CLIENTS_MAX = 100_000;
  private static final int SKEW_MAX = 10;
  private static final Duration WINDOW_MAX = Duration.ofHours(1);

  /// Determines when clients send their requests.
  public sealed interface Arrivals {}

  /// An open loop: requests arrive as a Poisson process, regardless of responses.
  ///
  /// @param rate requests per second, from all regions together
  public record Open(double rate) implements Arrivals {
    public Open {
      require(
          rate >= 1 && rate <= RATE_MAX,
          "load must be between 1 and 10,000,000 requests per second");
    }
  }

  /// A closed loop: each client sends its next request when the previous one has ended.
  ///
  /// @param clients the number of clients in each region
  public record Closed(int clients) implements Arrivals {
    public Closed {
      require(clients >= 1 && clients <= CLIENTS_MAX, "clients must be between 1 and 100,000");
    }
  }

  /// @throws IllegalArgumentException with a message for the user, if a value is out of range
  public Load {
    regions = List.copyOf(regions);
    faults = List.copyOf(faults);
    require(!regions.isEmpty(), "at least one region must have clients");
    require(reads >= 0 && reads <= 1, "reads must be between 0 and 1 (0% and 100%)");
    require(keys >= 1 && keys <= KEYS_MAX, "keys must be between 1 and 1,000,000");
    require(skew >= 0 && skew <= SKEW_MAX, "skew must be between 0 and 10");
    require(
        operations >= 1 && operations <= OPERATIONS_MAX / 2,
        "operations must be between 1 and 1,000,000");
    require(window.compareTo(WINDOW_MAX) <= 0, "a measurement must not last more than an hour");
    for (TimedFault fault : faults) {
      require(
          window.isZero() || fault.from().compareTo(window) < 0,
          "a fault must begin before the measurement ends");
    }
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
