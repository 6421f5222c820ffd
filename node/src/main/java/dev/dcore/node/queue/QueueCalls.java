package dev.dcore.node.queue;

import static java.util.stream.Collectors.toMap;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.queue.AckAndTake;
import dev.dcore.kernel.queue.JobFailures;
import dev.dcore.kernel.queue.JobFailures.Failure;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCancellation;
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
///
/// @param machine the client for ordinary commands and queries
/// @param takes the client for the command that acknowledges one job and takes the next
public record QueueCalls(
    MachineCalls<QueueCommand, QueueQuestion, QueueAnswer> machine,
    MachineCalls<AckAndTake, QueueQuestion, AckAndTake.Answer> takes) {
  QueueCalls(StorePort store) {
    this(
        new MachineCalls<>(
            store,
            QueueMachine.NAME,
            QueueMessages.COMMANDS,
            QueueMessages.QUESTIONS,
            QueueMessages.ANSWERS),
        new MachineCalls<>(
            store,
            QueueMachine.NAME,
            AckAndTake.COMMANDS,
            QueueMessages.QUESTIONS,
            AckAndTake.ANSWERS));
  }

  /// Makes a user's write; see [StorePort#write].
  <T> CompletableFuture<T> write(Function<QueueCalls, CompletableFuture<T>> commands) {
    return machine
        .store()
        .write(port -> commands.apply(new QueueCalls(machine.through(port), takes)));
  }

  /// Submits a command, and returns the number of jobs that it changed.
  public CompletableFuture<Integer> change(QueueCommand command) {
    return machine.submit(command, QueueAnswer.Changed.class).thenApply(QueueAnswer.Changed::jobs);
  }

  /// Submits a command that gives back a job or clears a queue, and returns the number of jobs that
  /// it changed. The call fails as [unsupported][#isUnsupported] while any replica still runs
  /// release 0.2.
  public CompletableFuture<Integer> cancel(QueueCancellation command) {
    return machine
        .with(QueueMessages.CANCELLATIONS)
        .submit(command, QueueAnswer.Changed.class)
        .thenApply(QueueAnswer.Changed::jobs);
  }

  CompletableFuture<AckAndTake.Answer> take(AckAndTake command) {
    return takes.submit(command, AckAndTake.Answer.class);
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
    return new MachineCalls<>(
            machine.store(),
            QueueMachine.NAME,
            QueueMessages.COMMANDS,
            QueueMessages.QUESTIONS,
            QueueMessages.FAILURES)
        .askLeader(new QueueQuestion.Failures(queue, jobs), JobFailures.class)
        .thenApply(found -> found.failures().stream().collect(toMap(Failure::job, Failure::text)));
  }

  public static boolean isUnsupported(Throwable failure) {
    return ErrorCode.of(failure) == ErrorCode.UNSUPPORTED;
  }
}
