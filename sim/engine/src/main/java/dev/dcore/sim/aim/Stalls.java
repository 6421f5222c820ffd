package dev.dcore.sim.aim;

import dev.dcore.sim.sockets.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Remembers a run's stalled replies. A client that still waits for one can fail the test long
/// after the faults have ended, and far from the read that lacks a timeout.
final class Stalls {
  /// A shorter wait does not suggest that a timeout is missing.
  private static final long SUSPICIOUS_NANOS = Duration.ofSeconds(10).toNanos();

  private record Stall(Connection connection, long atNanos) {}

  private final List<Stall> stalls = new ArrayList<>();

  void add(Connection connection, long nowNanos) {
    stalls.removeIf(each -> !each.connection.seemsOpenToClient());
    stalls.add(new Stall(connection, nowNanos));
  }

  /// Names the oldest stall that its client has not noticed, and the remedy.
  Optional<String> advice(long nowNanos) {
    return stalls.stream()
        .filter(each -> each.connection.seemsOpenToClient())
        .findFirst()
        .filter(oldest -> nowNanos - oldest.atNanos >= SUSPICIOUS_NANOS)
        .map(
            oldest ->
                oldest.connection
                    + " is still open "
                    + Duration.ofNanos(nowNanos - oldest.atNanos).toSeconds()
                    + " s after its reply stalled, and heal() does not wake its reader:\n"
                    + "give each read a timeout, such as setSoTimeout, JDBC's socketTimeout,"
                    + " or HttpClient's sendAsync(...).get(timeout, unit)");
  }
}
