package dev.dcore.node;

import dev.dcore.kernel.store.NamedMachines;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Commands and questions to one of the state machines that each store has beside keys and values.
/// Futures fail as those of a [Group].
///
/// @param refusal why a command is not submitted, or empty
/// @param <C> its commands
/// @param <Q> its questions
/// @param <A> its answers
record MachineCalls<C, Q, A>(
    Group group,
    String machine,
    MessageTable.Typed<C> commands,
    MessageTable.Typed<Q> questions,
    MessageTable.Typed<A> answers,
    Function<C, String> refusal) {
  MachineCalls(
      Group group,
      String machine,
      MessageTable.Typed<C> commands,
      MessageTable.Typed<Q> questions,
      MessageTable.Typed<A> answers) {
    this(group, machine, commands, questions, answers, _ -> "");
  }

  /// The same, which refuses commands of one kind while there is a reason.
  ///
  /// @param reason one sentence, or empty
  MachineCalls<C, Q, A> refusing(Class<? extends C> kind, Supplier<String> reason) {
    Function<C, String> refuses = command -> kind.isInstance(command) ? reason.get() : "";
    return new MachineCalls<>(group, machine, commands, questions, answers, refuses);
  }

  <T extends A> CompletableFuture<T> submit(C command, Class<T> type) {
    String reason = refusal.apply(command);
    if (!reason.isEmpty()) {
      return CompletableFuture.failedFuture(new GroupFailed(reason, false));
    }
    return group
        .submit(NamedMachines.request(machine, commands.encode(command)))
        .thenCompose(answer -> read(answer, type));
  }

  <T extends A> CompletableFuture<T> ask(Q question, ReadLevel level, Class<T> type) {
    return group
        .ask(NamedMachines.request(machine, questions.encode(question)), level)
        .thenCompose(answer -> read(answer, type));
  }

  /// Asks the leader, which knows how much time has passed since the last write.
  <T extends A> CompletableFuture<T> askLeader(Q question, Class<T> type) {
    return group
        .askLeader(NamedMachines.request(machine, questions.encode(question)))
        .thenCompose(answer -> read(answer, type));
  }

  private <T extends A> CompletableFuture<T> read(byte[] answer, Class<T> type) {
    try {
      return CompletableFuture.completedFuture(type.cast(answers.decode(answer)));
    } catch (MalformedFrame e) {
      return CompletableFuture.failedFuture(
          new GroupFailed("the answer of the store cannot be read: " + e.reason(), true));
    }
  }
}
