package dev.dcore.io.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.FuzzTarget;
import dev.dcore.kernel.testing.Fuzzing;
import io.netty.handler.codec.http.HttpMethod;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Whatever a client sends, the server writes only well-formed responses and never a 500. The
/// responses do not depend on how the bytes arrive, and the server's memory is bounded and
/// released.
class HttpFuzzTest extends FuzzTarget {
  private static final int BODY_BYTES_MAX = 64;
  private static final String CHUNKED = " HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final Pattern HEAD =
      Pattern.compile(
          "HTTP/1\\.1 (100|200|4\\d\\d|501|505) [ -~]+\r\n(?:[\\w-]+: [ -~]+\r\n)*\r\n");
  private static final Pattern LENGTH = Pattern.compile("content-length: (\\d+)");
  private static final Pattern DATE = Pattern.compile("date: [^\r]*");

  HttpFuzzTest() {
    super(HttpFuzzIT.class);
  }

  @Override
  protected List<byte[]> validInputs() {
    return Stream.of(
            "GET /a%20b?text=%C3%A9+x&text=&number=7 HTTP/1.1\r\nHost: here\r\n\r\n",
            "GET http://here/a?number=1 HTTP/1.0\r\nConnection: keep-alive\r\n\r\nHEAD / HTTP/1.0\r\n\r\n",
            "PUT / HTTP/1.1\r\nContent-Length: 3\r\n\r\nabcGET / HTTP/1.1\r\nConnection: close\r\n\r\n",
            "PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\nab",
            "POST /"
                + CHUNKED
                + "2;a=b\r\nab\r\n1\r\nc\r\n0\r\nTrailer-A: b\r\n\r\nGET / HTTP/1.1\r\n\r\n",
            "POST /parts" + CHUNKED + "a\r\n0123456789\r\n0\r\n\r\n",
            "POST /parts HTTP/1.1\r\nContent-Length: 2\r\n\r\nab",
            "GET /written HTTP/1.1\r\n\r\nGET /written HTTP/1.0\r\n\r\n",
            "HEAD /written HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\n",
            "PUT /written HTTP/1.1\r\nContent-Length: 18\r\n\r\nGET / HTTP/1.1\r\n\r\n")
        .map(FuzzTarget::bytes)
        .toList();
  }

  @Override
  protected boolean accepts(byte[] input) {
    // A request of 16 bytes takes several kilobytes to answer.
    String whole =
        Fuzzing.allocatingAtMost(
            (256 << 10) + 2_048L * input.length, () -> serve(input, input.length));
    assertEquals(whole, serve(input, pieceBytes(input)), "the input in pieces");
    return whole.contains("HTTP/1.1 200");
  }

  @Test
  void inputAfterTheLastResponseIsNotBuffered() {
    EmbeddedPort port =
        new EmbeddedPort(bytes("GET / HTTP/1.0\r\n\r\nGET /" + "a".repeat(300 << 10)), 1 << 10);

    assertTrue(port.serve(new Echo()).startsWith("HTTP/1.1 200"));
    assertTrue(port.bufferedBytesMax() < 16 << 10, port.bufferedBytesMax() + " bytes");
  }

  @Test
  void aStreamedBodyEndsWithTheClientsInput() {
    assertFalse(accepts(bytes("POST /parts" + CHUNKED + "a\r\n01")));
  }

  private static String serve(byte[] input, int pieceBytes) {
    EmbeddedPort port = new EmbeddedPort(input, pieceBytes);
    String output = port.serve(new Echo());
    assertWellFormed(output, port.methods());
    return DATE.matcher(output).replaceAll("");
  }

  private static void assertWellFormed(String output, List<HttpMethod> methods) {
    int answered = 0;
    int at = 0;
    while (at < output.length()) {
      Matcher head = HEAD.matcher(output).region(at, output.length());
      assertTrue(head.lookingAt(), output);
      at = head.end();
      if (!head.group(1).equals("100") && !methods.get(answered++).equals(HttpMethod.HEAD)) {
        Matcher length = LENGTH.matcher(head.group());
        String written = head.group().contains("chunked") ? "1\r\n!\r\n0\r\n\r\n" : "!";
        at += length.find() ? Integer.parseInt(length.group(1)) : written.length();
      }
      if (head.group().contains("connection: close")) {
        break;
      }
    }
    assertEquals(output.length(), at, output);
  }

  /// Responds with all that it can learn about a request.
  private static final class Echo implements RequestHandler {
    @Override
    public Answer answer(Request request) throws RequestRefused, IOException {
      Thread.currentThread().interrupt(); // No other thread would end a wait.
      try {
        return echo(request);
      } catch (InterruptedException e) {
        throw new AssertionError("the handler waits for input that cannot arrive", e);
      } finally {
        boolean _ = Thread.interrupted();
      }
    }

    private static Answer echo(Request request)
        throws RequestRefused, IOException, InterruptedException {
      if (request.path().equals("/written")) {
        return Answer.written("text/plain", out -> out.write('!'));
      }
      request.requireParameters(List.of("text", "number"));
      long number = request.numberOr("number", 0, 0, 9, "the number must be a digit");
      byte[] body =
          request.path().equals("/parts")
              ? joined(request.bodyParts())
              : request.body(BODY_BYTES_MAX);
      return Answer.text(
          Arrays.asList(
                  request.method(),
                  request.path(),
                  request.header("Host"),
                  request.texts("text"),
                  number,
                  new String(body, ISO_8859_1))
              .toString());
    }

    private static byte[] joined(BodyParts parts) throws IOException, InterruptedException {
      ByteArrayOutputStream body = new ByteArrayOutputStream();
      for (byte[] part = parts.take(); part.length > 0; part = parts.take()) {
        body.writeBytes(part);
      }
      return body.toByteArray();
    }

    @Override
    public Answer refusal(int status, String message) {
      return Answer.of(status, "text/plain", message.getBytes(UTF_8));
    }
  }
}
