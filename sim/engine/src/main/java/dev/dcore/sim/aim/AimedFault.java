package dev.dcore.sim.aim;

import dev.dcore.sim.chaos.FaultKind;
import java.util.List;
import java.util.Locale;

/// What can go wrong at a [Place]. Crashes and pauses strike the caller, unless they name the
/// server.
enum AimedFault {
  LOST_REQUEST(Family.ERROR),
  LOST_REPLY(Family.ERROR),
  LATE_REQUEST(Family.DELAY),
  LATE_REPLY(Family.DELAY),
  STALLED_REPLY(Family.STALL),
  CRASH_BEFORE(Family.CRASH),
  CRASH_AFTER(Family.CRASH),
  SERVER_CRASH_HALFWAY(Family.CRASH),
  SERVER_CRASH_AFTER(Family.CRASH),
  /// Many programs halt after it. The others lose data only if the power fails too.
  FAILED_SYNC(Family.CRASH),
  PAUSE_BEFORE(Family.ABSENCE),
  PAUSE_AFTER(Family.ABSENCE),
  PARTITION(Family.ABSENCE);

  /// Faults that cost a run about the same, and so share a budget.
  enum Family {
    /// The caller gets an error at once.
    ERROR,
    /// Other calls overtake this one.
    DELAY,
    /// The caller waits until its timeout.
    STALL,
    /// A process restarts, which takes real processor time.
    CRASH,
    /// A machine is away until its leases expire.
    ABSENCE
  }

  final Family family;

  AimedFault(Family family) {
    this.family = family;
  }

  /// The kinds that enable this fault, and under which it is counted.
  List<FaultKind> kinds() {
    return switch (this) {
      case LOST_REQUEST, LOST_REPLY -> List.of(FaultKind.CONNECTION_RESET);
      case FAILED_SYNC -> List.of(FaultKind.DISK_FAILURES);
      case LATE_REQUEST, LATE_REPLY, STALLED_REPLY -> List.of(FaultKind.REPLY_STALL);
      case CRASH_BEFORE, CRASH_AFTER, SERVER_CRASH_AFTER ->
          List.of(FaultKind.CRASH, FaultKind.POWER_LOSS, FaultKind.POWER_LOSS_OF_ALL);
      case SERVER_CRASH_HALFWAY -> List.of(FaultKind.CRASH);
      case PAUSE_BEFORE, PAUSE_AFTER -> List.of(FaultKind.PAUSE);
      case PARTITION -> List.of(FaultKind.PARTITION);
    };
  }

  /// Introduces the place in the fault's description.
  String moment() {
    return switch (this) {
      case CRASH_BEFORE, PAUSE_BEFORE -> "before";
      case LOST_REQUEST, LATE_REQUEST, FAILED_SYNC -> "as";
      case LOST_REPLY, LATE_REPLY, STALLED_REPLY, CRASH_AFTER, PAUSE_AFTER, PARTITION -> "after";
      case SERVER_CRASH_HALFWAY -> "during the reply when";
      case SERVER_CRASH_AFTER -> "after the reply when";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
