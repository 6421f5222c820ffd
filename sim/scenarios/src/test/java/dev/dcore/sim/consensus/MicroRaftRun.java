package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.Applied;
import dev.dcore.sim.monitoring.TraceHash;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.time.EventQueue;
import dev.dcore.sim.transport.LinkProfile;
import io.microraft.model.message.RaftMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Runs MicroRaft in our simulator in place of our own nodes, with the same clients, checkers, and
/// network, disk and process faults. A [SimProcess] provides each node's name, network address and
/// disk, but is never started itself.
final class MicroRaftRun implements MicroRaftNode.Surroundings, RaftWorkload.Replicas {
  /// Rare events, which appear in [#happened] only if they occurred.
  static final String LATE_COMMITS = "commits_told_late";

  static final String STALE_ENTRIES = "stale_entries_kept";

  private static final long SETTLE_NANOS = Duration.ofSeconds(4).toNanos();
  private static final long SLOT_NANOS = Duration.ofMillis(1_500).toNanos();
  private static final long FAULT_MAX_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long RESTART_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long LOOK_NANOS = Duration.ofMillis(20).toNanos();

  /// MicroRaft's heartbeats are at least a second apart, so elections take several seconds.
  private static final long PROGRESS_LIMIT_NANOS = Duration.ofSeconds(60).toNanos();

  private enum Fault {
    KILL,
    POWER_LOSS,
    POWER_LOSS_OF_ALL,
    PAUSE,
    PARTITION,
    ONE_WAY_CUT,
    LOSS,
    DUPLICATION,
    REORDERING,
    CALM
  }

  private final Simulation simulation;
  private final CommittedLog agreed = new CommittedLog(ReplicatedState.Config.DEFAULT);
  private final RaftChecker checker;
  private final RaftWorkload workload;
  private final Map<SimProcess, MicroRaftNode> nodes = new LinkedHashMap<>();
  private final Map<SimProcess, Integer> lives = new LinkedHashMap<>();
  private final Map<SimProcess, List<RaftTrace.Committed>> untold = new LinkedHashMap<>();
  private final List<RaftMessage> messages = new ArrayList<>();
  private final TraceHash hash = new TraceHash();
  private final Map<String, Integer> happened = new LinkedHashMap<>();
  private boolean syncs = true;
  private final Choice kind;
  private final Choice victims;
  private final Choice durations;

  MicroRaftRun(long seed, int size) {
    simulation = new Simulation(seed, RunChoices.plain(), false);
    checker = new RaftChecker(simulation, agreed);
    Choices chaos = simulation.choices("chaos");
    kind = chaos.choice("kind");
    victims = chaos.choice("victims");
    durations = chaos.choice("durations");
    for (int number = 1; number <= size; number++) {
      lives.put(simulation.add("simulated", "n" + number, List.of()), 0);
    }
    workload = new RaftWorkload(simulation, agreed, checker::violate, this);
    for (Fault fault : Fault.values()) {
      happened.put(fault.name(), 0);
    }
  }

  List<String> violations() {
    return checker.violations();
  }

  Map<String, Integer> happened() {
    Map<String, Integer> all = new LinkedHashMap<>(happened);
    all.putAll(checker.happened());
    return all;
  }

  RaftWorkload workload() {
    return workload;
  }

  String traceHash() {
    hash.fact(simulation.queue().executed(), simulation.queue().nowNanos());
    return hash.toString();
  }

  void startAll() {
    lives.keySet().forEach(this::start);
  }

  /// Makes the stores opened from now on skip every sync but report success.
  void doNotSync() {
    syncs = false;
  }

  @Override
  public boolean syncs() {
    return syncs;
  }

  /// Sends a request to each node in turn until the leader answers. As with our own leader, a retry
  /// whose result is already stored is not logged again.
  GroupAnswer ask(GroupRequest request) {
    for (MicroRaftNode node : nodes.values()) {
      if (node.leads()
          && request instanceof GroupRequest.Call(ClientCall.Write(Operation.Execute command))) {
        Applied executed = node.machine().state().executed(command);
        if (executed != null) {
          return new GroupAnswer.Replied(new ClientReply.Written(executed));
        }
      }
    }
    while (true) {
      for (SimProcess process : lives.keySet()) {
        List<GroupAnswer> answers = new ArrayList<>();
        long _ = workload.ask(process, request, (_, answer) -> answers.add(answer));
        if (!await(() -> !answers.isEmpty())) {
          throw new AssertionError("no answer to " + request);
        }
        if (!(answers.getFirst() instanceof GroupAnswer.Replied(ClientReply.NotLeader _))) {
          return answers.getFirst();
        }
      }
      simulation.runFor(RESTART_NANOS);
    }
  }

  /// Runs clients under faults for `faultNanos`, then checks that the cluster recovers and
  /// converges.
  void run(long faultNanos) {
    startAll();
    simulation.queue().in(SETTLE_NANOS / 2, workload::begin);
    for (long at = SETTLE_NANOS; at < SETTLE_NANOS + faultNanos; at += SLOT_NANOS) {
      simulation.queue().at(at, this::strike);
    }
    simulation.runFor(SETTLE_NANOS + faultNanos + FAULT_MAX_NANOS + RESTART_NANOS);
    long healed = simulation.queue().nowNanos();
    if (!await(() -> workload.allAcknowledgedSince(healed))) {
      checker.violate("not every client had a write acknowledged after the faults ended");
    }
    workload.end();
    if (!await(this::isAtRest)) {
      checker.violate("it does not come to rest");
    }
    workload.check();
    checkStates();
  }

  private boolean await(BooleanSupplier what) {
    long limit = simulation.queue().nowNanos() + PROGRESS_LIMIT_NANOS;
    while (!what.getAsBoolean() && simulation.queue().nowNanos() < limit) {
      simulation.runFor(LOOK_NANOS);
    }
    return what.getAsBoolean();
  }

  private boolean isAtRest() {
    return workload.idle()
        && nodes.size() == size()
        && lives.keySet().stream().allMatch(each -> checker.appliedIndex(each) == agreed.last());
  }

  private void checkStates() {
    List<byte[]> all = new ArrayList<>();
    for (long index = 1; index <= agreed.last(); index++) {
      all.add(agreed.get(index).data());
    }
    for (Map.Entry<SimProcess, MicroRaftNode> each : nodes.entrySet()) {
      if (!each.getValue().machine().holds(all)) {
        checker.violate(each.getKey().name() + " has carried out something else in the end");
      }
    }
  }

  // ---------------------------------------------------------------------------------------- faults

  private void strike() {
    Fault fault = Fault.values()[kind.below(Fault.values().length)];
    List<SimProcess> all = List.copyOf(lives.keySet());
    SimProcess victim = all.get(victims.below(all.size()));
    SimProcess other = all.get(victims.below(all.size()));
    long nanos = durations.between(RESTART_NANOS / 4, FAULT_MAX_NANOS);
    happened.merge(fault.name(), 1, Integer::sum);
    switch (fault) {
      case KILL -> absent(victim, nanos, false);
      case POWER_LOSS -> absent(victim, nanos, true);
      case POWER_LOSS_OF_ALL -> all.forEach(each -> absent(each, nanos, true));
      case PAUSE -> pause(victim, nanos);
      case PARTITION -> {
        BitSet side = new BitSet();
        side.set(victim.index());
        side.set(other.index());
        simulation.network().split(side);
        simulation.queue().in(nanos, () -> simulation.network().rejoin(side));
      }
      case ONE_WAY_CUT -> {
        simulation.network().cut(victim.index(), other.index());
        simulation
            .queue()
            .in(nanos, () -> simulation.network().heal(victim.index(), other.index()));
      }
      case LOSS -> links(LinkProfile.CALM.withLoss(0.2), nanos);
      case DUPLICATION -> links(LinkProfile.CALM.withDuplication(0.3), nanos);
      case REORDERING -> links(LinkProfile.CALM.withReordering(0.3), nanos);
      case CALM -> {}
    }
  }

  private void links(LinkProfile profile, long nanos) {
    simulation.network().profile(profile);
    simulation.queue().in(nanos, () -> simulation.network().profile(LinkProfile.CALM));
  }

  private void pause(SimProcess process, long nanos) {
    MicroRaftNode node = nodes.get(process);
    if (node != null) {
      node.pause();
      simulation.queue().in(nanos, node::resume);
    }
  }

  private void absent(SimProcess process, long nanos, boolean power) {
    if (stop(process, power)) {
      simulation.queue().in(nanos, () -> start(process));
    }
  }

  private boolean stop(SimProcess process, boolean power) {
    MicroRaftNode node = nodes.remove(process);
    if (node == null) {
      return false;
    }
    node.end();
    untold.computeIfAbsent(process, _ -> new ArrayList<>()).addAll(node.untold());
    if (power) {
      simulation.network().powerOff(process.index());
      process.disk().losePower();
    } else {
      process.disk().kill();
    }
    checker.stopped(process);
    return true;
  }

  private void start(SimProcess process) {
    if (nodes.containsKey(process)) {
      return;
    }
    int life = lives.merge(process, 1, Integer::sum);
    simulation.network().powerOn(process.index());
    checker.started(process);
    Choices choices = simulation.choices(process.name()).of("start-" + life);
    nodes.put(process, new MicroRaftNode(process, simulation.network(), choices, this));
  }

  // ---------------------------------------------------------------------------------- surroundings

  @Override
  public EventQueue queue() {
    return simulation.queue();
  }

  @Override
  public int size() {
    return lives.size();
  }

  @Override
  public long hand(RaftMessage message) {
    messages.add(message);
    return messages.size() - 1L;
  }

  @Override
  public RaftMessage handed(long number) {
    return messages.get((int) number);
  }

  @Override
  public void trace(SimProcess process, TraceEvent event) {
    if (event instanceof GroupTrace.Opened opened) {
      tellCommitsThrough(process, opened.state());
    }
    hash.event(process.index(), simulation.queue().nowNanos(), event);
    checker.traced(process, event);
  }

  /// A leader commits and takes a snapshot in one task. If it dies during the sync, the snapshot
  /// may survive although the commits were never reported. The snapshot proves that they happened.
  private void tellCommitsThrough(SimProcess process, long snapshot) {
    for (RaftTrace.Committed commit : untold.getOrDefault(process, List.of())) {
      if (commit.through() > agreed.last() && commit.through() <= snapshot) {
        happened.merge(LATE_COMMITS, 1, Integer::sum);
        trace(process, commit);
      }
    }
    untold.remove(process);
  }

  @Override
  public void answered(SimProcess process, long ticket, GroupAnswer answer) {
    workload.answered(process, ticket, answer);
  }

  @Override
  public void failed(SimProcess process) {
    absent(process, RESTART_NANOS, false);
  }

  @Override
  public void keptStaleEntries(SimProcess process) {
    happened.merge(STALE_ENTRIES, 1, Integer::sum);
    absent(process, RESTART_NANOS, false);
  }

  @Override
  public void violate(String what) {
    checker.violate(what);
  }

  // --------------------------------------------------------------------------------------- clients

  @Override
  public boolean running(SimProcess process) {
    return nodes.containsKey(process);
  }

  @Override
  public int incarnation(SimProcess process) {
    return lives.get(process);
  }

  @Override
  public void ask(SimProcess process, long ticket, GroupRequest request) {
    nodes.get(process).ask(ticket, request);
  }
}
