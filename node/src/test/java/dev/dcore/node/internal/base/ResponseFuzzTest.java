package dev.dcore.node.internal.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.dcore.kernel.testing.FuzzTarget;
import dev.dcore.kernel.testing.Fuzzing;
import dev.dcore.node.admin.AdminClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Whatever a server sends, the client reads a response or throws an `IOException` with a message.
/// The result is the same whether the body is read whole or in parts, and however the bytes arrive.
/// A response with a declared end is never read too far, and never accepted if it is cut short.
class ResponseFuzzTest extends FuzzTarget {
  private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

  /// @param end the number of bytes that were consumed
  private record Read(int status, String body, boolean reusable, int end) {}

  ResponseFuzzTest() {
    super(ResponseFuzzIT.class);
  }

  @Override
  protected List<byte[]> validInputs() {
    return Stream.of(
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: keep-alive\r\n\r\n{}next",
            "HTTP/1.0 502 Bad Gateway\nServer: nginx\nConnection: close\n\n<html>",
            "HTTP/1.1 409 Conflict\r\nVia: a\r\n\r\n{\"error\":\"no\\n\",\"code\":\"TIMEOUT\",\"a\":[1.5]}",
            "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n",
            CHUNKED + "1\r\n\303\r\nA\r\n\251123456789\r\n0\r\n\r\nnext",
            CHUNKED + "2;a=b\r\nab\r\n0\r\nTrailer-A: b\r\n\r\n")
        .map(FuzzTarget::bytes)
        .toList();
  }

  @Override
  protected boolean accepts(byte[] input) {
    Optional<Read> whole =
        Fuzzing.allocatingAtMost((256 << 10) + 512L * input.length, () -> read(input, false));
    assertEquals(whole, read(input, true), "the input in pieces");
    if (whole.isPresent() && whole.get().reusable) {
      int end = whole.get().end;
      byte[] followed = Arrays.copyOf(Arrays.copyOf(input, end), end + 9);
      assertEquals(whole, read(followed, true), "the response before other bytes");
      byte[] cut = Arrays.copyOf(input, Math.max(0, end - pieceBytes(input)));
      assertEquals(Optional.empty(), read(cut, true), "the truncated response");
    }
    return whole.isPresent();
  }

  private static Optional<Read> read(byte[] input, boolean inPieces) {
    int readBytesMax = inPieces ? pieceBytes(input) : Integer.MAX_VALUE;
    ByteArrayInputStream in =
        new ByteArrayInputStream(input) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            return super.read(into, offset, Math.min(length, readBytesMax));
          }
        };
    try {
      Response response = Response.read(in);
      assertEquals(response.status() / 100 == 2, response.isOk(), "status " + response.status());
      String body = inPieces ? joinedParts(response) : response.text();
      String refusal = response.refusal(body, AdminClient.Refused::new).getMessage();
      assertFalse(refusal.contains("\033"), "a server must not control the user's terminal");
      return Optional.of(
          new Read(response.status(), body, response.finish(), input.length - in.available()));
    } catch (IOException e) {
      assertNotNull(e.getMessage());
      return Optional.empty();
    }
  }

  private static String joinedParts(Response response) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] part = response.nextPart(); part.length > 0; part = response.nextPart()) {
      body.writeBytes(part);
    }
    return body.toString(UTF_8);
  }
}
