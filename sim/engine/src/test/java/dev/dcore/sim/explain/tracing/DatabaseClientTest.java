package dev.dcore.sim.explain.tracing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DatabaseClientTest {
  private final Spans spans = new Spans(() -> 0);
  private final DatabaseClient client = new DatabaseClient();

  private Span fault() {
    Span fault = spans.start(Kind.FAULT, Caller.on("network"), "a fault");
    client.onHit(fault);
    return fault;
  }

  @Test
  void aFaultHitsOnlyWhatIsInFlight() {
    Span handler = spans.start(Kind.HANDLER, Caller.on("app"), "POST /book");
    Caller writer = Caller.on("app").within(handler);
    SessionSpans session = new SessionSpans(spans, Lane.of("db"), () -> writer);
    client.onSession(session);

    client.onWrite(writer);
    Span delay = fault();
    Span commit = session.onStatement("COMMIT", List.of());
    client.endRequest();
    Span whileIdle = fault();
    client.onWrite(writer);
    Span loss = fault();
    client.endRequest();

    assertEquals(commit, delay.link());
    assertNull(whileIdle.link());
    assertEquals(handler, loss.link());
  }
}
