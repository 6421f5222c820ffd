package dev.dcore.kernel.internal.protocols.crdt;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Applies updates in the order in which they were requested, even though some must first wait for
/// a quorum.
///
/// Each update joins one or more FIFO queues, called *lanes*: there is a lane for each key and for
/// each caller. Its place in those queues is its *turn*. An update waits only for earlier updates
/// in its own lanes, so an unreachable quorum does not delay unrelated updates.
/// [Limits#PENDING_MAX] bounds the number of waiting updates.
final class UpdateOrder {
  /// The latest unfinished turn of each lane.
  private final Map<Object, Turn> lastTurnByLane = new LinkedHashMap<>();

  private final Deque<Runnable> due = new ArrayDeque<>();
  private final List<Runnable> idleCallbacks = new ArrayList<>();
  private boolean running;

  boolean isIdle() {
    return lastTurnByLane.isEmpty();
  }

  /// Runs the action as soon as no updates are waiting, or immediately if there are none.
  void whenIdle(Runnable action) {
    idleCallbacks.add(action);
    runDue();
  }

  /// Reserves a place for an update at the end of each of its lanes.
  ///
  /// @param lanes one or more objects that identify the lanes. They are compared with `equals`.
  Turn enter(List<?> lanes) {
    Turn turn = new Turn(lanes);
    for (Object lane : lanes) {
      Turn earlier = lastTurnByLane.put(lane, turn);
      if (earlier != null && !earlier.equals(turn)) {
        earlier.successors.add(turn);
        turn.pendingPredecessors++;
      }
    }
    return turn;
  }

  /// Runs the due actions iteratively, because recursion through a long lane would overflow the
  /// stack.
  private void runDue() {
    if (running) {
      return;
    }
    running = true;
    while (!due.isEmpty()) {
      due.removeFirst().run();
    }
    running = false;
    while (isIdle() && !idleCallbacks.isEmpty()) {
      idleCallbacks.removeFirst().run();
    }
  }

  /// One update's place in its lanes.
  final class Turn {
    private final List<?> lanes;
    private final List<Turn> successors = new ArrayList<>();
    // The number of lanes in which an earlier turn has not finished yet.
    private int pendingPredecessors;
    private @Nullable Runnable action;

    private Turn(List<?> lanes) {
      this.lanes = lanes;
    }

    /// Runs the update once all earlier turns in its lanes have finished. For each turn, call
    /// either this method or [#pass], exactly once.
    void take(Runnable update) {
      action = update;
      enqueueIfDue();
      runDue();
    }

    // Gives up this turn without an update, so that later turns can proceed.
    void pass() {
      take(() -> {});
    }

    private void enqueueIfDue() {
      Runnable ready = action;
      if (pendingPredecessors == 0 && ready != null) {
        due.add(ready);
        due.add(this::end);
      }
    }

    private void end() {
      lanes.forEach(lane -> lastTurnByLane.remove(lane, this));
      for (Turn follower : successors) {
        follower.pendingPredecessors--;
        follower.enqueueIfDue();
      }
    }
  }
}
