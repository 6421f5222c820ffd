package dev.dcore.sim.sockets;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.Tcp;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.time.EventQueue;
import dev.dcore.sim.transport.LinkProfile;
import dev.dcore.sim.transport.SimNetwork;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Connects a client on machine 0 to a Netty echo server on machine 1.
class SimTcpTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final EventQueue queue = new EventQueue();
  private final SimNetwork links = new SimNetwork(queue, 1, Choices.seeded(1, "links"));
  private final IpNetwork network = new IpNetwork(queue, links, Choices.seeded(1, "tcp"));
  private final SimTcp server = new SimTcp(network, 1);
  private final SimTcp clients = new SimTcp(network, 0);
  private final List<Channel> accepted = new ArrayList<>();
  private Tcp.Listener listener;
  private TcpEnd client;

  @BeforeEach
  void connect() throws IOException {
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    listener =
        new NodeTcp(server, new OnQueue())
            .listen("echo", any, new UnpooledByteBufAllocator(false, true), this::echo);
    listener.accept();
    client = attempt(clients);
    assertTrue(client.isEstablished());
  }

  @Test
  void bytesArriveInOrderDespiteLossAndFullWindows() throws IOException {
    links.profile(LinkProfile.CALM.withLoss(0.2));
    byte[] sent = new byte[5 * TcpEnd.WINDOW_BYTES];
    new Random(1).nextBytes(sent);
    for (int at = 0; at < sent.length; queue.runFor(SECOND)) {
      at += client.write(sent, at, sent.length - at);
    }

    assertArrayEquals(sent, read(sent.length));
  }

  @Test
  void aServerThatDoesNotReadHoldsTheWriterUp() throws IOException {
    accepted.getFirst().config().setAutoRead(false);
    byte[] much = new byte[2 * TcpEnd.WINDOW_BYTES];
    assertEquals(TcpEnd.WINDOW_BYTES, client.write(much, 0, much.length));
    queue.runFor(SECOND);
    assertEquals(0, client.write(much, 0, 1));

    accepted.getFirst().config().setAutoRead(true);
    queue.runFor(SECOND);
    assertEquals(1, client.write(much, 0, 1));
  }

  @Test
  void aClientThatHasClosedItsSendingSideStillGetsTheAnswer() throws IOException {
    client.shutdownOutput();
    queue.runFor(SECOND);
    SimChannel channel = (SimChannel) accepted.getFirst();
    assertTrue(channel.isInputShutdown());

    var _ = channel.writeAndFlush(channel.alloc().buffer().writeByte(7));
    var _ = channel.shutdownOutput();
    assertArrayEquals(new byte[] {7}, read(1));
    assertEquals(-1, client.read(new byte[1], 0, 1));
  }

  @Test
  void aKilledServerClosesResetsAndRefuses() throws IOException {
    server.end();
    queue.runFor(SECOND);
    assertEquals(-1, client.read(new byte[1], 0, 1));
    sendOne();
    assertThrows(SocketException.class, this::sendOne);
    assertThrows(ConnectException.class, attempt(clients)::isEstablished);
  }

  @Test
  void aMachineWithoutPowerIsSilentAndResetsWhenItIsBack() throws IOException {
    links.powerOff(1);
    server.end();
    sendOne();
    assertTrue(client.readWouldBlock());
    assertFalse(attempt(new SimTcp(network, IpNetwork.OUTSIDE)).isEstablished());

    links.powerOn(1);
    queue.runFor(10 * SECOND);
    assertThrows(SocketException.class, () -> client.read(new byte[1], 0, 1));
  }

  @Test
  void aHandshakeThatAPowerLossCutsShortBeginsAgain() throws IOException {
    TcpEnd connecting = TcpEnd.to(clients, listener.address(), 0, new SocketOptions());
    while (accepted.size() < 2) {
      assertTrue(queue.runNext(Long.MAX_VALUE));
    }
    links.powerOff(1);
    server.end();
    queue.runFor(SECOND);
    assertFalse(connecting.isEstablished());

    links.powerOn(1);
    queue.runFor(10 * SECOND);
    assertThrows(ConnectException.class, connecting::isEstablished);
  }

  @Test
  void aCutDelaysNodesAndSparesTheProgram() throws IOException {
    links.cut(1, 0);
    sendOne();
    assertTrue(client.readWouldBlock());
    assertTrue(attempt(new SimTcp(network, IpNetwork.OUTSIDE)).isEstablished());

    links.heal(1, 0);
    assertArrayEquals(new byte[] {1}, read(1));
  }

  @Test
  void nettysTimersFollowVirtualTime() {
    List<Long> rung = new ArrayList<>();
    long begun = queue.nowNanos();
    Runnable ring = () -> rung.add((queue.nowNanos() - begun) / SECOND);
    var loop = accepted.getFirst().eventLoop();
    var _ = loop.schedule(ring, 120, TimeUnit.SECONDS);
    loop.schedule(ring, 5, TimeUnit.SECONDS).cancel(false);
    var _ = loop.schedule(ring, 20, TimeUnit.SECONDS);
    queue.runFor(200 * SECOND);

    assertEquals(List.of(20L, 120L), rung);
  }

  @Test
  void aPortHasOneListenerAtATime() throws IOException {
    assertThrows(
        BindException.class,
        () -> new NodeTcp(clients, new OnQueue()).requireFree(listener.address()));
    assertTrue(listener.unbind());
    new NodeTcp(clients, new OnQueue()).requireFree(listener.address());
  }

  private TcpEnd attempt(SimTcp from) {
    TcpEnd end = TcpEnd.to(from, listener.address(), 0, new SocketOptions());
    queue.runFor(SECOND);
    return end;
  }

  private void sendOne() throws IOException {
    assertEquals(1, client.write(new byte[] {1}, 0, 1));
    queue.runFor(SECOND);
  }

  private byte[] read(int count) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] part = new byte[50_000];
    for (int i = 0; i < 1_000 && all.size() < count; i++) {
      queue.runFor(SECOND);
      all.write(part, 0, client.read(part, 0, part.length));
    }
    return all.toByteArray();
  }

  private void echo(Channel channel) {
    accepted.add(channel);
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object bytes) {
                var _ = context.writeAndFlush(bytes);
              }
            });
  }

  /// A process whose loop is the test's thread.
  private final class OnQueue extends Platform implements Loop {
    @Override
    public long nanoTime() {
      return queue.nowNanos();
    }

    @Override
    public Loop loop(String name) {
      return this;
    }

    @Override
    public boolean later(Runnable task, boolean wakes) {
      queue.in(0, task);
      return true;
    }

    @Override
    public Future<?> schedule(long delayNanos, Runnable task) {
      FutureTask<?> timer = new FutureTask<>(task, null);
      queue.in(delayNanos, timer);
      return timer;
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void stop() {}

    @Override
    public boolean awaitStopped() {
      return true;
    }
  }
}
