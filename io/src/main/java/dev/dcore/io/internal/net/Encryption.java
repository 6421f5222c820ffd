package dev.dcore.io.internal.net;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// The current TLS settings for a node's streams to and from its peers.
///
/// @param tls the current certificates and revocations
/// @param protection the stage that the rollout of encryption has reached. At `PREPARED`, the node
///   accepts TLS streams but does not open any. At `COMPLETE`, it rejects unencrypted streams
/// @param enrolments the handler for [dev.dcore.io.internal.security.Enrolment] requests, in which
///   new nodes ask for their first certificate
/// @param skipsOwnProcess whether streams between such nodes of one process need no TLS; see
///   [SameProcess]. The settings of such a node never change
public record Encryption(
    Tls tls,
    Protection protection,
    Function<byte[], CompletableFuture<byte[]>> enrolments,
    boolean skipsOwnProcess) {
  /// The reason for rejecting an unencrypted stream.
  static final String NOT_ENCRYPTED = "the stream is not encrypted";

  private static final String CERTIFICATE_REJECTED =
      "the peer does not trust the certificate of this node; its own log or status says why";

  private static final String PEER_WITHOUT_TLS =
      "the connection ended during the handshake, so the peer may be a node without encryption";

  static final String PEER_OVERLOADED =
      "the peer declined the handshake, probably because too many nodes are connecting to it at once";

  /// Creates the settings of a node with a certificate.
  public Encryption(
      Tls tls, Protection protection, Function<byte[], CompletableFuture<byte[]>> enrolments) {
    this(tls, protection, enrolments, false);
  }

  /// Whether this node encrypts the streams that it opens.
  boolean sends() {
    return protection != Protection.PREPARED;
  }

  /// Whether this node's certificate has changed while the cluster is replacing its certificate
  /// authority. If so, the caller should reopen its streams with the new certificate. Otherwise
  /// peers would close those streams, losing frames, when the old authority is revoked.
  boolean isRenewalInReplacement(Encryption previous) {
    Credentials currentCredentials = tls.credentials();
    return currentCredentials.trusted().size() > 1
        && !currentCredentials.node().cluster().isEmpty()
        && !currentCredentials.chain().equals(previous.tls.credentials().chain());
  }

  /// Returns the TLS handler for an outbound stream.
  SslHandler caller(Duration timeout) {
    return handler(tls.caller(), timeout);
  }

  /// Returns the TLS handler for an inbound stream.
  SslHandler called(Duration timeout) {
    return handler(tls.called(), timeout);
  }

  /// Creates a handler that runs its handshake on the event loop. If another thread ran the
  /// handshake, the peer's input would be buffered without limit meanwhile. [HandshakePace] limits
  /// the time spent on handshakes, so that the loop stays responsive.
  private static SslHandler handler(SSLEngine engine, Duration timeout) {
    SslHandler handler = new SslHandler(engine);
    handler.setHandshakeTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    return handler;
  }

  /// Returns the node at the other end of a TLS stream, or null if it presented no certificate.
  static @Nullable Peer peer(SslHandler handler) {
    try {
      return Tls.peer(handler.engine().getSession());
    } catch (SSLPeerUnverifiedException _) {
      return null;
    }
  }

  /// Checks that an open stream still meets these settings.
  ///
  /// @throws IOException if it must be closed
  void check(Channel channel) throws IOException {
    SslHandler handler = channel.pipeline().get(SslHandler.class);
    if (handler != null) {
      String rejectionReason = tls.distrust(handler.engine().getSession());
      if (!rejectionReason.isEmpty()) {
        throw new Mismatch(Mismatch.Kind.PEER_CERTIFICATE, rejectionReason, null);
      }
    } else if (protection == Protection.COMPLETE
        && channel.pipeline().get(TlsDetector.class) == null) {
      throw new IOException(NOT_ENCRYPTED);
    }
  }

  /// Converts the failure of a handshake or a stream into an exception with a readable message. The
  /// result is a [Mismatch] if a retry cannot help.
  static IOException translate(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertificateException && each.getMessage() != null) {
        return new Mismatch(Mismatch.Kind.PEER_CERTIFICATE, each.getMessage(), failure);
      }
    }
    Throwable cause =
        failure instanceof DecoderException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return switch (cause) {
      case ClosedChannelException _, NotSslRecordException _ ->
          new Mismatch(Mismatch.Kind.PROTOCOL, PEER_WITHOUT_TLS, failure);
      case SslHandshakeTimeoutException _ ->
          new IOException("the handshake took too long", failure);
      case SSLException tlsError
          when isAlert(tlsError, "certificate") || isAlert(tlsError, "unknown_ca") ->
          new Mismatch(Mismatch.Kind.OWN_CERTIFICATE, CERTIFICATE_REJECTED, failure);
      case SSLException tlsError when isAlert(tlsError, "alert: internal_error") ->
          new IOException(PEER_OVERLOADED, failure);
      case SSLException tlsError ->
          new IOException(
              "the two nodes disagree on encryption: " + tlsError.getMessage(), failure);
      default -> new IOException(NettyTransport.describe(cause), failure);
    };
  }

  /// Whether the peer sent a TLS alert with this in its name. This matches the exception's message,
  /// the only place where the JDK reports the alert's name (RFC 8446).
  private static boolean isAlert(SSLException tlsError, String name) {
    return String.valueOf(tlsError.getMessage()).contains(name);
  }
}
