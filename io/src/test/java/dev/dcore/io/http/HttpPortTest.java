package dev.dcore.io.http;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks a small HTTP server against well-behaved, slow and malformed clients.
@Tag("real-time")
class HttpPortTest {
  private static final int BODY_BYTES_MAX = 64 << 10;
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Duration NEVER = Duration.ofDays(1);

  /// The size of a response that exceeds the operating system's socket buffers.
  private static final int HUGE_BYTES = 16 << 20;

  private static final String HEAD = " HTTP/1.1\r\nHost: here\r\n";
  private static final String LAST = "Connection: close\r\n\r\n";

  private final CountDownLatch streamEnded = new CountDownLatch(1);
  private final CountDownLatch waitEnded = new CountDownLatch(1);
  private final ClientMemory memory = new ClientMemory(new MemoryBudget(1L << 30));
  private HttpPort port;

  @BeforeEach
  void start() throws Exception {
    HttpLimits usual = HttpLimits.DEFAULT;
    start(limits(usual.connectionsMax(), NEVER, usual.answerBytesMax()));
  }

  private void start(HttpLimits limits) throws Exception {
    start(limits, null);
  }

  private void start(HttpLimits limits, Supplier<SSLEngine> tls) throws Exception {
    if (port != null) {
      port.close();
    }
    port =
        new HttpPort(
            "test", limits, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), memory);
    port.serve(
        new RequestHandler() {
          @Override
          public Answer answer(Request request)
              throws RequestRefused, IOException, InterruptedException {
            return answerTo(request);
          }

          @Override
          public Answer refusal(int status, String sentence) {
            return text(status, sentence);
          }

          @Override
          public boolean isProbe(String path) {
            return path.equals("/live");
          }
        },
        tls);
  }

  /// Serves the test routes. By default, echoes the method, path and body.
  private Answer answerTo(Request request)
      throws RequestRefused, IOException, InterruptedException {
    return switch (request.path()) {
      case "/stream" ->
          Answer.events(
              "text/plain",
              out -> {
                try {
                  out.write("begins\n".getBytes(StandardCharsets.UTF_8));
                  out.flush();
                  Thread.sleep(NEVER);
                } finally {
                  streamEnded.countDown();
                }
              });
      case "/echo" -> {
        BodyParts body = request.bodyParts();
        yield Answer.events(
            "text/plain",
            out -> {
              for (byte[] part = body.take(); part.length > 0; part = body.take()) {
                out.write(part);
                out.flush();
              }
            });
      }
      case "/event" ->
          Answer.events(
              "text/plain",
              out -> {
                try {
                  request.expectAnswer(HUGE_BYTES);
                } catch (RequestRefused e) {
                  throw new IOException(e);
                }
                out.write(new byte[HUGE_BYTES]);
                out.write('!');
              });
      case "/repeatable" -> repeatableEvent(request);
      case "/broken" ->
          Answer.written(
              "text/plain",
              out -> {
                out.write("begins\n".getBytes(StandardCharsets.UTF_8));
                out.flush();
                throw new IllegalStateException("a bug");
              });
      case "/wait" -> {
        request.onAbandoned(true, waitEnded::countDown);
        waitEnded.await();
        yield text(200, "waited");
      }
      case "/huge" -> Answer.of(200, "text/plain", new byte[HUGE_BYTES]);
      case "/metrics" -> Answer.of(200, "text/plain", new byte[100 << 10]);
      case "/read-only" -> throw RequestRefused.methodNotAllowed("it", List.of("GET", "HEAD"));
      case "/bug" -> throw new IllegalStateException("a bug");
      case "/unread" -> throw new RequestRefused(404, "there is no such thing");
      default -> {
        byte[] body = request.body(BODY_BYTES_MAX);
        String said = new String(body, StandardCharsets.ISO_8859_1);
        yield text(200, request.method() + " " + request.path() + " <" + said + ">");
      }
    };
  }

  private static Answer text(int status, String text) {
    return Answer.of(status, "text/plain", text.getBytes(StandardCharsets.UTF_8));
  }

  @AfterEach
  void stop() {
    port.close();
  }

  @Test
  void oneConnectionCarriesManyRequests() throws Exception {
    String answers =
        ask("GET /1" + HEAD + "\r\n" + "PUT /2" + HEAD + "Content-Length: 3\r\n\r\nabc")
            .send("GET /3" + HEAD + LAST)
            .rest();
    int first = answers.indexOf("GET /1 <>");
    int second = answers.indexOf("PUT /2 <abc>");
    assertTrue(first > 0 && second > first && answers.endsWith("GET /3 <>"), answers);
  }

  @Test
  void olderVersionsAreAnsweredAndClosed() throws Exception {
    assertTrue(ask("GET /old HTTP/1.0\r\n\r\n").rest().endsWith("GET /old <>"));
    String stream = ask("GET /stream HTTP/1.0\r\n\r\n").until("begins\n");
    assertTrue(stream.endsWith("\r\n\r\nbegins\n"), stream);
  }

  @Test
  void aClientThatHasClosedItsSideGetsItsAnswer() throws Exception {
    RawClient client = ask("PUT /half HTTP/1.0\r\nContent-Length: 2\r\n\r\nab");
    client.socket().shutdownOutput();
    assertTrue(client.rest().endsWith("PUT /half <ab>"));
  }

  @Test
  void aClientThatHasClosedItsSideMayWaitForItsAnswer() throws Exception {
    RawClient client = ask("GET /wait HTTP/1.0\r\n\r\n");
    client.socket().shutdownOutput();
    assertEquals("HTT", client.until("HTT"));

    waitEnded.countDown();

    String rest = client.rest();
    assertTrue(rest.startsWith("P/1.1 200 OK\r\n") && rest.endsWith("\r\n\r\nwaited"), rest);
  }

  @Test
  void aWaitEndsWhenItsClientIsGone() throws Exception {
    ask("GET /wait" + HEAD + "\r\n").close();
    waitEnded.await();
  }

  @Test
  void chunkedBodiesAndExpectContinueAreSupported() throws Exception {
    String chunked = "Transfer-Encoding: chunked\r\n" + LAST + "2\r\nab\r\n1\r\nc\r\n0\r\n\r\n";
    assertTrue(ask("PUT /c" + HEAD + chunked).rest().endsWith("PUT /c <abc>"));

    RawClient polite =
        ask("PUT /e" + HEAD + "Expect: 100-continue\r\nContent-Length: 1\r\n" + LAST);
    assertEquals("HTTP/1.1 100 Continue\r\n\r\n", polite.until("\r\n\r\n"));
    assertTrue(polite.send("x").rest().endsWith("PUT /e <x>"));
  }

  @Test
  void aBodyIsReadWhileItsAnswerIsWritten() throws Exception {
    try (RawClient client =
        ask("POST /echo" + HEAD + "Transfer-Encoding: chunked\r\n\r\n3\r\n<a>\r\n")) {
      assertTrue(client.until("<a>").startsWith("HTTP/1.1 200"));
      var _ = client.send("3\r\n<b>\r\n").until("<b>");
      assertTrue(client.send("0\r\n\r\n").rest().endsWith("0\r\n\r\n"));
    }
  }

  @Test
  void bodiesMayBeBinary() throws Exception {
    String body = "\u00ef\u00bb\u00bfx\0";
    String answer = ask("PUT /b" + HEAD + "Content-Length: 5\r\n" + LAST + body).rest();
    assertTrue(answer.contains("/b <\u00c3\u00af\u00c2\u00bb\u00c2\u00bfx\0>"), answer);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "400 | GET /",
        "400 | \\0\\0\\0\\0",
        "400 | GET /%zz HTTP/1.1",
        "400 | GET /%ff HTTP/1.1",
        "400 | GET /% HTTP/1.1",
        "400 | GET /a HTTP/1.1~Content-Length: 1~Content-Length: 2",
        "400 | GET /a HTTP/1.1~Content-Length: -1",
        "400 | GET /a HTTP/1.1~Content-Length: 99999999999999999999",
        "400 | GET /a HTTP/1.1~: no name",
        "400 | PUT /a HTTP/1.1~Transfer-Encoding: chunked~~zz~",
        "417 | PUT /a HTTP/1.1~Expect: a miracle~Content-Length: 1",
        "413 | PUT /a HTTP/1.1~Content-Length: 99999999999",
        "501 | PUT /a HTTP/1.1~Transfer-Encoding: gzip, chunked~~1~a~0",
        "501 | PUT /a HTTP/1.1~Transfer-Encoding: gzip~Transfer-Encoding: chunked~~1~a~0",
        "505 | PRI * HTTP/2.0",
        "200 | GET /no/host HTTP/1.1~Connection: close",
        "200 | GET http://here/a?b HTTP/1.1~Connection: close",
        "500 | GET /bug HTTP/1.1~Connection: close",
      })
  void malformedRequestsGetAnError(int status, String request) throws Exception {
    String bytes = request.replace("~", "\r\n").replace("\\0", "\0") + "\r\n\r\n";
    RawClient client = ask(bytes);
    client.socket().shutdownOutput();
    String answer = client.rest();
    assertTrue(answer.startsWith("HTTP/1.1 " + status + " "), () -> bytes + " -> " + answer);
    answers();
  }

  /// A client that is still sending has not read the response yet, and a TCP reset would discard
  /// it.
  @Test
  void oversizedRequestsGetAnErrorInsteadOfAReset() throws Exception {
    String huge = "x".repeat(4 << 20);
    assertStatus(413, "PUT /a" + HEAD + "Content-Length: " + huge.length() + "\r\n\r\n" + huge);
    assertStatus(
        404, "PUT /unread" + HEAD + "Content-Length: " + huge.length() + "\r\n\r\n" + huge);
    assertStatus(413, "PUT /a" + HEAD + "Transfer-Encoding: chunked\r\n\r\n400000\r\n" + huge);
    assertStatus(414, "GET /" + huge + HEAD + "\r\n");
    assertStatus(431, "GET /" + HEAD + "Huge: " + huge + "\r\n\r\n");
    assertStatus(431, "GET /" + HEAD + "A: b\r\n".repeat(100_000) + "\r\n");
  }

  @Test
  void anAnswerSaysWhetherItsConnectionIsKept() throws Exception {
    try (RawClient client = ask("PUT /unread" + HEAD + "\r\n")) {
      assertTrue(client.until("such thing").contains("connection: keep-alive"));
      String last = client.send("PUT /unread" + HEAD + "Content-Length: 1\r\n\r\n").rest();
      assertTrue(last.contains("connection: close"), last);
    }
  }

  @Test
  void responsesHaveAllowAndDateHeaders() throws Exception {
    String answer = ask("PUT /read-only" + HEAD + LAST).rest();
    assertTrue(answer.startsWith("HTTP/1.1 405 ") && answer.contains("allow: GET, HEAD\r"), answer);
    assertTrue(
        answer.matches("(?s).*date: \\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT\r.*"), answer);
  }

  private void assertStatus(int status, String request) throws Exception {
    String answer = ask(request).rest();
    assertTrue(answer.startsWith("HTTP/1.1 " + status + " "), answer);
  }

  @Test
  void aStreamEndsWithItsClient() throws Exception {
    try (RawClient client = ask("GET /stream" + HEAD + "\r\n")) {
      client.until("begins\n");
    }
    assertTrue(streamEnded.await(PATIENCE_SECONDS, TimeUnit.SECONDS));
  }

  @Test
  void anAbortedResponseHasNoFinalChunk() throws Exception {
    String answer = ask("GET /broken" + HEAD + "\r\n").rest();
    assertTrue(answer.endsWith("begins\n\r\n"), answer); // The last chunk is missing.
  }

  @Test
  void idleConnectionsAreEvicted() throws Exception {
    start(limits(4, NEVER, 1 << 20));
    List<RawClient> silent = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      silent.add(ask(i % 2 == 0 ? "" : "GET /never"));
    }
    answers();
    for (RawClient each : silent) {
      each.close();
    }
  }

  @Test
  void reachingTheConnectionLimitIsReported() throws Exception {
    start(limits(2, NEVER, 1 << 20));
    try (RawClient first = ask("GET /stream" + HEAD + "\r\n");
        RawClient second = ask("GET /stream" + HEAD + "\r\n")) {
      first.until("begins\n");
      second.until("begins\n");
      // A rejected client that has not closed its socket must not free a slot for the next one.
      for (int i = 0; i < 4; i++) {
        assertStatus(503, "GET /" + HEAD + "\r\n");
      }
    }
  }

  @Test
  void clientsThatTakeAllTheyCanLeaveRoomForAProbe() throws Exception {
    start(limits(64, NEVER, 1 << 20));
    List<RawClient> streams = new ArrayList<>();
    do {
      streams.add(ask("GET /stream" + HEAD + "\r\n"));
    } while (streams.getLast().until("\r\n").contains("200"));

    assertStatus(200, "GET /live" + HEAD + LAST);
    for (RawClient each : streams) {
      each.close();
    }
  }

  @Test
  void clientsForWhichThereIsNoMemoryDoNotEvictAProbe() throws Exception {
    memory.claim(ClientMemory.Use.CONNECTIONS).add(1L << 30);
    try (RawClient probe = RawClient.connect(port.address())) {
      for (int i = 0; i < 40; i++) {
        assertStatus(503, "GET /other" + HEAD + LAST);
      }

      assertTrue(probe.send("GET /live" + HEAD + LAST).rest().startsWith("HTTP/1.1 200 "));
    }
  }

  /// The total budget for incomplete request heads is 4 MiB, which holds 11 of these 14.
  @Test
  void onlyTheOldestIncompleteRequestsAreEvicted() throws Exception {
    String beginning = "GET /" + "x".repeat(380_000);
    List<RawClient> slow = new ArrayList<>();
    for (int i = 0; i < 14; i++) {
      slow.add(ask(beginning));
      answers();
    }
    for (RawClient each : slow.subList(0, 3)) {
      assertEquals("", each.rest(), "closed without a response");
    }
    for (RawClient each : slow.subList(3, slow.size())) {
      String status = each.send(HEAD + LAST).until("\r\n");
      assertTrue(status.contains("200"), status);
    }
  }

  @Test
  void aClientThatSendsNothingTimesOut() throws Exception {
    start(limits(8, SHORT, 1 << 20));
    assertEquals("", ask("").rest());
    assertEquals("", ask("GET /slo").rest());
    start(impatientWithStalls(1 << 20));
    assertStatus(408, "PUT /a" + HEAD + "Content-Length: 2\r\n\r\na");
    String stalled = ask("POST /echo" + HEAD + "Content-Length: 2\r\n\r\n").rest();
    assertFalse(stalled.endsWith("0\r\n\r\n"), stalled);
  }

  /// The unread response occupies the limited response memory.
  @Test
  void aStalledReaderDoesNotDelaySmallerResponses() throws Exception {
    start(limits(8, NEVER, HUGE_BYTES));
    try (RawClient stuck = RawClient.connect(port.address(), 4 << 10)) {
      stuck.send("GET /huge" + HEAD + "\r\n").until("\r\n\r\n");
      assertStatus(200, "GET /metrics" + HEAD + LAST);
      answers();
    }
  }

  /// The budget fits one copy of the event, and nobody is ever evicted.
  @Test
  void stalledWatchersDoNotDelayOneThatReadsTheSameEvent() throws Exception {
    start(limits(8, NEVER, HUGE_BYTES));
    try (RawClient first = RawClient.connect(port.address(), 4 << 10);
        RawClient second = RawClient.connect(port.address(), 4 << 10)) {
      first.send("GET /event" + HEAD + "\r\n").until("\r\n\r\n");
      second.send("GET /event" + HEAD + "\r\n").until("\r\n\r\n");

      String received = RawClient.ask(port.address(), "GET /event HTTP/1.0\r\n\r\n");
      assertEquals(HUGE_BYTES, received.indexOf('!') - received.indexOf('\0'));
      assertEquals(HUGE_BYTES, memory.heldBytes(ClientMemory.Use.RESPONSES));
    }
    assertStatus(200, "GET /huge" + HEAD + LAST); // The last of them has released the memory.
  }

  /// No client is ever evicted here, and the budget has room for one event.
  @Test
  void aStalledWatcherGivesUpItsEventForAnotherAndResumesInsideIt() throws Exception {
    start(limits(8, NEVER, HUGE_BYTES));
    try (RawClient stalled = stallInRepeatableEvent("first=a&again=a")) {
      assertWholeEvent('b', RawClient.ask(port.address(), repeatable("first=b&again=b")));

      assertWholeEvent('a', stalled.rest());
    }
  }

  @Test
  void anEventThatIsRepeatedDifferentlyEndsTheStream() throws Exception {
    start(limits(8, NEVER, HUGE_BYTES));
    try (RawClient stalled = stallInRepeatableEvent("first=a&again=c")) {
      assertWholeEvent('b', RawClient.ask(port.address(), repeatable("first=b&again=b")));

      String rest = stalled.rest();
      assertTrue(rest.length() < HUGE_BYTES && rest.indexOf('c') < 0);
    }
  }

  private RawClient stallInRepeatableEvent(String query) throws IOException {
    RawClient client = RawClient.connect(port.address(), 4 << 10);
    client.send(repeatable(query)).until("\r\n\r\n");
    return client;
  }

  private static String repeatable(String query) {
    return "GET /repeatable?" + query + " HTTP/1.0\r\n\r\n";
  }

  private static void assertWholeEvent(char letter, String received) {
    String body = received.substring(received.lastIndexOf('\n') + 1);
    assertEquals(HUGE_BYTES, body.length());
    assertTrue(body.chars().allMatch(each -> each == letter));
  }

  /// Streams one event that is filled with the letter `first`, and with `again` if it is repeated.
  private static Answer repeatableEvent(Request request) throws RequestRefused {
    Deque<String> letters = new ArrayDeque<>(List.of(request.text("first")));
    String again = request.text("again");
    request.onEventDropped(() -> letters.add(again));
    return Answer.events(
        "text/plain",
        out -> {
          while (!letters.isEmpty()) {
            try {
              request.expectAnswer(HUGE_BYTES);
            } catch (RequestRefused e) {
              throw new IOException(e);
            }
            out.write(letters.remove().repeat(HUGE_BYTES).getBytes(StandardCharsets.UTF_8));
            out.flush();
          }
        });
  }

  @Test
  void aStalledReaderIsEvictedForALargeResponse() throws Exception {
    start(new HttpLimits(8, NEVER, NEVER, Duration.ofSeconds(30), HUGE_BYTES, HUGE_BYTES));
    try (RawClient stuck = RawClient.connect(port.address(), 4 << 10)) {
      stuck.send("GET /huge" + HEAD + "\r\n").until("\r\n\r\n");
      // The socket buffers get a tenth of the stall timeout to fill up. The request waits for a
      // fifth of it, so it completes long before a stalled client would time out.
      try (RawClient next = ask("GET /huge" + HEAD + LAST)) {
        assertEquals("HTTP/1.1 200 OK\r\n", next.until("\r\n"));
      }
    }
  }

  /// A client would retry the request after a 503.
  @Test
  void aWriteWhoseResponseIsDroppedIsNotReportedAsRetryable() throws Exception {
    start(impatientWithStalls(HUGE_BYTES));
    try (ByteSemaphore.Share all = port.responseBudget.main.new Share()) {
      assertTrue(all.resize(HUGE_BYTES, Duration.ZERO));
      assertStatus(503, "GET /huge" + HEAD + LAST);
      assertStatus(500, "POST /huge" + HEAD + LAST);
    }
  }

  @Test
  void aStalledReaderTimesOut() throws Exception {
    start(impatientWithStalls(HUGE_BYTES + (1 << 20)));
    try (RawClient stuck = RawClient.connect(port.address(), 4 << 10)) {
      stuck.send("GET /huge" + HEAD + "\r\n").until("\r\n\r\n");

      long deadline = System.nanoTime() + PATIENCE.toNanos();
      while (!ask("GET /huge" + HEAD + LAST).until("\r\n").contains("200")) {
        assertTrue(System.nanoTime() < deadline, "its memory is not given back");
      }
    }
  }

  @Test
  void largeBodiesWaitForEachOther() throws Exception {
    start(limits(32, NEVER, BODY_BYTES_MAX + 2_048));
    String body = "x".repeat(BODY_BYTES_MAX);
    List<RawClient> clients = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      clients.add(
          ask("PUT /a" + HEAD + "Content-Length: " + body.length() + "\r\n" + LAST).send(body));
    }
    for (RawClient each : clients) {
      String status = each.until("\r\n");
      assertTrue(status.contains("200"), status);
    }
  }

  @Test
  void closingReleasesThePort() throws Exception {
    InetSocketAddress address = port.address();
    answers();
    try (RawClient client = ask("GET /stream" + HEAD + "\r\n")) {
      client.until("begins\n\r\n");
      port.close();
      client.socket().setSoTimeout(1);
      assertEquals("", client.rest(), "its connections are closed by then");
    }
    port = HttpPort.take("again", address, HttpLimits.DEFAULT);
  }

  private static HttpLimits limits(int connections, Duration wait, long bytes) {
    return new HttpLimits(connections, wait, wait, wait, bytes, bytes);
  }

  /// Returns limits in which only the stall timeout is short.
  private static HttpLimits impatientWithStalls(long bytes) {
    return new HttpLimits(8, NEVER, NEVER, SHORT, bytes, bytes);
  }

  private void answers() throws Exception {
    assertTrue(ask("GET /well" + HEAD + LAST).rest().endsWith("GET /well <>"));
  }

  private RawClient ask(String bytes) throws IOException {
    return RawClient.connect(port.address()).send(bytes);
  }

  @Test
  void aHandshakeThatIsNeverFinishedEndsInTime() throws Exception {
    start(new HttpLimits(2, SHORT, SHORT, SHORT, 1 << 20, 1 << 20), HttpPortTest::engine);
    assertEquals("", ask("\u0016\u0003\u0001").rest());
  }

  @Test
  void aPortWithTlsAlsoAnswersPlainRequests() throws Exception {
    start(limits(2, NEVER, 1 << 20), HttpPortTest::engine);
    assertTrue(ask("GET /plain" + HEAD + LAST).rest().endsWith("GET /plain <>"));
  }

  private static SSLEngine engine() {
    try {
      SSLEngine engine = SSLContext.getDefault().createSSLEngine();
      engine.setUseClientMode(false);
      return engine;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Plaintext counts as safe from eavesdropping only for local clients.
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 127.0.0.1, true",
    "::1, ::1, true",
    "10.0.0.1, 10.0.0.1, true",
    "10.0.0.2, 10.0.0.1, false",
  })
  void localClientsAreDistinguishedFromRemoteOnes(String client, String server, boolean here) {
    assertEquals(
        here, Exchange.isHere(InetAddress.ofLiteral(client), InetAddress.ofLiteral(server)));
  }
}
