package dev.dcore.sim.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Tests a watch that resumes after every disconnection, while the store is written and compacted.
@Tag("soak")
class ResumedWatchTest {
  private static final long SECOND = 1_000_000_000;
  private static final KvWatch ALL = new KvWatch(KeyRange.ALL, 1);

  @Seeds(40)
  void hearsOfEachChangeOnceAndInOrderOrThatItMissedSome(Run run) {
    Simulation simulation = new Simulation(run.seed(), run.log(), false);
    EventQueue queue = simulation.queue();
    StoreServer server = new StoreServer(queue, 1);
    var troubles = new Connection.Faults(30 * SECOND, SECOND, 0.1, 0.1, 0, 0);
    Connection connection = new Connection(queue, server, troubles, simulation.choices("watcher"));
    List<WatchNotice> happened = new ArrayList<>();
    List<WatchNotice> heard = new ArrayList<>();
    long _ = server.watch(ALL, happened::addAll);
    new ResumedWatch(queue, connection, ALL, heard::addAll).begin();
    Choice choice = run.choices().choice("step");
    while (queue.nowNanos() < 30 * SECOND) {
      queue.runFor(choice.exponential(SECOND / 10));
      switch (choice.below(20)) {
        case 0 -> connection.disconnect();
        case 1, 2 -> connection.cut(choice.between(0, 3 * SECOND));
        case 3 -> server.compact();
        default -> write(server, choice);
      }
    }
    queue.runFor(Connection.LATE_NANOS + 5 * SECOND);
    check(happened, heard);
  }

  private static void write(StoreServer server, Choice choice) {
    List<KvOp> steps = new ArrayList<>();
    for (byte key = 0; key < 4; key++) {
      if (choice.chance(0.5)) {
        steps.add(new KvOp.Put(new byte[] {key}, new byte[] {(byte) choice.below(100)}));
      }
    }
    KvAnswer _ = server.execute(new KvMutation.Txn(List.of(), steps, List.of()));
  }

  /// Checks that the watcher received every change once and in order, except those that a resync
  /// skipped.
  private static void check(List<WatchNotice> happened, List<WatchNotice> heard) {
    List<String> left = new ArrayList<>(happened.stream().map(ResumedWatchTest::text).toList());
    List<Long> revisions = new ArrayList<>(happened.stream().map(WatchNotice::revision).toList());
    for (WatchNotice notice : heard) {
      if (notice instanceof WatchNotice.Resync(long revision)) {
        while (!revisions.isEmpty() && revisions.getFirst() <= revision) {
          revisions.removeFirst();
          left.removeFirst();
        }
      } else {
        assertTrue(!left.isEmpty(), () -> "heard of what did not happen: " + text(notice));
        assertEquals(left.removeFirst(), text(notice));
        revisions.removeFirst();
      }
    }
    assertEquals(List.of(), left);
  }

  private static String text(WatchNotice notice) {
    StringBuilder text = new StringBuilder("revision ").append(notice.revision());
    if (notice instanceof WatchNotice.Events(long _, List<KvEvent> events)) {
      for (KvEvent event : events) {
        text.append(", ").append(event.item().key()[0]).append('=').append(event.item().value()[0]);
      }
    }
    return text.toString();
  }
}
