package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.netty.handler.codec.DecoderException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks that a loop's owner is notified of failures that Netty would only log.
final class LoopThreadTest {
  private final LoopThread thread = LoopThread.start("failing");
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final Error error = new OutOfMemoryError("for this test");

  @BeforeEach
  void listen() {
    thread.onFailure(failure::complete);
  }

  @AfterEach
  void stop() {
    thread.stopAndWait();
  }

  @Test
  void anErrorOfATimerIsReported() throws Exception {
    thread.after(
        Duration.ZERO,
        () -> {
          throw error;
        });
    assertSame(error, failure.get());
  }

  @Test
  void aLackOfMemoryInADecoderIsReported() throws Exception {
    thread.later(() -> LoopThread.escalate(new DecoderException(error)));
    assertSame(error, failure.get());
  }

  @Test
  void aLoopThatEndsByItselfIsReported() throws Exception {
    var _ = thread.loop().shutdownGracefully(0, 0, TimeUnit.SECONDS);
    assertEquals("an event loop has died", failure.get().getMessage());
  }

  @Test
  void aRequestedStopIsNotReportedAsAFailure() throws Exception {
    CompletableFuture<Thread> running = new CompletableFuture<>();
    thread.later(() -> running.complete(Thread.currentThread()));
    thread.stop();
    running.get().join();
    assertFalse(failure.isDone());
  }
}
