package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import com.google.protobuf.Message;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends raw etcd requests, without a client library's validation and retries.
final class GrpcClient implements AutoCloseable {
  private static final Map<Class<?>, MethodDescriptor<?, ?>> METHODS =
      Stream.of(
              KVGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              AuthGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(Collectors.toMap(GrpcClient::requestType, method -> method));

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /// @param response null if the call failed
  /// @param status the gRPC status code and error message
  record Answer(@Nullable Message response, String status) {}

  private final ManagedChannel channel;
  private final Map<String, String> tokens = new ConcurrentHashMap<>();

  /// @param endpoint `HOST:PORT`
  GrpcClient(String endpoint) {
    this.channel =
        NettyChannelBuilder.forTarget(endpoint)
            .usePlaintext()
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /// @param user the user whose latest token is sent with the request, or null for none
  @SuppressWarnings("unchecked") // A method is found by the type of its request.
  Answer call(@Nullable String user, Message request) {
    var method = (MethodDescriptor<Message, Message>) METHODS.get(request.getClass());
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE);
    try {
      Message response = ClientCalls.blockingUnaryCall(as(user), method, options, request);
      if (response instanceof AuthenticateResponse login) {
        tokens.put(((AuthenticateRequest) request).getName(), login.getToken());
      }
      return new Answer(response, "OK");
    } catch (StatusRuntimeException e) {
      return new Answer(null, e.getMessage());
    }
  }

  WatchStream watchStream(@Nullable String user) {
    return new WatchStream(as(user));
  }

  private Channel as(@Nullable String user) {
    Metadata headers = new Metadata();
    if (user != null) {
      headers.put(TOKEN, tokens.get(user));
    }
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static Class<?> requestType(MethodDescriptor<?, ?> method) {
    return ((MethodDescriptor.ReflectableMarshaller<?>) method.getRequestMarshaller())
        .getMessageClass();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
