package dev.dcore.node.internal.messaging.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.Retry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the sequence of calls made by a worker whose queue has two jobs. The worker is closed
/// while it runs the second job.
@Tag("real-time")
class BusyWorkerTest implements JobPort, Worker.Runner<RuntimeException> {
  private final List<String> calls = new ArrayList<>();
  private final Worker<RuntimeException> worker =
      new Worker<>(
          this,
          "queue",
          Duration.ofDays(1),
          this,
          new Retry(countingThreads(), _ -> calls.add("report"), null));

  /// Stays incomplete until the poll that follows the first acknowledgement.
  private final CompletableFuture<Boolean> firstAck = new CompletableFuture<>();

  private Runnable onPoll = () -> firstAck.complete(true);
  private boolean pollFails;
  private int taken;
  private int threads;

  @Test
  void shortJobsShareOneTimerForTheirLeases() throws Exception {
    var _ = run();

    assertEquals(1, threads);
  }

  @Test
  void theNextJobIsRequestedBeforeTheAcknowledgementIsAnsweredUnlessTheWorkerIsClosed()
      throws Exception {
    assertEquals("take, run 1, ack 1, poll, run 2, ack 2", run());
  }

  @Test
  void aFailedAcknowledgementIsReportedAndRetriedBeforeTheNextJobBegins() throws Exception {
    onPoll = () -> firstAck.completeExceptionally(failure(ErrorCode.INDETERMINATE));

    assertEquals("take, run 1, ack 1, poll, report, ack 1, run 2, ack 2", run());
  }

  @Test
  void aTakeFollowsAFailedPoll() throws Exception {
    pollFails = true;

    assertEquals("take, run 1, ack 1, poll, take, run 2, ack 2", run());
  }

  @Test
  void aWorkerThatIsClosedMeanwhileGivesTheNextJobBack() throws Exception {
    onPoll =
        () -> {
          worker.close();
          firstAck.complete(true);
        };

    assertEquals("take, run 1, ack 1, poll, give back 2", run());
  }

  @Test
  void aWorkerThatARefusedAcknowledgementEndsGivesTheNextJobBack() {
    onPoll = () -> firstAck.completeExceptionally(failure(ErrorCode.INVALID_ARGUMENT));

    assertThrows(DcoreException.class, this::run);

    assertEquals("take, run 1, ack 1, poll, give back 2", String.join(", ", calls));
  }

  private Scheduler countingThreads() {
    return (Scheduler)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Scheduler.class},
            (_, method, arguments) -> {
              if (List.of("start", "upkeep").contains(method.getName())) {
                threads++;
              }
              return method.invoke(Scheduler.SYSTEM, arguments);
            });
  }

  private String run() throws DcoreException, InterruptedException {
    worker.run(null);
    return String.join(", ", calls);
  }

  private static DcoreException failure(ErrorCode code) {
    return new DcoreException(code, "it fails on purpose");
  }

  private List<TakenJob> nextJob() {
    return List.of(new TakenJob(new Receipt("queue", ++taken, 9), "", "", 1, 5, new byte[0]));
  }

  @Override
  public Worker.Outcome run(TakenJob job) {
    calls.add("run " + job.receipt().job());
    if (job.receipt().job() == 2) {
      worker.close();
    }
    return Worker.Outcome.DONE;
  }

  @Override
  public boolean stop(TakenJob job, String why) {
    return false;
  }

  @Override
  public List<TakenJob> take(String queue, int max, Duration visibility, Duration wait) {
    calls.add("take");
    return nextJob();
  }

  @Override
  public Polled ackAndPoll(QueueCommand.Ack ack, Duration visibility) {
    CompletableFuture<Boolean> acked = submit(ack);
    calls.add("poll");
    onPoll.run();
    return new Polled(
        acked,
        pollFails
            ? CompletableFuture.failedFuture(failure(ErrorCode.UNAVAILABLE))
            : CompletableFuture.completedFuture(nextJob()));
  }

  @Override
  public CompletableFuture<Boolean> submit(QueueCommand.ByWorker command) {
    if (command instanceof QueueCommand.GiveBack) {
      return CompletableFuture.completedFuture(calls.add("give back " + command.number()));
    }
    assertInstanceOf(QueueCommand.Ack.class, command, "no job fails or takes long");
    calls.add("ack " + command.number());
    return firstAck.isDone() ? CompletableFuture.completedFuture(true) : firstAck;
  }
}
