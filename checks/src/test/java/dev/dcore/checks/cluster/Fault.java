package dev.dcore.checks.cluster;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What is done to some agents, and undone after a while.
///
/// @param leader whether the leader is the first of them
/// @param first else the number of the first, from 0; the others are those behind it
/// @param victims how many
/// @param lasts until it is undone
/// @param calm after that, until the next fault; who was killed may still be starting then
record Fault(Kind kind, boolean leader, int first, int victims, Duration lasts, Duration calm) {
  enum Kind {
    /// SIGKILL, and started again.
    KILL,
    /// SIGKILL to all at once.
    KILL_ALL,
    /// SIGSTOP and SIGCONT.
    FREEZE,
    /// Nothing goes between them and the others; clients reach both sides.
    CUT_OFF,
    /// What they send to the others is lost, and what they hear is not.
    MUTE
  }

  private static final double LEADER_SHARE = 0.5;
  private static final long LASTS_MILLIS_MIN = 800;
  private static final long LASTS_MILLIS_MAX = 3_500;
  private static final long CALM_MILLIS_MAX = 1_500;

  /// All kinds in some order, each once; the first time all hit the leader.
  ///
  /// @param round from 1; each has faults of its own
  /// @param cuts whether there is a way to make them
  static List<Fault> round(long seed, int round, int agents, boolean cuts) {
    Choice choice = Choices.seeded(seed, "faults").of("round-" + round).choice("faults");
    List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
    if (!cuts) {
      kinds.removeAll(List.of(Kind.CUT_OFF, Kind.MUTE));
    }
    List<Fault> faults = new ArrayList<>();
    while (!kinds.isEmpty()) {
      Kind kind = kinds.remove(choice.below(kinds.size()));
      int minority = (agents - 1) / 2;
      faults.add(
          new Fault(
              kind,
              choice.chance(LEADER_SHARE) || round == 1,
              choice.below(agents),
              kind == Kind.KILL_ALL ? agents : 1 + choice.below(minority),
              Duration.ofMillis(choice.between(LASTS_MILLIS_MIN, LASTS_MILLIS_MAX)),
              Duration.ofMillis(choice.between(0, CALM_MILLIS_MAX))));
    }
    return faults;
  }
}
