package dev.dcore.checks.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.explain.cause.Cause;
import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Explanation;
import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.picture.Recording;
import dev.dcore.sim.picture.RunPage;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.testbed.browser.Browser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests in Chromium how the report shows a program's requests and transactions.
@Tag("real-time")
@Needs("chromium")
class StoryPageTest {
  private static final String MARKUP = "</script><img src=x onerror=failures.push(1)>";
  private static final String FAILURE = "order 7 is 'sent' " + MARKUP;
  private static final String COMMAND = "again --only " + "surprise,".repeat(500);
  private static final String SELECT = "select state from orders where id = $1";
  private static final String UPDATE = "update orders set state = $1 where id = $2";

  private static final String QUERIES =
      """
      var all = selector => [...document.querySelectorAll(selector)];
      var one = (selector, text) => all(selector).findLast(each => each.textContent.includes(text));
      var box = each => each.getBoundingClientRect();
      var meet = (a, b) => a.left < b.right - 0.5 && b.left < a.right - 0.5 && a.top < b.bottom - 0.5 && b.top < a.bottom - 0.5;
      var spills = each => each.scrollWidth > each.clientWidth + 1 && getComputedStyle(each).overflowX === 'visible';
      var overprinted = selector => all(selector)
          .filter((a, i, labels) => spills(a) || labels.slice(i + 1).some(b => meet(box(a), box(b))))
          .map(each => each.textContent);
      """;

  @TempDir private static Path directory;
  private static Browser browser;

  private final Simulation simulation = new Simulation(1, RunChoices.plain(), false);
  private final Spans spans = new Spans(simulation.queue()::nowNanos);
  private Browser.Tab tab;

  /// A request of the test, with its handler and that handler's database session.
  private final class Request {
    final Span sent;
    final Span handler;
    final SessionSpans session;

    Request(int client, String text) {
      Lane worker = new Lane("shop", "worker " + client + MARKUP, 10 + client);
      Caller test = new Caller(new Lane("main", "client " + client, client), null, "Test.java:3");
      sent = spans.start(Span.Kind.REQUEST, test, text);
      handler = spans.start(Span.Kind.HANDLER, new Caller(worker, sent, null), text);
      Caller service = new Caller(worker, handler, "Shop.java:4" + client);
      session = new SessionSpans(spans, new Lane("db", "shop #" + client, 0), () -> service);
    }

    Request run(String sql, String result, String... arguments) {
      simulation.runFor(1_000_000);
      session.onStatement(sql, List.of(arguments)).finish(result, List.of(), false);
      return this;
    }

    void reply() {
      session.onReady(false);
      handler.finish("200", List.of(), false);
      sent.finish("200", List.of(), false);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    browser.close();
  }

  @AfterEach
  void textHasStayedText() throws Exception {
    assertEquals(List.of(), tab.value("[...failures, ...all('img').map(each => each.src)]"));
  }

  /// Opens a run with other orders, polls, and then a lost update whose writer waits for a lock.
  private void open(int width, int otherOrders) throws Exception {
    Recording recording = Recording.of(simulation);
    spans.keep();
    for (int id = 17; id < 17 + otherOrders; id++) {
      new Request(3, "GET /orders/" + id).run(SELECT, "SELECT 0", "" + id).reply();
    }
    for (int i = 0; i < 50; i++) {
      new Request(3, "GET /health").reply();
      spans.start(Span.Kind.PREEMPTION, Caller.on("shop"), "is preempted in a library").finish();
    }
    Request stale = new Request(1, "POST /orders/7/send").run("BEGIN", "BEGIN");
    stale.run(SELECT, "SELECT 1", "7");
    Request lost = new Request(2, "POST /orders/7/cancel").run("BEGIN", "BEGIN");
    lost.run(UPDATE, "UPDATE 1", "'" + MARKUP + "'", "7");
    Span write = stale.session.onStatement(UPDATE, List.of("'sent'", "7"));
    stale.session.onLockWait("a lock on orders", lost.session);
    lost.run("COMMIT", "COMMIT").reply();
    stale.session.onLockWaitEnded();
    write.finish("UPDATE 1", List.of(), false);
    stale.run("COMMIT", "COMMIT").reply();
    Cause cause = Cause.of(FAILURE, List.of(), List.of(), spans.all());
    recording.noted(new Explanation(cause.clues(), cause.rows(), spans.all(), MARKUP));
    recording.broken(FAILURE);

    Path page = Files.createTempFile(directory, "run", ".html");
    Files.writeString(page, new RunPage(recording).html("A run", COMMAND));
    tab = browser.open(page.toUri().toString(), width, 800);
    tab.await("document.body.dataset.ready");
    tab.value(QUERIES);
  }

  private void assertHolds(String expression) throws Exception {
    assertEquals(true, tab.value(expression), expression);
  }

  @Test
  void theFirstScreenHasBothRequestsAndTheStaleWrite() throws Exception {
    open(1400, 20);

    assertHolds("$('clues').innerText.includes('stale write')");
    assertHolds(
        """
        [one('.bar.handler', '/7/send'), one('.bar.handler', '/7/cancel'), one('.bar.decisive', "'sent'")]
            .every(bar => document.elementFromPoint(box(bar).right - 3, box(bar).top + 9) === bar)
        """);
    assertHolds("!document.body.innerText.includes('surprise')");
    assertEquals(COMMAND, tab.value("$('unfold').click(); $('command').innerText"));
  }

  @Test
  void aStatementLeadsToItsRequestAndALockWaitToItsHolder() throws Exception {
    open(1400, 0);

    String details = "" + tab.value("one('.bar.statement', 'sent').click(); $('span').innerText");
    assertTrue(details.matches("(?s).*state = 'sent' where id = 7.*Shop.java:41.*"), details);
    assertHolds("one('#span .link', '/7/send').click(); all('.chosen.handler').length === 1");
    tab.value("one('.bar', 'waits for').click(); one('#span dd', 'shop #2').firstChild.click()");
    assertHolds("meet(box(all('path.link')[0]), box(all('.chosen.transaction')[0]))");
  }

  @Test
  void aTransactionFramesItsStatementsEvenBelowAnotherBarOfTheirLane() throws Exception {
    spans.keep();
    Span outer = spans.start(Span.Kind.CALL, Caller.on("n1"), "work");
    Span frame = spans.start(Span.Kind.TRANSACTION, new Caller(outer.lane(), outer, null), "tx");
    spans.start(Span.Kind.CALL, new Caller(outer.lane(), frame, null), "inner").finish();
    frame.finish();
    outer.finish();
    open(1400, 0);
    tab.value("showView('story'); $('steps').scrollTop = 0; story.list.draw()");

    assertHolds("meet(box(all('.frame')[0]), box(one('.bar', 'inner')))");
  }

  @Test
  void aValueShowsAllThatTouchedIt() throws Exception {
    open(1400, 70);
    tab.value("one('#broken .value', '7').click()");

    assertEquals(
        "request handler statement request handler statement statement",
        tab.value("all('#steps p').map(row => row.classList[0]).join(' ')"));
  }

  @Test
  void pollsAndInternalsAreFoldedUntilAskedFor() throws Exception {
    open(1400, 0);
    tab.value("one('#tabs button', 'story').click()");

    assertHolds("one('#steps p', '/health').innerText.includes('50 ×')");
    assertHolds("story.rows.every(row => row.span.kind !== 'preemption')");
    assertHolds("$('internals').click(); story.rows.length === story.trace.spans.length");
  }

  @Test
  void labelsNeverOverprint() throws Exception {
    open(390, 20);
    for (String view : List.of("cause", "story")) {
      assertHolds("showView('" + view + "'); all('.bar').length > 9");
      assertEquals(
          List.of(),
          tab.value(
              "['.bar:not(.frame), #bars time, .lane p > *', '#steps p > *'].flatMap(overprinted)"));
      assertHolds("document.documentElement.scrollWidth <= innerWidth");
    }
  }

  @Test
  @Tag("soak")
  void aLongRunNeedsFewElements() throws Exception {
    int events = Soak.size("dcore.report.events", 6_000, 100_000);
    open(1400, events / 3);
    tab.value("showView('story'); $('steps').scrollTop = (1000 - 17) * 3 * List.ROW");
    tab.await("one('.bar', '/orders/1000') !== undefined");

    assertHolds("story.rows.length > " + events + " && all('*').length < 1000");
  }
}
