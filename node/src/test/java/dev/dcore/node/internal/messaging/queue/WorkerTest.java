package dev.dcore.node.internal.messaging.queue;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.Retry;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a worker on one job. The test advances the clock and answers the lease extensions.
@Tag("real-time")
class WorkerTest implements JobPort, Worker.Runner<IOException> {
  private static final Duration TIME = Duration.ofMillis(600);

  private final AtomicLong millis = new AtomicLong();
  private final Worker<IOException> worker =
      new Worker<>(this, "queue", TIME, this, Retry.logged(withMovedClock()));
  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();
  private final BlockingQueue<CompletableFuture<Boolean>> extensions = new LinkedBlockingQueue<>();
  private final CompletableFuture<Worker.Outcome> outcome = new CompletableFuture<>();
  private long takeMillis;

  @AfterEach
  void end() {
    worker.close();
    outcome.complete(Worker.Outcome.DONE);
    extensions.forEach(each -> each.complete(false));
  }

  @Test
  void theDeadlineCountsFromTheSendingOfAnExtension() throws Exception {
    start();
    assertEquals("runs", next(said));
    millis.set(100);
    CompletableFuture<Boolean> first = next(extensions);
    millis.set(450);
    first.complete(true);
    var _ = next(extensions);

    millis.set(600); // The store may free the job at 700.

    assertEquals("stopped", next(said));
    assertEquals("given back", next(said));
  }

  @Test
  void aFailedExtensionIsRetriedAndKeepsTheAttemptRunning() throws Exception {
    start();
    assertEquals("runs", next(said));
    millis.set(400);
    next(extensions).completeExceptionally(new IOException("no leader"));
    next(extensions).complete(true);

    outcome.complete(Worker.Outcome.DONE);

    assertEquals("acked", next(said));
  }

  @Test
  void aJobWhoseTakeWasAnsweredLateDoesNotBeginUnconfirmed() throws Exception {
    takeMillis = TIME.toMillis();
    start();

    next(extensions).complete(false);

    assertEquals("given back", next(said));
  }

  /// Returns a scheduler whose `nanoTime` reads the test's clock. Waits still take real time.
  private Scheduler withMovedClock() {
    return (Scheduler)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Scheduler.class},
            (_, method, arguments) ->
                method.getName().equals("nanoTime")
                    ? (Object) (millis.get() * 1_000_000)
                    : method.invoke(Scheduler.SYSTEM, arguments));
  }

  private void start() {
    Thread.startVirtualThread(
        () -> {
          try {
            worker.run(null);
          } catch (IOException | DcoreException | InterruptedException e) {
            said.add(e.toString());
          }
        });
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("the worker does nothing");
    }
    return next;
  }

  @Override
  public List<TakenJob> take(String queue, int max, Duration visibility, Duration wait) {
    millis.addAndGet(takeMillis);
    return List.of(new TakenJob(new Receipt("queue", 1, 2), "", "", 1, 5, new byte[0]));
  }

  @Override
  public Worker.Outcome run(TakenJob job) {
    said.add("runs");
    return outcome.join();
  }

  @Override
  public boolean stop(TakenJob job, String why) {
    if (takeMillis > 0) {
      return false;
    }
    said.add("stopped");
    return outcome.complete(Worker.Outcome.CUT_SHORT);
  }

  @Override
  public CompletableFuture<Boolean> submit(QueueCommand.ByWorker command) {
    return switch (command) {
      case QueueCommand.Extend _ -> {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        extensions.add(answer);
        yield answer;
      }
      case QueueCommand.Ack _ -> ended("acked");
      case QueueCommand.Release _, QueueCommand.Fail _ -> ended("released");
      case QueueCommand.GiveBack _ -> ended("given back");
    };
  }

  private CompletableFuture<Boolean> ended(String how) {
    worker.close();
    return CompletableFuture.completedFuture(said.add(how));
  }
}
