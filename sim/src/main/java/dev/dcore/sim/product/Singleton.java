package dev.dcore.sim.product;

import static dev.dcore.sim.product.Workload.check;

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
import java.util.Set;
import java.util.TreeSet;

/// An application on one node, which saves its progress and sometimes fails. It has one run at a
/// time, with rising tokens. Each run begins with the last state that was saved, and in the end one
/// runs and saves.
final class Singleton implements Workload {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final Course course;
  private final Turns runs;

  /// The state is an index into this list.
  private final List<Write> saves = new ArrayList<>();

  /// The numbers of the lives in which a run has its thread.
  private final Set<Integer> working = new TreeSet<>();

  private long savedNanos;

  Singleton(Course course) {
    this.course = course;
    this.runs = new Turns(course, "the application", Turns.Guard.ASKS, LinearizableStore.LEASE);
  }

  @Override
  public ApplicationSpec spec(String name) {
    return ApplicationSpec.of(name).onOneNode();
  }

  @Override
  public ApplicationRun start(Load load) {
    ApplicationContext context = load.context;
    check(!working.contains(load.life.number), "%s starts a run beside the last", load.life);
    Turns.Turn turn = runs.beginOrResume(load.life, context.fencingToken());
    if (context.held() && !runs.isExcused(load.life)) {
      checkState(load.life, context.state());
    }
    context.thread(
        () -> {
          working.add(load.life.number);
          try {
            while (!load.sometimes(0.03)) {
              turn.work(PERIOD, context::held);
              save(load);
              Thread.sleep(load.millis(100, 500));
            }
          } finally {
            working.remove(load.life.number);
          }
          throw new IOException("the run fails on purpose");
        });
    return () -> {};
  }

  private void checkState(Life life, byte[] state) {
    int index = state.length == 0 ? -1 : ByteBuffer.wrap(state).getInt();
    if (index >= 0) {
      saves.get(index).see();
    }
    for (Write later : saves.subList(index + 1, saves.size())) {
      check(!later.isDurable(course), "the application starts on %s without %s", life, later);
    }
  }

  private void save(Load load) throws InterruptedException {
    byte[] state = ByteBuffer.allocate(Integer.BYTES).putInt(saves.size()).array();
    Write write = new Write("state " + saves.size() + " of " + load.life);
    saves.add(write);
    try {
      var _ =
          write.make(
              () -> {
                load.context.save(state);
                return state;
              });
      savedNanos = Simulated.nanos();
      course.count("save an application's state", 1);
    } catch (DcoreException | IllegalStateException _) {
      // The store does not answer, or this run is over.
    }
  }

  @Override
  public String pending(List<Life> lives) {
    boolean saving = Simulated.nanos() - savedNanos < 2 * PERIOD.toNanos();
    return saving ? "" : "no node runs the application and saves its state";
  }
}
