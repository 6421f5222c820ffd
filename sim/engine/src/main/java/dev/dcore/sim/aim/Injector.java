package dev.dcore.sim.aim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.sim.aim.Selection.Strike;
import dev.dcore.sim.aim.Tuning.Range;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.persistence.DiskFaults;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.threads.Carrier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Injects the aimed faults of one period of faults, and heals them at its end.
final class Injector {
  private final Simulation simulation;
  private final FaultChoice faults;
  private final FaultSchedule schedule;
  private final long beginNanos;
  private final long lastNanos;
  private final List<Runnable> repairs = new ArrayList<>();
  private final Tuning tuning;
  private final ObjLongConsumer<Absence> overtime;
  private long busyUntilNanos;
  private boolean hasStalled;
  private boolean hasFailedSync;
  private boolean healed;

  /// The aimed fault that the schedule is injecting at this moment.
  private @Nullable Strike delegated;

  /// @param lastNanos the time after which no fault begins
  /// @param overtime receives each absence that may be prolonged, with its planned duration
  Injector(
      Simulation simulation,
      Tuning tuning,
      FaultChoice faults,
      FaultSchedule schedule,
      long lastNanos,
      ObjLongConsumer<Absence> overtime) {
    this.simulation = simulation;
    this.faults = faults;
    this.schedule = schedule;
    this.beginNanos = simulation.queue().nowNanos();
    this.lastNanos = lastNanos;
    this.tuning = tuning;
    this.overtime = overtime;
  }

  boolean isActive() {
    return !healed && now() < lastNanos;
  }

  boolean allows(AimedFault fault) {
    return isActive() && (faults.kinds().isEmpty() || !enabledKinds(fault).isEmpty());
  }

  private List<FaultKind> enabledKinds(AimedFault fault) {
    return fault.kinds().stream()
        .filter(kind -> faults.kinds().isEmpty() || faults.kinds().contains(kind))
        .toList();
  }

  /// Returns the elapsed fraction of the head start.
  double headStartElapsed() {
    return (now() - beginNanos)
        / Math.clamp(
            (lastNanos - beginNanos) * Tuning.HEAD_START_FRACTION,
            1,
            (double) Tuning.HEAD_START_NANOS_MAX);
  }

  /// The head start also covers each aimed fault. It does not end once a reply has stalled, because
  /// a restart would hide a hang.
  boolean hasHeadStart() {
    return hasStalled || isBusy() || headStartElapsed() < 1;
  }

  /// Whether an aimed fault is in progress. While one machine is away, the others must be free to
  /// take over. While one call is late, the others must be free to overtake it.
  boolean isBusy() {
    return now() < busyUntilNanos;
  }

  // ----------------------------------------------------------------------------------- connections

  /// @param when such as `between a request and its reply`
  void reset(Strike strike, Connection connection, String when) {
    report(strike, Fault.NETWORK, connection + " is reset " + when, 0);
    connection.reset();
  }

  /// Drops the connection's packets for a while, after which TCP retransmits them.
  ///
  /// @param what `request` or `reply`
  void delay(Strike strike, Connection connection, String what) {
    long nanos = nanos(strike, Tuning.LATENESS);
    report(
        strike,
        Fault.NETWORK,
        "the " + what + " is delayed until TCP retransmits it: packets are lost",
        nanos);
    busyUntilNanos = now() + nanos;
    connection.discard();
    repairAfter(nanos, connection::forward);
  }

  /// The connection dies as it does when a firewall or a load balancer loses its state. Only the
  /// client's timeout or keepalive can end its wait.
  void stall(Strike strike, Connection connection) {
    String words = "the reply stalls before its end, and " + connection + " is dropped silently";
    report(strike, Fault.NETWORK, words, 0);
    hasStalled = true;
    connection.stallReply();
    repairs.add(connection::reject);
  }

  // ------------------------------------------------------------------------------- calls on dcore

  /// Holds up the calling thread, as a slow store would.
  ///
  /// @param what `call` or `answer`
  void delay(Strike strike, SimProcess caller, String what) {
    long nanos = nanos(strike, Tuning.LATENESS);
    report(strike, caller.name(), "the " + what + " is delayed", nanos);
    busyUntilNanos = now() + nanos;
    boolean _ = Objects.requireNonNull(Carrier.current()).delay(nanos, false);
  }

  /// Returns the exception that a member or a client throws if it misses the answer to a write. The
  /// caller's process has its own copy of that class.
  Exception loseAnswer(Strike strike, SimProcess caller, Object handle) {
    report(strike, caller.name(), "the write takes effect, but its answer is lost", 0);
    Class<?> type = handle.getClass();
    String failure =
        type.getName().startsWith("dev.dcore.io.")
            ? "dev.dcore.io.coordinators.KvStoreFailed"
            : "dev.dcore.node.GroupFailed";
    try {
      Class<?> codes = type.getClassLoader().loadClass("dev.dcore.kernel.errors.ErrorCode");
      return (Exception)
          type.getClassLoader()
              .loadClass(failure)
              .getConstructor(codes, String.class)
              .newInstance(
                  codes.getMethod("valueOf", String.class).invoke(null, "INDETERMINATE"),
                  "no answer has arrived; the write may have taken effect");
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  // -------------------------------------------------------------------------------------- machines

  /// Kills the process after the running thread's turn. A machine with files more often loses
  /// power, and always after a failed sync, whose damage the page cache would hide.
  void crash(Strike strike, SimProcess victim, boolean hasFiles) {
    List<FaultKind> kinds = enabledKinds(strike.fault());
    boolean losesPower =
        hasFiles
            && kinds.size() > 1
            && (hasFailedSync || draw(strike, "power").chance(tuning.powerLossProbability()));
    delegate(strike, kinds.get(losesPower ? 1 : 0), victim, nanos(strike, Tuning.DOWNTIME));
  }

  void pause(Strike strike, SimProcess victim) {
    long nanos = nanos(strike, tuning.absence());
    delegate(strike, FaultKind.PAUSE, victim, nanos);
    offerOvertime(victim, true, nanos);
  }

  /// Cuts one end of the connection off from all other machines.
  void partition(Strike strike, Connection connection) {
    boolean isClient = draw(strike, "side").chance(0.5);
    partition(strike, isClient ? connection.clientMachine() : connection.serverMachine());
  }

  void partition(Strike strike, int machine) {
    BitSet side = new BitSet();
    side.set(machine);
    long nanos = nanos(strike, tuning.absence());
    busyUntilNanos = now() + nanos;
    report(strike, Fault.NETWORK, Fault.split(simulation, side, nanos).words(), nanos);
    repairAfter(nanos, simulation.ledger().split(side)::end);
    offerOvertime(simulation.processes().get(machine), false, nanos);
  }

  private void offerOvertime(SimProcess victim, boolean isPause, long nanos) {
    if (!tuning.isEager() && faults.strength() != FaultChoice.Strength.LIGHT) {
      overtime.accept(new Absence(victim, isPause, simulation.ledger()), nanos);
    }
  }

  void failSync(Strike strike, SimProcess victim) {
    report(strike, victim.name(), victim + " has disk errors", Tuning.FAILED_SYNC_NANOS);
    hasFailedSync = true;
    victim.disk().failWith(new DiskFaults(0, 0, 1, 0, 0, 0));
    repairAfter(Tuning.FAILED_SYNC_NANOS, () -> victim.disk().failWith(DiskFaults.NONE));
  }

  private void delegate(Strike strike, FaultKind kind, SimProcess victim, long nanos) {
    busyUntilNanos = now() + nanos;
    Runnable injection =
        () -> {
          if (!healed) {
            delegated = strike;
            var details = simulation.choices("chaos").of("aim").of(strike.label());
            schedule.strike(kind, victim, nanos, details);
            delegated = null;
          }
        };
    simulation.queue().in(0, injection);
  }

  /// Adds the place to a fault that the schedule reports, if that fault was aimed.
  Fault withPlace(Fault fault) {
    return delegated == null
        ? fault
        : new Fault(
            fault.victim(), fault.kind(), withPlace(delegated, fault.words()), fault.nanos());
  }

  private static String withPlace(Strike strike, String words) {
    return strike.fault().moment() + " " + strike.place().name + ", " + words;
  }

  private void report(Strike strike, String victim, String words, long nanos) {
    schedule.recordFault(
        victim, strike.fault().kinds().getFirst(), withPlace(strike, words), nanos);
  }

  private void repairAfter(long nanos, Runnable repair) {
    repairs.add(repair);
    Runnable unlessHealed =
        () -> {
          if (repairs.remove(repair)) {
            repair.run();
          }
        };
    simulation.queue().in(nanos, unlessHealed);
  }

  void heal() {
    healed = true;
    repairs.forEach(Runnable::run);
    repairs.clear();
  }

  private long nanos(Strike strike, Range range) {
    double fraction = draw(strike, "duration").below(1_000) / 1_000.0;
    double factor = StrictMath.pow((double) range.millisMax() / range.millisMin(), fraction);
    long nanos = (long) (range.millisMin() * factor * 1e6);
    return faults.strength() == FaultChoice.Strength.LIGHT
        ? Math.min(nanos, Tuning.LIGHT_NANOS_MAX)
        : nanos;
  }

  /// These draws are no surprises, so that a fault shrinks as a whole.
  private Choice draw(Strike strike, String name) {
    return simulation.choices("aim").of(strike.label()).choice(name);
  }

  private long now() {
    return simulation.queue().nowNanos();
  }
}
