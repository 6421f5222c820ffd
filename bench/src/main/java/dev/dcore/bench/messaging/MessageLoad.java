package dev.dcore.bench.messaging;

import dev.dcore.bench.figures.Latencies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Sends requests or one-way messages over a [Link] for a given time, and measures them.
final class MessageLoad {
  static final int BODY_BYTES = 128;

  /// The maximum number of one-way messages in flight. Our receiver buffers more than this per
  /// sender, so no message is dropped.
  static final int WINDOW = 8_000;

  /// The sender acquires permits for this many messages at once.
  private static final int BATCH = 100;

  private static final Duration COUNT_PERIOD = Duration.ofMillis(1);

  /// Messages count as lost after this long without progress.
  private static final Duration LOST_AFTER = Duration.ofSeconds(20);

  private static final double NANOS_PER_SECOND = 1e9;

  private final Link link;

  MessageLoad(Link link) {
    this.link = link;
  }

  /// Keeps a fixed number of requests in flight, each on a virtual thread that awaits its answer.
  Latencies requests(int inFlight, Duration duration) throws IOException, InterruptedException {
    long until = System.nanoTime() + duration.toNanos();
    return Latencies.together(
        Thread.ofVirtual().factory(),
        inFlight,
        latencies -> {
          byte[] body = new byte[BODY_BYTES];
          for (long now = System.nanoTime(); now < until; ) {
            byte[] answer = link.request(body);
            if (answer.length != BODY_BYTES) {
              throw new IOException("unexpected response size: " + answer.length + " bytes");
            }
            long answeredAt = System.nanoTime();
            latencies.add(answeredAt - now);
            now = answeredAt;
          }
        });
  }

  /// Sends one-way messages from one thread, which needs a permit for each. A second thread polls
  /// the receiver, and releases a permit for each message that has been handled.
  ///
  /// @return messages per second, timed until the last message is handled
  double messages(Duration duration) throws IOException, InterruptedException {
    Semaphore permits = new Semaphore(WINDOW);
    long handledAtStart = fetchHandledCount();
    Thread counter = Thread.startVirtualThread(() -> releasePermits(permits, handledAtStart));
    try {
      long began = System.nanoTime();
      long sent = 0;
      byte[] body = new byte[BODY_BYTES];
      while (System.nanoTime() - began < duration.toNanos()) {
        acquire(permits, BATCH);
        for (int i = 0; i < BATCH; i++) {
          link.send(body);
        }
        sent += BATCH;
      }
      // Wait until all messages have been handled.
      acquire(permits, WINDOW);
      return sent * NANOS_PER_SECOND / (System.nanoTime() - began);
    } finally {
      counter.interrupt();
      counter.join();
    }
  }

  private void releasePermits(Semaphore permits, long handledAtStart) {
    try {
      long last = handledAtStart;
      while (true) {
        Thread.sleep(COUNT_PERIOD);
        long now = fetchHandledCount();
        permits.release((int) (now - last));
        last = now;
      }
    } catch (IOException | InterruptedException _) {
      // An interrupt means that the run is over. An I/O error needs no handling here, because the
      // sender then times out waiting for permits and fails the run.
    }
  }

  private static void acquire(Semaphore permits, int messages)
      throws IOException, InterruptedException {
    if (!permits.tryAcquire(messages, LOST_AFTER.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new IOException(
          WINDOW - permits.availablePermits() + " messages were sent and not handled");
    }
  }

  /// Asks the receiver how many one-way messages it has handled in total.
  private long fetchHandledCount() throws IOException {
    return ByteBuffer.wrap(link.request(new byte[BODY_BYTES])).getLong();
  }
}
