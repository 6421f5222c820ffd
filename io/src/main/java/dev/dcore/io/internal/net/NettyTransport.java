package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.EpollSocketChannel;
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

/// The network transport between nodes: datagrams over UDP and streams over TCP, or both over
/// [WebSockets]. It uses one port and one event loop.
///
/// A stream is a one-way TCP connection; to reply, the peer opens its own. There are up to two
/// streams to each peer, so that bulk data does not delay heartbeats. A [Way] identifies one of
/// them. A stream opens when its first frame is sent, and closes when it is idle. A *ticket* is the
/// sender's own number for a frame.
///
/// All events are delivered on the loop. If a call from the node causes an event, the event is
/// delivered in a later task, so the node is never reentered.
public final class NettyTransport implements NodeTransport {
  /// The timeout for opening a stream. It allows for several round trips around the world and one
  /// lost packet.
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /// The limit for a TLS handshake. Unlike connecting, a handshake waits for both nodes' CPUs, and
  /// behind other handshakes. Abandoning it wastes that work, and the retry adds to the overload.
  static final Duration HANDSHAKE_TIMEOUT = Handshakes.TIMEOUT;

  /// A stream that has written nothing for this long is closed: silently if it was idle, and with
  /// an error if it had data to send.
  static final Duration OUTBOUND_IDLE = Handshakes.IDLE;

  /// An inbound stream is closed after this much silence. A live peer would have closed the stream
  /// after [#OUTBOUND_IDLE], so the peer must be gone.
  static final Duration INBOUND_IDLE = OUTBOUND_IDLE.multipliedBy(2);

  /// Maximum number of inbound streams: two from each of a thousand members, and from each of their
  /// replacements. At the limit, a new stream evicts the oldest stream that has sent no frame yet.
  /// If there is none, it evicts the least recently used stream. The evicted peer reconnects.
  static final int INBOUND_STREAMS_MAX = 4_096;

  /// Maximum number of inbound streams that have sent neither a frame nor a certificate, so that
  /// outsiders cannot exhaust the file descriptors. A further stream evicts the oldest.
  static final int UNIDENTIFIED_MAX = 2_048;

  /// Maximum number of outbound streams. Further ones fail as if the peer were unreachable.
  static final int OUTBOUND_STREAMS_MAX = 4_096;

  /// Maximum number of inbound connections in a TLS handshake or a certificate request; a further
  /// connection evicts the oldest. Each takes tens of kilobytes before the peer is authenticated.
  /// An evicted member retries. A higher limit would not serve it sooner: see [HandshakePace].
  static final int HANDSHAKES_MAX = 256;

  /// Memory limit for the incomplete frames of all inbound streams. Above it, streams that have
  /// never sent a complete frame are closed, oldest first. If there are none, the stream that
  /// exceeded the limit is closed.
  static final long PARTIAL_BYTES_MAX = 4L * STREAM_FRAME_BYTES_MAX;

  private final LoopThread thread;
  private final boolean webSockets;
  private final Sockets sockets;
  private final HostResolver resolver;
  private final Map<Way, OutboundStream> outbound = new HashMap<>();

  /// The inbound streams, least recently used first.
  private final LinkedHashMap<Long, InboundStream> inbound = new LinkedHashMap<>(16, 0.75f, true);

  /// The inbound streams that have sent neither a frame nor a certificate, oldest first. Any
  /// program can open such a stream.
  private final Map<Long, InboundStream> unidentified = new LinkedHashMap<>();

  /// The inbound streams that have started TLS but presented no certificate yet, oldest first.
  private final Map<Long, InboundStream> handshakes = new LinkedHashMap<>();

  /// Lets the outbound streams write round-robin, so that a busy stream does not delay the others.
  private final WriteScheduler writes;

  /// Limits how much of the event loop's time TLS handshakes may use.
  private final HandshakePace pace;

  private Address advertised;
  private Consumer<TransportEvent> sink = event -> {};
  private Refusals refusals = (peer, reason) -> {};
  private @Nullable Encryption encryption;
  private @Nullable SameProcess sameProcess;
  private Duration connectTimeout = CONNECT_TIMEOUT;
  private Duration handshakeTimeout = HANDSHAKE_TIMEOUT;
  private long lastInboundStream;
  private long partialBytes;
  private boolean closed;

  private NettyTransport(LoopThread thread, InetSocketAddress where, boolean webSockets)
      throws IOException {
    this.thread = thread;
    this.webSockets = webSockets;
    this.writes = new WriteScheduler(thread.loop());
    this.pace = new HandshakePace(System::nanoTime, thread::after);
    this.resolver = new HostResolver(thread);
    this.sockets =
        Sockets.bind(
            thread, where, webSockets ? null : new DatagramReceiver(this), this::onAccepted);
    this.advertised = address(sockets.local());
  }

  /// Implements [NodeTransport.Binder#bind] for TCP and UDP on the same port.
  public static NodeTransport bind(LoopThread thread, InetSocketAddress where) throws IOException {
    return new NettyTransport(thread, where, false);
  }

  /// Implements [NodeTransport.Binder#bind] for WebSockets.
  public static NodeTransport bindWebSocket(LoopThread thread, InetSocketAddress where)
      throws IOException {
    return new NettyTransport(thread, where, true);
  }

  @Override
  public Address local() {
    return address(sockets.local());
  }

  /// A socket that is bound to an IPv4 address cannot reach IPv6 addresses, and vice versa.
  @Override
  public void checkReachable(Address to) throws NoRouteToHostException {
    InetAddress remote = HostResolver.literal(to.host());
    if (remote != null) {
      checkReachable(remote);
    }
  }

  private void checkReachable(InetAddress remote) throws NoRouteToHostException {
    InetAddress localAddress = sockets.local().getAddress();
    boolean from4 = localAddress instanceof Inet4Address;
    boolean to4 = remote instanceof Inet4Address;
    if (from4 == to4 || (to4 && localAddress.isAnyLocalAddress())) {
      return;
    }
    throw new NoRouteToHostException(
        "this node listens on "
            + NetUtil.toAddressString(localAddress)
            + " and reaches only "
            + (from4 ? "IPv4" : "IPv6")
            + " addresses, not "
            + NetUtil.toAddressString(remote)
            + ": use addresses of one kind, or bind to [::]");
  }

  @Override
  public void open(Address address, Consumer<TransportEvent> events, Refusals refused) {
    advertised = address;
    sink = events;
    refusals = refused;
    sockets.read();
  }

  @Override
  public void protect(Encryption newer) {
    Encryption previous = encryption;
    encryption = newer;
    if (newer.skipsOwnProcess() && !webSockets && !closed) {
      sameProcess = SameProcess.register(sockets.streams());
    }
    if (previous != null
        && newer.tls() == previous.tls()
        && newer.protection() == previous.protection()) {
      return;
    }
    if (newer.sends() && (previous == null || !previous.sends())) {
      List.copyOf(outbound.values()).forEach(OutboundStream::retire);
    }
    List.copyOf(inbound.values()).forEach(stream -> stream.check(newer));
    List.copyOf(outbound.values()).forEach(stream -> stream.check(newer));
    // If this node got a new certificate while the cluster is replacing its certificate authority,
    // reopen the streams. Otherwise peers would close them when the old authority is revoked.
    if (previous != null && newer.isRenewalInReplacement(previous)) {
      List.copyOf(outbound.values()).forEach(OutboundStream::retire);
    }
  }

  /// Called when a peer starts a TLS handshake.
  SslHandler onHandshake(InboundStream stream, Channel channel) {
    if (handshakes.size() >= HANDSHAKES_MAX) {
      handshakes.values().iterator().next().evictHandshake();
    }
    handshakes.put(stream.id(), stream);
    return security().called(handshakeTimeoutOf(channel));
  }

  /// Only Linux can [tell a busy peer from an unreachable one][Handshake#channelActive]. Elsewhere
  /// a long timeout would delay the recovery from a partition.
  private Duration handshakeTimeoutOf(Channel channel) {
    return channel instanceof EpollSocketChannel ? handshakeTimeout : connectTimeout;
  }

  /// Overrides [#CONNECT_TIMEOUT] for new streams, so that tests do not time out on a slow machine.
  void connectTimeout(Duration timeout) {
    connectTimeout = timeout;
  }

  /// Overrides [#HANDSHAKE_TIMEOUT] for new streams, in tests.
  void handshakeTimeout(Duration timeout) {
    handshakeTimeout = timeout;
  }

  HandshakePace pace() {
    return pace;
  }

  /// Whether a stream with these first bytes comes from this process; see [SameProcess#admits].
  boolean admitsOwnProcess(ByteBuf first) {
    return sameProcess != null && sameProcess.admits(first);
  }

  /// Whether peers may open streams without encryption.
  boolean acceptsPlain() {
    return security().protection() != Protection.COMPLETE;
  }

  /// Called when a peer has presented its certificate.
  void onAuthenticated(InboundStream stream) {
    handshakes.remove(stream.id());
    unidentified.remove(stream.id());
    // Check the certificate again, because the trust settings may have changed during the
    // handshake.
    stream.check(security());
  }

  /// Returns the handler for a peer that has no certificate.
  Enroller enroller(InboundStream stream) {
    return new Enroller(stream, security().enrolments());
  }

  private Encryption security() {
    return Invariant.present(encryption, "encryption must be configured");
  }

  /// Checks a stream against the current encryption settings.
  void check(OutboundStream stream) {
    if (encryption != null && !encryption.skipsOwnProcess()) {
      stream.check(encryption);
    }
  }

  void refuse(Address peer, String reason) {
    if (!closed) {
      refusals.refused(peer, reason);
    }
  }

  @Override
  public void close() {
    closed = true;
    if (sameProcess != null) {
      sameProcess.unregister();
    }
    sockets.close();
    List.copyOf(outbound.values()).forEach(OutboundStream::end);
    List.copyOf(inbound.values()).forEach(InboundStream::close);
    outbound.clear();
    inbound.clear();
  }

  @Override
  public void sendDatagram(Address to, byte[] frame) {
    Invariant.check(frame.length <= DATAGRAM_BYTES_MAX, "a datagram exceeds the size limit");
    if (closed) {
      return;
    }
    Channel datagrams = sockets.datagrams();
    if (datagrams == null) {
      stream(new Way(to, false)).sendDatagram(frame);
      return;
    }
    InetAddress address = resolver.known(to.host());
    // Drop the datagram if the name is still being resolved, or the socket's buffer is full.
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
    Invariant.check(frame.length <= STREAM_FRAME_BYTES_MAX, "a frame exceeds the size limit");
    if (!closed) {
      stream(way).send(ticket, frame);
    }
  }

  /// Returns the outbound stream that `way` identifies, and opens it if necessary.
  private OutboundStream stream(Way way) {
    OutboundStream stream = outbound.get(way);
    if (stream == null) {
      stream = new OutboundStream(this, way);
      boolean belowLimit = outbound.size() < OUTBOUND_STREAMS_MAX;
      outbound.put(way, stream);
      if (belowLimit) {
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

  /// Delivers an event at once. Must not be used within a call from the node.
  void onReceived(TransportEvent event) {
    if (!closed) {
      sink.accept(event);
    }
  }

  /// Handles a datagram that has arrived over a WebSocket.
  void onDatagram(long id, Address from, byte[] frame) {
    if (inbound.get(id) != null && frame.length <= DATAGRAM_BYTES_MAX) {
      onFirstFrame(id);
      onReceived(new TransportEvent.DatagramReceived(from, frame));
    }
  }

  /// Delivers an event in a later task, after the node's current call has returned.
  void emit(TransportEvent event) {
    thread.loop().execute(() -> onReceived(event));
  }

  /// Removes the stream and notifies the node in the same task. Frames that the node sends before
  /// the notification are lost with the stream, and later ones open a new stream.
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

  /// Returns whether the peer refused the connection. An unreachable host causes a different
  /// exception. A few local errors, such as port exhaustion, are mistaken for refusals, because
  /// they have the same exception type and differ only in their message.
  private static boolean isRefusal(@Nullable Throwable cause) {
    return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
  }

  void later(Duration after, Runnable task) {
    thread.after(after, task);
  }

  WriteScheduler writes() {
    return writes;
  }

  void forget(OutboundStream stream) {
    outbound.remove(stream.way(), stream);
  }

  /// Sets up a connection that a peer has opened.
  private void onAccepted(Channel channel) {
    // A connection that was closed again before it was accepted has no address.
    if (closed || !(channel.remoteAddress() instanceof InetSocketAddress from)) {
      var _ = channel.close();
      return;
    }
    if (inbound.size() >= INBOUND_STREAMS_MAX || unidentified.size() >= UNIDENTIFIED_MAX) {
      Map<Long, InboundStream> first = unidentified.isEmpty() ? inbound : unidentified;
      first.values().iterator().next().refuse("too many streams at once");
    }
    long id = ++lastInboundStream;
    InboundStream stream = new InboundStream(this, id, channel, address(from));
    inbound.put(id, stream);
    unidentified.put(id, stream);
    ChannelPipeline pipeline =
        channel
            .pipeline()
            .addLast(new IdleStateHandler(INBOUND_IDLE.toSeconds(), 0, 0, TimeUnit.SECONDS));
    if (encryption != null) {
      pipeline.addLast(new TlsDetector(this, stream));
    }
    if (webSockets) {
      WebSockets.accept(pipeline, this, id);
    }
    pipeline.addLast(stream);
  }

  void onFirstFrame(long id) {
    unidentified.remove(id);
  }

  void onInboundClosed(long id) {
    inbound.remove(id);
    unidentified.remove(id);
    handshakes.remove(id);
  }

  /// Accounts for the bytes of incomplete frames, and closes streams if they exceed the limit.
  void holdPartial(InboundStream reader, int moreBytes) {
    partialBytes += moreBytes;
    while (moreBytes > 0 && partialBytes > PARTIAL_BYTES_MAX) {
      unidentified.values().stream()
          .filter(InboundStream::holdsPartial)
          .findFirst()
          .orElse(reader)
          .refuse("incomplete frames take too much memory");
    }
  }

  /// Converts an address. IPv6 gets its canonical short form (RFC 5952), so that a configured
  /// address equals the same address when it is observed.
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
            if (sourceAddress() != null) {
              checkReachable(host);
            }
            connect(stream, new InetSocketAddress(host, stream.to().port()));
          } catch (NoRouteToHostException e) {
            stream.fail(describe(e));
          }
        });
  }

  /// Connects to the peer, and periodically starts a parallel attempt while it does not respond.
  private void connect(OutboundStream stream, InetSocketAddress to) {
    if (!stream.opening()) {
      return;
    }
    Encryption now = encryption;
    SameProcess neighbor = sameProcess == null ? null : SameProcess.at(to);
    Encryption security = now != null && now.sends() && neighbor == null ? now : null;
    boolean needsHandshake = webSockets || security != null;
    ChannelHandler preparing = LoopThread.preparing(channel -> prepare(channel, stream, security));
    ChannelFuture connecting =
        new Bootstrap()
            .group(thread.loop())
            .channelFactory(thread.clients())
            // The name is already resolved, and Netty's resolver would leave a thread running for a
            // second.
            .disableResolver()
            .option(ChannelOption.ALLOCATOR, Sockets.ALLOCATOR)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
            .option(ChannelOption.TCP_NODELAY, true)
            .handler(needsHandshake ? preparing : new ChannelInboundHandlerAdapter())
            .connect(to, sourceAddress());
    connecting.addListener(
        (ChannelFuture connected) -> {
          if (connected.isSuccess() && neighbor != null && !neighbor.greet(connected.channel())) {
            LoopThread.drop(connected.channel());
            stream.fail("the peer closed the stream");
          } else if (!needsHandshake || !connected.isSuccess()) {
            stream.onConnect(connected);
          }
        });
    // Retry only if TCP has not connected: more attempts would add load to a slow handshake.
    later(
        Duration.ofNanos(CONNECT_PERIOD_NANOS),
        () -> {
          if (!connecting.isSuccess()) {
            connect(stream, to);
          }
        });
  }

  /// Adds the TLS and WebSocket handlers. The stream is connected once their handshakes complete.
  private void prepare(Channel channel, OutboundStream stream, @Nullable Encryption security) {
    ChannelPromise ready = channel.newPromise();
    Duration timeout = security == null ? connectTimeout : handshakeTimeoutOf(channel);
    if (security != null) {
      SslHandler tls = security.caller(timeout);
      channel
          .pipeline()
          .addLast(
              pace.firstUntil(tls.handshakeFuture()),
              tls,
              new Handshake(ready, !webSockets, connectTimeout));
    }
    if (webSockets) {
      WebSockets.call(channel.pipeline(), advertised, stream.to(), timeout, ready);
    }
    var _ = ready.addListener((ChannelFuture handshake) -> stream.onConnect(handshake));
  }

  /// Returns the local address for outbound streams, or null if the node listens on the wildcard
  /// address. Streams and datagrams use the same source address, so that peers and firewalls see
  /// only one.
  private @Nullable InetSocketAddress sourceAddress() {
    InetAddress localAddress = sockets.local().getAddress();
    return localAddress.isAnyLocalAddress() ? null : new InetSocketAddress(localAddress, 0);
  }
}
