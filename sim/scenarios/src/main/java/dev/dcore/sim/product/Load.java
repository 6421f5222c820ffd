package dev.dcore.sim.product;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.Node;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// Generates the load of one [FeatureWorkload] on one node, until that node stops.
///
/// The load consists of *activities*, which are calls that are made repeatedly. This class supplies
/// their randomness, and checks that they fail only in documented ways. Once the faults have ended,
/// there is a *last round*, in which each activity must succeed once more.
final class Load {
  /// How often an idle activity checks whether the last round has begun.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /// For this long after a fault, a call may still time out waiting for the node's event loop.
  private static final Duration STALL_GRACE = Duration.ofSeconds(10);

  /// A single execution of an activity.
  @FunctionalInterface
  interface Round {
    /// Runs the activity once, and returns whether it succeeded.
    boolean run() throws DcoreException, InterruptedException;
  }

  final Incarnation incarnation;
  final ApplicationContext context;

  /// The source of this workload's random choices.
  final Choice random;

  private final RunState runState;

  Load(RunState runState, Incarnation incarnation, ApplicationContext context, Choice random) {
    this.runState = runState;
    this.incarnation = incarnation;
    this.context = context;
    this.random = random;
  }

  Node node() {
    return context.node();
  }

  <T> T oneOf(List<T> options) {
    return options.get(random.below(options.size()));
  }

  Duration millis(int min, int max) {
    return Duration.ofMillis(random.between(min, max));
  }

  /// Returns whether the run is in its main stage, in which faults are injected. Afterwards,
  /// workloads no longer stall or fail on purpose.
  boolean isFaultStage() {
    return runState.stage() == RunState.Stage.FAULTS;
  }

  /// Returns true with this probability during the fault stage, and false afterwards.
  boolean sometimes(double probability) {
    return isFaultStage() && random.chance(probability);
  }

  /// Decides at random whether the caller should simulate very slow work. If so, records that in
  /// the run's state.
  boolean chooseSlowWork() {
    boolean slow = sometimes(runState.slowWorkFraction());
    if (slow) {
      runState.onSlowWork(incarnation);
    }
    return slow;
  }

  /// Repeats an activity on a thread of the application. The activity may fail while faults last,
  /// and must succeed once more in the last round.
  ///
  /// @param activity the activity's name for error messages, as a verb phrase such as `get the
  ///   lock`
  void repeat(String activity, int pauseMillisMax, Round round) {
    incarnation.unfinished.add(activity);
    context.thread(
        () -> {
          while (true) {
            RunState.Stage stage = runState.stage();
            if (stage == RunState.Stage.QUIESCING) {
              Thread.sleep(POLL_INTERVAL);
            } else if (attempt(activity, round) && stage == RunState.Stage.LAST_ROUND) {
              incarnation.unfinished.remove(activity);
              return;
            } else {
              pause(pauseMillisMax);
            }
          }
        });
  }

  /// Sleeps for a random time, but wakes early when the fault stage ends.
  private void pause(int millisMax) throws InterruptedException {
    Duration left = millis(millisMax / 10, millisMax);
    for (; left.compareTo(POLL_INTERVAL) > 0 && isFaultStage(); left = left.minus(POLL_INTERVAL)) {
      Thread.sleep(POLL_INTERVAL);
    }
    Thread.sleep(left.compareTo(POLL_INTERVAL) > 0 ? POLL_INTERVAL : left);
  }

  private boolean attempt(String activity, Round round) throws InterruptedException {
    try {
      boolean done = round.run();
      runState.count(activity, done ? 1 : 0);
      return done;
    } catch (DcoreException | RuntimeException e) {
      checkFailure(activity, e);
      runState.failed(incarnation, activity, e);
      return false;
    }
  }

  /// Checks that a call failed in a documented way. An exception with an error code is always
  /// allowed. An `IllegalStateException` is allowed if the node is stopping. It is also allowed for
  /// a timeout during or shortly after a fault, because [Node#members] throws it if the event loop
  /// does not answer in time.
  ///
  /// @param activity the activity's name; see [#repeat]
  void checkFailure(String activity, Exception failure) {
    boolean stopping = node().phase() == Phase.LEAVING || node().phase() == Phase.DOWN;
    boolean stalled =
        failure.getCause() instanceof TimeoutException
            && runState.isDisturbedSince(Simulated.nanos() - STALL_GRACE.toNanos());
    boolean illegal =
        failure instanceof IllegalStateException && !(failure instanceof Invariant.Violation);
    if (!(failure instanceof DcoreException) && !(illegal && (stopping || stalled))) {
      throw new AssertionError(
          incarnation + " tried to " + activity + ", and got an unexpected " + failure, failure);
    }
  }
}
