package dev.dcore.io.internal.security;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.MemberName;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;

/// The identity in a client certificate: a program or person that is not a member of the cluster.
///
/// The certificate's subject is `CN=NAME`. It is valid only for client authentication, so it cannot
/// be used for connections between members. A certificate issued by [Authority] also has the
/// subject alternative name `dcore://CLUSTER/NAME`. That URI has no node id, so [Peer] does not
/// accept it as a member's identity. A client's directory has these files:
///
/// ```text
/// client.pem        its certificate
/// client-key.pem    its private key
/// authority.pem     certificates of the authorities that it trusts
/// ```
///
/// @param cluster the cluster's label, or empty for any cluster
public record Client(String cluster, String name) {
  /// The subdirectory of a data directory that holds one directory for each client.
  public static final String DIRECTORY = "clients";

  public static final String CERTIFICATE = "client.pem";
  public static final String KEY = "client-key.pem";
  public static final String AUTHORITY = Authority.CERTIFICATE;

  /// Number of parts in a client's URI: the cluster and the name. A member's URI has a third, its
  /// id.
  static final int URI_PARTS = 2;

  /// Validates the name.
  ///
  /// @throws IllegalArgumentException if the name breaks the rules for member names
  public Client {
    MemberName.require("a client's name", name);
  }

  /// Returns the identity in a member's or a client's certificate as a [Peer], so that it can be
  /// checked for revocation. For a client, the id is [NodeId#NONE].
  ///
  /// @throws CertificateParsingException if the certificate has no valid name
  static Peer holder(X509Certificate certificate) throws CertificateParsingException {
    List<String> parts = Peer.uri(certificate).orElse(List.of());
    return parts.size() == URI_PARTS
        ? new Peer(parts.getFirst(), parts.getLast(), NodeId.NONE)
        : Peer.of(certificate);
  }

  /// Issues a certificate and writes the client's files, replacing any existing ones.
  ///
  /// @param authorityDirectory the directory with the authority's key
  /// @param directory the client's directory, which is created if necessary
  /// @throws IOException if the authority cannot sign, or a file cannot be written
  public X509Certificate issue(Path authorityDirectory, Duration validity, Path directory)
      throws IOException {
    KeyPair keys = Authority.newKeys();
    Authority issuer = Authority.load(authorityDirectory);
    X509Certificate certificate = issuer.issue(this, keys.getPublic(), validity);
    PrivateFiles.createDirectories(directory);
    PrivateFiles.replace(directory.resolve(AUTHORITY), Pem.of(issuer.trusted(authorityDirectory)));
    PrivateFiles.replace(directory.resolve(KEY), Pem.of(keys.getPrivate()));
    PrivateFiles.replace(directory.resolve(CERTIFICATE), Pem.of(List.of(certificate)));
    return certificate;
  }

  /// Whether the directory has a client certificate and its private key. The certificate must be
  /// signed by the given authority and valid at the given time.
  public static boolean isIn(Path directory, Authority issuer, Instant at) {
    try {
      X509Certificate certificate =
          ClientCertificate.read(directory.resolve(CERTIFICATE), directory.resolve(KEY))
              .chain()
              .getFirst();
      certificate.verify(issuer.certificate().getPublicKey());
      certificate.checkValidity(Date.from(at));
      return true;
    } catch (IOException | GeneralSecurityException _) {
      return false;
    }
  }

  /// The URI in the certificate's subject alternative name.
  String uri() {
    return Peer.SCHEME + "://" + cluster + "/" + name;
  }
}
