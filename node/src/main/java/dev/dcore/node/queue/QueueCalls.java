package dev.dcore.node.queue;

import static java.util.stream.Collectors.toMap;

import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueAnswer.Failures.Failure;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.kernel.queue.QueueQuestion;
import dev.dcore.node.store.MachineCalls;
import dev.dcore.node.store.StorePort;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A typed client of [QueueMachine], the replicated state machine that holds the job queues.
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

  /// Makes a user's write; see [StorePort#write].
  <T> CompletableFuture<T> write(Function<QueueCalls, CompletableFuture<T>> commands) {
    return machine.store().write(port -> commands.apply(new QueueCalls(machine.through(port))));
  }

  /// Submits a command, and returns the number of jobs that it changed.
  public CompletableFuture<Integer> change(QueueCommand command) {
    return machine.submit(command, QueueAnswer.Changed.class).thenApply(QueueAnswer.Changed::jobs);
  }

  public CompletableFuture<QueueAnswer.Jobs> list(
      String queue, boolean dead, byte[] after, int limit) {
    return machine.askLeader(
        new QueueQuestion.Jobs(queue, dead, after, limit), QueueAnswer.Jobs.class);
  }

  /// Returns the last failures of up to 1,000 jobs, by job number.
  CompletableFuture<Map<Long, String>> failures(String queue, List<Long> jobs) {
    if (jobs.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    return machine
        .askLeader(new QueueQuestion.Failures(queue, jobs), QueueAnswer.Failures.class)
        .thenApply(found -> found.failures().stream().collect(toMap(Failure::job, Failure::text)));
  }
}
