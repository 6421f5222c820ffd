package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records the requests of one TCP connection as spans. A reply is what the server writes before it
/// reads the next request.
final class Conversation {
  /// A request and its reply.
  private static final class Exchange {
    final Span request;
    final Payload question = new Payload();
    final Payload answer = new Payload();
    @Nullable Span handler;
    long questionBytesRead;
    long answerBytesRead;
    boolean isAwaited;

    /// Whether the client began to read the reply only after it had sent another request.
    boolean isReadLate;

    Exchange(Span request) {
      this.request = request;
    }
  }

  private final Spans spans;
  private final Callers callers;
  private final String server;
  private final Deque<Exchange> unreadQuestions = new ArrayDeque<>();
  private final Deque<Exchange> unreadAnswers = new ArrayDeque<>();
  private @Nullable Exchange lastSent;
  private @Nullable Exchange lastReceived;

  /// What the server has written before any request, and the client has not read.
  private long greetingBytes;

  private boolean isClosed;

  /// @param server such as `payments:80`
  Conversation(Spans spans, Callers callers, String server) {
    this.spans = spans;
    this.callers = callers;
    this.server = server;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Returns the last request, unless the client has read its whole reply.
  @Nullable Span unanswered() {
    return lastSent != null && (lastSent.request.isOpen() || unreadAnswers.contains(lastSent))
        ? lastSent.request
        : null;
  }

  /// @param sender returns who sends a new request
  void onClientWrite(
      boolean beginsRequest, byte[] bytes, int offset, int length, Supplier<Caller> sender) {
    if (lastSent == null || beginsRequest) {
      if (lastSent != null && !lastSent.isAwaited && lastSent.answer.length() == 0) {
        lastSent.request.finish(); // A one-way message.
      }
      Caller caller = sender.get();
      lastSent = new Exchange(spans.start(Kind.REQUEST, caller, server));
    }
    lastSent.question.add(bytes, offset, length);
    lastSent.request.describe(lastSent.question + " to " + server, lastSent.question.values());
    enqueue(unreadQuestions, lastSent);
  }

  private static void enqueue(Deque<Exchange> unread, Exchange exchange) {
    if (!exchange.equals(unread.peekLast())) {
      unread.add(exchange);
    }
  }

  void onServerRead(int count) {
    for (long left = count; left > 0 && !unreadQuestions.isEmpty(); ) {
      Exchange next = unreadQuestions.element();
      if (next.handler == null) {
        if (lastReceived != null && lastReceived.handler != null) {
          lastReceived.handler.finish();
        }
        next.handler = spans.start(Kind.HANDLER, callers.current().within(next.request), server);
        lastReceived = next;
      }
      next.handler.describe(next.question.toString(), next.request.arguments());
      callers.enter(next.handler);
      long taken = Math.min(left, next.question.length() - next.questionBytesRead);
      left -= taken;
      next.questionBytesRead += taken;
      if (next.questionBytesRead == next.question.length()) {
        unreadQuestions.remove();
      }
    }
  }

  void onServerWrite(byte[] bytes, int offset, int length) {
    if (lastReceived == null || lastReceived.handler == null) {
      greetingBytes += length;
      return;
    }
    Payload answer = lastReceived.answer;
    if (answer.length() == 0) {
      lastReceived.handler.finishAt(callers.current().line());
    }
    answer.add(bytes, offset, length);
    lastReceived.handler.finish(answer.toString(), answer.values(), answer.isHttpError());
    enqueue(unreadAnswers, lastReceived);
    if (lastReceived.answerBytesRead > 0) {
      updateResult(lastReceived);
    }
  }

  /// @return the request for whose reply the reader now waits, if it has read nothing
  @Nullable Span onClientRead(int count) {
    if (count == 0 && lastSent != null) {
      lastSent.isAwaited = true;
      return lastSent.request;
    }
    long left = Math.max(0, count - greetingBytes);
    greetingBytes -= count - left;
    while (left > 0 && !unreadAnswers.isEmpty()) {
      Exchange next = unreadAnswers.element();
      if (next.answerBytesRead == 0) {
        onReplyBegins(next);
      }
      long taken = Math.min(left, next.answer.length() - next.answerBytesRead);
      left -= taken;
      next.answerBytesRead += taken;
      if (next.answerBytesRead == next.answer.length()) {
        unreadAnswers.remove();
      }
      updateResult(next);
    }
    return null;
  }

  private void onReplyBegins(Exchange exchange) {
    String line = callers.current().line();
    exchange.request.finishAt(line);
    exchange.isReadLate = line != null && exchange.isAwaited && !exchange.equals(lastSent);
    if (exchange.isReadLate && lastSent != null) {
      lastSent.request.linkTo(exchange.request);
    }
    if (line == null) {
      callers.enter(exchange.request.parent()); // An event loop now runs the sender's callback.
    }
  }

  private static void updateResult(Exchange exchange) {
    Payload answer = exchange.answer;
    boolean isPartial = exchange.answerBytesRead < answer.length();
    exchange.request.finish(
        (isPartial
                ? "only " + exchange.answerBytesRead + " of the " + answer.length() + " bytes of "
                : "")
            + answer
            + (exchange.isReadLate
                ? ", but only after it has sent the next request on this connection"
                : ""),
        answer.values(),
        isPartial || exchange.isReadLate || answer.isHttpError());
  }

  /// Called when the client reads the end of the stream. That is news only if it cuts a reply
  /// short.
  void onEndOfStream() {
    Span request = unanswered();
    if (request != null) {
      String before = Objects.requireNonNullElse(request.result(), "no reply");
      request.finish(before + ", and then the end of the stream", request.returned(), true);
      unreadAnswers.clear();
    }
  }

  void onClientClose() {
    isClosed = true;
    if (lastSent != null && lastSent.request.isOpen()) {
      boolean expectsReply = lastSent.isAwaited || lastSent.question.head() != null;
      lastSent.request.finish("no reply", List.of(), expectsReply);
    }
  }

  void onServerClose() {
    if (lastReceived != null && lastReceived.handler != null) {
      lastReceived.handler.finish();
    }
  }
}
