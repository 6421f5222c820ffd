package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.aim.AimedFaults;
import dev.dcore.sim.aim.RandomFaultFilter;
import dev.dcore.sim.base.Counts;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.sockets.IpNetwork;
import dev.dcore.sim.threads.SimThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Injects faults into a simulated program, and restarts its machines once the faults have ended.
/// Random faults come from a schedule, and at most one schedule is active at a time. Additional
/// fault injectors, called *nemeses*, time their faults to hit blocked threads, file operations and
/// replies. Most seeds also have [AimedFaults], which tell the program's steps apart.
public final class ProgramFaults implements Observer {
  /// How quickly faults follow each other. Time is divided into `slots` intervals of length `slot`,
  /// and a fault may begin in each interval.
  private record Pace(Duration slot, int slots) {}

  private static final Pace SLOW = new Pace(Duration.ofMillis(1_500), 16);

  /// Each seed picks one of these paces, because the program's time scale is unknown: a few writes
  /// take milliseconds, while a lease lasts seconds.
  private static final List<Pace> PACES =
      List.of(
          SLOW,
          new Pace(Duration.ofMillis(300), 12),
          new Pace(Duration.ofMillis(40), 8),
          new Pace(Duration.ofMillis(5), 6));

  /// Standalone processes use only this many of the slowest [#PACES]. At a faster pace, the faults
  /// would end before a server has started.
  private static final int SLOW_PACES = 2;

  /// The maximum duration of a random fault, chosen so that typical leases expire.
  private static final long FAULT_NANOS = Duration.ofSeconds(15).toNanos();

  private static final int SLOTS_MIN = 6;

  private static final double THREAD_NEMESIS_PROBABILITY = 0.4;

  /// How long a [BlockedThreadNemesis] waits for a thread to block.
  private static final long THREAD_NEMESIS_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  private final Simulation simulation;
  private final FaultChoice faults;
  private final Collection<Machine> machines;
  private final Effects effects;
  private final IpNetwork network;

  /// The faults that the program requests explicitly, as opposed to random ones.
  private final ChosenFaults chosen;

  private final Evidence evidence;
  private final AimedFaults aimed;
  private final Overtime overtime;
  private final RandomFaultFilter filter;
  private final List<FaultSchedule> schedules = new ArrayList<>();
  private @Nullable FaultSchedule current;
  private @Nullable BlockedThreadNemesis threadNemesis;
  private @Nullable FileOperationNemesis fileNemesis;
  private @Nullable SocketNemesis socketNemesis;
  private boolean hasProcesses;

  /// Whether fault injection has ever been started or ended in this run.
  private boolean begun;

  private int slotsUsed;
  private long endNanos;
  private long lastFaultEndNanos;
  private boolean recovering;
  private boolean haveStruck;
  private boolean hasShortDelays;
  private boolean hasLongFirstSlices;

  /// How many scheduled faults have been passed to [#effects].
  private int trackedFaultCount;

  ProgramFaults(
      Simulation simulation,
      FaultChoice faults,
      Collection<Machine> machines,
      Effects effects,
      IpNetwork network,
      Evidence evidence,
      Overtime overtime) {
    this.overtime = overtime;
    this.effects = effects;
    this.simulation = simulation;
    this.faults = faults;
    this.machines = machines;
    this.network = network;
    this.evidence = evidence;
    this.chosen = new ChosenFaults(simulation, network);
    this.aimed = new AimedFaults(simulation, faults, network, evidence);
    this.filter = new RandomFaultFilter(simulation, network, aimed, this::struck);
    network.interceptRequests(aimed);
    network.loseReplies(this::losesReply);
    network.names().beforeLookup(this::beforeLookup);
  }

  public ChosenFaults chosen() {
    return chosen;
  }

  public Overtime overtime() {
    return overtime;
  }

  AimedFaults aimed() {
    return aimed;
  }

  /// See [AimedFaults#stallAdvice].
  public Optional<String> stallAdvice() {
    return aimed.stallAdvice();
  }

  /// Must be called after each event of the simulation.
  void onEvent() {
    effects.onEvent();
    filter.onEvent();
  }

  /// Starts faults at a random pace. Some seeds use a [BlockedThreadNemesis] instead.
  void begin() {
    beginAt(PACES.get(swarmChoices().choice("pace").below(PACES.size())));
  }

  /// Keeps the first process from starting the faults.
  public void skipDefaults() {
    begun = true;
  }

  /// Begins injecting faults when the first process starts, unless the program has already started
  /// or ended the faults.
  void onProcessStarted() {
    hasProcesses = true;
    if (!begun) {
      beginAt(PACES.get(swarmChoices().choice("pace").below(SLOW_PACES)));
    }
    armSocketNemesis();
  }

  private void armSocketNemesis() {
    if (socketNemesis != null && hasProcesses) {
      socketNemesis.arm(faults);
    }
  }

  private void beginAt(Pace pace) {
    Choices nemesisChoices = simulation.choices("ambush");
    if (drawsThreadNemesis(nemesisChoices, THREAD_NEMESIS_PROBABILITY)) {
      armThreadNemesis(pace, nemesisChoices);
    } else {
      begin(pace);
    }
  }

  private boolean drawsThreadNemesis(Choices choices, double probability) {
    return faults.strength() == FaultChoice.Strength.MIXED
        && !threadNemesisKinds().isEmpty()
        && choices.choice("happens").chance(probability);
  }

  private List<FaultKind> threadNemesisKinds() {
    return BlockedThreadNemesis.KINDS.stream()
        .filter(kind -> faults.kinds().isEmpty() || faults.kinds().contains(kind))
        .toList();
  }

  /// Starts injecting faults into a program that will run for the given time.
  public void begin(Duration time) {
    begin(new Pace(SLOW.slot, Math.toIntExact(time.dividedBy(SLOW.slot))));
  }

  /// Like [#begin(Duration)], but shortens the slots so that even a short time gets several faults.
  public void beginFor(Duration time) {
    Duration slot =
        Collections.min(
            List.of(SLOW.slot, Duration.ofNanos(Math.max(1, time.toNanos() / SLOTS_MIN))));
    int slots = Math.toIntExact(Math.max(1, time.dividedBy(slot)));
    begin(new Pace(slot, slots), slotsUsed);
    slotsUsed += slots;
    Choices nemesisChoices = simulation.choices("ambush").of("period-" + schedules.size());
    if (aimed.areEnabled()
        && !filter.hasNodes()
        && drawsThreadNemesis(nemesisChoices, THREAD_NEMESIS_PROBABILITY / 2)) {
      // Its fault is long, so it leaves two thirds of the time to the aimed faults.
      long nanos = slots * slot.toNanos();
      long afterNanos = nemesisChoices.choice("after").between(nanos * 2 / 3, nanos - 1);
      armThreadNemesis(
          schedules.getLast(), simulation.queue().nowNanos() + afterNanos, nemesisChoices);
    }
  }

  private void begin(Pace pace) {
    begin(pace, 0);
  }

  private void begin(Pace pace, int firstSlot) {
    long slot = pace.slot.toNanos();
    long firstNanos = simulation.queue().nowNanos() + slot / 2;
    open(firstNanos, slot, firstNanos + pace.slots * slot, 2 * FAULT_NANOS)
        .arm(firstSlot, pace.slots);
  }

  private void armThreadNemesis(Pace pace, Choices choices) {
    long slot = pace.slot.toNanos();
    long firstNanos =
        simulation.queue().nowNanos() + choices.choice("after").between(0, pace.slots * slot);
    FaultSchedule schedule =
        open(
            firstNanos,
            slot,
            firstNanos + THREAD_NEMESIS_NANOS,
            BlockedThreadNemesis.DURATION_MAX.toNanos());
    armThreadNemesis(schedule, firstNanos, choices);
  }

  private void armThreadNemesis(FaultSchedule schedule, long atNanos, Choices choices) {
    runAtIfActive(
        schedule,
        atNanos,
        () -> threadNemesis = new BlockedThreadNemesis(schedule, threadNemesisKinds(), choices));
  }

  /// Creates and activates a schedule whose faults begin between `firstNanos` and `lastNanos`. The
  /// schedule ends when all its faults have ended.
  private FaultSchedule open(long firstNanos, long slot, long lastNanos, long durationMaxNanos) {
    overtime.cancel();
    endSchedule();
    endNanos = lastNanos + durationMaxNanos;
    List<FaultKind> kinds = FaultPlan.OF_CONSENSUS;
    FaultPlan defaultPlan =
        new FaultPlan(firstNanos, endNanos, slot, FAULT_NANOS, 0.5, 0, kinds, kinds);
    FaultPlan plan = faults.plan(defaultPlan, List.of(), swarmChoices());
    FaultSchedule schedule = new FaultSchedule(simulation, plan);
    schedule.filter(filter);
    aimed.begin(
        schedule,
        lastNanos,
        (absence, nanos) ->
            overtime.offer(absence, Math.min(nanos, endNanos - simulation.queue().nowNanos())));
    fileNemesis =
        new FileOperationNemesis(
            simulation, schedule, filter, plan, "file-" + schedules.size() + "-");
    socketNemesis =
        new SocketNemesis(
            simulation,
            network,
            schedule,
            filter,
            plan,
            "socket-" + schedules.size() + "-",
            lastNanos);
    armSocketNemesis();
    schedules.add(schedule);
    current = schedule;
    runAtIfActive(
        schedule,
        lastNanos,
        () -> {
          threadNemesis = null;
          fileNemesis = null;
          runAtIfActive(schedule, Math.max(lastNanos, lastFaultEndNanos), this::endSchedule);
        });
    return schedule;
  }

  /// Runs the action at the given time, provided that this schedule is still active then.
  private void runAtIfActive(FaultSchedule schedule, long atNanos, Runnable action) {
    simulation
        .queue()
        .at(
            atNanos,
            () -> {
              if (schedule.equals(current)) {
                action.run();
              }
            });
  }

  void afterTurn(SimThread thread) {
    if (threadNemesis != null
        && thread.home() instanceof Incarnation incarnation
        && incarnation.isAlive()
        && incarnation.machine != null
        && threadNemesis.tryAt(incarnation.machine.process, thread)) {
      threadNemesis = null;
    }
  }

  void onFileOperation(SimProcess machine) {
    if (fileNemesis != null && machine.restartable()) {
      fileNemesis.onOperation(machine);
    }
  }

  private boolean losesReply(Connection connection) {
    filter.onReply(connection);
    return chosen.losesReply(connection)
        || (socketNemesis != null && socketNemesis.losesReply(connection));
  }

  /// Called when a real server is about to acknowledge a commit.
  void onCommit(Connection connection) {
    if (socketNemesis != null && socketNemesis.losesCommitReply(connection)) {
      connection.reset();
    } else {
      connection.onCommit();
    }
  }

  private void beforeLookup(int machine) {
    filter.onLookup();
    if (socketNemesis != null) {
      socketNemesis.beforeLookup(machine);
    }
  }

  /// Returns the random streams that vary the mix of faults from run to run (swarm testing).
  private Choices swarmChoices() {
    return simulation.choices("chaos").of("swarm");
  }

  /// Called whenever a fault is injected.
  @Override
  public void struck(Fault fault) {
    haveStruck = true;
    if (chosen.isReporting()) {
      return;
    }
    lastFaultEndNanos = Math.max(lastFaultEndNanos, simulation.queue().nowNanos() + fault.nanos());
    // Pass the fault to `effects` only if a schedule injected it, in which case the total of
    // `fired()` has grown. Otherwise `counts()` could subtract an ineffective fault that `fired()`
    // never included.
    int scheduled = fired().values().stream().mapToInt(Integer::intValue).sum();
    if (scheduled > trackedFaultCount) {
      trackedFaultCount = scheduled;
      effects.onInjected(fault);
    }
    for (Machine each : machines) {
      if (each instanceof ProcessMachine processMachine
          && processMachine.process.name().equals(fault.victim())
          && Effects.kindOf(fault) == FaultKind.CLOCK_DRIFT) {
        simulation.queue().in(0, () -> processMachine.onClockDrift(fault.nanos()));
      }
    }
  }

  /// Ends all faults, and restarts the nodes that they stopped.
  public void end() {
    chosen.heal();
    overtime.cancel();
    endSchedule();
  }

  private void endSchedule() {
    begun = true;
    aimed.heal();
    filter.heal();
    if (socketNemesis != null) {
      socketNemesis.heal();
      socketNemesis = null;
    }
    FaultSchedule schedule = current;
    if (schedule != null) {
      current = null;
      threadNemesis = null;
      fileNemesis = null;
      schedule.heal();
      recover();
    }
  }

  private void recover() {
    recovering = false;
    if (current == null) {
      machines.forEach(machine -> recovering |= !machine.recover());
    }
    if (recovering) {
      simulation.queue().in(POLL_NANOS, this::recover);
    }
  }

  @Override
  public void stopped(SimProcess process) {
    haveStruck = true;
  }

  /// Whether the run has had any fault so far, random or chosen, or a process has ended.
  public boolean haveStruck() {
    return haveStruck;
  }

  public boolean areActive() {
    return current != null;
  }

  /// Keeps every preemption of this run as short as those after the faults have ended.
  public void shortenDelays() {
    hasShortDelays = true;
  }

  /// Lets even a stress test's loop finish in one turn. A loop that waits for another thread still
  /// yields in the end.
  public void lengthenFirstSlices() {
    hasLongFirstSlices = true;
  }

  boolean hasLongFirstSlices() {
    return hasLongFirstSlices;
  }

  boolean allowLongDelays() {
    return !hasShortDelays && !haveEnded();
  }

  private boolean haveEnded() {
    return begun && !areActive();
  }

  /// Whether the run's faults include those of clocks, and have not ended.
  boolean mayDisturbClocks() {
    return faults.strength() != FaultChoice.Strength.NONE
        && (faults.kinds().isEmpty() || faults.kinds().contains(FaultKind.CLOCK_DRIFT))
        && !haveEnded();
  }

  /// Returns whether an injected fault could explain a process failure at this moment.
  boolean couldExplainFailure() {
    return chosen.areActive() || overtime.isActive() || (areActive() && lastFaultEndNanos > 0);
  }

  /// Returns an estimate of the remaining fault time. It is zero only when the faults have ended
  /// and all nodes are running again.
  public Duration left() {
    long remainingNanos = areActive() ? Math.max(1, endNanos - simulation.queue().nowNanos()) : 0;
    return Duration.ofNanos(remainingNanos + (recovering ? POLL_NANOS : 0));
  }

  /// Counts the faults that had an effect, by kind. Call it after the run has ended.
  public Map<FaultKind, Integer> counts() {
    return effects.subtractIneffective(fired());
  }

  /// Records which kinds of faults could have affected the program. Call it after the run has
  /// ended.
  public void recordRelevance() {
    filter.recordRelevance(fired().keySet(), evidence);
  }

  /// Counts all injected faults, with or without effect. Unlike [#counts], it has no side effects.
  public Map<FaultKind, Integer> fired() {
    return Counts.sum(schedules.stream().map(FaultSchedule::fired));
  }
}
