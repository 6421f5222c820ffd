package dev.dcore.sim.check.model;

import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.Effort;
import dev.dcore.sim.check.SearchProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// One breadth-first search of a protocol's states, under one set of [Assumptions]. All threads
/// finish a level before the next begins, so the first violation has a shortest counterexample.
final class Exploration {
  /// Minimum size of a level that is explored in parallel. Smaller levels use one thread, so that a
  /// small search always finds the same counterexample.
  private static final int PARALLEL_STATES_MIN = 20_000;

  /// A thread reports its counts and checks the memory after this many states.
  private static final int BATCH_STATES = 64;

  private final Rules rules;
  private final Bounds bounds;
  private final Effort effort;
  private final Visited visited = new Visited();
  private final LongAdder transitions = new LongAdder();
  private final LongAdder explored = new LongAdder();

  /// The address in [Visited] of a state that violates an `eventually` property or has a failing
  /// step.
  private final AtomicLong failingAddress = new AtomicLong(Visited.NONE);

  private volatile boolean stopped;
  private volatile boolean memoryFull;

  /// The current level of the search. Written by one thread, between levels.
  private final AtomicInteger depth = new AtomicInteger();

  Exploration(Rules rules, Bounds bounds, Effort effort) {
    this.rules = rules;
    this.bounds = bounds;
    this.effort = effort;
  }

  Rules rules() {
    return rules;
  }

  SearchProgress progress(Duration elapsed) {
    long done = explored.sum();
    long states = visited.states();
    return new SearchProgress(
        states,
        transitions.sum(),
        states - done,
        depth.get(),
        rules.nodes.count(),
        sizeBytes(),
        elapsed);
  }

  private long sizeBytes() {
    return visited.sizeBytes() + rules.sizeBytes();
  }

  /// Searches until it finds a violation, has visited all states, or reaches the memory limit.
  ///
  /// @throws Refuted if one of the assumptions that reduce the state space proves false
  CheckResult.Verdict run(ExecutorService threads) throws InterruptedException, ExecutionException {
    // Add the initial states. Each is reached by a sequence of steps that starts all nodes.
    for (List<Edge> startup : rules.startupSequences()) {
      Edge last = startup.getLast();
      Failure failure = rules.violation(last);
      if (failure != null) {
        return Counterexample.of(rules, startup, failure);
      }
      boolean _ =
          visited.add(
              rules.symmetry.canonical(last.next()), Visited.NONE, Rules.NO_GROUP, new Packed());
    }
    for (List<Visited.Slice> level = visited.nextLevel();
        !level.isEmpty();
        level = visited.nextLevel()) {
      explore(new ConcurrentLinkedQueue<>(level), threads);
      if (failingAddress.get() != Visited.NONE) {
        return Counterexample.fromPath(rules, visited.path(failingAddress.get()));
      } else if (memoryFull) {
        return new CheckResult.Verdict.CutShort(Search.MEMORY_FULL);
      }
      // The search discards a message once its receiver would ignore it. Check that this was safe,
      // which means that the receiver would not have acted on it in a later state.
      rules.stale.verify();
      if (visited.states() > explored.sum()) {
        depth.incrementAndGet();
      }
    }
    return new CheckResult.Verdict.Exhausted();
  }

  private void explore(Queue<Visited.Slice> level, ExecutorService threads)
      throws InterruptedException, ExecutionException {
    int count = visited.states() - explored.sum() < PARALLEL_STATES_MIN ? 1 : effort.threads();
    List<Worker> workers = Stream.generate(() -> new Worker(level)).limit(count).toList();
    for (Future<Boolean> worker : threads.invokeAll(workers)) {
      boolean _ = worker.get();
    }
  }

  private final class Worker implements Callable<Boolean>, Visited.Reader {
    private final Queue<Visited.Slice> level;
    private final List<Edge> edges = new ArrayList<>();
    private final Packed buffer = new Packed();
    private int states;
    private long steps;

    Worker(Queue<Visited.Slice> level) {
      this.level = level;
    }

    @Override
    public Boolean call() {
      try {
        for (Visited.Slice slice = level.poll(); slice != null && !stopped; slice = level.poll()) {
          slice.forEach(this);
        }
        report();
        return true;
      } catch (RuntimeException | Error e) {
        stopped = true;
        throw e;
      }
    }

    @Override
    public boolean read(long address, int[] state, int group) {
      if (!expand(address, state, group)) {
        failingAddress.compareAndSet(Visited.NONE, address);
        stopped = true;
      }
      if (++states == BATCH_STATES) {
        report();
      }
      return !stopped;
    }

    /// Adds a state's successors to the visited set. Returns false on a violation.
    private boolean expand(long address, int[] state, int group) {
      // If a run can end in this state, the `eventually` properties (the goals) must hold in it.
      if (rules.finalSteps(state) != null
          && rules.symmetry.judgeGoals(rules.layout.view(state)) != null) {
        return false;
      }
      edges.clear();
      if (depth.get() < bounds.depth()) {
        rules.successors(state, group, edges);
      }
      steps += edges.size();
      for (Edge edge : edges) {
        if (edge.failure() != null) {
          return false;
        }
        // If the step commutes with the steps of other nodes, store its node's symmetry group (the
        // set of interchangeable nodes) with the new state. Partial-order reduction uses the group
        // to skip equivalent orders of steps.
        int lastGroup = edge.commutes() ? rules.symmetry.group(edge.node()) : Rules.NO_GROUP;
        if (visited.add(rules.symmetry.canonical(edge.next()), address, lastGroup, buffer)
            && rules.violation(edge) != null) {
          return false;
        }
      }
      return true;
    }

    private void report() {
      explored.add(states);
      transitions.add(steps);
      states = 0;
      steps = 0;
      if (Thread.currentThread().isInterrupted()) {
        throw new CancellationException();
      }
      if (sizeBytes() > effort.memoryBytes()) {
        memoryFull = true;
        stopped = true;
      }
    }
  }
}
