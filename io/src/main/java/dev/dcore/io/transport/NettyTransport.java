package dev.dcore.io.transport;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.TransportEvent;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Datagrams over UDP and streams over TCP, on one port, on one loop; or both over [WebSockets].
///
/// A stream is a TCP connection that carries frames from its opener only; to answer, the peer opens
/// one of its own. There are up to two to each peer, opened by the first frame and closed when they
/// are not used.
///
/// All events go to the sink on the loop: those that a call of the node causes as a task of their
/// own, so that nothing calls back.
public final class NettyTransport implements NodeTransport {
  /// Time that a peer has to accept a connection: some round trips around the world, and one lost
  /// packet.
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /// A stream that took no byte for this long is closed: silently when there was nothing to send,
  /// as broken when there was. Longer than the periods of membership, so that streams between the
  /// same peers are used again.
  static final Duration OUTBOUND_IDLE = Duration.ofSeconds(60);

  /// A peer closes its stream after [#OUTBOUND_IDLE]; one that is silent for longer is gone.
  static final Duration INBOUND_IDLE = OUTBOUND_IDLE.multipliedBy(2);

  /// Streams that peers may have open to this node, so that strangers cannot use up its file
  /// descriptors. For one more, a stream is closed that gave no frame yet, the oldest first, or
  /// else the one that gave none for longest; its opener tries again.
  static final int INBOUND_STREAMS_MAX = 2_048;

  /// Streams that this node may have open. Others fail like unreachable peers.
  static final int OUTBOUND_STREAMS_MAX = 4_096;

  /// Handshakes of peers at once, and streams of machines that ask for a certificate. Each takes
  /// some ten kilobytes before the peer has proved anything, and a member is done within
  /// milliseconds. For one more, the oldest is closed.
  static final int HANDSHAKES_MAX = 256;

  /// Memory for incomplete frames, of all streams together: four of the largest. Above it, streams
  /// are closed that gave no whole frame yet, the oldest first, or else the one that grows.
  static final long PARTIAL_BYTES_MAX = 4L * STREAM_FRAME_BYTES_MAX;

  private final LoopThread thread;
  private final boolean webSockets;
  private final Sockets sockets;
  private final HostResolver resolver;
  private final Map<Way, OutboundStream> outbound = new HashMap<>();

  /// In the order in which the node looked at their last frames.
  private final LinkedHashMap<Long, InboundStream> inbound = new LinkedHashMap<>(16, 0.75f, true);

  /// Those of them that gave no frame yet, the oldest first: any program can open such a stream.
  private final Map<Long, InboundStream> strangers = new LinkedHashMap<>();

  /// Those that have begun to encrypt and shown no certificate yet, the oldest first.
  private final Map<Long, InboundStream> handshakes = new LinkedHashMap<>();

  private final Turns turns;
  private final HandshakePace pace;
  private Address advertised;
  private Consumer<TransportEvent> sink = event -> {};
  private Refusals refusals = (peer, reason) -> {};
  private @Nullable Encryption encryption;
  private Duration connectTimeout = CONNECT_TIMEOUT;
  private long lastInboundStream;
  private long partialBytes;
  private boolean closed;

  private NettyTransport(LoopThread thread, InetSocketAddress where, boolean webSockets)
      throws IOException {
    this.thread = thread;
    this.webSockets = webSockets;
    this.turns = new Turns(thread.loop());
    this.pace = new HandshakePace(System::nanoTime, thread::after);
    this.resolver = new HostResolver(thread);
    this.sockets =
        Sockets.bind(
            thread, where, webSockets ? null : new DatagramReceiver(this), this::onAccepted);
    this.advertised = address(sockets.local());
  }

  /// As [NodeTransport.Binder#bind]: a port that is free for both.
  public static NodeTransport bind(LoopThread thread, InetSocketAddress where) throws IOException {
    return new NettyTransport(thread, where, false);
  }

  /// As [NodeTransport.Binder#bind], for connections that pass HTTP proxies.
  public static NodeTransport bindWebSocket(LoopThread thread, InetSocketAddress where)
      throws IOException {
    return new NettyTransport(thread, where, true);
  }

  @Override
  public Address local() {
    return address(sockets.local());
  }

  /// A socket that listens at an IPv4 address reaches no IPv6 address, and the other way round.
  @Override
  public void checkReachable(Address to) throws NoRouteToHostException {
    InetAddress there = HostResolver.literal(to.host());
    if (there != null) {
      checkReachable(there);
    }
  }

  private void checkReachable(InetAddress there) throws NoRouteToHostException {
    InetAddress own = sockets.local().getAddress();
    boolean from4 = own instanceof Inet4Address;
    boolean to4 = there instanceof Inet4Address;
    if (from4 == to4 || (to4 && own.isAnyLocalAddress())) {
      return;
    }
    throw new NoRouteToHostException(
        "this node listens on "
            + NetUtil.toAddressString(own)
            + " and reaches only "
            + (from4 ? "IPv4" : "IPv6")
            + " addresses, not "
            + NetUtil.toAddressString(there)
            + ": use addresses of one kind, or bind to [::]");
  }

  @Override
  public void open(Address told, Consumer<TransportEvent> events, Refusals refused) {
    advertised = told;
    sink = events;
    refusals = refused;
    sockets.read();
  }

  @Override
  public void protect(Encryption newer) {
    Encryption before = encryption;
    encryption = newer;
    if (before != null
        && newer.tls() == before.tls()
        && newer.protection() == before.protection()) {
      return;
    }
    if (newer.sends() && (before == null || !before.sends())) {
      List.copyOf(outbound.values()).forEach(OutboundStream::retire);
    }
    List.copyOf(inbound.values()).forEach(stream -> stream.check(newer));
    List.copyOf(outbound.values()).forEach(stream -> stream.check(newer));
    if (before != null && newer.isRenewalInReplacement(before)) {
      List.copyOf(outbound.values()).forEach(OutboundStream::retire);
    }
  }

  /// A peer wants to encrypt its stream.
  SslHandler onHandshake(InboundStream stream) {
    if (handshakes.size() >= HANDSHAKES_MAX) {
      handshakes.values().iterator().next().refuse("too many handshakes at once");
    }
    handshakes.put(stream.id(), stream);
    return guard().called(connectTimeout);
  }

  /// Replaces [#CONNECT_TIMEOUT] for later streams, for tests that must not lose one to a stall.
  void connectTimeout(Duration timeout) {
    connectTimeout = timeout;
  }

  HandshakePace pace() {
    return pace;
  }

  /// Whether peers may open streams without encryption.
  boolean takesPlain() {
    return guard().protection() != Protection.COMPLETE;
  }

  /// The peer at the other end of an encrypted stream has shown its certificate.
  void onProved(InboundStream stream) {
    handshakes.remove(stream.id());
    strangers.remove(stream.id());
    // Trust may have changed during the handshake.
    stream.check(guard());
  }

  /// For a peer that has no certificate.
  Enroller enroller(InboundStream stream) {
    return new Enroller(stream, guard().enrolments());
  }

  private Encryption guard() {
    return Invariant.present(encryption, "only nodes with encryption ask for it");
  }

  /// As it is now.
  void check(OutboundStream stream) {
    if (encryption != null) {
      stream.check(encryption);
    }
  }

  /// Closes a connection past its encryption, which would first wait until the peer has read.
  static void drop(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var _ = first == null ? channel.close() : first.close();
  }

  void refuse(Address peer, String reason) {
    if (!closed) {
      refusals.refused(peer, reason);
    }
  }

  @Override
  public void close() {
    closed = true;
    sockets.close();
    List.copyOf(outbound.values()).forEach(OutboundStream::end);
    List.copyOf(inbound.values()).forEach(InboundStream::close);
    outbound.clear();
    inbound.clear();
  }

  @Override
  public void sendDatagram(Address to, byte[] frame) {
    Invariant.check(frame.length <= DATAGRAM_BYTES_MAX, "a datagram fits its bound");
    if (closed) {
      return;
    }
    Channel datagrams = sockets.datagrams();
    if (datagrams == null) {
      stream(new Way(to, false)).sendDatagram(frame);
      return;
    }
    InetAddress address = resolver.known(to.host());
    // Lost, as datagrams are: the name is still being looked up, or the socket takes no more.
    if (address != null && datagrams.isWritable()) {
      var _ =
          datagrams.writeAndFlush(
              new DatagramPacket(
                  Unpooled.wrappedBuffer(frame), new InetSocketAddress(address, to.port())),
              datagrams.voidPromise());
    }
  }

  @Override
  public void send(Way way, long ticket, byte[] frame) {
    Invariant.check(frame.length <= STREAM_FRAME_BYTES_MAX, "a stream frame fits its bound");
    if (!closed) {
      stream(way).send(ticket, frame);
    }
  }

  /// This stream, which is opened unless it is there.
  private OutboundStream stream(Way way) {
    OutboundStream stream = outbound.get(way);
    if (stream == null) {
      stream = new OutboundStream(this, way);
      boolean room = outbound.size() < OUTBOUND_STREAMS_MAX;
      outbound.put(way, stream);
      if (room) {
        connect(stream);
      } else {
        stream.fail("this node has " + OUTBOUND_STREAMS_MAX + " streams open, which is its limit");
      }
    }
    return stream;
  }

  @Override
  public void consumed(long inboundStream, int bytes) {
    InboundStream stream = inbound.get(inboundStream);
    if (stream != null) {
      stream.consumed(bytes);
    }
  }

  /// Passes on an event that no call of the node caused.
  void onReceived(TransportEvent event) {
    if (!closed) {
      sink.accept(event);
    }
  }

  /// A datagram has come on a stream.
  void onDatagram(long id, Address from, byte[] frame) {
    if (inbound.get(id) != null && frame.length <= DATAGRAM_BYTES_MAX) {
      onFirstFrame(id);
      onReceived(new TransportEvent.DatagramReceived(from, frame));
    }
  }

  /// Passes on an event that a call of the node caused, after that call.
  void emit(TransportEvent event) {
    thread.loop().execute(() -> onReceived(event));
  }

  /// The stream is taken away only when the node hears of it: frames sent before then are lost with
  /// it, and those sent afterwards open a new one.
  void onOutboundClosed(OutboundStream stream, String reason, @Nullable Throwable cause) {
    thread
        .loop()
        .execute(
            () -> {
              forget(stream);
              if (stream.hadFrames()) {
                if (cause instanceof Mismatch mismatch && !closed) {
                  refusals.mismatched(stream.to(), mismatch.kind(), reason);
                }
                if (isRefusal(cause)) {
                  onReceived(new TransportEvent.ConnectionRefused(stream.to()));
                }
                onReceived(new TransportEvent.StreamClosed(stream.to(), reason));
              }
            });
  }

  /// An unreachable host has another type. A few local errors, such as a lack of ports, have this
  /// one too, and differ only in their wording.
  private static boolean isRefusal(@Nullable Throwable cause) {
    return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
  }

  void later(Duration after, Runnable task) {
    thread.after(after, task);
  }

  /// In which streams write.
  Turns turns() {
    return turns;
  }

  void forget(OutboundStream stream) {
    outbound.remove(stream.way(), stream);
  }

  /// A peer has opened a stream.
  private void onAccepted(Channel channel) {
    // A connection that was closed again before it was accepted has no address.
    if (closed || !(channel.remoteAddress() instanceof InetSocketAddress from)) {
      var _ = channel.close();
      return;
    }
    if (inbound.size() >= INBOUND_STREAMS_MAX) {
      Map<Long, InboundStream> first = strangers.isEmpty() ? inbound : strangers;
      first.values().iterator().next().refuse("too many streams at once");
    }
    long id = ++lastInboundStream;
    InboundStream stream = new InboundStream(this, id, channel, address(from));
    inbound.put(id, stream);
    strangers.put(id, stream);
    ChannelPipeline pipeline =
        channel
            .pipeline()
            .addLast(new IdleStateHandler(INBOUND_IDLE.toSeconds(), 0, 0, TimeUnit.SECONDS));
    if (encryption != null) {
      pipeline.addLast(new FirstByte(this, stream));
    }
    if (webSockets) {
      WebSockets.accept(pipeline, new WebSocketReceiver(this, id));
    }
    pipeline.addLast(stream);
  }

  void onFirstFrame(long id) {
    strangers.remove(id);
  }

  void onInboundClosed(long id) {
    inbound.remove(id);
    strangers.remove(id);
    handshakes.remove(id);
  }

  /// Counts what frames take that are not complete yet.
  void holdPartial(InboundStream by, int moreBytes) {
    partialBytes += moreBytes;
    while (moreBytes > 0 && partialBytes > PARTIAL_BYTES_MAX) {
      strangers.values().stream()
          .filter(InboundStream::holdsPartial)
          .findFirst()
          .orElse(by)
          .refuse("frames that are not complete take too much memory");
    }
  }

  /// As people write it: the short form of an IPv6 address (RFC 5952), so that an address that was
  /// given and one that was found compare as equal.
  static Address address(InetSocketAddress socket) {
    InetAddress host = socket.getAddress();
    boolean scoped = host instanceof Inet6Address inet6 && inet6.getScopeId() != 0;
    return new Address(
        scoped ? host.getHostAddress() : NetUtil.toAddressString(host), socket.getPort());
  }

  static String describe(@Nullable Throwable cause) {
    String message = cause == null ? null : cause.getMessage();
    return message == null || message.isBlank() ? "unknown reason" : message;
  }

  private void connect(OutboundStream stream) {
    resolver.resolve(
        stream.to().host(),
        host -> {
          if (host == null) {
            stream.fail("the host name " + stream.to().host() + " cannot be resolved");
            return;
          }
          try {
            if (streamsFrom() != null) {
              checkReachable(host);
            }
            connect(stream, new InetSocketAddress(host, stream.to().port()));
          } catch (NoRouteToHostException e) {
            stream.fail(describe(e));
          }
        });
  }

  /// Calls the peer, and again beside that while it does not answer.
  private void connect(OutboundStream stream, InetSocketAddress to) {
    if (!stream.opening()) {
      return;
    }
    Encryption now = encryption;
    Encryption guard = now != null && now.sends() ? now : null;
    boolean prepared = webSockets || guard != null;
    ChannelHandler preparing = LoopThread.preparing(channel -> prepare(channel, stream, guard));
    ChannelFuture connecting =
        new Bootstrap()
            .group(thread.loop())
            .channelFactory(thread.clients())
            // Names are known by now, and Netty's resolver would leave a thread behind for a
            // second.
            .disableResolver()
            .option(ChannelOption.ALLOCATOR, Sockets.ALLOCATOR)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
            .option(ChannelOption.TCP_NODELAY, true)
            .handler(prepared ? preparing : new ChannelInboundHandlerAdapter())
            .connect(to, streamsFrom());
    connecting.addListener(
        (ChannelFuture connected) -> {
          if (!prepared || !connected.isSuccess()) {
            stream.onConnect(connected);
          }
        });
    // A peer that is slow to prove itself is not given more to do.
    later(
        Duration.ofNanos(CONNECT_PERIOD_NANOS),
        () -> {
          if (!connecting.isSuccess()) {
            connect(stream, to);
          }
        });
  }

  /// The stream is connected when the peer has agreed, too.
  private void prepare(Channel channel, OutboundStream stream, @Nullable Encryption guard) {
    ChannelPromise ready = channel.newPromise();
    if (guard != null) {
      channel.pipeline().addLast(guard.caller(connectTimeout), new Handshake(ready, !webSockets));
    }
    if (webSockets) {
      WebSockets.call(channel.pipeline(), advertised, stream.to(), connectTimeout, ready);
    }
    var _ = ready.addListener((ChannelFuture agreed) -> stream.onConnect(agreed));
  }

  /// The address that datagrams come from, too, so that peers and packet filters know one; null
  /// when that is any.
  private @Nullable InetSocketAddress streamsFrom() {
    InetAddress own = sockets.local().getAddress();
    return own.isAnyLocalAddress() ? null : new InetSocketAddress(own, 0);
  }
}
