package dev.dcore.node.internal.messaging.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.topics.TopicPort.Page;
import dev.dcore.node.internal.store.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a reader whose store is unreachable or has assigned the subscriber to another reader.
@Tag("real-time")
class TopicFollowerTest {
  private static final Duration LEASE = Duration.ofMillis(150);

  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final CountDownLatch over = new CountDownLatch(1);

  private final Thread reads = Thread.currentThread();

  /// Returns pages of three messages until the handler has been called.
  private class Source implements TopicPort {
    @Override
    public Page follow(Progress progress, Duration lease, Duration wait) {
      if (seen.isEmpty()) {
        return page(Duration.ZERO, 3);
      }
      seen.add("read after " + progress.handled());
      return closed();
    }

    @Override
    public boolean renew(Progress progress, Duration lease) throws InterruptedException {
      if (!reads.equals(Thread.currentThread())) {
        over.await();
      }
      return true;
    }

    @Override
    public void release(Progress progress, Duration timeout) {
      over.countDown();
    }

    @Override
    public Page scan(Cursor cursor, Duration wait) {
      throw new AssertionError("the reader has a subscriber");
    }

    @Override
    public Duration waitMax(Duration lease) {
      return lease;
    }

    @Override
    public Duration savePeriod() {
      return Duration.ZERO;
    }
  }

  /// @param age the time since the store confirmed the lease
  private static Page page(Duration age, int messages) {
    return new Page(
        7,
        System.nanoTime() - age.toNanos(),
        0,
        LongStream.rangeClosed(1, messages)
            .mapToObj(number -> new KeptMessage(number, Instant.EPOCH, new byte[0], 0))
            .toList(),
        0);
  }

  private static Page closed() {
    throw new IllegalStateException("the node is stopped");
  }

  /// Reads with a handler that swallows its interrupt, as many handlers do.
  private void read(Source source) throws DcoreException {
    TopicFollower.Handler handler =
        message -> {
          try {
            over.await();
          } catch (InterruptedException _) {
            seen.add("interrupted at " + message.number());
          }
        };
    read(source, "subscriber", handler);
  }

  private static void read(Source source, String subscriber, TopicFollower.Handler handler)
      throws DcoreException {
    var reading = new TopicFollower.Reading("topic", subscriber, Instant.EPOCH, LEASE);
    new TopicFollower(
            source,
            reading,
            handler,
            _ -> Duration.ZERO,
            () -> false,
            Retry.logged(Scheduler.SYSTEM))
        .run(null);
  }

  @Test
  void readerLearnsOfARestoreFromTheStoreAndNotFromAJump() throws DcoreException {
    long far = 1L << 40;
    List<KeptMessage> messages =
        LongStream.of(1, far, far + 5)
            .mapToObj(number -> new KeptMessage(number, Instant.EPOCH, new byte[0], 0))
            .toList();
    Source source =
        new Source() {
          @Override
          public Page scan(Cursor cursor, Duration wait) {
            return cursor.next() == null ? new Page(0, 0, 0, messages, far + 5) : closed();
          }
        };
    var handler =
        new TopicFollower.Handler() {
          @Override
          public void handle(KeptMessage message) {}

          @Override
          public void onRestored(String topic, long number) {
            seen.add(topic + " continues with " + number);
          }
        };
    read(source, "", handler);
    assertEquals(List.of("topic continues with " + (far + 5)), seen);
  }

  @Test
  void readerThatCannotRenewItsLeaseStopsByItsOwnClock() throws DcoreException {
    read(new Source());
    assertEquals(List.of("interrupted at 1", "read after 1"), seen);
  }

  @Test
  void readerThatIsDismissedStops() throws DcoreException {
    read(
        new Source() {
          @Override
          public boolean renew(Progress progress, Duration lease) {
            return false;
          }
        });
    assertEquals(List.of("interrupted at 1", "read after 1"), seen);
  }

  @Test
  void readerThatMayHaveBeenReplacedDoesNotFreeTheSubscriber() throws DcoreException {
    read(
        new Source() {
          @Override
          public Page follow(Progress progress, Duration lease, Duration wait) {
            seen.add("lapsed: " + wait.isZero());
            return progress.reader() == 0 ? page(LEASE, 0) : closed();
          }

          @Override
          public boolean renew(Progress progress, Duration lease) {
            return false;
          }
        });
    assertEquals(List.of("lapsed: false", "lapsed: true"), seen);
    assertEquals(1, over.getCount(), "it has released nothing");
  }

  @Test
  void pageThatComesAfterItsLeaseIsNotHandled() throws DcoreException {
    read(
        new Source() {
          private boolean asked;

          @Override
          public Page follow(Progress progress, Duration lease, Duration wait) {
            asked = !asked;
            return asked ? page(LEASE, 1) : closed();
          }
        });
    assertEquals(List.of(), seen);
  }
}
