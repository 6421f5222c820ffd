package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Occupancy;
import java.util.List;

/// The local, unreplicated part of a state machine. It tracks what only a leader can know, such as
/// lease deadlines, and notifies watchers of the commands that this replica has applied. None of
/// its data is in the log or the state: each replica has its own companion, which starts empty with
/// the process.
///
/// The companion is notified of each applied log position once, in order. Confined to the node's
/// loop; times come from the node's monotonic clock. By default, each method does nothing or
/// refuses.
@ExtensionPoint
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public interface Companion {
  /// Value of [#deadlineNanos] when nothing is due.
  long NEVER = Long.MAX_VALUE;

  /// The companion for a state machine that needs none.
  Companion NONE = new Companion() {};

  /// Called when this node has become the leader and the state includes all previously committed
  /// entries.
  default void lead(long nowNanos, StateHistory state) {}

  /// Called when this node is no longer the leader.
  default void follow() {}

  /// Called after each log entry is applied, whether or not it is a command.
  default void applied(long nowNanos, Applied applied) {}

  /// Called after the state is replaced by that of a later position, as when a snapshot is
  /// installed.
  default void restored(StateHistory state) {}

  /// Returns the next time at which [#due] has commands, or [#NEVER].
  default long deadlineNanos() {
    return NEVER;
  }

  /// Returns the commands that the leader should now propose on its own. A proposal may fail, and a
  /// command that is not applied becomes due again.
  ///
  /// @param max the maximum number of commands
  default List<byte[]> due(long nowNanos, int max) {
    return List.of();
  }

  /// Returns when the state will next change through the passage of time alone, such as when a
  /// delay ends, or [#NEVER]. The result is in logical time, which log entries carry, and must be
  /// later than the state's current time.
  ///
  /// While such a change is pending, an idle leader periodically writes the current time to the
  /// log, so that a crash does not lose the elapsed time.
  default long awaitedNanos(StateHistory state) {
    return NEVER;
  }

  /// Answers a query about information that only the leader has. Before this method is called, the
  /// node confirms that it is still the leader. The same query may arrive twice, because the client
  /// retries if it gets no response.
  ///
  /// @throws UnknownQuery if the bytes are not such a query
  default byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    throw new UnknownQuery("this state machine does not support leader queries");
  }

  /// Starts a watch, which collects the events that `question` asks for.
  ///
  /// @param watch the watch's unique id
  /// @return an empty string on success, or an error message if the watch is refused
  /// @throws UnknownQuery if the bytes are not a valid watch request
  default String watch(long watch, byte[] question, StateHistory state) throws UnknownQuery {
    return "this state machine cannot be watched";
  }

  /// Applies a request that modifies an existing watch. Every watch request is passed here first,
  /// and then to [#watch] if this method returns false.
  ///
  /// @return whether the request was such a modification
  /// @throws UnknownQuery if the bytes are not a valid request
  default boolean amend(byte[] question, StateHistory state) throws UnknownQuery {
    return false;
  }

  /// Returns how full the tables of watches are.
  ///
  /// @hidden
  @Internal
  default List<Occupancy> occupancy() {
    return List.of();
  }

  /// Ends a watch, if it exists.
  default void endWatch(long watch) {}

  /// Returns the watches that have pending events, longest waiting first.
  default List<Long> ready() {
    return List.of();
  }

  /// Returns whether a watch has pending events. The default searches [#ready], so override it if
  /// there can be many watches.
  default boolean isReady(long watch) {
    return ready().contains(watch);
  }

  /// Returns the watches that have become [#ready] since the last call. The result may also include
  /// watches that were already ready. The default returns all ready watches on every call, even
  /// those whose clients have stopped reading, so override it if there can be many watches.
  default List<Long> newlyReady() {
    return ready();
  }

  /// Removes and returns some or all of the pending events of a watch that [#watch] started.
  default List<byte[]> take(long watch) {
    return List.of();
  }

  /// Like [#take(long)], but leaves the events that exceed about `bytesMax` of memory.
  ///
  /// @hidden
  @Internal
  default List<byte[]> take(long watch, long bytesMax) {
    return take(watch);
  }

  /// Returns the least `bytesMax` with which a take makes progress, as far as that is known.
  ///
  /// @hidden
  @Internal
  default long nextBytes(long watch) {
    return 0;
  }
}
