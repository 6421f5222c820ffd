package dev.dcore.io.internal.net;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;

/// Schedules the writes of [OutboundStream]s round-robin on the event loop, so that a stream with
/// megabytes to send does not delay another stream's heartbeat. A *turn* is a callback that writes
/// a bounded amount of one stream's data.
///
/// Invariant: whenever a turn is waiting, a task that will run it is queued on the loop. This holds
/// even if a stream requests its next turn during its current turn.
final class WriteScheduler {
  private final Executor loop;
  private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
  private boolean taskQueued;

  WriteScheduler(Executor loop) {
    this.loop = loop;
  }

  /// Schedules a turn, unless the same callback is already waiting.
  void schedule(Runnable turn) {
    waiting.add(turn);
    if (!taskQueued) {
      taskQueued = true;
      loop.execute(this::runWaitingTurns);
    }
  }

  /// Runs each waiting turn once. Turns requested meanwhile run in a new task, so that the event
  /// loop can do its other work first.
  private void runWaitingTurns() {
    try {
      for (int left = waiting.size(); left > 0; left--) {
        waiting.removeFirst().run();
      }
    } finally {
      taskQueued = !waiting.isEmpty();
      if (taskQueued) {
        loop.execute(this::runWaitingTurns);
      }
    }
  }
}
