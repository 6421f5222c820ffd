package dev.dcore.kernel.store;

import java.util.List;

/// Work of a replica beside its state machine and on its own: it knows what only a leader can know,
/// and tells watchers of the commands that were applied here. Nothing of it is in the log or in the
/// state; each replica has its own, which begins empty with its process.
///
/// It hears of each position of the state once, in order. Confined to its node's loop; times are of
/// that node's monotonic clock. By default each method does nothing, or refuses.
public interface Companion {
  /// Value of [#deadlineNanos] when nothing is due.
  long NEVER = Long.MAX_VALUE;

  /// Of a state machine that needs none.
  Companion NONE = new Companion() {};

  /// This node leads from now on, and the state holds all that was committed before.
  default void lead(long nowNanos, StateHistory state) {}

  /// This node does not lead any more.
  default void follow() {}

  /// A position was applied, of whatever kind.
  default void applied(long nowNanos, Applied applied) {}

  /// The state was replaced by that of a later position.
  default void restored(StateHistory state) {}

  /// The time at which [#due] has something next, or [#NEVER].
  default long deadlineNanos() {
    return NEVER;
  }

  /// Commands that the leader proposes by itself now. They may fail: one that is not applied is due
  /// again.
  ///
  /// @param max how many at most
  default List<byte[]> due(long nowNanos, int max) {
    return List.of();
  }

  /// The next logical time after that of the state at which something changes without a command,
  /// such as the end of a delay; or [#NEVER]. Until then an idle leader writes its time into the
  /// log now and then, so that a crash does not take back the time that has passed.
  default long awaitedNanos(StateHistory state) {
    return NEVER;
  }

  /// Answers a question about something that only a leader knows. The client may ask again when no
  /// answer came. This node was still the leader at a moment after the question came.
  ///
  /// @throws UnknownQuery for bytes that are no such question
  default byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    throw new UnknownQuery("this state machine has no companion that could answer");
  }

  /// Begins to collect the events that a watcher asks for.
  ///
  /// @param watch its number, which no other has
  /// @return why not, in one sentence, or empty
  /// @throws UnknownQuery for bytes that do not say what
  default String watch(long watch, byte[] question, StateHistory state) throws UnknownQuery {
    return "this state machine cannot be watched";
  }

  /// Ends a watch, if there is such a one.
  default void endWatch(long watch) {}

  /// Watches for which something waits, those first that wait for the longest.
  default List<Long> ready() {
    return List.of();
  }

  /// Takes what waits for a watch that [#watch] began, or some of it.
  default List<byte[]> take(long watch) {
    return List.of();
  }
}
