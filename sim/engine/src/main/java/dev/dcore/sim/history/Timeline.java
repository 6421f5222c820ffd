package dev.dcore.sim.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// The invocations and returns of a history in time order, as a doubly linked list. Both events of
/// an operation can be removed ("lifted") and restored in constant time, provided that operations
/// are restored in reverse order (Knuth's dancing links).
///
/// An invocation with the same timestamp as a return is ordered before it, so the two operations
/// count as concurrent. Clocks are coarse, and the checker must not assume an order that did not
/// exist.
final class Timeline {
  /// The sentinel after the last event.
  private static final int END = 0;

  // The links of the list, indexed by event. Event 0 is the sentinel. The invocation of operation
  // `i` is event `2 * i + 1`, and its return is event `2 * i + 2`.
  private final int[] next;
  private final int[] previous;
  private final long[] times;

  Timeline(List<? extends Operation<?, ?>> operations) {
    int events = 2 * operations.size();
    next = new int[events + 1];
    previous = new int[events + 1];
    times = new long[events + 1];
    Integer[] order = new Integer[events];
    for (int i = 0; i < operations.size(); i++) {
      times[1 + 2 * i] = operations.get(i).invokedNanos();
      times[2 + 2 * i] = operations.get(i).returnedNanos();
      order[2 * i] = 1 + 2 * i;
      order[2 * i + 1] = 2 + 2 * i;
    }
    Arrays.sort(
        order,
        (a, b) -> {
          int byTime = Long.compare(times[a], times[b]);
          return byTime != 0 ? byTime : Boolean.compare(!isInvocation(a), !isInvocation(b));
        });
    int last = END;
    for (int event : order) {
      link(last, event);
      last = event;
    }
    link(last, END);
  }

  /// Returns the operations that were invoked before the first return, in the order of their
  /// returns. That is the likeliest order of their effects.
  int[] invoked() {
    List<Integer> invoked = new ArrayList<>();
    for (int event = next[END]; isInvocation(event); event = next[event]) {
      invoked.add(event / 2);
    }
    invoked.sort(Comparator.comparingLong(operation -> times[2 + 2 * operation]));
    return invoked.stream().mapToInt(Integer::intValue).toArray();
  }

  private static boolean isInvocation(int event) {
    return (event & 1) == 1;
  }

  void lift(int operation) {
    int invocation = 1 + 2 * operation;
    link(previous[invocation], next[invocation]);
    link(previous[invocation + 1], next[invocation + 1]);
  }

  /// Restores the operation that was lifted last.
  void unlift(int operation) {
    int invocation = 1 + 2 * operation;
    restore(invocation + 1);
    restore(invocation);
  }

  private void restore(int event) {
    next[previous[event]] = event;
    previous[next[event]] = event;
  }

  private void link(int before, int after) {
    next[before] = after;
    previous[after] = before;
  }
}
