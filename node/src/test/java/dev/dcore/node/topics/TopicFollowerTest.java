package dev.dcore.node.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// A reader whose store is out of reach, or has given the subscriber to another one.
class TopicFollowerTest {
  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final CountDownLatch over = new CountDownLatch(1);

  private final Thread reads = Thread.currentThread();

  /// Has pages of three messages until a handler was called.
  private class Source implements TopicSource<Long> {
    @Override
    public Page<Long> read(long reader, long handled, BooleanSupplier lapsed) {
      if (seen.isEmpty()) {
        return new Page<>(7, System.nanoTime(), List.of(1L, 2L, 3L));
      }
      seen.add("read after " + handled);
      return null;
    }

    @Override
    public boolean renew(long reader, long handled) throws InterruptedException {
      if (!reads.equals(Thread.currentThread())) {
        over.await();
      }
      return true;
    }

    @Override
    public void release(long reader, long handled) {
      over.countDown();
    }

    @Override
    public long number(Long message) {
      return message;
    }

    @Override
    public Duration time() {
      return Duration.ofMillis(150);
    }

    @Override
    public Duration savePeriod() {
      return Duration.ZERO;
    }
  }

  /// The handler ignores its interrupt, as many do.
  private void follow(Source source) {
    TopicFollower.Handler<Long> handler =
        message -> {
          try {
            over.await();
          } catch (InterruptedException _) {
            seen.add("interrupted at " + message);
          }
        };
    new TopicFollower<>(source, handler, _ -> Duration.ZERO).run();
  }

  @Test
  void readerThatCannotRenewItsLeaseStopsByItsOwnClock() {
    follow(new Source());
    assertEquals(List.of("interrupted at 1", "read after 1"), seen);
  }

  @Test
  void readerThatIsDismissedStops() {
    follow(
        new Source() {
          @Override
          public boolean renew(long reader, long handled) {
            return false;
          }
        });
    assertEquals(List.of("interrupted at 1", "read after 1"), seen);
  }

  @Test
  void readerThatMayHaveBeenReplacedDoesNotFreeTheSubscriber() {
    follow(
        new Source() {
          @Override
          public Page<Long> read(long reader, long handled, BooleanSupplier lapsed) {
            seen.add("lapsed: " + lapsed.getAsBoolean());
            return reader == 0
                ? new Page<>(7, System.nanoTime() - time().toNanos(), List.of())
                : null;
          }

          @Override
          public boolean renew(long reader, long handled) {
            return false;
          }
        });
    assertEquals(List.of("lapsed: false", "lapsed: true"), seen);
    assertEquals(1, over.getCount(), "it has released nothing");
  }

  @Test
  void pageThatComesAfterItsLeaseIsNotHandled() {
    follow(
        new Source() {
          private boolean asked;

          @Override
          public Page<Long> read(long reader, long handled, BooleanSupplier lapsed) {
            asked = !asked;
            return asked ? new Page<>(7, System.nanoTime() - time().toNanos(), List.of(1L)) : null;
          }
        });
    assertEquals(List.of(), seen);
  }
}
