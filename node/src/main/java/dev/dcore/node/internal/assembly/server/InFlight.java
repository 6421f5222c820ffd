package dev.dcore.node.internal.assembly.server;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.node.admin.Routes;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;

/// Counts the admin API's in-flight write requests (all methods except `GET`). When the node stops
/// gracefully, this class waits for those requests to finish. It rejects new writes with 503, so
/// that clients can retry on another agent. Thread-safe.
final class InFlight {
  private static final int CONFLICT = 409;
  private static final int INTERNAL_ERROR = 500;
  private static final int UNAVAILABLE = 503;

  /// The maximum age of a keep-alive connection while the agent drains. It is not zero, because a
  /// client that has no other agent would then have to reconnect for every request.
  private static final Duration DRAINING_AGE = Duration.ofSeconds(1);

  private final String name;
  private final Supplier<Phase> phase;

  /// Guarded by this.
  private int count;

  /// Whether the node has begun to stop. Checking for the phase `LEAVING` is not enough, because
  /// that phase ends once the node has left.
  private volatile boolean stopping;

  InFlight(String name, Supplier<Phase> phase) {
    this.name = name;
    this.phase = phase;
  }

  /// Runs the handler, and counts the request if it is a write. While the node is leaving, errors
  /// that the shutdown may have caused are reported as 503 if the request is safe to retry.
  Answer answer(Request request, byte[] body, Routes.BodyHandler handler)
      throws RequestRefused, IOException, InterruptedException {
    if (request.method().equals("GET")) {
      try {
        return handler.answer(request, body);
      } catch (RequestRefused e) {
        throw isLeaving() && (e.status() == CONFLICT || e.status() == INTERNAL_ERROR)
            ? leavingError()
            : e;
      }
    }
    begin();
    try {
      return handler.answer(request, body);
    } catch (RequestRefused e) {
      // Nothing was changed, so the client can safely retry on another agent.
      throw isLeaving() && e.status() == CONFLICT ? leavingError() : e;
    } finally {
      end();
    }
  }

  /// Limits the age of the request's keep-alive connection if the agent is draining or leaving.
  /// This makes the client reconnect, which lets a load balancer send it to another agent. The
  /// connection is closed right after a response, because closing it while idle could fail a
  /// request that is in transit.
  void limitConnection(Request request) {
    if (isLeaving()) {
      request.limitConnectionAge(Duration.ZERO);
    } else if (phase.get() == Phase.DRAINING) {
      request.limitConnectionAge(DRAINING_AGE);
    }
  }

  private synchronized void begin() throws RequestRefused {
    if (isLeaving()) {
      throw leavingError();
    }
    count++;
  }

  private synchronized void end() {
    if (--count == 0) {
      notifyAll();
    }
  }

  private RequestRefused leavingError() {
    return new RequestRefused(UNAVAILABLE, name + " is leaving: ask another agent");
  }

  private boolean isLeaving() {
    return stopping || phase.get() == Phase.LEAVING;
  }

  /// Rejects new writes, and waits for those in flight.
  synchronized void finish() throws InterruptedException {
    stopping = true;
    while (count > 0) {
      wait();
    }
  }
}
