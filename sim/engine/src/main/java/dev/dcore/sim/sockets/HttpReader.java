package dev.dcore.sim.sockets;

import dev.dcore.sim.sockets.CallObserver.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;

/// Pairs the HTTP/1 requests of one connection with their responses. It gives up as soon as the
/// connection carries anything else, such as TLS or HTTP/2.
final class HttpReader {
  final HttpFraming requests = new HttpFraming(this::onRequestLine);
  final HttpFraming responses = new HttpFraming(this::onStatusLine);

  private final String server;
  private final CallObserver observer;
  private final Deque<Request> unanswered = new ArrayDeque<>();

  HttpReader(String server, CallObserver observer) {
    this.server = server;
    this.observer = observer;
  }

  private HttpFraming.Body onRequestLine(String line) {
    Matcher parts = HttpMessage.REQUEST.matcher(line);
    if (!parts.matches()) {
      return HttpFraming.Body.NOT_HTTP;
    }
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
