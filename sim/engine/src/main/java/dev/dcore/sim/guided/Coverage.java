package dev.dcore.sim.guided;

import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.Frame;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.transport.NetworkTap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Records which abstract states one run of a [GuidedSearch] reached, and when. An abstract state
/// is a pair of observations, such as two consecutive events; see [View]. As in the AFL fuzzer,
/// states are hashed into a table of fixed size. Not thread-safe: each run has its own instance.
public final class Coverage {
  /// The size of the hash table, which bounds a search's memory. Thousands of Raft runs fill less
  /// than a fifth of the slots.
  static final int SLOTS = 1 << 19;

  /// The cap on hit counts. Higher counts only show that a run is long.
  private static final int HIT_COUNT_MAX = 16;

  /// The first time that the run was in a state.
  record Reached(View view, int slot, long atNanos) {}

  /// The kind of a node's last event, and the type of the last message that it sent.
  private static final class Node {
    long event;
    long message;
  }

  private final long fromNanos;
  private final byte[] hitCounts = new byte[SLOTS];
  private final List<Reached> reached = new ArrayList<>();
  private LongSupplier clock = () -> 0;
  private LongSupplier faultsEndNanos = () -> 0;
  private int previousBranch;

  /// Creates an empty record.
  ///
  /// @param fromNanos the time at which recording starts. Until then this run replays an earlier
  ///   run, whose states are already recorded
  Coverage(long fromNanos) {
    this.fromNanos = fromNanos;
  }

  /// Starts observing a simulation. Call it before the simulation runs.
  public void watch(Simulation simulation) {
    clock = simulation.queue()::nowNanos;
    faultsEndNanos = simulation.log()::faultsEndNanos;
    Recorder recorder = new Recorder(simulation);
    simulation.observe(Observer.both(simulation.observer(), recorder));
    simulation.network().tap(NetworkTap.both(simulation.network().tap(), recorder));
  }

  /// Records that the user's code has taken a branch.
  ///
  /// @param branchId an identifier of the branch, which is the same in every run
  public void branched(int branchId) {
    recordPair(View.BRANCHES, previousBranch, branchId);
    previousBranch = branchId;
  }

  List<Reached> reached() {
    return reached;
  }

  /// Returns the time at which fault injection ends or, if there are no faults, the time at which
  /// the run ends. The search gains little from mutating the run after that time.
  long horizonNanos() {
    return faultsEndNanos.getAsLong() > 0 ? faultsEndNanos.getAsLong() : clock.getAsLong();
  }

  private void recordPair(View view, long first, long second) {
    long state = Mix.combine(Mix.combine(view.name().hashCode(), first), second);
    int slot = slot(state);
    if (hitCounts[slot] >= (view.countsHits ? HIT_COUNT_MAX : 1)) {
      return;
    }
    int hits = ++hitCounts[slot];
    long now = clock.getAsLong();
    // Each hit count that is a power of two counts as a new state.
    if (Integer.bitCount(hits) == 1 && now >= fromNanos) {
      reached.add(new Reached(view, slot(Mix.combine(state, hits)), now));
    }
  }

  private static int slot(long state) {
    return (int) state & (SLOTS - 1);
  }

  private final class Recorder implements Observer, NetworkTap {
    private final Simulation simulation;
    private final List<Node> nodes = new ArrayList<>();
    private final EventKinds kinds = new EventKinds();

    Recorder(Simulation simulation) {
      this.simulation = simulation;
    }

    @Override
    public void started(SimProcess process) {
      onEvent(process, "started".hashCode());
    }

    @Override
    public void stopped(SimProcess process) {
      onEvent(process, "stopped".hashCode());
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      onEvent(process, kinds.of(event));
    }

    private void onEvent(SimProcess process, long event) {
      Node node = node(process.index());
      recordPair(View.SEQUENCE, node.event, event);
      recordPair(View.ACTION, 0, event);
      node.event = event;
    }

    // Records the kind of an injected fault together with the last message that its victim sent.
    @Override
    public void struck(Fault fault) {
      for (SimProcess process : simulation.processes()) {
        if (fault.victim().equals(process.name())) {
          Node node = node(process.index());
          recordPair(View.FAULT, node.message, fault.kind().hashCode());
        }
      }
    }

    @Override
    public void datagramPasses(int from, int to, byte[] frame, long arrivesNanos) {
      streamFrame(from, to, frame);
    }

    @Override
    public void streamFrame(int from, int to, byte[] frame) {
      int type = Frame.type(frame);
      Node sender = node(from);
      recordPair(View.SEQUENCE, sender.message, type);
      recordPair(View.ACTION, 0, type);
      sender.message = type;
    }

    private Node node(int index) {
      while (nodes.size() <= index) {
        nodes.add(new Node());
      }
      return nodes.get(index);
    }
  }
}
