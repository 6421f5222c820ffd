package dev.dcore.vertx;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Orders the asynchronous calls on Vert.x maps. A call runs after all earlier writes to its key,
/// and `clear` counts as a write to every key of its map. Thread-safe.
final class CallOrder {
  /// One call on a map.
  ///
  /// @param key the key that the call accesses, or null for `clear`
  private record Call(@Nullable ByteBuffer key, boolean writes, Runnable task) {}

  /// The unfinished calls of one map.
  private static final class MapState {
    /// The calls that are blocked by a `clear`. The head of the queue is the `clear` itself, which
    /// stays there until it has finished.
    final Queue<Call> blockedByClear = new ArrayDeque<>();

    /// For each key that is being written, the calls that wait for that write.
    final Map<ByteBuffer, Queue<Call>> waitingByKey = new HashMap<>();

    /// The number of calls that have started or are waiting in `waitingByKey`, and have not
    /// finished. A `clear` starts only when this is zero.
    int admitted;
  }

  private final Executor executor;

  /// Maps each map's key prefix to its unfinished calls. Guarded by this.
  private final Map<ByteBuffer, MapState> states = new HashMap<>();

  CallOrder(Executor executor) {
    this.executor = executor;
  }

  /// Runs a task once the calls that must precede it have finished.
  ///
  /// @param map the key prefix that identifies the map
  /// @param key the key that the call accesses, or null for `clear`
  /// @param writes whether the call is a write, in which case later calls on the same key wait for
  ///   it
  synchronized void add(byte[] map, byte @Nullable [] key, boolean writes, Runnable task) {
    ByteBuffer id = ByteBuffer.wrap(map);
    MapState state = states.computeIfAbsent(id, _ -> new MapState());
    state.blockedByClear.add(new Call(key == null ? null : ByteBuffer.wrap(key), writes, task));
    admit(id, state);
  }

  /// Takes calls from `blockedByClear` up to the next `clear`. Each one either starts, or waits
  /// behind the running write to its key. The `clear` itself starts once all earlier calls have
  /// finished.
  private void admit(ByteBuffer id, MapState state) {
    for (Call call = state.blockedByClear.peek();
        call != null;
        call = state.blockedByClear.peek()) {
      ByteBuffer key = call.key();
      if (key == null) {
        if (state.admitted == 0) {
          state.admitted++;
          start(id, state, call);
        }
        return;
      }
      state.blockedByClear.remove();
      state.admitted++;
      Queue<Call> waiting = state.waitingByKey.get(key);
      if (waiting != null) {
        waiting.add(call);
      } else {
        if (call.writes()) {
          state.waitingByKey.put(key, new ArrayDeque<>(0));
        }
        start(id, state, call);
      }
    }
  }

  private void start(ByteBuffer id, MapState state, Call first) {
    executor.execute(
        () -> {
          for (Call call = first; call != null; call = next(id, state, first)) {
            call.task().run();
          }
        });
  }

  /// Records that the current thread has finished a call, and returns the next call for it to run,
  /// or null.
  ///
  /// @param first the call that this thread began with. If it was a write, the thread also runs all
  ///   calls that have queued up for the same key
  private synchronized @Nullable Call next(ByteBuffer id, MapState state, Call first) {
    state.admitted--;
    if (first.key() == null) {
      state.blockedByClear.remove();
    } else if (first.writes()) {
      Queue<Call> waiting = state.waitingByKey.get(first.key());
      if (waiting != null && !waiting.isEmpty()) {
        return waiting.remove();
      }
      state.waitingByKey.remove(first.key());
    }
    admit(id, state);
    if (state.admitted == 0) {
      states.remove(id);
    }
    return null;
  }
}
