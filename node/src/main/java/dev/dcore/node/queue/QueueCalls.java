package dev.dcore.node.queue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCancellation;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.kernel.queue.QueueQuestion;
import dev.dcore.node.store.MachineCalls;
import dev.dcore.node.store.StorePort;
import java.util.concurrent.CompletableFuture;

/// The state machine of queues.
public record QueueCalls(MachineCalls<QueueCommand, QueueQuestion, QueueAnswer> machine) {
  QueueCalls(StorePort store) {
    this(
        new MachineCalls<>(
            store,
            QueueMachine.NAME,
            QueueMessages.COMMANDS,
            QueueMessages.QUESTIONS,
            QueueMessages.ANSWERS));
  }

  /// @return the number of jobs that were changed
  public CompletableFuture<Integer> change(QueueCommand command) {
    return machine.submit(command, QueueAnswer.Changed.class).thenApply(QueueAnswer.Changed::jobs);
  }

  /// As [#change]. It is [unsupported][#isUnsupported] while replicas of release 0.2 remain.
  public CompletableFuture<Integer> cancel(QueueCancellation command) {
    return machine
        .with(QueueMessages.CANCELLATIONS)
        .submit(command, QueueAnswer.Changed.class)
        .thenApply(QueueAnswer.Changed::jobs);
  }

  public CompletableFuture<QueueAnswer.Jobs> list(
      String queue, boolean dead, byte[] after, int limit) {
    return machine.askLeader(
        new QueueQuestion.Jobs(queue, dead, after, limit), QueueAnswer.Jobs.class);
  }

  public static boolean isUnsupported(Throwable failure) {
    return ErrorCode.of(failure) == ErrorCode.UNSUPPORTED;
  }
}
