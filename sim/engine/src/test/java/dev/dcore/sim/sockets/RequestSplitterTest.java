package dev.dcore.sim.sockets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.sockets.CallObserver.Request;
import dev.dcore.sim.sockets.RequestSplitter.Write;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestSplitterTest {
  private final List<String> seen = new ArrayList<>();
  private final RequestSplitter splitter =
      new RequestSplitter(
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

  private interface Direction {
    void accept(byte[] bytes, int offset, int length);
  }

  private void write(byte[] bytes, int offset, int length) {
    var _ = splitter.onClientWrite(0, bytes, offset, length);
  }

  private Write write(long millis, String text) {
    byte[] bytes = text.replace("|", "\r\n").getBytes(StandardCharsets.UTF_8);
    return splitter.onClientWrite(millis * 1_000_000, bytes, 0, bytes.length);
  }

  @Test
  void anHttpRequestEndsWithItsBodyHoweverLateThatComes() {
    assertEquals(new Write(true, true), write(0, "PUT / HTTP/1.1|Content-Length: 16||"));
    assertEquals(new Write(false, false), write(500, "GET / HTTP/1.1|"));
    assertEquals(new Write(false, true), write(500, "GET / HTTP/1.1||"));
  }

  @Test
  void anotherRequestEndsWithAPauseOrItsReply() {
    assertEquals(new Write(true, true), write(0, "SET"));
    assertEquals(new Write(false, false), write(1, " a|"));
    assertEquals(new Write(false, true), write(20, "SET"));
    splitter.onServerRead("SET a\r\n".length());
    assertTrue(splitter.onServerWrite().beginsTurn());
    assertEquals(new Write(false, false), write(20, " b|"), "that reply was to the first");
    splitter.onServerRead("SET b\r\n".length());
    assertTrue(splitter.onServerWrite().beginsTurn());
    assertFalse(splitter.onServerWrite().beginsTurn());
    splitter.onClientRead(new byte[2], 0, 2);
    assertEquals(new Write(true, true), write(21, "GET a|"));
  }

  private static void feed(Direction direction, int step, String... messages) {
    byte[] bytes = String.join("", messages).replace("|", "\r\n").getBytes(StandardCharsets.UTF_8);
    for (int at = 0; at < bytes.length; at += step) {
      direction.accept(bytes, at, Math.min(step, bytes.length - at));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 1_000})
  void pipelinedRequestsArePairedHoweverTheyAreSplit(int step) {
    feed(
        this::write,
        step,
        "POST / HTTP/1.1|content-length: 16||GET / HTTP/1.1|",
        "HEAD / HTTP/1.1||",
        "PUT / HTTP/1.1||",
        "DELETE / HTTP/1.1||");
    feed(
        splitter::onClientRead,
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
    feed(this::write, 100, start, "GET / HTTP/1.1||");
    feed(splitter::onClientRead, 100, "HTTP/1.1 200 OK||");
    assertEquals(List.of(), seen);
  }
}
