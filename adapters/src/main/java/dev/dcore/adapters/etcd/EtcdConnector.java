package dev.dcore.adapters.etcd;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvConnector;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.io.internal.security.ClientCertificate;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import io.grpc.StatusException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Connects to an etcd cluster. `ServiceLoader` finds this class when the configuration selects
/// `etcd` as the coordinator (the external store that holds the shared state).
@Internal
public final class EtcdConnector implements KvConnector {
  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public KvStore connect(KvServers servers) throws KvStoreFailed, InterruptedException {
    EtcdCalls calls = new EtcdCalls(servers, tls(servers));
    EtcdSpace space = new EtcdSpace(servers.space());
    EtcdStore store = new EtcdStore(calls, space);
    try {
      calls.signIn();
      // Make a test read, so that unreachable servers or missing permissions are reported now.
      long _ = calls.revision(space.scan(KeyRange.ALL, 1, false));
      return store;
    } catch (KvStoreFailed | InterruptedException e) {
      store.close();
      throw e;
    } catch (StatusException e) {
      store.close();
      throw Failures.refused(e.getStatus());
    }
  }

  /// Builds the TLS context from the configured files. Returns null if no CA certificate is given.
  static @Nullable SslContext tls(KvServers servers) throws KvStoreFailed {
    Path caFile = servers.authority();
    Path certificate = servers.certificate();
    Path key = servers.key();
    if (caFile == null) {
      return null;
    }
    try {
      SslContextBuilder builder = GrpcSslContexts.forClient().trustManager(requireReadable(caFile));
      if (certificate != null && key != null) {
        ClientCertificate clientCertificate = ClientCertificate.read(certificate, key);
        builder.keyManager(clientCertificate.key(), clientCertificate.chain());
      }
      return builder.build();
    } catch (IllegalArgumentException | IOException e) {
      throw new KvStoreFailed(ErrorCode.INVALID_ARGUMENT, "TLS cannot be used: " + e.getMessage());
    }
  }

  private static File requireReadable(Path file) throws KvStoreFailed {
    if (!Files.isReadable(file)) {
      throw new KvStoreFailed(
          ErrorCode.INVALID_ARGUMENT, "the file " + file + " is missing, or cannot be read");
    }
    return file.toFile();
  }
}
