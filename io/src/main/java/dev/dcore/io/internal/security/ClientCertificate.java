package dev.dcore.io.internal.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;

/// A TLS client certificate and its private key, for connecting to external servers such as etcd.
///
/// @param chain the certificate, followed by the certificates of its issuers
public record ClientCertificate(List<X509Certificate> chain, PrivateKey key) {
  public ClientCertificate {
    chain = List.copyOf(chain);
  }

  /// Reads the certificate and the key from PEM files, which may be the same file. The key is in
  /// PKCS #8, PKCS #1 or SEC 1.
  ///
  /// @throws IOException with a message that names the file and the problem
  public static ClientCertificate read(Path certificate, Path key) throws IOException {
    List<X509Certificate> chain = Pem.certificates(certificate);
    PublicKey publicKey = chain.getFirst().getPublicKey();
    for (PrivateKey each : Pem.privateKeys(key)) {
      if (Authority.isPair(publicKey, each)) {
        return new ClientCertificate(chain, each);
      }
    }
    throw new IOException("the private key in " + key + " does not belong to " + certificate);
  }

  /// Returns the subject's name, and never the key.
  @Override
  public String toString() {
    return chain.getFirst().getSubjectX500Principal().getName();
  }
}
