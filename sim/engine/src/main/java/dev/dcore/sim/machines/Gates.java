package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.time.EventQueue;
import java.util.List;

/// The strategy that brings threads together at one line. The seed makes some sites *gates*, which
/// hold arriving threads until no other thread can run, and then release them together. This finds
/// bugs that need many threads between the same two operations.
///
/// A thread that arrives alone may also wait briefly for company, because the requests of a server
/// never arrive at exactly the same time.
final class Gates implements Strategy {
  /// Candidates for the share of a run's sites that are gates.
  private static final List<Double> SHARES = List.of(1 / 2.0, 1 / 4.0);

  /// A process waits for company for at most this long, plus `1 / BUDGET_DIVISOR` of the elapsed
  /// time.
  private static final long BURST_NANOS = 4 * SHORT_PAUSE_NANOS;

  private static final int BUDGET_DIVISOR = 16;

  private static final class Gate {
    /// False for a site that is not a gate in this run.
    final boolean exists;

    int lastThread;

    /// When the threads that are held here leave at the latest.
    long opensNanos;

    /// Whether they wait for that time even if no other thread can run.
    boolean awaitsCompany;

    Gate(boolean exists) {
      this.exists = exists;
    }
  }

  private final Processor processor;
  private final EventQueue queue;
  private final Budget switches;
  private final Budget waits;
  private final IntTable<Gate> gates;

  /// @param run the random streams that all processes share
  Gates(World world, Processor processor, Choices run) {
    this.processor = processor;
    this.queue = world.simulation().queue();
    this.switches = world.switches();
    this.waits = new Budget(queue::nowNanos, BURST_NANOS, BUDGET_DIVISOR);
    double share = SHARES.get(run.choice("gates").below(SHARES.size()));
    this.gates = new IntTable<>(site -> new Gate(run.choice("gate" + site).chance(share)));
  }

  @Override
  public double probability(Site site, SimThread thread) {
    Gate gate = gates.get(site.number);
    if (!gate.exists || processor.isSlow()) {
      return 0;
    }
    boolean followsAnother = gate.lastThread != 0 && gate.lastThread != thread.number();
    gate.lastThread = thread.number();
    if (processor.hasRunnableThread() || (gate.awaitsCompany && isClosed(gate))) {
      return switches.throttle();
    }
    return followsAnother ? Math.min(switches.throttle(), waits.throttle()) : 0;
  }

  @Override
  public Pause pause(Site site) {
    Gate gate = gates.get(site.number);
    if (!isClosed(gate)) {
      gate.opensNanos = queue.nowNanos() + SHORT_PAUSE_NANOS;
      gate.awaitsCompany = !processor.hasRunnableThread();
      waits.spend(gate.awaitsCompany ? SHORT_PAUSE_NANOS : 0);
    }
    return new Pause(gate.opensNanos - queue.nowNanos(), !gate.awaitsCompany);
  }

  private boolean isClosed(Gate gate) {
    return gate.opensNanos > queue.nowNanos();
  }
}
