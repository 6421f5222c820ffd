package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.io.internal.security.ClientCertificate;
import dev.dcore.kernel.errors.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;

/// The client configuration for a ZooKeeper ensemble: addresses, TLS, credentials and ACLs. If a
/// user is configured, new znodes are accessible only to that user, except for the shared root.
final class Ensemble {
  /// The request timeout, after which the client tries another server.
  static final int REQUEST_MILLIS = 4_000;

  /// The client's `jute.maxbuffer`. It must hold the largest listing or batch of values, because
  /// the client closes the connection on a larger response.
  private static final int ANSWER_BYTES_MAX = 256 << 20;

  private static final String PEM = "PEM";
  private static final String KEY_STORE = "zookeeper.ssl.keyStore.location";
  private static final String DIGEST = "digest";

  private final KvServers servers;
  private final List<ACL> acl;
  private final ZKClientConfig config = new Config();

  private volatile @Nullable KeyStoreFile keyStore;

  /// Why the certificate could not be read for the last connection attempt, or null.
  private volatile @Nullable IOException certificateError;

  /// Writes a fresh key store whenever ZooKeeper's client asks for its location. The client asks
  /// once per connection, so a renewed certificate is used from the next connection on.
  private final class Config extends ZKClientConfig {
    @Override
    public String getProperty(String name, String defaultValue) {
      KeyStoreFile keyStoreFile = keyStore;
      if (keyStoreFile == null || !name.equals(KEY_STORE)) {
        return super.getProperty(name, defaultValue);
      }
      try {
        String file = keyStoreFile.write().toString();
        certificateError = null;
        return file;
      } catch (IOException e) {
        certificateError = e;
        throw new UncheckedIOException(e); // The client tries the next server.
      }
    }
  }

  Ensemble(KvServers servers) throws KvStoreFailed {
    this.servers = servers;
    this.acl = createUserAcl();
    config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
    config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, Integer.toString(REQUEST_MILLIS));
    config.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(ANSWER_BYTES_MAX));
    if (servers.authority() != null) {
      configureTls(servers.authority());
    }
  }

  private void configureTls(Path authority) throws KvStoreFailed {
    try (ClientX509Util names = new ClientX509Util()) {
      config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
      config.setProperty(
          ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
          "org.apache.zookeeper.ClientCnxnSocketNetty");
      // Servers before 3.9 use TLS 1.2 by default.
      config.setProperty(names.getSslEnabledProtocolsProperty(), "TLSv1.3,TLSv1.2");
      config.setProperty(names.getSslTruststoreLocationProperty(), requireReadable(authority));
      config.setProperty(names.getSslTruststoreTypeProperty(), PEM);
      Path certificate = servers.certificate();
      Path key = servers.key();
      if (certificate != null && key != null) {
        var _ = ClientCertificate.read(certificate, key);
        KeyStoreFile keyStoreFile = new KeyStoreFile(certificate, key);
        keyStore = keyStoreFile;
        config.setProperty(names.getSslKeystoreTypeProperty(), KeyStoreFile.TYPE);
        config.setProperty(names.getSslKeystorePasswdProperty(), keyStoreFile.password());
      }
    } catch (IOException e) {
      throw new KvStoreFailed(
          ErrorCode.INVALID_ARGUMENT, "the certificate cannot be used: " + e.getMessage());
    }
  }

  private static String requireReadable(Path file) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException(file + " cannot be read");
    }
    return file.toString();
  }

  /// Starts a session, which connects in the background.
  ZooKeeper open(int timeoutMillis, Watcher watcher) throws KvStoreFailed {
    try {
      String endpoints = String.join(",", servers.endpoints());
      ZooKeeper opened = new ZooKeeper(endpoints, timeoutMillis, watcher, false, config);
      if (servers.user() != null) {
        opened.addAuthInfo(DIGEST, identity().getBytes(StandardCharsets.UTF_8));
      }
      return opened;
    } catch (IOException | IllegalArgumentException e) {
      throw new KvStoreFailed(
          ErrorCode.INVALID_ARGUMENT,
          "the servers must be given as HOST:PORT: " + servers + " (" + e.getMessage() + ")");
    }
  }

  private String identity() {
    return servers.user() + ":" + (servers.password() == null ? "" : servers.password());
  }

  /// Builds the ACL for new znodes. It grants access to the configured user, or to everyone if
  /// there is no user. It uses the `digest` scheme, because the `auth` scheme would also admit
  /// every client with the same certificate.
  private List<ACL> createUserAcl() {
    if (servers.user() == null) {
      return Collections.unmodifiableList(ZooDefs.Ids.OPEN_ACL_UNSAFE);
    }
    try {
      String digest = DigestAuthenticationProvider.generateDigest(identity());
      // Avoid `List.of`: ZooKeeper's client calls `contains(null)`, which throws for such a list.
      return Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id(DIGEST, digest)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-1 is not available in this JVM", e);
    }
  }

  List<ACL> acl() {
    return acl;
  }

  /// The ACL of the shared root, under which any user may create a namespace ([Space]).
  List<ACL> sharedAcl() {
    List<ACL> shared = new ArrayList<>(acl);
    if (servers.user() != null) {
      shared.add(new ACL(ZooDefs.Perms.READ | ZooDefs.Perms.CREATE, ZooDefs.Ids.ANYONE_ID_UNSAFE));
    }
    return shared;
  }

  /// Explains a `NoAuth` error.
  KvStoreFailed permissionDenied(String path) {
    return new KvStoreFailed(
        ErrorCode.PERMISSION_DENIED,
        servers.user() == null
            ? path + " belongs to a user: connect as that user"
            : path + " does not belong to the user " + servers.user() + " with this password");
  }

  @Override
  public String toString() {
    IOException error = certificateError;
    return servers
        + (servers.authority() == null ? " without TLS" : " with TLS")
        + (error == null ? "" : " (" + error.getMessage() + ")");
  }

  /// Deletes the temporary [KeyStoreFile] of the last TLS handshake.
  void cleanUp() {
    KeyStoreFile keyStoreFile = keyStore;
    if (keyStoreFile != null) {
      keyStoreFile.delete();
    }
  }
}
