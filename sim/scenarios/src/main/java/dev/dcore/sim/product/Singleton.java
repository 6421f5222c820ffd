package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Checks a singleton application: one that runs on a single node at a time. It saves its progress,
/// and sometimes fails on purpose. A *run* is one execution of the application. Runs must not
/// overlap, their fencing tokens must increase, and each must start from the last saved state.
/// After the faults, some run must save again.
final class Singleton implements FeatureWorkload {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final RunState runState;
  private final ExclusionChecker exclusion;

  /// All attempted saves. The saved state is an index into this list.
  private final List<Write> saves = new ArrayList<>();

  /// The node processes in which the application's thread is running. Each is identified by its
  /// incarnation number, which changes when the node restarts.
  private final Set<Integer> activeIncarnations = new TreeSet<>();

  private long savedNanos;

  Singleton(RunState runState) {
    this.runState = runState;
    this.exclusion =
        new ExclusionChecker(
            runState, "the application", ExclusionChecker.Guard.POLLS, LinearizableStore.LEASE);
  }

  @Override
  public ApplicationSpec spec(String name) {
    return ApplicationSpec.of(name).onOneNode();
  }

  @Override
  public ApplicationRun start(Load load) {
    ApplicationContext context = load.context;
    check(
        !activeIncarnations.contains(load.incarnation.number),
        "%s starts a run while its previous run is active",
        load.incarnation);
    ExclusionChecker.Tenure tenure =
        exclusion.beginOrResume(load.incarnation, context.fencingToken());
    if (context.held() && !exclusion.isExcused(load.incarnation)) {
      checkState(load.incarnation, context.state());
    }
    context.thread(
        () -> {
          activeIncarnations.add(load.incarnation.number);
          try {
            while (!load.sometimes(0.03)) {
              tenure.work(PERIOD, context::held);
              save(load);
              Thread.sleep(load.millis(100, 500));
            }
          } finally {
            activeIncarnations.remove(load.incarnation.number);
          }
          throw new IOException("the run fails on purpose");
        });
    return () -> {};
  }

  /// Checks that a new run has not missed any durable save. An empty state means that it sees no
  /// save at all.
  private void checkState(Incarnation incarnation, byte[] state) {
    int index = state.length == 0 ? -1 : ByteBuffer.wrap(state).getInt();
    if (index >= 0) {
      saves.get(index).markObserved();
    }
    for (Write newerSave : saves.subList(index + 1, saves.size())) {
      check(
          !newerSave.isDurable(runState),
          "the application starts on %s without %s",
          incarnation,
          newerSave);
    }
  }

  private void save(Load load) throws InterruptedException {
    byte[] state = ByteBuffer.allocate(Integer.BYTES).putInt(saves.size()).array();
    Write write = new Write("state " + saves.size() + " of " + load.incarnation);
    saves.add(write);
    try {
      var _ =
          write.perform(
              () -> {
                load.context.save(state);
                return state;
              });
      savedNanos = Simulated.nanos();
      runState.count("save an application's state", 1);
    } catch (DcoreException | IllegalStateException _) {
      // Expected: the store is unavailable, or this run of the application has ended.
    }
  }

  /// Called after the faults have ended. Returns a message as long as the application has not
  /// resumed saving.
  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations) {
    boolean saving = Simulated.nanos() - savedNanos < 2 * PERIOD.toNanos();
    return saving
        ? Optional.empty()
        : Optional.of("no node runs the application and saves its state");
  }
}
