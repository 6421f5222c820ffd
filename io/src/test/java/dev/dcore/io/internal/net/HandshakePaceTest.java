package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

/// Checks that a flood of handshakes uses at most half of the event loop's time.
final class HandshakePaceTest {
  private static final Duration STEP = Duration.ofMillis(3);
  private static final String LAST = "finished";

  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<Duration> pauses = new ArrayList<>();
  private final List<Object> computed = new ArrayList<>();
  private long nanos;
  private final HandshakePace pace =
      new HandshakePace(
          () -> nanos,
          (pause, task) -> {
            pauses.add(pause);
            timers.add(task);
          });

  @Test
  void eachStepIsFollowedByAPauseOfItsLength() {
    List<EmbeddedChannel> crowd = List.of(caller(), caller(), caller());
    for (int i = 0; i < crowd.size(); i++) {
      crowd.get(i).writeInbound(i);
    }

    assertEquals(List.of(0), computed);
    assertFalse(crowd.getLast().config().isAutoRead());
    timers.remove().run();
    assertEquals(List.of(0, 1), computed);
    timers.remove().run();
    assertEquals(List.of(0, 1, 2), computed);
    assertEquals(List.of(STEP, STEP, STEP), pauses);
    assertTrue(crowd.getLast().config().isAutoRead());
  }

  /// Three clients connect per handshake step. At the limit, the oldest is closed, as in the real
  /// transport.
  @Test
  void handshakesFinishWhileMoreCallersComeThanAreServed() {
    Queue<EmbeddedChannel> open = new ArrayDeque<>();
    int steps = 1_000;
    int finished = 0;
    for (int step = 0; step < steps; step++) {
      for (int i = 0; i < 3; i++) {
        if (open.size() == NettyTransport.HANDSHAKES_MAX) {
          assertFalse(open.remove().finish());
        }
        EmbeddedChannel caller = caller();
        open.add(caller);
        caller.writeInbound(caller);
      }
      computed.clear();
      timers.remove().run();
      if (computed.getFirst() instanceof EmbeddedChannel answered) {
        answered.writeInbound(LAST);
      } else {
        finished++;
      }
    }

    assertEquals(steps / 2, finished);
  }

  @Test
  void laterCallersDoNotStarveOneThatWaits() {
    caller().writeInbound("first");
    caller().writeInbound("waiting");
    for (int i = 0; i < 10; i++) {
      caller().writeInbound("later");
      timers.remove().run();
    }

    assertEquals(1, computed.indexOf("waiting"));
  }

  @Test
  void streamDoesNotWaitAfterItsHandshake() {
    EmbeddedChannel member = caller();
    member.writeInbound(LAST);
    caller().writeInbound("hello");

    member.writeInbound("frame");

    assertEquals(List.of(LAST, "frame"), computed);
  }

  @Test
  void callerThatClosesCostsNoHandshakeButLosesNoFrame() {
    EmbeddedChannel member = caller();
    EmbeddedChannel impatient = caller();
    member.writeInbound("hello");
    impatient.writeInbound("unheard");
    member.writeInbound(LAST, "frame");

    assertFalse(impatient.finish());
    assertFalse(member.finish());
    timers.remove().run();

    assertEquals(List.of("hello", LAST, "frame"), computed);
  }

  @Test
  void callerThatIsNotServedLearnsOfTheOverload() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    EmbeddedChannel member = new EmbeddedChannel(new SslHandler(engine));
    EmbeddedChannel waiting = caller();
    caller().writeInbound("first");
    waiting.writeInbound("hello");

    HandshakePace.reportOverload(waiting);

    Object alert = waiting.readOutbound();
    Exception failure = assertThrows(DecoderException.class, () -> member.writeInbound(alert));
    assertEquals(Encryption.PEER_OVERLOADED, Encryption.translate(failure).getMessage());
    var _ = member.finishAndReleaseAll();
  }

  private EmbeddedChannel caller() {
    CompletableFuture<Void> handshake = new CompletableFuture<>();
    return new EmbeddedChannel(
        pace.until(handshake),
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext ctx, Object message) {
            nanos += STEP.toNanos();
            computed.add(message);
            if (message.equals(LAST)) {
              handshake.complete(null);
            }
          }
        });
  }
}
