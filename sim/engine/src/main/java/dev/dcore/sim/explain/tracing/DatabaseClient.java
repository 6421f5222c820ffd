package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.spans.Span;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The client's end of a connection to a real server. Only the server parses requests, so the
/// statement that a fault has hit may be known only afterwards.
final class DatabaseClient {
  private final List<Span> faults = new ArrayList<>();
  private @Nullable SessionSpans session;
  private @Nullable Caller lastWriter;

  /// The session's last statement before the current request.
  private @Nullable Span previous;

  private boolean awaitsReply;

  @Nullable Caller lastWriter() {
    return lastWriter;
  }

  void onSession(SessionSpans started) {
    endRequest();
    session = started;
  }

  void onWrite(Caller writer) {
    previous = awaitsReply ? previous : lastStatement();
    lastWriter = writer;
    awaitsReply = true;
  }

  void onHit(Span fault) {
    if (awaitsReply) {
      faults.add(fault);
    }
  }

  /// Links the request's faults to its statement or, if that never arrived, to the writer's work.
  void endRequest() {
    Span statement = lastStatement();
    Span context = lastWriter == null ? null : lastWriter.context();
    faults.forEach(
        each -> each.linkTo(statement == null || statement.equals(previous) ? context : statement));
    faults.clear();
    awaitsReply = false;
  }

  private @Nullable Span lastStatement() {
    return session == null ? null : session.lastStatement();
  }
}
