package dev.dcore.sim.guided;

import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.consensus.RaftTrace;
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

/// The abstract states that one run reaches, and when. A state is a pair of things that met:
///
/// - an event, and the previous event of its node (see [EventKinds]);
/// - a message's type, and the previous one that its node sent;
/// - an event, a message or a fault, and the condition of the node that it concerns: up, paused or
///   down, and the [shape][ReplicaShapes] of its replica;
/// - the conditions of two nodes;
/// - a branch of the user's code, and the branch before it.
///
/// Pairs name no node, and are few enough that a rare one means something. As in AFL, a pair counts
/// as another state when it occurs for the 2nd, 4th, 8th or 16th time, and states are hashed into a
/// table of fixed size. Confined to the run.
public final class Coverage {
  /// Bounds the memory of a search. Ten minutes of the largest scenario fill a fraction of it.
  static final int SLOTS = 1 << 19;

  /// More repetitions only tell that a run is long.
  private static final int REPEATS_MAX = 16;

  /// Only the first nodes are paired with each other: the cost of pairs grows with the square.
  private static final int PAIRED_MAX = 16;

  private enum Pair {
    EVENTS,
    EVENT_AT,
    MESSAGES,
    MESSAGE_FROM,
    MESSAGE_TO,
    FAULT_AT,
    CONDITIONS,
    BRANCHES
  }

  /// The first time that the run was in a state.
  record Reached(int slot, long atNanos) {}

  /// What was last seen of a node.
  private static final class Node {
    long event;
    long message;
    long condition;
  }

  private final long fromNanos;
  private final byte[] repeats = new byte[SLOTS];
  private final List<Reached> reached = new ArrayList<>();
  private LongSupplier clock = () -> 0;
  private long endNanos;
  private int branch;

  /// @param fromNanos before this time the run repeats another, which has reported those states
  Coverage(long fromNanos) {
    this.fromNanos = fromNanos;
  }

  /// Observes a simulation, before anything happens in it.
  public void watch(Simulation simulation) {
    clock = simulation.queue()::nowNanos;
    Watch watch = new Watch(simulation);
    simulation.observe(Observer.both(simulation.observer(), watch));
    simulation.network().tap(NetworkTap.both(simulation.network().tap(), watch));
  }

  /// Records that the user's code has taken a branch.
  ///
  /// @param place identifies the branch, and is the same in every run
  public void branched(int place) {
    meet(Pair.BRANCHES, branch, place);
    branch = place;
  }

  List<Reached> reached() {
    return reached;
  }

  /// No state was reached after this time.
  long endNanos() {
    return Math.max(endNanos, clock.getAsLong());
  }

  private void meet(Pair pair, long first, long second) {
    long state = Mix.combine(Mix.combine(pair.name().hashCode(), first), second);
    int slot = slot(state);
    if (repeats[slot] == REPEATS_MAX) {
      return;
    }
    int times = ++repeats[slot];
    long now = clock.getAsLong();
    if (Integer.bitCount(times) == 1 && now >= fromNanos) {
      reached.add(new Reached(slot(Mix.combine(state, times)), now));
      endNanos = Math.max(endNanos, now);
    }
  }

  private static int slot(long state) {
    return (int) state & (SLOTS - 1);
  }

  private final class Watch implements Observer, NetworkTap {
    private final Simulation simulation;
    private final List<Node> nodes = new ArrayList<>();
    private final EventKinds kinds = new EventKinds();
    private final ReplicaShapes shapes = new ReplicaShapes();

    Watch(Simulation simulation) {
      this.simulation = simulation;
    }

    @Override
    public void started(SimProcess process) {
      happened(process, "started".hashCode());
      compare();
    }

    @Override
    public void stopped(SimProcess process) {
      happened(process, "stopped".hashCode());
      compare();
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      happened(process, kinds.of(event));
      if (event instanceof RaftTrace raft) {
        shapes.traced(process.index(), raft);
        compare();
      }
    }

    private void happened(SimProcess process, long event) {
      Node node = node(process.index());
      meet(Pair.EVENTS, node.event, event);
      meet(Pair.EVENT_AT, node.condition, event);
      node.event = event;
    }

    @Override
    public void struck(Fault fault) {
      for (SimProcess process : simulation.processes()) {
        if (fault.victim().equals(Fault.NETWORK) || fault.victim().equals(process.name())) {
          meet(Pair.FAULT_AT, node(process.index()).condition, fault.kind().hashCode());
        }
      }
      compare();
    }

    @Override
    public void datagramPasses(int from, int to, byte[] frame, long arrivesNanos) {
      streamFrame(from, to, frame);
    }

    @Override
    public void streamFrame(int from, int to, byte[] frame) {
      int type = Frame.type(frame);
      Node sender = node(from);
      meet(Pair.MESSAGES, sender.message, type);
      meet(Pair.MESSAGE_FROM, sender.condition, type);
      meet(Pair.MESSAGE_TO, node(to).condition, type);
      sender.message = type;
    }

    /// Pairs each node whose condition has changed with the others.
    private void compare() {
      List<SimProcess> all = simulation.processes();
      int count = Math.min(all.size(), PAIRED_MAX);
      int changed = 0;
      for (int i = 0; i < count; i++) {
        SimProcess process = all.get(i);
        long condition = 3L * shapes.of(i) + (!process.running() ? 0 : process.paused() ? 1 : 2);
        changed |= condition == node(i).condition ? 0 : 1 << i;
        node(i).condition = condition;
      }
      for (int i = 0; changed != 0 && i < count; i++) {
        for (int other = 0; (changed & 1 << i) != 0 && other < count; other++) {
          if (other != i) {
            meet(Pair.CONDITIONS, node(i).condition, node(other).condition);
          }
        }
      }
    }

    private Node node(int index) {
      while (nodes.size() <= index) {
        nodes.add(new Node());
      }
      return nodes.get(index);
    }
  }
}
