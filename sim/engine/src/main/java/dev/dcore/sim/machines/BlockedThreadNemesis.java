package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.threads.SimThread;
import java.time.Duration;
import java.util.List;

/// A fault injector (a *nemesis*, in Jepsen's terms) that injects one long fault into one node. It
/// strikes just after a thread of the user's program has blocked on that node.
///
/// The other nodes stay healthy, so they have time to take over the failed node's work. With
/// frequent random faults, such a takeover would rarely complete.
final class BlockedThreadNemesis {
  /// The faults to choose from. `PAUSE` is listed twice to favour it, because programs most often
  /// mishandle pauses and crashes.
  static final List<FaultKind> KINDS =
      List.of(
          FaultKind.PAUSE,
          FaultKind.CRASH,
          FaultKind.DEAF_OR_MUTE,
          FaultKind.PAUSE,
          FaultKind.POWER_LOSS);

  /// Minimum duration of the fault, chosen so that typical leases expire.
  private static final Duration DURATION_MIN = Duration.ofSeconds(12);

  static final Duration DURATION_MAX = Duration.ofSeconds(40);

  /// The maximum number of suitable blocked threads to skip before injecting the fault.
  private static final int SKIPS_MAX = 2;

  private final FaultSchedule schedule;
  private final Choices choices;
  private final FaultKind kind;

  /// Whether to strike only when a thread blocks in the program's own code, such as in a sleep. If
  /// false, a thread that blocks in a call to the node's API also qualifies.
  private final boolean onlyInUserCode;

  private int skipsLeft;

  /// @param kinds the enabled subset of [#KINDS]
  BlockedThreadNemesis(FaultSchedule schedule, List<FaultKind> kinds, Choices choices) {
    this.schedule = schedule;
    this.choices = choices;
    this.kind = kinds.get(choices.choice("kind").below(kinds.size()));
    this.onlyInUserCode = choices.choice("between-calls").chance(0.6);
    this.skipsLeft = choices.choice("spared").below(SKIPS_MAX + 1);
  }

  /// Injects the fault if the thread is blocked in a suitable place.
  ///
  /// @param thread the thread that has just run on `machine`
  /// @return whether the fault was injected
  boolean tryAt(SimProcess machine, SimThread thread) {
    boolean eligible = onlyInUserCode ? thread.isBlockedByUser() : thread.isUsers();
    if (!eligible || !thread.thread().isAlive() || skipsLeft-- > 0) {
      return false;
    }
    // Usually end the fault soon after a lease would expire. The node then comes back before the
    // other nodes have finished redoing its work.
    Duration maxDuration =
        choices.choice("long").chance(0.3)
            ? DURATION_MAX
            : DURATION_MIN.multipliedBy(3).dividedBy(2);
    long nanos = choices.choice("duration").between(DURATION_MIN.toNanos(), maxDuration.toNanos());
    schedule.strike(kind, machine, nanos, choices);
    return true;
  }
}
