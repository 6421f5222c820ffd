package dev.dcore.node.internal.security;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Checks whether the running cluster uses a given certificate authority (CA). It does so by making
/// TLS handshakes with the seeds, the addresses through which this node joins.
///
/// @param confirmed whether some seed presented a certificate signed by this CA
/// @param mismatchedSeed a seed that presented a certificate from a different CA, or null
record SeedCertificates(boolean confirmed, @Nullable Address mismatchedSeed) {
  /// A seed that does not respond in time is ignored, because all machines may be starting at once.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// Maximum number of seeds to contact. A limit is needed because all are contacted concurrently,
  /// and one DNS name can resolve to a whole cluster.
  private static final int SEEDS_MAX = 16;

  private static final SeedCertificates UNKNOWN = new SeedCertificates(false, null);

  /// Contacts the seeds, and checks their certificates against the CA in the directory `authority`.
  static SeedCertificates ask(List<Address> seeds, Path authority, Scheduler scheduler)
      throws IOException {
    if (seeds.isEmpty()) {
      return UNKNOWN;
    }
    SSLContext tlsContext = Tls.client(authority.resolve(Authority.CERTIFICATE));
    X509Certificate caCertificate = Authority.load(authority).certificate();
    List<CompletableFuture<SeedCertificates>> answers =
        seeds.stream()
            .limit(SEEDS_MAX)
            .map(seed -> scheduler.supply(() -> ask(seed, tlsContext, caCertificate)))
            .toList();
    SeedCertificates combined = UNKNOWN;
    for (CompletableFuture<SeedCertificates> answer : answers) {
      SeedCertificates result = answer.join();
      if (result.confirmed) {
        return result;
      }
      combined = combined.mismatchedSeed == null ? result : combined;
    }
    return combined;
  }

  private static SeedCertificates ask(
      Address seed, SSLContext tlsContext, X509Certificate caCertificate) {
    int timeout = (int) TIMEOUT.toMillis();
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(seed.host(), seed.port()), timeout);
      plain.setSoTimeout(timeout);
      try (SSLSocket socket =
          (SSLSocket)
              tlsContext.getSocketFactory().createSocket(plain, seed.host(), seed.port(), false)) {
        socket.startHandshake();
        var presented = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        return new SeedCertificates(
            AuthorityDirectory.hasSigned(caCertificate, List.of(presented)), null);
      }
    } catch (IOException e) {
      return indicatesDifferentCa(e) ? new SeedCertificates(false, seed) : UNKNOWN;
    }
  }

  /// Returns whether the seed's certificate was rejected for a reason other than its validity
  /// period.
  private static boolean indicatesDifferentCa(IOException failure) {
    boolean refused = false;
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertificateExpiredException
          || each instanceof CertificateNotYetValidException) {
        return false;
      }
      refused |= each instanceof CertificateException;
    }
    return refused;
  }
}
