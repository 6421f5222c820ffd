package dev.dcore.sim.machines;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Deals with the threads that `main` has not joined. They continue until all have ended or
/// blocked, and a warning names those that are then still inside the program's code.
///
/// A correct program may leave a pool, a watchdog or an endless loop behind. So no timer fires
/// after `main` has returned, the work is bounded, and only an assertion or a deadlock fails the
/// run.
public final class LeftoverThreads {
  /// Enough for a hundred short threads, while an endless one costs milliseconds.
  private static final int TURNS_MAX = 1_000;

  /// How many calls of [#onLongComputation] are tolerated.
  private static final int COMPUTATIONS_MAX = 10;

  private static final int NAMED_MAX = 3;

  private final World world;
  private final Carrier carrier;
  private final Incarnation main;

  /// The threads that `main` has interrupted, as `shutdownNow` does. Their work is not wanted.
  private final Set<SimThread> cancelled = new LinkedHashSet<>();

  private boolean continuing;
  private long lastTurn;
  private int computations;

  LeftoverThreads(World world, Incarnation main) {
    this.world = world;
    this.carrier = world.carrier();
    this.main = main;
  }

  /// Called by `main` as it returns. The run ends at once if it has machines, which `main` may just
  /// have shut down, or if nothing could preempt an endless loop.
  void onMainReturned(boolean hasMachines) {
    threads().filter(each -> each.thread().isInterrupted()).forEach(cancelled::add);
    boolean isPreemptible =
        world.preemption() != Preemption.NONE
            && (main.jvm != null
                || OwnLoader.covers(Thread.currentThread().getContextClassLoader()));
    continuing = isPreemptible && !hasMachines && carrier.failure() == null;
    if (continuing) {
      cancelled.forEach(SimThread::freeze);
      main.timers.stop();
      lastTurn = carrier.steps() + TURNS_MAX;
      world.turnLimit(Long.MAX_VALUE);
    } else {
      carrier.end();
    }
  }

  /// Whether `main` has returned, and the other threads have had their turns.
  boolean areDone() {
    return continuing && (!main.processor.hasWork() || carrier.steps() >= lastTurn);
  }

  /// Called now and then by a thread that computes. It stops a leftover thread even in a loop that
  /// has no preemption point.
  public static void onLongComputation() {
    Incarnation caller = World.caller();
    LeftoverThreads leftovers = caller == null ? null : caller.world.leftovers();
    if (leftovers != null && leftovers.continuing && ++leftovers.computations > COMPUTATIONS_MAX) {
      leftovers.lastTurn = 0;
      leftovers.carrier.freezeCaller();
    }
  }

  /// Reports what the threads have left undone. Call it after the run has ended.
  ///
  /// @param program any class of the program
  public void report(Class<?> program) {
    Carrier.Failure failure = carrier.failure();
    if (continuing && failure != null && !carrier.isAbandoned() && !isBug(failure)) {
      carrier.dismissFailure();
      world.warn(
          "after main returned, "
              + describe(failure)
              + ": join that thread if this should fail the run");
    }
    // Our own scenarios leave their clients running on purpose.
    if (carrier.failure() == null && !program.getName().startsWith("dev.dcore.")) {
      threads()
          .filter(each -> !cancelled.contains(each))
          .flatMap(each -> unfinished(each, program).stream())
          .distinct()
          .limit(NAMED_MAX)
          .forEach(
              thread ->
                  world.warn(
                      thread
                          + " when the run ended, so the rest of its work was not tested: join or interrupt it"));
    }
  }

  /// Whether the failure is a plain assertion, or one that shows its threads, as a deadlock does.
  /// An exception may only mean that `main` has closed what the thread was using.
  private static boolean isBug(Carrier.Failure failure) {
    return failure.thrown() instanceof AssertionError assertion
        ? assertion.getCause() == null
        : !failure.stacks().isEmpty();
  }

  private static String describe(Carrier.Failure failure) {
    Throwable thrown = failure.thrown();
    return thrown == null || !failure.why().isEmpty()
        ? failure.why()
        : Stacks.line(thrown.getStackTrace()) + " throws " + thrown.getClass().getName();
  }

  /// Describes a thread that has not begun, or is inside the program's packages. That omits idle
  /// workers and the threads of libraries. The text has no thread number, so that seeds share it.
  private static Optional<String> unfinished(SimThread thread, Class<?> program) {
    String name = "the thread \"" + thread.name().replaceAll("\\d+", "N") + '"';
    StackTraceElement[] stack = thread.stack();
    if (stack.length == 0) {
      return thread.isUsers() ? Optional.of(name + " had not begun") : Optional.empty();
    }
    String root = rootPackage(program.getName());
    return Stream.of(stack)
        .filter(frame -> Stacks.isUsers(frame) && rootPackage(frame.getClassName()).equals(root))
        .reduce((_, outer) -> outer)
        .map(frame -> name + " was still at " + Stacks.lineOf(frame));
  }

  /// Returns `com.example` for `com.example.shop.Cart`, and `shop` for `shop.orders.Cart`.
  private static String rootPackage(String type) {
    int end = type.indexOf('.');
    boolean beginsWithDomain = end <= "com".length();
    return type.substring(
        0, Math.max(0, beginsWithDomain ? Math.max(end, type.indexOf('.', end + 1)) : end));
  }

  private Stream<SimThread> threads() {
    return carrier.threads().stream().filter(each -> each.home().equals(main));
  }
}
