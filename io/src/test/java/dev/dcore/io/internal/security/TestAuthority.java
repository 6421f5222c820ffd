package dev.dcore.io.internal.security;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

/// A certificate authority for tests that leaves no files behind.
public final class TestAuthority {
  public static final String CLUSTER = "test";

  private final Authority authority;

  public TestAuthority() {
    try {
      Path directory = Files.createTempDirectory("authority");
      authority = Authority.create(directory, CLUSTER);
      Files.delete(directory.resolve(Authority.KEY));
      Files.delete(directory.resolve(Authority.CERTIFICATE));
      Files.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Issues credentials that are valid for any node ID.
  public Credentials credentials(String name) {
    return credentials(new Peer(CLUSTER, name, NodeId.NONE), Authority.VALID);
  }

  /// @param valid the validity period; negative for an expired certificate
  public Credentials credentials(Peer node, Duration valid) {
    try {
      KeyPair keys = Authority.newKeys();
      X509Certificate own = authority.issue(node, keys.getPublic(), List.of(), valid);
      return new Credentials(
          List.of(own, authority.certificate()),
          keys.getPrivate(),
          List.of(authority.certificate()),
          Secrets.NONE,
          node);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
