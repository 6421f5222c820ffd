package dev.dcore.node.internal.security;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/// A directory with a certificate authority (CA), created by `dcore certs init`. Nodes never write
/// to it.
///
/// If this CA signed a node's certificate, the node's credentials directory gets a symbolic link to
/// the CA key. The node can then sign certificates without keeping a copy of the key in its data
/// directory.
public record AuthorityDirectory(Path path) {
  /// Loads the CA from this directory.
  ///
  /// @throws IOException if it cannot be loaded; the message is meant for the user
  public Authority load() throws IOException {
    if (!Authority.isIn(path)) {
      throw new IOException(
          "%s has no %s that this user can read: run `dcore certs init DIR` once, and give every machine a copy of that directory"
              .formatted(path, Authority.KEY));
    }
    return Authority.load(path);
  }

  /// Links the CA key into a node's credentials if this CA signed the node's certificate. Otherwise
  /// removes the link.
  ///
  /// @return whether this CA signed the node's certificate
  boolean offerTo(Path credentials) throws IOException {
    Authority authority = load();
    boolean signedByThisCa =
        hasSigned(authority.certificate(), Credentials.load(credentials).chain());
    if (signedByThisCa) {
      link(authority, credentials);
    } else {
      unlink(credentials);
    }
    return signedByThisCa;
  }

  /// Installs this CA in a node's credentials, so that the node uses it to sign its next
  /// certificate.
  void installIn(Path credentials) throws IOException {
    Authority authority = load();
    List<X509Certificate> thisCa = List.of(authority.certificate());
    PrivateFiles.createDirectories(credentials);
    // Leave the trust file alone if it already includes this CA. A replacement of the CA may be in
    // progress, and the node must then keep trusting the old CA too.
    if (!Credentials.areIn(credentials)
        || !Credentials.load(credentials).trusted().containsAll(thisCa)) {
      Credentials.trustOnly(
          credentials, TypedText.decode(Files.readAllBytes(path.resolve(Authority.CERTIFICATE))));
    }
    unlink(credentials);
    // Stop using any key that belongs to a different CA.
    Authority.retireUnless(thisCa, credentials);
    link(authority, credentials);
    // Copy the initial datagram encryption key from this directory, so that nodes that start
    // concurrently use the same key. Merge rather than overwrite the node's secrets, because they
    // may hold grants and revocations restored from a backup.
    Secrets nodeSecrets = Credentials.secrets(credentials);
    if (nodeSecrets.text(Secrets.KEY) == null) {
      Credentials.keep(credentials, nodeSecrets.merge(Credentials.secrets(path)));
    }
  }

  /// Links the CA key into the credentials, unless a regular file is already there.
  private void link(Authority authority, Path credentials) throws IOException {
    Path link = credentials.resolve(Authority.KEY);
    Path key = path.toAbsolutePath().resolve(Authority.KEY);
    if (Files.exists(link) && Files.isSameFile(link, key)) {
      return;
    }
    unlink(credentials);
    if (Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
      try {
        Files.createSymbolicLink(link, key);
      } catch (UnsupportedOperationException | FileSystemException _) {
        // The file system has no symbolic links, or Windows denies them to this user. The key is
        // copied below instead.
      }
      if (!Files.isSymbolicLink(link)) {
        authority.copyTo(credentials);
      }
    }
  }

  private void unlink(Path credentials) throws IOException {
    if (Files.isSymbolicLink(credentials.resolve(Authority.KEY))
        && !Files.isSameFile(path, credentials)) {
      Authority.removeFrom(credentials);
    }
  }

  /// Whether a CA signed the first certificate of a chain.
  static boolean hasSigned(X509Certificate authority, List<X509Certificate> chain) {
    try {
      chain.getFirst().verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /// Returns the certificate of the CA that signed the node's certificate.
  static X509Certificate issuerOf(Credentials nodeCredentials) {
    return nodeCredentials.trusted().stream()
        .filter(each -> hasSigned(each, nodeCredentials.chain()))
        .findFirst()
        .orElse(nodeCredentials.chain().getLast());
  }

  /// Returns whether a CA is older than the one that signed the node's certificate. A node must
  /// never switch back to an older CA, because that CA's key may have been stolen.
  static boolean isOlder(Authority authority, Credentials nodeCredentials) {
    Instant issuerValidFrom = issuerOf(nodeCredentials).getNotBefore().toInstant();
    return authority.certificate().getNotBefore().toInstant().isBefore(issuerValidFrom);
  }
}
