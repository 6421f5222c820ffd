package dev.dcore.bench.kv;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/// Accesses etcd's API through jetcd, with its default of linearizable reads.
final class EtcdClient implements KvClient {
  private final Client client;
  private final KV kv;
  private final Deadlines deadlines = new Deadlines();

  private static final class Deadlines implements ClientInterceptor {
    /// 0 for none.
    volatile long timeoutNanos;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return next.newCall(
          method,
          timeoutNanos == 0
              ? options
              : options.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS));
    }
  }

  private EtcdClient(ClientBuilder builder, List<String> servers) {
    this.client = builder.interceptor(deadlines).endpoints(servers.toArray(String[]::new)).build();
    this.kv = client.getKVClient();
  }

  static EtcdClient plain(List<String> servers) {
    return new EtcdClient(Client.builder(), servers);
  }

  /// @param credentials a directory written by `dcore certs client`
  static EtcdClient withTls(Path credentials, List<String> servers) throws SSLException {
    File authority = credentials.resolve("authority.pem").toFile();
    File certificate = credentials.resolve("client.pem").toFile();
    File key = credentials.resolve("client-key.pem").toFile();
    return new EtcdClient(
        Client.builder()
            .sslContext(tls -> tls.trustManager(authority).keyManager(certificate, key)),
        servers);
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return kv.put(bytes(key), ByteSequence.from(value));
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return kv.get(bytes(key))
        .thenApply(
            answer ->
                answer.getKvs().stream()
                    .findFirst()
                    .map(KeyValue::getValue)
                    .map(ByteSequence::getBytes)
                    .orElse(new byte[0]));
  }

  @Override
  public void setTimeout(Duration timeout) {
    deadlines.timeoutNanos = timeout.toNanos();
  }

  @Override
  public void close() {
    client.close();
  }

  private static ByteSequence bytes(String key) {
    return ByteSequence.from(key, StandardCharsets.US_ASCII);
  }
}
