package dev.dcore.checks.cluster;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A fault that is injected into some agents and healed after a while.
///
/// @param leader whether the leader is the first victim
/// @param first otherwise, the zero-based index of the first victim; the other victims follow it
/// @param victims the number of victims
/// @param lasts the time until the fault is healed
/// @param calm the pause before the next fault, after which a killed agent may still be starting
record Fault(Kind kind, boolean leader, int first, int victims, Duration lasts, Duration calm) {
  enum Kind {
    /// SIGKILL, followed by a restart.
    KILL,
    /// SIGKILL to all agents at once.
    KILL_ALL,
    /// SIGSTOP and SIGCONT.
    FREEZE,
    /// A two-way partition between the victims and the other agents. Clients reach both sides.
    CUT_OFF,
    /// A one-way partition: the victims receive from the other agents but cannot send to them.
    MUTE
  }

  private static final double LEADER_SHARE = 0.5;
  private static final long LASTS_MILLIS_MIN = 800;
  private static final long LASTS_MILLIS_MAX = 3_500;
  private static final long CALM_MILLIS_MAX = 1_500;

  /// One fault of each kind, in random order. In the first round, every fault hits the leader.
  ///
  /// @param round the round's number, from 1; each round draws different faults
  /// @param cuts whether partitions are possible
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
