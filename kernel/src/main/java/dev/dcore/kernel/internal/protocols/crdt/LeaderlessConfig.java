package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.internal.membership.Mark;
import java.time.Duration;
import java.util.Collection;

/// The settings of one member's leaderless replica.
///
/// @param replicasMin a lower bound on the replica count from which quorum sizes are computed. It
///   applies if fewer replicas have registered
/// @param bytesMax the limit on the stored data, including [Limits#ROW_OVERHEAD_BYTES] for each
///   key. Above it, updates that add data are refused
/// @param repairPeriod the time between two rounds of anti-entropy
/// @param skewMax the maximum clock skew. The local hybrid clock ignores timestamps that are
///   further in the future
/// @param writerAge how old an entry in the version vector must be before it may be removed
///   ([Retirement]). The entry must be this old by every member's wall clock
/// @param absenceMax how long a member stays in the list of replicas ([Roster]) after it has
///   stopped gracefully, in wall-clock time. Each key's size limit is divided among the replicas
///   ([Allowance]), and the member keeps its portion for this long
/// @param voters how many voters the member was told to expect, or 0 if there may be no store
/// @param sized whether `replicasMin` is the size that the user gave the cluster, and not a default
public record LeaderlessConfig(
    int replicasMin,
    long bytesMax,
    Duration repairPeriod,
    Duration skewMax,
    Duration writerAge,
    Duration absenceMax,
    int voters,
    boolean sized) {
  public static final LeaderlessConfig DEFAULT =
      new LeaderlessConfig(
          1,
          512L << 20,
          Duration.ofSeconds(1),
          Duration.ofMinutes(1),
          Duration.ofHours(1),
          Duration.ofDays(1),
          0,
          false);

  public LeaderlessConfig {
    if (replicasMin < 1 || bytesMax < 1 || !repairPeriod.isPositive()) {
      throw new IllegalArgumentException("replicasMin, bytesMax and repairPeriod must be positive");
    }
    if (skewMax.isNegative() || writerAge.isNegative() || absenceMax.isNegative()) {
      throw new IllegalArgumentException("skewMax, writerAge and absenceMax must not be negative");
    }
  }

  /// Returns how many members must be marked as lasting before only they count. If no size is
  /// configured, the first member to be marked must not become the only one that counts.
  int expected() {
    if (voters > 0) {
      return voters;
    }
    return replicasMin > 1 ? replicasMin : Integer.MAX_VALUE;
  }

  Mark weakestCounted(Collection<Mark> known) {
    return Mark.weakestCounted(known, expected());
  }

  public LeaderlessConfig withVoters(int count) {
    return new LeaderlessConfig(
        replicasMin, bytesMax, repairPeriod, skewMax, writerAge, absenceMax, count, sized);
  }

  public LeaderlessConfig withReplicasMin(int replicas) {
    return new LeaderlessConfig(
        replicas, bytesMax, repairPeriod, skewMax, writerAge, absenceMax, voters, true);
  }

  public LeaderlessConfig withRepairPeriod(Duration period) {
    return new LeaderlessConfig(
        replicasMin, bytesMax, period, skewMax, writerAge, absenceMax, voters, sized);
  }

  public LeaderlessConfig withBytesMax(long bytes) {
    return new LeaderlessConfig(
        replicasMin, bytes, repairPeriod, skewMax, writerAge, absenceMax, voters, sized);
  }
}
