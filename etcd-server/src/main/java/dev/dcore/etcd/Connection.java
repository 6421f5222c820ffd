package dev.dcore.etcd;

import dev.dcore.io.identity.Tls;
import dev.dcore.io.transport.LoopThread;
import dev.dcore.node.security.CredentialExpiries;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection. It checks the client's certificate, detects the HTTP version, and
/// batches the responses of one loop iteration into one write. Confined to the event loop of the
/// [Port].
final class Connection extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /// The bytes `PRI `. The HTTP/2 preface starts with them, and no HTTP/1.1 request does.
  private static final int HTTP2_START = 0x50524920;

  /// A placeholder address for a client that disconnected before it was accepted.
  private static final InetSocketAddress UNKNOWN_ADDRESS = new InetSocketAddress(0);

  private static final long IDENTITY_CACHE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// A cache entry that holds an auth token, its owner's identity, and the time of the lookup.
  private record CachedIdentity(byte[] token, Identity identity, long nanos) {}

  private final Port port;
  private final Channel channel;
  private final ConnectionMemory memory;
  private final long openedNanos = System.nanoTime();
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

  private boolean retired;
  private boolean flushScheduled;

  Connection(Port port, Channel channel) {
    this.port = port;
    this.channel = channel;
    boolean local = port.options().security() == EtcdOptions.Security.INSECURE;
    this.caller =
        new Caller(
            local ? Caller.Proof.LOCAL : Caller.Proof.NONE,
            null,
            Objects.requireNonNullElse(
                (InetSocketAddress) channel.remoteAddress(), UNKNOWN_ADDRESS));
    this.memory = new ConnectionMemory(port.tls() != null, () -> port.later(this::close));
    var _ = channel.closeFuture().addListener(_ -> memory.close());
  }

  /// Tries to reserve memory for the connection. If that fails, its calls are rejected.
  boolean tryReserve() {
    return memory.tryOpen();
  }

  /// Sets up the channel's pipeline.
  ///
  /// @param tls the TLS configuration, or null for a plaintext connection
  void open(@Nullable Tls tls) {
    if (tls != null) {
      refusal = new Status(Status.UNAUTHENTICATED, "dcore: the client presented no certificate");
      encryption = Handshake.newHandler(tls, port.options());
      channel.pipeline().addLast(port.pace().until(encryption.handshakeFuture()), encryption);
    }
    channel.pipeline().addLast(this, new CloseOnException());
  }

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
      HttpDecoderConfig limits =
          new HttpDecoderConfig().setMaxHeaderSize(Exchange.HEADER_BYTES_MAX);
      ctx.pipeline()
          .addAfter(ctx.name(), null, new Http1Calls(this))
          .addAfter(ctx.name(), null, new HttpServerExpectContinueHandler())
          .addAfter(ctx.name(), null, new HttpServerCodec(limits));
      protocolKnown = true;
      ctx.pipeline().remove(this);
    } else if (port.isCatchingUp() && refusal == null) {
      // This node's replica is still catching up. Withhold the SETTINGS frame, so that the
      // handshake does not complete and a gRPC client uses its other endpoints meanwhile.
      handshakeDelayed = true;
      channel.config().setAutoRead(false);
    } else {
      startHttp2(ctx);
    }
  }

  private void startHttp2(ChannelHandlerContext ctx) {
    Http2Calls calls = new Http2Calls(this);
    http2 = calls;
    if (encryption == null) { // TLS gathers small writes into its records.
      ctx.pipeline().addFirst(new WriteCoalescer());
    }
    ctx.pipeline().addAfter(ctx.name(), null, calls.handler());
    if (retired) {
      calls.goAway();
    }
    protocolKnown = true;
    ctx.pipeline().remove(this);
  }

  /// Keeps the superclass from reading more bytes while the handshake is delayed.
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
    if (!handshakeDelayed) {
      super.channelReadComplete(ctx);
    }
  }

  /// Continues a delayed handshake, now that the node's replica has caught up.
  void resume() {
    ChannelHandlerContext ctx = channel.pipeline().context(this);
    if (handshakeDelayed && ctx != null) {
      handshakeDelayed = false;
      startHttp2(ctx);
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
      refusal = new Status(Status.UNAUTHENTICATED, "dcore: " + e.getMessage());
    }
  }

  /// Tells the metrics that a client still uses its certificate.
  private void reportCertificate(Instant now) {
    String name = caller.certificate();
    if (name != null && caller.proof() == Caller.Proof.CLIENT && now.isAfter(reportDue)) {
      reportDue = now.plus(CredentialExpiries.REPORT_PERIOD);
      port.routes()
          .identities()
          .expiries()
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
    return protocolKnown && refusal == null && memory.isOpen();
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

  long openedNanos() {
    return openedNanos;
  }

  Port port() {
    return port;
  }

  ConnectionMemory memory() {
    return memory;
  }

  Channel channel() {
    return channel;
  }

  /// Begins to serve a request.
  ///
  /// @return the call that gets the request's body, or null if the request has been answered
  @Nullable Call begin(Exchange exchange) {
    if (refusal != null) {
      return port.begin(exchange, refusal);
    }
    if (!memory.tryBeginCall()) {
      // Serve liveness probes even if no memory can be reserved. Otherwise an overloaded but
      // healthy agent would fail them and be restarted. Only HTTP/1.1 is exempt, because it allows
      // one call at a time per connection, which bounds the extra memory.
      boolean exempt = http2 == null && HealthProbe.isLiveness(exchange.path());
      return port.begin(exchange, exempt ? null : ConnectionMemory.EXHAUSTED);
    }
    Call call = port.begin(exchange, null);
    if (call == null) {
      memory.endCall();
    } else {
      call.whenClosed(memory::endCall);
    }
    return call;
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
  void close() {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      var _ = first.close();
    }
  }

  /// The last handler of the pipeline, which closes the connection on an exception.
  private final class CloseOnException extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      LoopThread.escalate(cause);
      LOG.debug("closing the connection of {}: {}", channel.remoteAddress(), cause.toString());
      Connection.this.close();
    }
  }
}
