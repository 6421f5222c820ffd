package dev.dcore.sim.sockets;

import dev.dcore.sim.sockets.CallObserver.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;

/// Cuts the traffic of one TCP connection into requests and replies, for the aimed faults, the
/// counts of a summary, and the explanation of a failure.
///
/// The ends take *turns*: a write that follows a read begins one. In any protocol, the client
/// begins a request once the server has answered the last. It can also begin one earlier: in HTTP/1
/// where the last request ends, and in other protocols after a pause.
final class RequestSplitter {
  /// A client that pauses for longer begins a new request.
  private static final long BURST_NANOS = 10_000_000;

  /// What a write begins.
  record Write(boolean beginsTurn, boolean beginsRequest) {}

  private final HttpFraming requests = new HttpFraming(this::onRequestLine);
  private final HttpFraming responses = new HttpFraming(this::onStatusLine);
  private final String server;
  private final CallObserver observer;
  private final Deque<Request> unanswered = new ArrayDeque<>();

  private boolean hasClientRead = true;
  private boolean hasServerRead;
  private boolean hasSeenHttp;
  private boolean isAnswered = true;
  private long requestNanos;

  /// How much of the current request the client has written.
  private long requestBytes;

  /// How many bytes of all requests the server has yet to read.
  private long unreadBytes;

  /// @param observer learns of HTTP/1 requests and their responses
  RequestSplitter(String server, CallObserver observer) {
    this.server = server;
    this.observer = observer;
  }

  Write onClientWrite(long nowNanos, byte[] bytes, int offset, int length) {
    boolean isComplete =
        (hasSeenHttp && !requests.hasGivenUp())
            ? requests.isBetweenMessages()
            : nowNanos - requestNanos > BURST_NANOS;
    Write write = new Write(hasClientRead, isAnswered || isComplete);
    if (write.beginsRequest) {
      requestNanos = nowNanos;
      requestBytes = 0;
    }
    hasClientRead = false;
    isAnswered = false;
    requestBytes += length;
    unreadBytes += length;
    requests.accept(bytes, offset, length);
    return write;
  }

  void onServerRead(int length) {
    hasServerRead = true;
    unreadBytes -= length;
  }

  Write onServerWrite() {
    Write write = new Write(hasServerRead, false);
    hasServerRead = false;
    isAnswered |= unreadBytes < requestBytes;
    return write;
  }

  void onClientRead(byte[] bytes, int offset, int length) {
    hasClientRead = true;
    responses.accept(bytes, offset, length);
  }

  private HttpFraming.Body onRequestLine(String line) {
    Matcher parts = HttpMessage.REQUEST.matcher(line);
    if (!parts.matches()) {
      return HttpFraming.Body.NOT_HTTP;
    }
    hasSeenHttp = true;
    unanswered.add(new Request(server, parts.group(1)));
    observer.onRequest(unanswered.getLast());
    return HttpFraming.Body.AS_DECLARED;
  }

  private HttpFraming.Body onStatusLine(String line) {
    Matcher parts = HttpMessage.STATUS.matcher(line);
    if (!parts.lookingAt() || unanswered.isEmpty()) {
      return HttpFraming.Body.NOT_HTTP;
    }
    int status = Integer.parseInt(parts.group(1));
    if (status < 200 && status != 101) {
      return HttpFraming.Body.NONE;
    }
    Request request = unanswered.remove();
    observer.onResponse(request, status);
    return request.method().equals("HEAD") || status == 204 || status == 304
        ? HttpFraming.Body.NONE
        : HttpFraming.Body.AS_DECLARED;
  }
}
