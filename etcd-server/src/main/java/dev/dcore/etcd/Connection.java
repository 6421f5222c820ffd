package dev.dcore.etcd;

import dev.dcore.io.internal.http.ClientConnection;
import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.node.internal.security.CredentialExpiries;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// One client's connection. It checks the client's certificate, detects the HTTP version, and
/// batches the responses of one loop iteration into one write. Confined to the event loop of the
/// [Port].
final class Connection extends ClientConnection {
  /// The time that a client has to complete its handshake, send its first bytes and authenticate.
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  /// Estimated memory per call: its HTTP stream, its handler and a small message.
  private static final int CALL_BYTES = 3 << 10;

  /// The number of calls whose memory is reserved along with the connection. A client can therefore
  /// renew leases and delete keys even if other clients have used up the memory.
  private static final int CALLS_INCLUDED = 4;

  private static final int CONNECTION_BYTES = (8 << 10) + CALLS_INCLUDED * CALL_BYTES;

  private static final Status NO_MEMORY =
      new Status(
          Code.RESOURCE_EXHAUSTED,
          "dcore: there is no memory for another connection or call: " + ClientMemory.ADVICE);

  /// The bytes `PRI `. The HTTP/2 preface starts with them, and no HTTP/1.1 request does.
  private static final int HTTP2_START = 0x50524920;

  /// A placeholder address for a client that disconnected before it was accepted.
  private static final InetSocketAddress UNKNOWN_ADDRESS = new InetSocketAddress(0);

  private static final long IDENTITY_CACHE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// A cache entry that holds an auth token, its owner's identity, and the time of the lookup.
  private record CachedIdentity(byte[] token, Identity identity, long nanos) {}

  final Port port;
  private @Nullable SslHandler encryption;

  /// The certificates and revocations against which the client was last checked.
  private @Nullable Tls lastCheckedTls;

  private Caller caller;

  /// Whether any call on this connection has authenticated.
  private boolean authenticated;

  private @Nullable CachedIdentity cachedIdentity;
  private Instant certificateExpiry = Instant.MAX;
  private Instant certificateStart = Instant.MAX;
  private Instant reportDue = Instant.MIN;

  /// The error that calls receive while the client is not accepted; null once it is accepted.
  private @Nullable Status refusal;

  private @Nullable Http2Calls http2;
  private boolean protocolKnown;

  /// Whether the HTTP/2 handshake is delayed until [#resume].
  private boolean handshakeDelayed;

  /// Whether the client has authenticated in time, so that it is neither evicted nor timed out.
  private boolean established;

  private boolean timedOutOnce;
  private int calls;
  private boolean retired;
  private boolean flushScheduled;

  Connection(Port port, Channel channel) {
    super(
        channel,
        ClientMemory.current(),
        ClientMemory.Use.SESSIONS,
        CONNECTION_BYTES,
        port.tls() != null);
    this.port = port;
    boolean local = port.options().security() == EtcdOptions.Security.INSECURE;
    this.caller =
        new Caller(
            local ? Caller.Proof.LOCAL : Caller.Proof.NONE,
            null,
            Objects.requireNonNullElse(
                (InetSocketAddress) channel.remoteAddress(), UNKNOWN_ADDRESS));
  }

  /// A client beyond the connection limit is disconnected at once.
  @Override
  protected void begin(boolean withinLimit) {
    port.routes().metrics.connections.incrementAndGet();
    var _ = channel.closeFuture().addListener(_ -> onClosed());
    if (!withinLimit) {
      port.routes().metrics.connectionsRefused.incrementAndGet();
      var _ = channel.close();
      return;
    }
    Tls tls = port.tls();
    if (tls != null) {
      refusal = new Status(Code.UNAUTHENTICATED, "dcore: the client presented no certificate");
      encryption = ServerTls.newHandler(tls, port.options());
      channel.pipeline().addLast(port.connections.pace(this, encryption), encryption);
    }
    channel.pipeline().addLast(new ProtocolDetector(), this);
    startTimeout(HANDSHAKE_TIMEOUT);
  }

  private void onClosed() {
    port.connections.onClosed(this);
    port.routes().metrics.connections.decrementAndGet();
  }

  /// An idle connection is one whose client has yet to authenticate, so it counts as new.
  @Override
  protected boolean isUsed() {
    return false;
  }

  @Override
  protected void onEvicted() {
    port.routes().metrics.connectionsRefused.incrementAndGet();
  }

  /// Disconnects a client that has not authenticated in time. A client that has completed its
  /// handshake may already have its first call in flight. It is therefore first asked to reconnect,
  /// and is disconnected only after a second timeout.
  @Override
  protected void onTimeout() {
    if (isAdmitted() && !timedOutOnce) {
      timedOutOnce = true;
      startTimeout(HANDSHAKE_TIMEOUT);
      retire();
    } else {
      close();
    }
  }

  /// Called whenever [#isAuthenticated] may have become true.
  private void checkEstablished() {
    if (!established && isAuthenticated()) {
      established = true;
      cancelTimeout();
      port.connections.onBusy(this);
    }
  }

  /// Tells HTTP/2 from HTTP/1.1 by the first bytes, and replaces itself with that protocol's
  /// handlers.
  private final class ProtocolDetector extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.readableBytes() < Integer.BYTES) {
        return;
      }
      Tls tls = port.tls();
      if (tls != null) {
        check(tls);
      }
      if (in.getInt(in.readerIndex()) != HTTP2_START) {
        startHttp1(ctx);
      } else if (port.isCatchingUp() && refusal == null) {
        // This node's replica is still catching up. Withhold the SETTINGS frame, so that the
        // handshake does not complete and a gRPC client uses its other endpoints meanwhile.
        handshakeDelayed = true;
        channel.config().setAutoRead(false);
      } else {
        startHttp2(ctx);
      }
    }

    /// Keeps the superclass from reading more bytes while the handshake is delayed.
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
      if (!handshakeDelayed) {
        super.channelReadComplete(ctx);
      }
    }
  }

  private void startHttp1(ChannelHandlerContext detector) {
    HttpDecoderConfig limits = new HttpDecoderConfig().setMaxHeaderSize(Exchange.HEADER_BYTES_MAX);
    channel
        .pipeline()
        .addAfter(detector.name(), null, new Http1Calls(this))
        .addAfter(detector.name(), null, new HttpServerExpectContinueHandler())
        .addAfter(detector.name(), null, new HttpServerCodec(limits));
    onProtocolKnown(detector);
  }

  private void startHttp2(ChannelHandlerContext detector) {
    Http2Calls streams = new Http2Calls(this);
    http2 = streams;
    if (encryption == null) { // TLS gathers small writes into its records.
      channel.pipeline().addFirst(new WriteCoalescer());
    }
    channel.pipeline().addAfter(detector.name(), null, streams.handler());
    if (retired) {
      streams.goAway();
    }
    onProtocolKnown(detector);
  }

  private void onProtocolKnown(ChannelHandlerContext detector) {
    protocolKnown = true;
    checkEstablished();
    channel.pipeline().remove(detector.handler());
  }

  /// Continues a delayed handshake, now that the node's replica has caught up.
  void resume() {
    ChannelHandlerContext detector = channel.pipeline().context(ProtocolDetector.class);
    if (handshakeDelayed && detector != null) {
      handshakeDelayed = false;
      startHttp2(detector);
      channel.config().setAutoRead(true);
      flushSoon();
    }
  }

  /// Asks the client to continue on another connection: by GOAWAY, or by `Connection: close` in the
  /// next response. No call fails because of it.
  void retire() {
    if (!retired) {
      retired = true;
      if (http2 != null) {
        http2.goAway();
      } else if (handshakeDelayed) {
        close();
      }
    }
  }

  boolean isRetired() {
    return retired;
  }

  /// Returns whether the client has yet to confirm that it has seen the GOAWAY.
  boolean awaitsConfirmation() {
    return http2 != null && !http2.isFinalGoAwaySent();
  }

  /// Runs a task on the port's event loop after a delay, unless the connection closes first.
  void after(long delayNanos, Runnable task) {
    Future<?> timer = port.schedule(delayNanos, task);
    var _ = channel.closeFuture().addListener(_ -> timer.cancel(false));
  }

  /// Checks the client's certificate. A rejected client stays connected briefly, so that its calls
  /// can return the reason.
  private void check(Tls tls) {
    lastCheckedTls = tls;
    SSLSession session = Objects.requireNonNull(encryption).engine().getSession();
    try {
      String name = Tls.clientName(session).orElse(null);
      if (name != null || port.options().security() != EtcdOptions.Security.SERVER_TLS) {
        certificateExpiry = tls.admit(session);
        // `distrust` returns the reason, if any, why the certificate is not valid for a member.
        boolean member = tls.distrust(session).isEmpty();
        caller =
            new Caller(member ? Caller.Proof.MEMBER : Caller.Proof.CLIENT, name, caller.address());
        certificateStart =
            ((X509Certificate) session.getPeerCertificates()[0]).getNotBefore().toInstant();
        reportCertificate(Instant.now());
      }
      refusal = null;
    } catch (CertificateException | SSLPeerUnverifiedException e) {
      refusal = new Status(Code.UNAUTHENTICATED, "dcore: " + e.getMessage());
    }
  }

  /// Tells the metrics that a client still uses its certificate.
  private void reportCertificate(Instant now) {
    String name = caller.certificate();
    if (name != null && caller.proof() == Caller.Proof.CLIENT && now.isAfter(reportDue)) {
      reportDue = now.plus(CredentialExpiries.REPORT_PERIOD);
      port.routes()
          .identities
          .expiries
          .onCertificate(name, certificateStart, certificateExpiry, now);
    }
  }

  /// Closes the connection if its certificate has been revoked or has expired.
  @SuppressWarnings("ReferenceEquality") // Tls is replaced when revocations change.
  void recheck(Tls tls, Instant now) {
    reportCertificate(now);
    if (isAdmitted() && (tls != lastCheckedTls || now.isAfter(certificateExpiry))) {
      check(tls);
      if (refusal != null) {
        close();
      }
    }
  }

  boolean isAdmitted() {
    return protocolKnown && refusal == null && memory().isOpen();
  }

  /// Returns whether the client has been admitted, and has either authenticated or does not need
  /// to.
  boolean isAuthenticated() {
    return isAdmitted() && (authenticated || !caller.needsPassword());
  }

  Caller caller() {
    return caller;
  }

  /// Records that a call has authenticated, which allows the connection to stay open. Other calls
  /// on the connection must still authenticate themselves.
  void onAuthenticated() {
    authenticated = true;
    checkEstablished();
  }

  /// Returns the cached identity for this token, or null. The cache entry expires after a minute,
  /// because only an uncached lookup resets the token's idle timeout.
  @Nullable Identity identity(String token) {
    CachedIdentity cached = cachedIdentity;
    return cached != null
            && System.nanoTime() - cached.nanos < IDENTITY_CACHE_NANOS
            && MessageDigest.isEqual(cached.token, JsonEncoding.bytes(token))
        ? cached.identity
        : null;
  }

  void remember(String token, Identity identity) {
    cachedIdentity = new CachedIdentity(JsonEncoding.bytes(token), identity, System.nanoTime());
  }

  /// Begins to serve a request.
  ///
  /// @return the call that gets the request's body, or null if the request has been answered
  @Nullable Call begin(Exchange exchange) {
    if (refusal != null) {
      return port.begin(exchange, refusal);
    }
    if (!tryBeginCall()) {
      // Serve liveness probes even if no memory can be reserved. Otherwise an overloaded but
      // healthy agent would fail them and be restarted. Only HTTP/1.1 is exempt, because it allows
      // one call at a time per connection, which bounds the extra memory.
      boolean exempt = http2 == null && HealthProbe.isLiveness(exchange.path());
      return port.begin(exchange, exempt ? null : NO_MEMORY);
    }
    Call call = port.begin(exchange, null);
    if (call == null) {
      endCall();
    } else {
      call.whenClosed(this::endCall);
    }
    return call;
  }

  /// Reserves the memory for one more call.
  boolean tryBeginCall() {
    boolean open = memory().isOpen() || memory().tryOpen();
    boolean fits = open && (calls < CALLS_INCLUDED || memory().tryAdd(CALL_BYTES));
    calls += fits ? 1 : 0;
    checkEstablished();
    return fits;
  }

  void endCall() {
    if (--calls >= CALLS_INCLUDED) {
      memory().release(CALL_BYTES);
    }
  }

  /// Schedules a flush behind the tasks that are already queued on the event loop. Those tasks
  /// often write more responses, which then share the flush.
  void flushSoon() {
    if (!flushScheduled) {
      flushScheduled = true;
      port.later(
          () -> {
            flushScheduled = false;
            channel.flush();
          });
    }
  }

  /// Closes at once, without waiting for calls or for unsent bytes.
  @Override
  public void close() {
    LoopThread.drop(channel);
  }
}
