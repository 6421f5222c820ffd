package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.node.GroupFailed;
import java.util.concurrent.CompletableFuture;

/// A typed client for one of the store's built-in state machines, such as the one for queues. It
/// encodes requests and decodes answers. Futures fail in the same way as those of the [StorePort].
/// If an answer cannot be decoded, the call fails with `INDETERMINATE`, because the command may
/// have been executed.
///
/// @param <C> the type of the state machine's commands
/// @param <Q> the type of its queries
/// @param <A> the type of its answers
public record MachineCalls<C, Q, A>(
    StorePort store,
    String machine,
    MessageTable.Typed<C> commands,
    MessageTable.Typed<Q> queries,
    MessageTable.Typed<A> answers) {

  public <T extends A> CompletableFuture<T> submit(C command, Class<T> type) {
    return decode(store.submit(machine, commands.encode(command)), type);
  }

  public <T extends A> CompletableFuture<T> ask(Q query, ReadLevel level, Class<T> type) {
    return decode(store.ask(machine, queries.encode(query), level), type);
  }

  /// Sends a query to the leader. Use it if the answer depends on the current time, because only
  /// the leader knows how much time has passed since the last write.
  public <T extends A> CompletableFuture<T> askLeader(Q query, Class<T> type) {
    return decode(store.askLeader(machine, queries.encode(query)), type);
  }

  /// Returns a copy that uses another port, such as the one of [StorePort#write].
  @SuppressWarnings("ReferenceEquality") // Only saves a copy.
  public MachineCalls<C, Q, A> through(StorePort port) {
    return port == store ? this : new MachineCalls<>(port, machine, commands, queries, answers);
  }

  /// Returns a copy that calls the same state machine with another type of command.
  public <D> MachineCalls<D, Q, A> with(MessageTable.Typed<D> otherCommands) {
    return new MachineCalls<>(store, machine, otherCommands, queries, answers);
  }

  private <T extends A> CompletableFuture<T> decode(
      CompletableFuture<byte[]> response, Class<T> type) {
    return response.thenCompose(
        answer -> {
          try {
            return CompletableFuture.completedFuture(type.cast(answers.decode(answer)));
          } catch (MalformedFrame e) {
            String message = "the answer of the store cannot be read: " + e.reason();
            return CompletableFuture.failedFuture(
                new GroupFailed(ErrorCode.INDETERMINATE, message));
          }
        });
  }

  /// Makes the node reject commands of type `kind` if it keeps its keys in an external coordinator
  /// and has no replicated store. On such a node, the commands would reach only its standalone
  /// store, while users would expect all members to see their effects. See
  /// [StoreFeature#unsharedRefusal].
  public void refuseUnlessShared(StoreFeature node, Class<? extends C> kind) {
    if (node.group().isEmpty()) {
      node.port()
          .guard(machine, command -> isA(command, kind) ? node.unsharedRefusal() : Refusal.NONE);
    }
  }

  private boolean isA(byte[] command, Class<? extends C> kind) {
    try {
      return kind.isInstance(commands.decode(command));
    } catch (MalformedFrame _) {
      return false;
    }
  }
}
