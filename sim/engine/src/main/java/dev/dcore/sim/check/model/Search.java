package dev.dcore.sim.check.model;

import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.Effort;
import dev.dcore.sim.check.SearchProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// The entry point of the model checker. It runs an [Exploration] of the protocol under test (the
/// [Subject]), with [Assumptions] that reduce the state space. If an assumption proves false, the
/// exploration restarts without it. The caller's thread enforces the time limit and reports
/// progress.
public final class Search {
  static final String MEMORY_FULL = "the memory is full";

  private static final String NO_PROPERTY =
      "dcore: warning: simulate declares no property, so only an exception or an assert can fail"
          + " this check: add always, sometimes, eventually or clients(...).check()";

  private static final Duration REPORT_PERIOD = Duration.ofMillis(200);

  /// A step of the user's code is considered stuck if it lasts for this many progress reports,
  /// which is ten seconds. A step normally takes microseconds.
  private static final int STEP_REPORTS_MAX = 50;

  /// How long to wait for interrupted threads to stop. A thread in an endless loop never stops.
  private static final Duration GRACE = Duration.ofSeconds(2);

  /// A large stack, because fingerprinting is recursive and linked structures can be deep.
  private static final long STACK_BYTES = 16 << 20;

  private final Subject subject;
  private final Bounds bounds;
  private final Effort effort;
  private final int stepReportsMax;
  private final Globals globals;
  private final long beganNanos = System.nanoTime();
  private Assumptions assumptions;
  private volatile Exploration exploration;

  private Search(
      Subject subject, Bounds requestedBounds, Effort requestedEffort, int stepReportsMax) {
    this.stepReportsMax = stepReportsMax;
    this.subject = subject;
    this.bounds = Scope.resolve(requestedBounds, subject.faults);
    long heapBytes = Runtime.getRuntime().maxMemory() / 3 * 2;
    this.effort =
        requestedEffort.withMemoryBytes(Math.min(requestedEffort.memoryBytes(), heapBytes));
    this.globals = globals(subject, bounds);
    this.assumptions =
        new Assumptions(bounds.time() == Bounds.Time.PUNCTUAL, false, List.of(), List.of());
    this.exploration = explore(new Nodes(subject, globals, bounds, assumptions.timed()));
  }

  /// Calls the user's `simulate` method. Like the steps of the search, it runs under [Confinement],
  /// which forbids real clocks, threads and anything else that the model checker does not control.
  ///
  /// @param code the class that declares the method
  public static void declare(Class<?> code, Runnable simulate) {
    Confinement.instrument(code);
    Confinement.run(simulate);
  }

  /// Checks the subject within the given bounds, and blocks until the search ends.
  ///
  /// @throws dev.dcore.sim.check.NotCheckable if the subject does something that the model checker
  ///   does not support
  public static CheckResult run(
      Subject subject, Bounds bounds, Effort effort, Consumer<SearchProgress> progress) {
    return run(subject, bounds, effort, progress, STEP_REPORTS_MAX);
  }

  static CheckResult run(
      Subject subject,
      Bounds bounds,
      Effort effort,
      Consumer<SearchProgress> progress,
      int stepReportsMax) {
    Search search = new Search(subject, bounds, effort, stepReportsMax);
    if (!subject.hasProperty()) {
      System.err.println(NO_PROPERTY);
    }
    return search.supervise(progress);
  }

  /// Collects the global state, including the static fields of the services' classes. A factory
  /// does not reveal its service's class, so each service is instantiated once.
  private static Globals globals(Subject subject, Bounds bounds) {
    List<Object> roots = subject.close();
    roots.forEach(root -> Confinement.instrument(root.getClass()));
    Globals initialGlobals = new Globals(roots, List.of());
    ModelHost host = new ModelHost(new Turn(bounds, false), 0);
    try {
      Confinement.run(() -> host.create(subject.services));
    } catch (RuntimeException | AssertionError _) {
      // The search will hit the same exception, and report it as a failed step.
    }
    initialGlobals.restore(0);
    List<Class<?>> services = host.services().stream().<Class<?>>map(Object::getClass).toList();
    services.forEach(Confinement::instrument);
    return new Globals(roots, services);
  }

  private Exploration explore(Nodes nodes) {
    return new Exploration(new Rules(subject, bounds, effort, assumptions, nodes), bounds, effort);
  }

  private CheckResult supervise(Consumer<SearchProgress> progress) {
    ExecutorService threads =
        Executors.newCachedThreadPool(
            Thread.ofPlatform().name("search-", 1).daemon().stackSize(STACK_BYTES).factory());
    CheckResult.Verdict verdict;
    try {
      verdict = await(threads.submit(() -> search(threads)), progress);
    } finally {
      stop(threads);
      globals.restore(0);
    }
    Rules rules = exploration.rules();
    List<String> reached = new ArrayList<>();
    List<String> unreached = new ArrayList<>();
    for (int i = 0; i < subject.situations.size(); i++) {
      (rules.judge.hasReached(i) ? reached : unreached)
          .add(subject.situations.get(i).description());
    }
    if (verdict instanceof CheckResult.Verdict.Exhausted && subject.linearizable) {
      unreached.addAll(rules.histories.missingAnswers());
    }
    return new CheckResult(
        verdict,
        bounds,
        Scope.describe(bounds, subject, rules.nodes.turn),
        exploration.progress(elapsed()),
        rules.symmetry.groups(),
        List.copyOf(reached),
        List.copyOf(unreached));
  }

  private CheckResult.Verdict await(
      Future<CheckResult.Verdict> search, Consumer<SearchProgress> progress) {
    while (true) {
      Duration remaining = effort.time().minus(elapsed());
      try {
        return search.get(
            (remaining.compareTo(REPORT_PERIOD) < 0 ? remaining : REPORT_PERIOD).toNanos(),
            TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) {
        if (elapsed().compareTo(effort.time()) >= 0) {
          return new CheckResult.Verdict.CutShort("the time is up");
        }
        exploration.rules().nodes.watchdog.poll(stepReportsMax);
        progress.accept(exploration.progress(elapsed()));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return new CheckResult.Verdict.CutShort("it was interrupted");
      } catch (ExecutionException e) {
        return switch (e.getCause() instanceof ExecutionException inner
            ? inner.getCause()
            : e.getCause()) {
          case OutOfMemoryError _ -> new CheckResult.Verdict.CutShort(MEMORY_FULL);
          case RuntimeException thrown -> throw thrown;
          case null, default -> throw new IllegalStateException(e);
        };
      }
    }
  }

  private CheckResult.Verdict search(ExecutorService threads)
      throws InterruptedException, ExecutionException {
    while (true) {
      Refuted refuted;
      try {
        return exploration.run(threads);
      } catch (Refuted e) {
        refuted = e;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof Refuted cause)) {
          throw e;
        }
        refuted = cause;
      }
      assumptions = refuted.correct(assumptions);
      // Reuse the cached steps, unless clocks have just become part of the state.
      Nodes cachedNodes = exploration.rules().nodes;
      boolean valid = cachedNodes.turn.timed == assumptions.timed();
      exploration = explore(valid ? cachedNodes : new Nodes(subject, globals, bounds, true));
    }
  }

  private static void stop(ExecutorService threads) {
    threads.shutdownNow();
    boolean interrupted = Thread.interrupted();
    try {
      boolean _ = threads.awaitTermination(GRACE.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - beganNanos);
  }
}
