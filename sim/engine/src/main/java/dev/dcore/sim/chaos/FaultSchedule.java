package dev.dcore.sim.chaos;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.sim.costs.CpuLimits;
import dev.dcore.sim.persistence.DiskFaults;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.FaultLedger;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.transport.LinkProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Injects random faults into a simulation according to a [FaultPlan]. At the plan's end it heals
/// them all, so that the scenario can check liveness.
///
/// Time is divided into *slots*. Each slot has its own random stream, which decides whether a fault
/// occurs, and its kind, victim and duration. When a failing run is minimized, one fault can
/// therefore be removed without changing the others.
@Internal
public final class FaultSchedule {
  private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

  /// Roughly how long a starting node uses its disk.
  private static final long BOOT_NANOS = Duration.ofMillis(40).toNanos();

  /// When the faults end, all stopped nodes are restarted. That is repeated after this delay, to
  /// catch nodes that were still shutting down the first time.
  private static final long STRAGGLERS_NANOS = Duration.ofSeconds(5).toNanos();

  /// Roughly how long a healthy node takes to handle one input, including its system calls.
  private static final long INPUT_NANOS = Duration.ofNanos(200_000).toNanos();

  /// The possible slowdown factors of a slow process.
  private static final int[] SLOWDOWN_FACTORS = {2, 5, 10, 20, 50, 100};

  /// The largest clock drift. Crystals stay within 0.02 %, but the clocks of virtual machines have
  /// been seen to lose a few percent.
  private static final int DRIFT_PERMILLE_MAX = 50;

  /// The fractions of nodes that a partition may cut off. Clusters of [#LARGE_CLUSTER] or more
  /// nodes use smaller fractions, because an even split causes about n squared suspicions and
  /// deaths, which would drown out all other faults.
  private static final double[] PARTITION_FRACTIONS = {0.02, 0.1, 0.5};

  private static final double[] LARGE_PARTITION_FRACTIONS = {0.002, 0.01, 0.03};
  private static final int LARGE_CLUSTER = 200;

  /// Maximum free space on a "full" disk, in bytes: enough for a few writes, or part of one.
  private static final long SPACE_LEFT_MAX = 64 << 10;

  /// Fits the faults to the program under test.
  public interface Filter {
    /// Returns the kind to inject in a slot, or null to leave the slot empty.
    ///
    /// @param kinds the kinds that the plan allows
    @Nullable FaultKind replace(
        FaultKind drawn, List<FaultKind> kinds, SimProcess victim, Choices slot);

    /// Takes over telling the observers of an injected fault.
    void report(FaultKind kind, Fault fault);
  }

  private final Simulation simulation;
  private final FaultLedger ledger;
  private final FaultPlan plan;
  private final Choices draws;
  private final Map<FaultKind, Integer> fired = new EnumMap<>(FaultKind.class);
  private final Set<SimProcess> staysDown = new LinkedHashSet<>();
  private final List<UnaryOperator<LinkProfile>> degradations = new ArrayList<>();
  private final Set<Integer> starved = new LinkedHashSet<>();
  private final Map<FaultKind, ObjLongConsumer<SimProcess>> delegates =
      new EnumMap<>(FaultKind.class);
  private @Nullable Filter filter;
  private boolean healed;

  public FaultSchedule(Simulation simulation, FaultPlan plan) {
    this(simulation, plan, simulation.choices("chaos"));
  }

  /// Creates a schedule with the given source of randomness.
  ///
  /// @param draws the source of randomness. Two schedules with the same source inject the same
  ///   faults
  public FaultSchedule(Simulation simulation, FaultPlan plan, Choices draws) {
    this.simulation = simulation;
    this.ledger = simulation.ledger();
    this.plan = plan;
    this.draws = draws;
    for (FaultKind kind : plan.possible()) {
      fired.put(kind, 0);
    }
  }

  public void filter(Filter next) {
    filter = next;
  }

  /// Sets the code that injects one of [FaultPlan#OF_CHURN], given the victim and the duration.
  public void delegate(FaultKind kind, ObjLongConsumer<SimProcess> injector) {
    delegates.put(kind, injector);
  }

  /// Schedules all slots. Call it once, before the plan starts.
  public void arm() {
    arm(Integer.MAX_VALUE);
  }

  /// Like [#arm()], but schedules at most this many slots.
  public void arm(int slots) {
    arm(0, slots);
  }

  /// Like [#arm(int)], for a run that has several periods of faults.
  ///
  /// @param first the number of this period's first slot. A slot's number selects its random stream
  public void arm(int first, int slots) {
    int slot = 0;
    for (long at = plan.beginNanos();
        at < plan.endNanos() && slot < slots;
        at += plan.slotNanos()) {
      Choices choices = draws.of("fault-" + (first + slot++));
      simulation.queue().at(at, () -> runSlot(choices));
    }
    simulation.queue().at(plan.endNanos(), this::heal);
  }

  /// Returns how many faults of each kind were actually injected.
  public Map<FaultKind, Integer> fired() {
    return fired;
  }

  /// Returns the crashed nodes that are never restarted.
  public Set<SimProcess> staysDown() {
    return staysDown;
  }

  /// Decides whether a slot has a fault, and if so picks and injects it.
  private void runSlot(Choices choices) {
    if (healed || !choices.choice("happens").chance(plan.density())) {
      return;
    }
    FaultKind kind = plan.kinds().get(choices.choice("kind").below(plan.kinds().size()));
    long duration =
        choices
            .choice("duration")
            .between(Duration.ofSeconds(1).toNanos(), plan.durationMaxNanos());
    List<SimProcess> processes = simulation.processes();
    Choice target = choices.choice("target");
    SimProcess victim = processes.get(target.below(processes.size()));
    SimProcess other = processes.get(target.below(processes.size()));
    FaultKind chosen = filter == null ? kind : filter.replace(kind, plan.kinds(), victim, choices);
    if (chosen != null) {
      strike(chosen, victim, other, duration, choices);
    }
  }

  /// Injects one fault immediately, in addition to the scheduled ones.
  public void strike(FaultKind kind, SimProcess victim, long nanos, Choices choices) {
    List<SimProcess> processes = simulation.processes();
    strike(kind, victim, processes.get((victim.index() + 1) % processes.size()), nanos, choices);
  }

  private void strike(
      FaultKind kind, SimProcess victim, SimProcess other, long duration, Choices choices) {
    switch (kind) {
      case CRASH -> stop(kind, victim, "is killed", duration, choices, victim::kill);
      case POWER_LOSS -> {
        stop(kind, victim, "loses power", duration, choices, victim::losePower);
        // Half of the time, the power fails again while the restarting node is writing to its disk.
        if (choices.choice("again").chance(0.5)) {
          long bootOffsetNanos = choices.choice("again-after").between(0, BOOT_NANOS);
          after(duration + bootOffsetNanos, () -> losePowerAgain(victim));
        }
      }
      case LEAVE -> leave(victim, duration);
      case PAUSE -> pause(kind, victim, "is paused", duration);
      case SUSPEND -> pause(kind, victim, "is suspended with its clock", duration);
      case CLOCK_DRIFT -> drift(victim, duration, choices);
      case SLOW_PROCESS -> slowDown(victim, duration, choices);
      case STARVATION -> starve(victim, duration, choices);
      case PARTITION -> partition(duration, choices);
      case ONE_WAY_CUT -> {
        FaultLedger.Entry cut = ledger.cut(victim.index(), other.index());
        if (victim != other) {
          recordFault(victim, kind, "cannot send to " + other, duration);
        }
        after(duration, cut::end);
      }
      case DEAF_OR_MUTE -> isolate(victim, choices.choice("mute").chance(0.5), duration);
      case LOSS, DUPLICATION, REORDERING, SLOW_NETWORK -> degrade(kind, duration, choices);
      case DISK_ERRORS -> failDisk(victim, duration);
      case POWER_LOSS_OF_ALL -> loseAllPower(duration, choices);
      case DISK_STALLS -> stallDisk(victim, duration, choices);
      case DISK_FAILURES -> failWritesAndSyncs(victim, duration, choices);
      case DISK_FULL -> fillDisk(victim, duration, choices);
      case PERMANENT_CRASH, DISK_LOSS, LATE_JOIN ->
          delegates.getOrDefault(kind, (_, _) -> {}).accept(victim, duration);
      // These need simulated sockets.
      case CONNECTION_RESET, IDLE_DROP, DNS_FAILURE, SLOW_DNS, REPLY_STALL -> {}
    }
  }

  private void degrade(FaultKind kind, long duration, Choices choices) {
    switch (kind) {
      case LOSS -> {
        long percent = choices.choice("loss-percent").between(5, 30);
        degrade(
            kind,
            percent + " % of the messages are lost",
            duration,
            profile -> profile.withLoss(percent / 100.0));
      }
      case DUPLICATION ->
          degrade(
              kind,
              "30 % of the datagrams arrive twice",
              duration,
              profile -> profile.withDuplication(0.3));
      case REORDERING ->
          degrade(
              kind,
              "30 % of the datagrams arrive out of order",
              duration,
              profile -> profile.withReordering(0.3));
      case SLOW_NETWORK -> {
        long millis = choices.choice("jitter-millis").between(20, 100);
        degrade(
            kind,
            "messages take " + millis + " ms longer on average",
            duration,
            profile -> profile.withJitterMeanNanos(Duration.ofMillis(millis).toNanos()));
      }
      default -> throw new IllegalArgumentException(kind + " is not a network fault");
    }
  }

  private void stop(
      FaultKind kind,
      SimProcess victim,
      String description,
      long duration,
      Choices choices,
      Runnable effect) {
    if (!canStop(victim)) {
      return;
    }
    recordFault(victim, kind, description + ", and is down", duration);
    effect.run();
    if (choices.choice("stays-down").chance(plan.staysDown())) {
      staysDown.add(victim);
    }
    after(duration, () -> restart(victim));
  }

  private void leave(SimProcess victim, long duration) {
    if (canStop(victim) && !victim.paused() && victim.phase() == Phase.UP) {
      victim.leave(duration);
      recordFault(victim, FaultKind.LEAVE, "leaves, and is down", duration);
      after(duration, () -> restart(victim));
    }
  }

  private static boolean canStop(SimProcess victim) {
    return victim.running() && victim.restartable();
  }

  private void losePowerAgain(SimProcess victim) {
    if (canStop(victim)) {
      String description = victim + " loses power again while it starts, and is down";
      simulation
          .observer()
          .struckAgain(fault(victim.name(), FaultKind.POWER_LOSS, description, RETRY_NANOS));
      victim.losePower();
      after(RETRY_NANOS, () -> restart(victim));
    }
  }

  /// Makes the victim's disk fail intermittently. The node is also killed and restarted repeatedly,
  /// because startup always uses the disk and so is sure to be exposed to the errors.
  private void failDisk(SimProcess victim, long duration) {
    if (!canStop(victim)) {
      return;
    }
    recordFault(
        victim, FaultKind.DISK_ERRORS, "is killed, and has intermittent disk errors", duration);
    victim.kill();
    victim.disk().failWith(0.3);
    for (long at = RETRY_NANOS; at < duration; at += RETRY_NANOS) {
      after(at, () -> restart(victim));
    }
    after(
        duration,
        () -> {
          victim.disk().failWith(0);
          restart(victim);
        });
  }

  /// Cuts the power of all nodes. Each restarts after its own random delay.
  private void loseAllPower(long duration, Choices choices) {
    Choice restartDelay = choices.choice("back-after");
    for (SimProcess process : simulation.processes()) {
      if (canStop(process)) {
        long downtimeNanos = restartDelay.between(0, duration);
        recordFault(
            process,
            FaultKind.POWER_LOSS_OF_ALL,
            "loses power with all others, and is down",
            downtimeNanos);
        process.losePower();
        after(downtimeNanos, () -> restart(process));
      }
    }
  }

  private void stallDisk(SimProcess victim, long duration, Choices choices) {
    if (choices.choice("hangs").chance(0.3)) {
      recordFault(victim, FaultKind.DISK_STALLS, "has a hung disk", duration);
      victim.disk().hang();
      // `answer` makes the disk respond again.
      after(duration, victim.disk()::answer);
      return;
    }
    double share = choices.choice("stall-permille").between(5, 300) / 1000.0;
    recordFault(victim, FaultKind.DISK_STALLS, "has intermittent disk stalls", duration);
    victim.disk().failWith(DiskFaults.NONE.withStalls(share));
    after(duration, () -> victim.disk().failWith(DiskFaults.NONE));
  }

  private void failWritesAndSyncs(SimProcess victim, long duration, Choices choices) {
    double writes = choices.choice("failing-writes-permille").between(0, 20) / 1000.0;
    double syncs = choices.choice("failing-syncs-permille").between(1, 100) / 1000.0;
    victim.disk().failWith(new DiskFaults(0, writes, syncs, 0, 0, 0));
    recordFault(victim, FaultKind.DISK_FAILURES, "has intermittent disk errors", duration);
    after(duration, () -> victim.disk().failWith(DiskFaults.NONE));
  }

  private void fillDisk(SimProcess victim, long duration, Choices choices) {
    // Leave only a little free space.
    victim.disk().leave(choices.choice("space-left").between(0, SPACE_LEFT_MAX));
    recordFault(victim, FaultKind.DISK_FULL, "has a full disk", duration);
    after(duration, () -> victim.disk().capacity(Long.MAX_VALUE));
  }

  private void pause(FaultKind kind, SimProcess victim, String description, long duration) {
    if (victim.running() && !victim.paused()) {
      FaultLedger.Entry pause = ledger.pause(victim, kind == FaultKind.SUSPEND);
      recordFault(victim, kind, description, duration);
      after(duration, pause::end);
    }
  }

  private void drift(SimProcess victim, long duration, Choices choices) {
    if (!victim.clockExact()) {
      return;
    }
    long permille = choices.choice("drift-permille").between(1, DRIFT_PERMILLE_MAX);
    boolean fast = choices.choice("fast").chance(0.5);
    victim.clockRate(1 + (fast ? permille : -permille) / 1000.0);
    String description =
        "has a clock that is " + permille / 10.0 + " % " + (fast ? "fast" : "slow");
    recordFault(victim, FaultKind.CLOCK_DRIFT, description, duration);
    after(duration, () -> victim.clockRate(1));
  }

  private void slowDown(SimProcess victim, long duration, Choices choices) {
    if (victim.slow()) {
      return;
    }
    int times = SLOWDOWN_FACTORS[choices.choice("slowness").below(SLOWDOWN_FACTORS.length)];
    victim.slowDown(INPUT_NANOS * times);
    recordFault(victim, FaultKind.SLOW_PROCESS, "is " + times + " times as slow", duration);
    after(duration, () -> victim.slowDown(0));
  }

  private void starve(SimProcess victim, long duration, Choices choices) {
    CpuLimits cpu = simulation.network().cpu();
    if (cpu.isLimited(victim.index())) {
      return;
    }
    long percent = choices.choice("core-percent").between(5, 25);
    cpu.limit(List.of(victim.index()), percent / 100.0);
    starved.add(victim.index());
    recordFault(victim, FaultKind.STARVATION, "has " + percent + " % of a core", duration);
    after(duration, () -> cpu.lift(victim.index()));
  }

  private void partition(long duration, Choices choices) {
    Choice side = choices.choice("side");
    double[] shares =
        simulation.processes().size() < LARGE_CLUSTER
            ? PARTITION_FRACTIONS
            : LARGE_PARTITION_FRACTIONS;
    double share = shares[choices.choice("share").below(shares.length)];
    BitSet isolated = new BitSet();
    for (SimProcess process : simulation.processes()) {
      if (side.chance(share)) {
        isolated.set(process.index());
      }
    }
    FaultLedger.Entry split = ledger.split(isolated);
    int cutOff = isolated.cardinality();
    if (0 < cutOff && cutOff < simulation.processes().size()) {
      recordFault(
          Fault.NETWORK,
          FaultKind.PARTITION,
          Fault.split(simulation, isolated, 0).words(),
          duration);
    }
    after(duration, split::end);
  }

  private void isolate(SimProcess victim, boolean mute, long duration) {
    List<FaultLedger.Entry> cuts = new ArrayList<>();
    for (SimProcess peer : simulation.processes()) {
      cuts.add(ledger.cut((mute ? victim : peer).index(), (mute ? peer : victim).index()));
    }
    String description = mute ? "cannot send to any node" : "cannot receive from any node";
    recordFault(victim, FaultKind.DEAF_OR_MUTE, description, duration);
    after(duration, () -> cuts.forEach(FaultLedger.Entry::end));
  }

  private void degrade(
      FaultKind kind, String description, long duration, UnaryOperator<LinkProfile> effect) {
    degradations.add(effect);
    applyDegradations();
    recordFault(Fault.NETWORK, kind, description, duration);
    after(
        duration,
        () -> {
          degradations.remove(effect);
          applyDegradations();
        });
  }

  /// Recomputes the link profile from all active network faults, which may overlap.
  private void applyDegradations() {
    LinkProfile profile = LinkProfile.CALM;
    for (UnaryOperator<LinkProfile> each : degradations) {
      profile = each.apply(profile);
    }
    simulation.network().profile(profile);
  }

  private void restart(SimProcess victim) {
    if (!victim.running() && victim.restartable() && !staysDown.contains(victim)) {
      victim.start();
    }
  }

  private void after(long duration, Runnable action) {
    simulation
        .queue()
        .in(
            duration,
            () -> {
              if (!healed) {
                action.run();
              }
            });
  }

  private void recordFault(SimProcess victim, FaultKind kind, String description, long duration) {
    recordFault(victim.name(), kind, victim + " " + description, duration);
  }

  /// Counts a fault, and reports it to the observers.
  ///
  /// @param description a description without the duration; see [Fault]
  public void recordFault(String victim, FaultKind kind, String description, long duration) {
    fired.merge(kind, 1, Integer::sum);
    Fault fault = fault(victim, kind, description, duration);
    if (filter == null) {
      simulation.observer().struck(fault);
    } else {
      filter.report(kind, fault);
    }
  }

  private Fault fault(String victim, FaultKind kind, String description, long duration) {
    long left = plan.endNanos() - simulation.queue().nowNanos();
    String label = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return new Fault(victim, label, description, Math.min(duration, left));
  }

  /// Ends all faults. This happens automatically at the plan's end, but may be called earlier.
  public void heal() {
    if (healed) {
      return;
    }
    healed = true;
    // Also turn off the fault injection points inside the product's code.
    simulation.log().endBuggify();
    ledger.heal();
    starved.forEach(simulation.network().cpu()::lift);
    simulation.network().profile(LinkProfile.CALM);
    for (SimProcess process : simulation.processes()) {
      process.disk().failWith(0);
      // Let a hung disk respond again.
      process.disk().answer();
      process.disk().capacity(Long.MAX_VALUE);
      process.slowDown(0);
      process.clockRate(1);
      ledger.resumeUnlessHeld(process);
      restart(process);
    }
    simulation.queue().in(STRAGGLERS_NANOS, () -> simulation.processes().forEach(this::restart));
  }
}
