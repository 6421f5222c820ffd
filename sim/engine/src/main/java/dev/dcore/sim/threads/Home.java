package dev.dcore.sim.threads;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The simulated process to which a thread belongs. It supplies the thread's clocks, randomness,
/// scheduling and output.
///
/// All methods are called on the [Carrier], the real thread that runs the simulated threads one at
/// a time. In one *step*, a simulated thread runs until it blocks or is preempted.
public interface Home {
  /// The number of processors that every process sees.
  int PROCESSORS = 2;

  /// Returns the name of the process's machine, or `main` for the test program itself.
  String name();

  long nanoTime();

  Instant now();

  long nextRandom();

  /// Called when the thread becomes runnable. The process must later pass the thread to
  /// [Carrier#step].
  ///
  /// @param yielded whether the thread has yielded, because it is polling or has requested a
  ///   [delay][SimThread#takeDelay]. If so, the process must delay its next step
  void ready(SimThread thread, boolean yielded);

  /// Decides whether to preempt the current thread, which has reached a place in the code where
  /// that is possible.
  ///
  /// @param site the id of that place
  /// @param line returns the source location, such as `Stock.java:41`, or an empty string if
  ///   preemption is not allowed there. It is expensive to call
  /// @return how long to suspend the thread, or 0 to let it continue
  long preemptionNanos(int site, Supplier<String> line);

  /// Called before the current thread accesses the plain field with this id. Returns whether the
  /// access is a preemption point.
  boolean preemptsAtField(int field);

  /// Like [#preemptionNanos], before the user's own code reads the wall clock.
  long clockTickNanos(int site, Supplier<String> line);

  OpenDescriptors descriptors();

  /// Draws how many more workers the process's common pool has than [#PROCESSORS] would give it.
  int extraPoolWorkers();

  /// Called before the current thread begins a wait that may end spuriously, so that the process
  /// can inject a spurious wake-up.
  ///
  /// @param site the id of the place in the code where the thread waits
  /// @param line returns the source location of the wait, or an empty string if a wake-up is not
  ///   allowed there
  /// @param wake wakes the thread if it is still waiting at the given source location. It must be
  ///   called between steps
  void beforeWait(int site, Supplier<String> line, Predicate<String> wake);

  /// Cancels the scheduled resumption of a preempted thread, because the caller is about to run
  /// that thread itself.
  void withdraw(SimThread thread);

  /// Called when the current thread blocks while it is pinned, that is, while a native frame keeps
  /// it from releasing its real thread. The step counts as ended, although [Carrier#step] has not
  /// returned. See [Relief].
  void onPinned();

  /// Runs the action between two steps, when the delay has passed on this process's clock.
  Future<?> schedule(long delayNanos, Runnable action);

  /// Called when a thread throws an `AssertionError`, or dies of an uncaught exception.
  void failed(Throwable thrown);

  /// Writes text to the process's standard output, or to its standard error if `error` is true.
  void print(String text, boolean error);

  /// Called when the current thread writes bytes to a socket or a file.
  ///
  /// @param verb the word that describes the action in reports, such as `sends`
  void emitted(String verb, byte[] bytes, int offset, int length);

  /// Calls [#emitted] on the process of the calling thread, if it has one.
  static void onEmitted(String verb, byte[] bytes, int offset, int length) {
    Carrier carrier = Carrier.current();
    if (carrier != null && carrier.where().isInProcess() && !carrier.isOver()) {
      carrier.home().emitted(verb, bytes, offset, length);
    }
  }

  /// Returns the process's own JVM state. Returns null for a plain `main` and the nodes of a
  /// `LocalCluster`, which share their static state with the test.
  @Nullable OwnJvm jvm();

  /// Like [#jvm], but null for any test, since a test shares classes with its `LocalCluster`.
  @Nullable OwnJvm machineJvm();

  /// The objects that the test shares with its processes.
  List<Object> sharedObjects();

  /// Called when a thread tries to reach something outside the simulation. By default this fails
  /// the run. If the test tolerates such attempts, this method returns, and the caller throws the
  /// exception that a real machine would.
  ///
  /// @param what a description of the attempt, such as `looks up the host db`
  /// @param advice the text that follows `what` in the failure message
  void onOutsideCall(String what, String advice);

  /// Warns the user of something that could keep this run from finding a bug.
  void warn(String message);

  /// Whether this run preempts threads within static initializers.
  boolean preemptsInitializers();
}
