package dev.dcore.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// One job, with a clock that the test moves and extensions that the test answers.
class WorkerTest implements Worker.Jobs<String, IOException> {
  private static final Duration TIME = Duration.ofMillis(600);

  private final AtomicLong millis = new AtomicLong();
  private final Worker<String, IOException> worker =
      new Worker<>(this, TIME, () -> millis.get() * 1_000_000);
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

  private void start() {
    Thread.startVirtualThread(
        () -> {
          try {
            worker.run(null);
          } catch (IOException | InterruptedException e) {
            said.add(e.toString());
          }
        });
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(30, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("the worker does nothing");
    }
    return next;
  }

  @Override
  public List<String> take(Duration wait) {
    millis.addAndGet(takeMillis);
    return List.of("job");
  }

  @Override
  public Worker.Outcome run(String job) {
    said.add("runs");
    return outcome.join();
  }

  @Override
  public boolean stop(String job, String why) {
    if (takeMillis > 0) {
      return false;
    }
    said.add("stopped");
    return outcome.complete(Worker.Outcome.CUT_SHORT);
  }

  @Override
  public boolean extend(String job) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    extensions.add(answer);
    return answer.join();
  }

  @Override
  public void ack(String job) {
    ended("acked");
  }

  @Override
  public void release(String job) {
    ended("released");
  }

  @Override
  public void giveBack(String job, Duration delay) {
    ended("given back");
  }

  private void ended(String how) {
    worker.close();
    said.add(how);
  }
}
