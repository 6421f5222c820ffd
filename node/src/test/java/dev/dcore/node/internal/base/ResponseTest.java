package dev.dcore.node.internal.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients retry a refused write, so only a response from the agent itself may count as a refusal.
class ResponseTest {
  private static IOException throughProxy(int status, String body) throws IOException {
    InputStream in =
        new ByteArrayInputStream(
            Bytes.utf8("HTTP/1.1 " + status + " Error\r\nserver: envoy\r\n\r\n" + body));
    Response response = Response.read(in);
    return response.refusal(response.text(), AdminClient.Refused::new);
  }

  @ParameterizedTest
  @ValueSource(ints = {502, 503, 504})
  void aProxyThatLosesItsAgentLeavesTheOutcomeOpen(int status) throws Exception {
    assertFalse(throughProxy(status, "disconnect/reset before headers") instanceof Refused);
  }

  @Test
  void theRefusalOfAnAgentPassesThroughAProxy() throws Exception {
    IOException failure = throughProxy(503, "{\"error\":\"n1 is leaving\"}");

    assertEquals(ErrorCode.UNAVAILABLE, assertInstanceOf(Refused.class, failure).code());
  }

  /// In the chunked case, a chunk boundary splits the two-byte character.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\r\n\303\251",
        "Content-Length: 2\r\n\r\n\303\251next",
        "Transfer-Encoding: chunked\r\n\r\n1\r\n\303\r\n1\r\n\251\r\n0\r\n\r\nnext"
      })
  void everyFramingGivesTheSameText(String rest) throws Exception {
    assertEquals("é", afterStatusLine(rest).text());
    assertEquals("é", afterStatusLine(rest).excerpt());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: 3\r\n\r\nab",
        "Transfer-Encoding: chunked\r\n\r\n3\r\nab",
        "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\n"
      })
  void aTruncatedBodyGivesOnlyAnExcerpt(String rest) throws Exception {
    assertThrows(IOException.class, afterStatusLine(rest)::text);
    assertThrows(IOException.class, afterStatusLine(rest)::finish);
    assertEquals("ab", afterStatusLine(rest).excerpt());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "0", "+200", "4294967496"})
  void anInvalidStatusIsNoSuccess(String status) {
    byte[] response = Bytes.utf8("HTTP/1.1 " + status + " OK\r\n\r\n");

    assertThrows(IOException.class, () -> Response.read(new ByteArrayInputStream(response)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: -2\r\n\r\nab",
        "Content-Length: 2\r\nContent-Length: 1\r\n\r\nab",
        "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\n1\r\na0\r\n\r\n"
      })
  void ambiguousFramingIsRefused(String rest) {
    assertThrows(IOException.class, () -> afterStatusLine(rest).text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Transfer-Encoding: chunked\r\n\r\n0\r\n"})
  void headersAndTrailersAreBounded(String start) {
    assertThrows(
        IOException.class, () -> afterStatusLine(start + "a: b\r\n".repeat(2_000) + "\r\n").text());
  }

  /// @param rest one character for each byte
  private static Response afterStatusLine(String rest) throws IOException {
    byte[] bytes = ("HTTP/1.1 409 Conflict\r\n" + rest).getBytes(StandardCharsets.ISO_8859_1);
    return Response.read(new ByteArrayInputStream(bytes));
  }
}
