package dev.dcore.node.admin;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.node.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/// The requests in flight that may change something. An agent gives them [#FINISH_MAX] to finish
/// before it leaves. It refuses new ones with 503, so that clients can send them to another agent.
/// Thread-safe.
final class InFlight {
  /// Longer than an election; `dcore leave` waits for 10 s in all.
  private static final Duration FINISH_MAX = Duration.ofSeconds(4);

  private static final Duration POLL = Duration.ofMillis(10);
  private static final int CONFLICT = 409;
  private static final int FAILED = 500;
  private static final int UNAVAILABLE = 503;

  private final Node node;
  private final AtomicInteger count = new AtomicInteger();
  private volatile boolean leaving;
  private long deadlineNanos;

  InFlight(Node node) {
    this.node = node;
  }

  Answer answer(Request request, byte[] body, Routes.BodyHandler handler)
      throws RequestRefused, IOException, InterruptedException {
    if (request.method().equals("GET")) {
      try {
        return handler.answer(request, body);
      } catch (RequestRefused e) {
        throw leaving && (e.status() == CONFLICT || e.status() == FAILED) ? refusal() : e;
      }
    }
    // Counted first: either this sees the flag, or finish() sees the request.
    count.incrementAndGet();
    try {
      if (leaving) {
        throw refusal();
      }
      return handler.answer(request, body);
    } catch (RequestRefused e) {
      // Nothing was changed, so another agent may do it.
      throw leaving && e.status() == CONFLICT ? refusal() : e;
    } finally {
      count.decrementAndGet();
    }
  }

  private RequestRefused refusal() {
    return new RequestRefused(UNAVAILABLE, node.name() + " is leaving: ask another agent");
  }

  boolean isLeaving() {
    return leaving;
  }

  /// All calls share one deadline: an agent that was asked to leave is closed afterwards.
  synchronized void finish() {
    if (!leaving) {
      deadlineNanos = System.nanoTime() + FINISH_MAX.toNanos();
      leaving = true;
    }
    try {
      while (count.get() > 0 && System.nanoTime() - deadlineNanos < 0) {
        node.endWaits();
        Thread.sleep(POLL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
