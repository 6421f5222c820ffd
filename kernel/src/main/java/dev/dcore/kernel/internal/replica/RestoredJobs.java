package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.GrantDelay;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes the commands that a restore applies to release running queue jobs ([QueueMachine]).
/// These are the jobs that workers held when the backup was taken.
///
/// The restore may have undone such a worker's writes. If the worker could still acknowledge its
/// job, the job would count as done although its effects are lost. Releasing the job prevents this,
/// because it invalidates the *receipt* that the worker needs for the acknowledgement. The job
/// stays hidden from other workers for the rest of its visibility timeout.
///
/// The restore itself applies these commands, so the guarantee does not depend on which version the
/// workers or replicas run.
final class RestoredJobs {
  private RestoredJobs() {}

  /// Answers a take with no job if it comes too early for a store whose replicas cannot hold jobs
  /// back yet. Returns null for any other operation.
  ///
  /// @param nowNanos the logical time on the leader's clock
  static @Nullable ClientReply answerIfEarly(
      Operation operation, ReplicatedState state, long nowNanos) {
    if (state.version() >= StoreVersion.JOB_DELAY
        || state.reader().era() == 0
        || !(operation instanceof Operation.Execute execute)) {
      return null;
    }
    var request = NamedMachines.addressee(execute.command());
    try {
      long endNanos =
          request.getKey().equals(QueueMachine.NAME)
                  && QueueMessages.COMMANDS.decode(request.getValue())
                      instanceof QueueCommand.Take take
              ? GrantDelay.endNanos(state.reader(), take.nanos())
              : 0;
      var none = new QueueAnswer.Taken(nowNanos, List.of(), endNanos, false, false);
      return nowNanos < endNanos
          ? new ClientReply.Answered(state.position(), QueueMessages.ANSWERS.encode(none))
          : null;
    } catch (MalformedFrame _) {
      return null; // The state machine refuses the command.
    }
  }

  /// Returns one release command for each job that has a valid receipt.
  static List<byte[]> releases(StateMachine machine, ReplicatedState state) {
    List<byte[]> releases = new ArrayList<>();
    // A state machine that does not support queues has no pages to read.
    boolean more =
        machine.features().stream()
            .anyMatch(feature -> feature.startsWith(QueueMachine.NAME + "/"));
    for (String cursor = ""; more; ) {
      var page =
          (QueueAnswer.Queues)
              ask(state, new QueueQuestion.Queues(cursor, Integer.MAX_VALUE, false));
      for (QueueAnswer.Counts counts : page.queues()) {
        cursor = counts.queue();
        releases.addAll(releases(state, cursor));
      }
      more = page.more();
    }
    return releases;
  }

  /// Returns the release commands for one queue. It checks waiting and dead jobs too, because a
  /// receipt stays valid after the visibility timeout has expired.
  private static List<byte[]> releases(ReplicatedState state, String queue) {
    List<byte[]> releases = new ArrayList<>();
    byte[] cursor = {};
    do {
      var page =
          (QueueAnswer.Jobs)
              ask(state, new QueueQuestion.Jobs(queue, false, cursor, Integer.MAX_VALUE));
      for (QueuedJob job : page.jobs()) {
        // `taken` is the receipt, or 0 if no worker holds the job.
        if (job.taken() != 0) {
          long remainingNanos = Math.max(0, job.dueNanos() - state.nowNanos());
          var release = new QueueCommand.Release(queue, job.number(), job.taken(), remainingNanos);
          releases.add(
              NamedMachines.request(QueueMachine.NAME, QueueMessages.COMMANDS.encode(release)));
        }
      }
      cursor = page.last();
    } while (cursor.length > 0);
    return releases;
  }

  private static QueueAnswer ask(ReplicatedState state, QueueQuestion question) {
    byte[] query =
        NamedMachines.request(QueueMachine.NAME, QueueMessages.QUESTIONS.encode(question));
    try {
      return QueueMessages.ANSWERS.decode(state.query(query));
    } catch (UnknownQuery | MalformedFrame e) {
      throw new IllegalStateException("cannot query the queues of the restored store", e);
    }
  }
}
