package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.Retry;
import dev.dcore.node.internal.store.UndoableCommands;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Cleans up after a `Take` that commits after its caller has timed out or disconnected. It claims
/// jobs that no worker receives, so this class returns them to their queue. Otherwise each job
/// would lose an attempt, and stay hidden until its visibility timeout expires. This applies both
/// to the node's own commands and to those that it submits for clients.
record LateTakes(JobPort port, Scheduler scheduler) implements UndoableCommands.Undo {
  private static final Logger LOG = LoggerFactory.getLogger(LateTakes.class);

  @Override
  public boolean appliesTo(byte[] command) {
    return QueueMessages.isTake(command);
  }

  @Override
  public void undo(byte[] command, byte[] result) {
    try {
      var take = (QueueCommand.Take) QueueMessages.COMMANDS.decode(command);
      var taken = (QueueAnswer.Taken) QueueMessages.ANSWERS.decode(result);
      List<TakenJob> jobs = TakenJob.allOf(take.queue(), taken);
      requeue(jobs, Duration.ofNanos(take.nanos()));
    } catch (MalformedFrame e) {
      warn(e);
    }
  }

  /// Returns jobs to their queue. It retries only until the visibility timeout expires, because the
  /// jobs then become available anyway.
  void requeue(List<TakenJob> jobs, Duration visibility) {
    try {
      Retry retry = new Retry(scheduler, LOG::debug, visibility);
      var _ = retry.run(() -> Failures.join(port.giveBack(jobs).thenApply(_ -> true)));
    } catch (DcoreException | InterruptedException e) {
      warn(e);
    }
  }

  private static void warn(Exception e) {
    LOG.warn(
        "Cannot requeue undelivered jobs before their visibility timeout expires: {}",
        e.getMessage());
  }
}
