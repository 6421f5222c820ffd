package dev.dcore.vertx.options;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.platform.Platform;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Turns on mutual TLS for one instance's event bus. Thread-safe.
///
/// Vert.x fixes the options of the bus before the manager has joined, and so before the key is
/// known. It reads key files only when it needs them, so the options name a private temporary file
/// that the manager writes later.
public final class BusTls {
  /// Begins each manager's node id. It identifies a manager that the program has wrapped.
  public static final String ID_PREFIX = "dcore-";

  /// Passes the instance from the service provider to the manager. Vert.x initializes both on the
  /// thread that builds the instance.
  private static final ThreadLocal<@Nullable BusTls> OFFERED = new ThreadLocal<>();

  /// The key file, or null if the bus needs no key from the manager.
  private final @Nullable Path file;

  /// The key, while the file should exist. Guarded by this.
  private @Nullable String pem;

  private BusTls(@Nullable Path file) {
    this.file = file;
  }

  /// Configures an instance that uses dcore's manager. The program's own TLS is left alone, and a
  /// simulated network has no strangers.
  public static void offer(VertxBootstrap vertx) {
    if (!isOurs(vertx.clusterManager())) {
      return;
    }
    VertxOptions given = vertx.options();
    if (given.getEventBusOptions().isSsl() || Platform.isSimulated()) {
      OFFERED.set(new BusTls(null));
      return;
    }
    String name = "dcore-bus-" + UUID.randomUUID() + ".pem";
    Path file = Path.of(System.getProperty("java.io.tmpdir"), name).toAbsolutePath();
    String path = file.toString();
    // The copy constructor would drop the subclasses with which metrics and tracing are configured.
    VertxOptions own =
        new VertxOptions(given)
            .setMetricsOptions(given.getMetricsOptions())
            .setTracingOptions(given.getTracingOptions());
    own.getEventBusOptions()
        .setSsl(true)
        .setTrustAll(false)
        .setClientAuth(ClientAuth.REQUIRED)
        .setKeyCertOptions(new PemKeyCertOptions().setCertPath(path).setKeyPath(path))
        .setTrustOptions(new PemTrustOptions().addCertPath(path))
        .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"));
    vertx.options(own);
    OFFERED.set(new BusTls(file));
  }

  private static boolean isOurs(ClusterManager manager) {
    try {
      return String.valueOf(manager.getNodeId()).startsWith(ID_PREFIX);
    } catch (RuntimeException _) {
      return false; // Another manager may have no id before it joins.
    }
  }

  /// Returns what [#offer] has configured for the instance that this thread builds.
  ///
  /// @throws IllegalStateException if Vert.x has not called the service provider
  public static BusTls take() {
    BusTls offered = OFFERED.get();
    OFFERED.remove();
    if (offered == null) {
      throw new IllegalStateException(
          "the event bus cannot be encrypted, because Vert.x has not found dcore's"
              + " VertxServiceProvider: keep the files in META-INF/services when you merge jars");
    }
    return offered;
  }

  public boolean needsKey() {
    return file != null;
  }

  /// Sets the key and its certificate, and writes them to the file.
  public synchronized void use(String keyAndCertificate) {
    pem = keyAndCertificate;
    ensureFile();
  }

  /// Writes the file if it is missing. Call this before each new connection: the first one may come
  /// after the system has cleaned its temporary directory.
  ///
  /// @throws UncheckedIOException if the file cannot be written, or another user has taken its name
  public synchronized void ensureFile() {
    if (file != null && pem != null) {
      try {
        if (Files.notExists(file)) {
          PrivateFiles.createIfAbsent(file, pem);
        }
        PrivateFiles.requireOwn(file);
      } catch (IOException e) {
        throw new UncheckedIOException(
            "the key of the event bus cannot be written: set java.io.tmpdir to a writable directory",
            e);
      }
    }
  }

  /// Deletes the file.
  public synchronized void close() {
    pem = null;
    try {
      if (file != null) {
        Files.deleteIfExists(file);
      }
    } catch (IOException _) {
      // Only this user can read what is left.
    }
  }
}
