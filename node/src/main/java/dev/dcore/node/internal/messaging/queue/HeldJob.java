package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.Job;
import dev.dcore.node.JobOptions;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.store.MachineSteps;
import dev.dcore.node.internal.store.OptimisticTransaction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Implements the public [Job] handle: a [TakenJob] together with its queue.
public final class HeldJob<T> extends Job<T> {
  /// The job whose handler runs on this thread.
  static final ThreadLocal<@Nullable HeldJob<?>> CURRENT = new ThreadLocal<>();

  private final StoredQueue<T> queue;
  private final TakenJob job;
  private final UnaryOperator<MachineSteps.Commit> aroundCommit;

  /// The last call that returns the job to its queue.
  private volatile @Nullable CompletableFuture<Boolean> lastReturn;

  HeldJob(StoredQueue<T> queue, TakenJob job, UnaryOperator<MachineSteps.Commit> aroundCommit) {
    this.queue = queue;
    this.job = job;
    this.aroundCommit = aroundCommit;
  }

  @Override
  public long number() {
    return job.receipt().job();
  }

  @Override
  public String id() {
    return job.id();
  }

  @Override
  public String key() {
    return job.key();
  }

  @Override
  public int attempt() {
    return job.attempt();
  }

  @Override
  public int attempts() {
    return job.attempts();
  }

  @Override
  public String receipt() {
    return job.receipt().toString();
  }

  @Override
  public long fencingToken() {
    // The token derives from the log entry that assigned the job to this worker.
    return job.receipt().taken();
  }

  @Override
  public byte[] bytes() {
    return job.body().clone();
  }

  @Override
  public T body() throws IOException {
    return queue.decode(job.body());
  }

  @Override
  public CompletableFuture<Boolean> ack() {
    return queue.ack(receipt());
  }

  @Override
  public void ackIn(TextTransaction transaction) {
    // Only continueIn() adds an immediate release to a transaction. If that command is present, the
    // job has already been replaced by a successor, so there is nothing to acknowledge.
    byte[] encodedRelease = QueueMessages.COMMANDS.encode(immediateReleaseCommand());
    if (!OptimisticTransaction.stepsOf(transaction).contains(QueueMachine.NAME, encodedRelease)) {
      endIn(transaction, job.receipt().ack());
    }
  }

  /// Replaces this job with a successor that has the same ID. The transaction first releases the
  /// job, which fails unless this worker holds it. It then deletes the job instead of acknowledging
  /// it, because only a deletion frees the ID for reuse. A job with a key is replaced by the put
  /// itself, because a deletion would let the key's next job overtake the successor.
  @Override
  public void continueIn(TextTransaction transaction, T successor, Duration delay)
      throws GroupFailed {
    JobOptions options = new JobOptions(id(), delay, attempts(), key());
    var put = queue.putCommand(queue.encodeSuccessor(job.body(), successor), options, number());
    var delete = new QueueCommand.Delete(queue.name, number());
    endIn(transaction, immediateReleaseCommand());
    for (QueueCommand step : key().isEmpty() ? List.of(delete, put) : List.of(put)) {
      OptimisticTransaction.stepsOf(transaction)
          .add(QueueMachine.NAME, QueueMessages.COMMANDS.encode(step));
    }
  }

  private QueueCommand immediateReleaseCommand() {
    return job.receipt().release(Duration.ZERO, null);
  }

  /// Adds `command`, which ends this attempt, to the transaction. The transaction commits only if
  /// the command changes exactly one job, which proves that this worker still holds the job.
  private void endIn(TextTransaction transaction, QueueCommand command) {
    MachineSteps steps = OptimisticTransaction.stepsOf(transaction);
    steps.require(
        QueueMachine.NAME,
        QueueMessages.COMMANDS.encode(command),
        QueueMessages.ANSWERS.encode(new QueueAnswer.Changed(1)));
    // Track the commit, so that the worker does not mistake the ended attempt for a lost job and
    // interrupt the handler.
    steps.aroundCommit(
        commit ->
            () -> queue.queues.attempts.end(job.receipt(), commit, KvAnswer.Decided::succeeded));
    steps.aroundCommit(aroundCommit);
  }

  @Override
  public CompletableFuture<Boolean> release(Duration delay) {
    return tracked(queue.release(receipt(), delay));
  }

  @Override
  public CompletableFuture<Boolean> release(Duration delay, String failure) {
    return tracked(queue.release(receipt(), delay, failure));
  }

  @Override
  public CompletableFuture<Boolean> giveBack() {
    return giveBack(Duration.ZERO);
  }

  @Override
  public CompletableFuture<Boolean> giveBack(Duration delay) {
    return tracked(queue.giveBack(receipt(), delay));
  }

  private CompletableFuture<Boolean> tracked(CompletableFuture<Boolean> call) {
    lastReturn = call;
    return call.copy();
  }

  /// Throws if the handler failed to release the job or give it back. Its worker would otherwise
  /// acknowledge a job that has not run.
  void awaitReturn() throws DcoreException, InterruptedException {
    CompletableFuture<Boolean> call = lastReturn;
    if (call != null) {
      boolean _ = Dcore.await(call);
    }
  }

  @Override
  public CompletableFuture<Boolean> extend(Duration time) {
    return queue.extend(receipt(), time);
  }

  /// Whether a job with this ID would be skipped as a duplicate of this one.
  boolean hasSameId(String queueName, String id) {
    return !id.isEmpty() && id.equals(id()) && queueName.equals(queue.name);
  }

  @Override
  public String toString() {
    return job.toString();
  }
}
