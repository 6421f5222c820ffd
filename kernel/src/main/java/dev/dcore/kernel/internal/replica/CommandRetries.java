package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.replica.GroupCallers.Caller;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.store.Applied;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Keeps retries of commands out of a leader's log. Clients retry when the leader is slow, so
/// logging the duplicates would make the backlog worse. A retry instead waits for the original
/// entry, or gets the result that is stored in the client's session. A command with sequence number
/// 0 has no session, and is not deduplicated.
///
/// This is only an optimization. A command is still logged twice if its first entry is from an
/// earlier term and not yet applied, or if it has no stored result. The state machine then detects
/// the duplicate.
///
/// Invariant: a command is tracked only until its proposal is answered, which happens at the latest
/// when the leader's term ends. Only the most recent call for a command waits for the result.
final class CommandRetries {
  /// The reply to an earlier call when a retry takes its place. If the client is still waiting for
  /// the earlier call, this reply makes it retry once more.
  private static final GroupAnswer SUPERSEDED =
      new GroupAnswer.Replied(new ClientReply.Indeterminate("the command was sent again"));

  /// Identifies a command. It inlines the fields of the [dev.dcore.kernel.store.SessionId], which
  /// saves a cache miss at commit time.
  private record Key(long opened, long nonce, long sequence) {
    Key(Operation.Execute command) {
      this(command.session().opened(), command.session().nonce(), command.sequence());
    }
  }

  private final ReplicatedState state;
  private final Map<Key, Consumer<GroupAnswer>> inFlight = new LinkedHashMap<>();

  CommandRetries(ReplicatedState state) {
    this.state = state;
  }

  /// Starts tracking an operation that is about to be proposed, after [#absorb] has returned false.
  ///
  /// @return a wrapper to attach to the proposal in place of `caller`. It forwards the result to
  ///   the most recent retry
  Caller track(Operation operation, Caller caller) {
    if (!(operation instanceof Operation.Execute command) || command.sequence() == 0) {
      return caller;
    }
    Key key = new Key(command);
    inFlight.put(key, caller.answer());
    return Caller.writer(
        answer ->
            Invariant.present(inFlight.remove(key), "the proposal has no waiting caller")
                .accept(answer));
  }

  /// Deduplicates a retry: attaches its caller to the entry in flight, or replays the stored
  /// result.
  ///
  /// @return false if the operation must be proposed
  boolean absorb(Operation operation, Caller caller) {
    if (!(operation instanceof Operation.Execute command) || command.sequence() == 0) {
      return false;
    }
    Consumer<GroupAnswer> earlier = inFlight.replace(new Key(command), caller.answer());
    if (earlier != null) {
      earlier.accept(SUPERSEDED);
      return true;
    }
    Applied storedResult = state.executed(command);
    if (storedResult != null) {
      caller.answer(new ClientReply.Written(storedResult));
    }
    return storedResult != null;
  }
}
