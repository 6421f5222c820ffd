package dev.dcore.sim.machines;

import dev.dcore.sim.loading.ReusableLoader;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.PreemptionHooks;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Deals with the threads that `main` has not joined. They continue until all have ended or
/// blocked, and a warning names those that are then still inside the program's code, and the
/// scheduled tasks that have not run.
///
/// A correct program may leave a pool, a watchdog or an endless loop behind. So no timer fires
/// after `main` has returned, the work is bounded, and only an assertion or a deadlock fails the
/// run.
public final class LeftoverThreads {
  /// Enough for a hundred short threads, while an endless one costs milliseconds.
  private static final int TURNS_MAX = 1_000;

  /// Stops a loop even if it has no preemption point.
  private static final int LOOPS_MAX = 100_000;

  private static final int NAMED_MAX = 3;

  private final World world;
  private final Carrier carrier;
  private final Incarnation main;

  /// The threads that `main` has interrupted, as `shutdownNow` does. Their work is not wanted.
  private final Set<SimThread> cancelled = new LinkedHashSet<>();

  private boolean continuing;
  private long lastTurn;
  private boolean allowsPendingTasks;

  /// Whether only daemons outlive a plain `main`, so that a real JVM would have exited.
  private boolean wouldHaveExited;

  LeftoverThreads(World world, Incarnation main) {
    this.world = world;
    this.carrier = world.carrier();
    this.main = main;
  }

  /// Turns off the warning of scheduled tasks, which an ordinary test often leaves on purpose.
  public void allowPendingTasks() {
    allowsPendingTasks = true;
  }

  /// Called by `main` as it returns. The run ends at once if it has machines, which `main` may just
  /// have shut down, or if nothing could preempt an endless loop.
  void onMainReturned(boolean hasMachines) {
    threads().filter(each -> each.thread().isInterrupted()).forEach(cancelled::add);
    boolean isPreemptible =
        world.preemption() != Preemption.NONE
            && (main.jvm != null
                || Thread.currentThread().getContextClassLoader() instanceof ReusableLoader);
    continuing = isPreemptible && !hasMachines && carrier.failure() == null;
    if (continuing) {
      wouldHaveExited = main.jvm == null && threads().allMatch(SimThread::isDaemon);
      carrier.loopsLeft = LOOPS_MAX;
      cancelled.removeIf(LeftoverThreads::isIdleWorker);
      cancelled.forEach(SimThread::freeze);
      main.timers.stop();
      lastTurn = world.turns() + TURNS_MAX;
      world.turnLimit(Long.MAX_VALUE);
    } else {
      carrier.end();
    }
  }

  /// An orderly `shutdown` interrupts a pool's idle workers too, which still run the queued tasks.
  private static boolean isIdleWorker(SimThread thread) {
    StackTraceElement[] stack = thread.stack();
    return stack.length > 0 && Stream.of(stack).noneMatch(Stacks::isUsers);
  }

  /// Whether `main` has returned, and the other threads have had their turns.
  boolean areDone() {
    return continuing && (!main.processor.hasWork() || world.turns() >= lastTurn);
  }

  /// Counts other work of the calling thread as one loop iteration.
  public static void countLoop() {
    Carrier carrier = Carrier.current();
    if (carrier != null) {
      PreemptionHooks.loopIteration(carrier);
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
      String root = rootPackage(program.getName());
      Predicate<String> isOwn = type -> Stacks.isUsers(type) && rootPackage(type).equals(root);
      warnOf(
          threads()
              .filter(each -> !cancelled.contains(each))
              .flatMap(each -> unfinished(each, isOwn).stream()),
          "%s when the run ended, so the rest of its work was not tested: join or interrupt it");
      warnOf(
          carrier.scheduledTasks.stream()
              .filter(_ -> !allowsPendingTasks)
              .filter(
                  task ->
                      isOwn.test(task.caller().getClassName()) && task.isPending().getAsBoolean())
              .map(task -> Stacks.lineOf(task.caller().toStackTraceElement())),
          "the task scheduled at %s had not run when the run ended: wait for it, or cancel it");
    }
  }

  private void warnOf(Stream<String> names, String format) {
    names.distinct().limit(NAMED_MAX).forEach(name -> world.warn(format.formatted(name)));
  }

  /// Whether the failure is a plain assertion, or one that shows its threads, as a deadlock does.
  /// An exception may only mean that `main` has closed what the thread was using.
  private boolean isBug(Carrier.Failure failure) {
    if (wouldHaveExited) {
      return false;
    }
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

  /// Describes a thread that is inside the program's packages, or that the program has created and
  /// that is ready to run. That omits idle workers and the threads of libraries. The text has no
  /// thread number, so that seeds share it.
  private static Optional<String> unfinished(SimThread thread, Predicate<String> isOwn) {
    String name = "the thread \"" + thread.name().replaceAll("\\d+", "N") + '"';
    return Stream.of(thread.stack())
        .filter(frame -> isOwn.test(frame.getClassName()))
        .reduce((_, outer) -> outer)
        .map(frame -> name + " was still at " + Stacks.lineOf(frame))
        .or(
            () ->
                Optional.ofNullable(thread.creator)
                    .filter(_ -> thread.isReady() && !thread.isOfJdk())
                    .filter(creator -> isOwn.test(creator.getClassName()))
                    .map(_ -> name + " was waiting for its turn"));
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
