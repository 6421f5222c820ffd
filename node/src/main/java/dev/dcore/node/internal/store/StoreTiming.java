package dev.dcore.node.internal.store;

import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.raft.RaftConfig;
import java.time.Duration;

/// The election timeout of a replicated store, from which request timeouts are derived.
public record StoreTiming(Duration election) {
  /// The minimum election timeout. It is longer than two heartbeat intervals, whatever timeout the
  /// leader itself is configured with.
  private static final Duration ELECTION_MIN = Duration.ofMillis(250);

  /// The maximum election timeout. A failover takes up to two election timeouts, and must finish
  /// within a client's default timeout of 30 s.
  private static final Duration ELECTION_MAX = Duration.ofSeconds(10);

  public static final StoreTiming DEFAULT =
      new StoreTiming(Duration.ofNanos(RaftConfig.DEFAULT.electionNanos()));

  /// The key under which a member reports a non-default election timeout in the cluster overview.
  public static final String STATEMENT = "election-timeout";

  /// @throws IllegalArgumentException if the timeout is out of range
  public StoreTiming {
    if (election.compareTo(ELECTION_MIN) < 0 || election.compareTo(ELECTION_MAX) > 0) {
      throw new IllegalArgumentException(
          "the election timeout must be between %s and %s"
              .formatted(text(ELECTION_MIN), text(ELECTION_MAX)));
    }
  }

  /// Returns `normalTimeout` or four election timeouts, whichever is longer. Used as a request
  /// timeout, this is long enough to survive a failover, even if the first election ends in a split
  /// vote.
  public Duration outlastingFailover(Duration normalTimeout) {
    Duration failover = election.multipliedBy(4);
    return failover.compareTo(normalTimeout) > 0 ? failover : normalTimeout;
  }

  /// Returns the election timeout in the syntax of a command-line option.
  public String text() {
    return text(election);
  }

  private static String text(Duration time) {
    return TypedSpan.text(time.toMillis());
  }
}
