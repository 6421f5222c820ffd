package dev.dcore.etcd;

import dev.dcore.io.internal.security.Tls;
import io.netty.handler.ssl.SslHandler;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;

/// Configures the server side of TLS for etcd's clients: ALPN, versions and cipher suites.
final class ServerTls {
  private static final String TLS_1_2 = "TLSv1.2";

  private ServerTls() {}

  /// Creates the TLS handler for a new client connection.
  static SslHandler newHandler(Tls tls, EtcdOptions options) {
    SSLEngine engine = tls.serverOfClients();
    engine.setHandshakeApplicationProtocolSelector(
        (_, offered) -> offered.contains("h2") ? "h2" : "");
    if (options.security() == EtcdOptions.Security.SERVER_TLS) {
      engine.setWantClientAuth(true); // Makes the client certificate optional.
    }
    SslHandler handler = new SslHandler(engine);
    if (options.acceptsTls12()) {
      engine.setEnabledProtocols(new String[] {"TLSv1.3", TLS_1_2});
      engine.setEnabledCipherSuites(
          Stream.of(engine.getEnabledCipherSuites())
              .filter(ServerTls::isModern)
              .toArray(String[]::new));
      var _ = handler.handshakeFuture().addListener(_ -> forbidRenegotiation(engine));
    }
    return handler;
  }

  /// Whether a cipher suite belongs to TLS 1.3, or is a TLS 1.2 suite that HTTP/2 allows (RFC 9113,
  /// section 9.2.2).
  private static boolean isModern(String suite) {
    return !suite.contains("_WITH_")
        || (suite.startsWith("TLS_ECDHE_") && !suite.contains("_CBC_"));
  }

  /// Disables all cipher suites, so that a TLS 1.2 renegotiation fails. Otherwise a client could
  /// replace its certificate after being admitted.
  private static void forbidRenegotiation(SSLEngine engine) {
    if (engine.getSession().getProtocol().equals(TLS_1_2)) {
      engine.setEnabledCipherSuites(new String[0]);
    }
  }
}
