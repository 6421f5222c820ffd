package dev.dcore.sim.sockets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.sockets.CallObserver.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpReaderTest {
  private final List<String> seen = new ArrayList<>();
  private final HttpReader reader =
      new HttpReader(
          "shop",
          new CallObserver() {
            @Override
            public void onRequest(Request request) {
              seen.add(request.method());
            }

            @Override
            public void onResponse(Request request, int status) {
              seen.add(request.method() + " " + status);
            }
          });

  private static void feed(HttpFraming direction, int step, String... messages) {
    byte[] bytes = String.join("", messages).replace("|", "\r\n").getBytes(StandardCharsets.UTF_8);
    for (int at = 0; at < bytes.length; at += step) {
      direction.accept(bytes, at, Math.min(step, bytes.length - at));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 1_000})
  void pipelinedRequestsArePairedHoweverTheyAreSplit(int step) {
    feed(
        reader.requests,
        step,
        "POST / HTTP/1.1|content-length: 16||GET / HTTP/1.1|",
        "HEAD / HTTP/1.1||",
        "PUT / HTTP/1.1||",
        "DELETE / HTTP/1.1||");
    feed(
        reader.responses,
        step,
        "HTTP/1.1 100 Continue||",
        "HTTP/1.1 201 |Transfer-Encoding: chunked||e;x|HTTP/1.1 500||0|Trailer: 1||",
        "HTTP/1.1 200 OK|Content-Length: 9||",
        "HTTP/1.1 503 Busy||");
    assertEquals(List.of("POST", "HEAD", "PUT", "DELETE", "POST 201", "HEAD 200", "PUT 503"), seen);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PRI * HTTP/2.0||", "GET key|", "\0|"})
  void anotherProtocolIsNotRead(String start) {
    feed(reader.requests, 100, start, "GET / HTTP/1.1||");
    feed(reader.responses, 100, "HTTP/1.1 200 OK||");
    assertEquals(List.of(), seen);
  }
}
