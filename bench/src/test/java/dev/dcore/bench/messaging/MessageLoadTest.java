package dev.dcore.bench.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the workload does what it claims, and that a failed run produces no result.
@Tag("real-time")
class MessageLoadTest {
  private static final Duration TURN = Duration.ofMillis(50);

  private final Receiver receiver = new Receiver();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger mostInFlight = new AtomicInteger();
  private final AtomicLong sent = new AtomicLong();

  /// Answers requests after a short delay, and handles one-way messages immediately.
  private final class Direct implements Link {
    @Override
    public byte[] request(byte[] body) throws IOException {
      mostInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
      try {
        Thread.sleep(1);
        return receiver.answer(body);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException(e);
      } finally {
        inFlight.decrementAndGet();
      }
    }

    @Override
    public void send(byte[] body) {
      sent.incrementAndGet();
      receiver.onMessage(body);
    }
  }

  @Test
  void theRequestedNumberOfRequestsIsInFlight() throws Exception {
    // Long enough for all threads to start.
    long answered = new MessageLoad(new Direct()).requests(5, Duration.ofSeconds(1)).count();

    assertTrue(answered > 0);
    assertEquals(5, mostInFlight.get());
  }

  @Test
  void messagesAreCountedWhenTheyAreHandled() throws Exception {
    double perSecond = new MessageLoad(new Direct()).messages(TURN);

    assertTrue(perSecond > 0);
    assertTrue(perSecond <= sent.get() / (TURN.toNanos() / 1e9), "the last ones count, too");
  }

  @Test
  void anAnswerOfAnotherLengthFails() {
    Link shortens =
        new Link() {
          @Override
          public byte[] request(byte[] body) {
            return new byte[1];
          }

          @Override
          public void send(byte[] body) {}
        };

    // The first response ends the turn early.
    Duration turn = Duration.ofSeconds(20);
    assertThrows(IOException.class, () -> new MessageLoad(shortens).requests(1, turn));
  }
}
