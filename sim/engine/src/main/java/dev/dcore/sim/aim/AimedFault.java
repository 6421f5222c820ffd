package dev.dcore.sim.aim;

import dev.dcore.sim.chaos.FaultKind;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// What can go wrong at a [Place]. Crashes and pauses strike the caller, unless they name the
/// server.
enum AimedFault {
  LOST_REQUEST(Family.ERROR, 0.2),
  LOST_REPLY(Family.ERROR, 1),
  LATE_REQUEST(Family.DELAY, 1),
  LATE_REPLY(Family.DELAY, 0.7),
  STALLED_REPLY(Family.STALL, 1),
  CRASH_BEFORE(Family.CRASH, 0.4),
  CRASH_AFTER(Family.CRASH, 1),
  SERVER_CRASH_HALFWAY(Family.CRASH, 2),
  SERVER_CRASH_AFTER(Family.CRASH, 0.5),
  /// Many programs halt after it. The others lose data only if the power fails too.
  FAILED_SYNC(Family.CRASH, 1),
  PAUSE_BEFORE(Family.ABSENCE, 1),
  PAUSE_AFTER(Family.ABSENCE, 1),
  PARTITION(Family.ABSENCE, 0.3);

  /// Faults that cost a run about the same, and so share a budget.
  enum Family {
    /// The caller gets an error at once.
    ERROR(Duration.ofMillis(700), 1, 0.5),
    /// Other calls overtake this one.
    DELAY(Duration.ofSeconds(2), 0.3, 0.08),
    /// The caller waits until its timeout.
    STALL(Duration.ofSeconds(2), 0.4, 0),
    /// A process restarts, which takes real processor time.
    CRASH(Duration.ofSeconds(5), 0.45, 0.2),
    /// A machine is away until its leases expire.
    ABSENCE(Duration.ofSeconds(8), 0.15, 0);

    /// In the long run, one fault of the family strikes in this time.
    final Duration interval;

    /// The chance of striking an early first visit in an eager seed. It is low for faults that hold
    /// the program up, because the first place would otherwise take all the time.
    final double eagerChance;

    /// The same in a patient seed.
    final double patientChance;

    Family(Duration interval, double eagerChance, double patientChance) {
      this.interval = interval;
      this.eagerChance = eagerChance;
      this.patientChance = patientChance;
    }
  }

  final Family family;

  /// The fault's relative frequency within its family. Faults that leave the caller in doubt about
  /// an effect come first.
  final double weight;

  AimedFault(Family family, double weight) {
    this.family = family;
    this.weight = weight;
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

  /// The probability that the fault also strikes the retry. A lost request matters most if the
  /// retry fails too, and a lost reply if the retry succeeds.
  double retryProbability() {
    return switch (this) {
      case LOST_REQUEST -> 0.7;
      case LOST_REPLY -> 0.2;
      default -> 0;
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
