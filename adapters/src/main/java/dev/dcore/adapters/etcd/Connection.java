package dev.dcore.adapters.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// A gRPC connection to one etcd server.
///
/// @param endpoint the server's address, as `HOST:PORT`
/// @param watches the gRPC context of the connection's watch streams. Cancelling it ends them all.
record Connection(String endpoint, ManagedChannel channel, Context.CancellableContext watches) {
  private static final Metadata.Key<String> REQUIRE_LEADER = key("hasleader");
  private static final Metadata.Key<String> TOKEN = key("token");
  private static final int CONNECT_MILLIS = 2_000;

  /// gRPC loggers that are turned off, because our own errors report the same failures: unknown
  /// hosts and oversized responses.
  private static final List<Logger> SILENCED_LOGGERS =
      List.of(
          Logger.getLogger("io.grpc.internal.ManagedChannelImpl"),
          Logger.getLogger("io.grpc.internal.AbstractClientStream"));

  static {
    SILENCED_LOGGERS.forEach(logger -> logger.setLevel(Level.OFF));
  }

  /// Creates a connection to the server at `endpoint`.
  ///
  /// @param tls the TLS settings, or null for plaintext
  /// @param token a supplier of the user's auth token, which returns null if there is none
  static Connection to(
      String endpoint, @Nullable SslContext tls, Supplier<@Nullable String> token) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget("dns:///" + endpoint)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .disableServiceConfigLookUp()
            .disableRetry()
            .intercept(new Headers(token));
    var _ = tls == null ? builder.usePlaintext() : builder.sslContext(tls);
    return new Connection(endpoint, builder.build(), Context.ROOT.withCancellation());
  }

  /// Cancels the watch streams, but lets the calls in flight finish.
  void retire() {
    watches.cancel(null);
    channel.shutdown();
  }

  void close() {
    watches.cancel(null);
    channel.shutdownNow();
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /// Adds the auth token and the `hasleader` header to every request. With that header, a server
  /// that has no leader rejects the request instead of letting it wait.
  private record Headers(Supplier<@Nullable String> token) implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          headers.put(REQUIRE_LEADER, "true");
          String current = token.get();
          if (current != null && !current.isEmpty()) {
            headers.put(TOKEN, current);
          }
          super.start(listener, headers);
        }
      };
    }
  }
}
