package dev.dcore.node.internal.messaging.topics;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.store.MachineCalls;
import dev.dcore.node.internal.store.StorePort;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Sends typed commands and queries to the [TopicMachine], the replicated state machine that stores
/// durable topics.
record TopicCalls(MachineCalls<TopicCommand, TopicQuestion, TopicAnswer> machine) {
  TopicCalls(StorePort store) {
    this(
        new MachineCalls<>(
            store,
            TopicMachine.NAME,
            TopicMessages.COMMANDS,
            TopicMessages.QUESTIONS,
            TopicMessages.ANSWERS));
  }

  /// Makes a user's write; see [StorePort#write].
  <T> CompletableFuture<T> write(Function<TopicCalls, CompletableFuture<T>> commands) {
    return machine.store().write(port -> commands.apply(new TopicCalls(machine.through(port))));
  }

  /// Submits a command. If it needs a newer version of the state machine, upgrades and retries.
  <A extends TopicAnswer> CompletableFuture<A> submit(TopicCommand command, Class<A> type) {
    return machine
        .submit(command, type)
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(failure) == ErrorCode.UNSUPPORTED
                    ? machine
                        .store()
                        .submit(TopicMachine.NAME, TopicMachine.upgrade())
                        .thenCompose(_ -> machine.submit(command, type))
                    : CompletableFuture.failedFuture(failure));
  }

  /// Submits a command that may do its work in several steps, and repeats it until the state
  /// machine reports that no work remains.
  ///
  /// @return whether the command changed anything
  CompletableFuture<Boolean> change(TopicCommand command) {
    return submit(command, TopicAnswer.Changed.class)
        .thenCompose(
            done ->
                done.more()
                    ? change(command).thenApply(_ -> true)
                    : CompletableFuture.completedFuture(done.changed()));
  }

  /// Returns the page of topics that follows the name `after`.
  CompletableFuture<TopicAnswer.Topics> list(String after, ReadLevel level) {
    return machine.ask(new TopicQuestion.Topics(after), level, TopicAnswer.Topics.class);
  }

  /// Returns the number of the first message that was published at or after `time`.
  CompletableFuture<Long> find(String topic, Instant time) {
    TopicQuestion find = new TopicQuestion.Find(topic, Math.max(0, time.toEpochMilli()));
    return machine
        .ask(find, ReadLevel.LINEARIZABLE, TopicAnswer.Found.class)
        .thenApply(TopicAnswer.Found::number);
  }
}
