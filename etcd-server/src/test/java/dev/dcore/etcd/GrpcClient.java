package dev.dcore.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A client built on grpc-java, which shares no code with the server above the HTTP/2 layer.
final class GrpcClient implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(10);

  private final ManagedChannel channel;

  GrpcClient(URI endpoint) {
    this(builder(endpoint).usePlaintext());
  }

  GrpcClient(NettyChannelBuilder builder) {
    this(builder.maxInboundMessageSize(Integer.MAX_VALUE).disableRetry().build());
  }

  private GrpcClient(ManagedChannel channel) {
    this.channel = channel;
  }

  /// Returns a client that retries a call only if no server received it, as etcd's Go client does
  /// for writes.
  static GrpcClient withTransparentRetries(URI endpoint) {
    return new GrpcClient(builder(endpoint).usePlaintext().enableRetry().build());
  }

  static NettyChannelBuilder builder(URI endpoint) {
    return NettyChannelBuilder.forAddress(
        new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
  }

  static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.call()) {
      assertTrue(System.nanoTime() < end, "waited in vain until " + what);
      Thread.sleep(POLL);
    }
  }

  /// An open call that reads a response only when the test asks for one.
  static final class Open<A> extends ClientCall.Listener<A> {
    private final ClientCall<Message, A> call;
    private final BlockingQueue<Optional<A>> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<io.grpc.Status> ended = new CompletableFuture<>();
    private final CompletableFuture<Metadata> begun = new CompletableFuture<>();

    private Open(ClientCall<Message, A> call) {
      this.call = call;
    }

    @Override
    public void onHeaders(Metadata headers) {
      begun.complete(headers);
    }

    /// Waits for the response headers without reading any message.
    Open<A> awaitBegun() throws Exception {
      begun.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      return this;
    }

    @Override
    public void onMessage(A response) {
      responses.add(Optional.of(response));
    }

    @Override
    public void onClose(io.grpc.Status status, Metadata trailers) {
      ended.complete(status);
      responses.add(Optional.empty());
    }

    Open<A> send(Message.Builder request) {
      call.sendMessage(request.build());
      return this;
    }

    Open<A> halfClose() {
      call.halfClose();
      return this;
    }

    void cancel() {
      call.cancel("the test has gone", null);
    }

    A next() throws InterruptedException {
      call.request(1);
      Optional<A> next = responses.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      assertNotNull(next, "no response");
      return next.orElseThrow(() -> ended.join().asRuntimeException());
    }

    /// Returns the responses that have arrived but have not been consumed by [#next].
    List<A> unread() {
      return responses.stream().flatMap(Optional::stream).toList();
    }

    /// Reads all remaining responses and returns the status code and message.
    String end() throws Exception {
      io.grpc.Status status = status();
      return status.getCode() + " " + Objects.toString(status.getDescription(), "");
    }

    io.grpc.Status status() throws Exception {
      call.request(Integer.MAX_VALUE);
      return ended.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
  }

  <A extends Message> Open<A> open(String method, A response, boolean requiresLeader) {
    return open(method, response, requiresLeader ? Map.of("hasleader", "true") : Map.of());
  }

  <A extends Message> Open<A> open(String method, A response, Map<String, String> metadata) {
    Message request = Wire.Empty.getDefaultInstance();
    Metadata headers = new Metadata();
    metadata.forEach(
        (name, value) ->
            headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
    Open<A> open =
        new Open<>(
            channel.newCall(
                MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
                    .setFullMethodName(method)
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .build(),
                CallOptions.DEFAULT));
    open.call.start(open, headers);
    return open;
  }

  <A extends Message> Open<A> call(String method, Message.Builder request, A response) {
    return open(method, response, false).send(request).halfClose();
  }

  /// Makes a call and returns its status code and message.
  String outcome(String method, Message.Builder request) throws Exception {
    return call(method, request, Wire.Empty.getDefaultInstance()).end();
  }

  static Wire.PutRequest.Builder putOf(String key, ByteString value) {
    return Wire.PutRequest.newBuilder().setKey(utf8(key)).setValue(value);
  }

  /// Writes a key and returns the new revision.
  long put(String key, ByteString value) throws InterruptedException {
    return call("etcdserverpb.KV/Put", putOf(key, value), Wire.PutResponse.getDefaultInstance())
        .next()
        .getHeader()
        .getRevision();
  }

  /// Reads the keys that begin with a prefix.
  Wire.RangeResponse list(String prefix) throws InterruptedException {
    Wire.RangeRequest.Builder range =
        Wire.RangeRequest.newBuilder().setKey(utf8(prefix)).setRangeEnd(utf8(prefix + "~"));
    return call("etcdserverpb.KV/Range", range, Wire.RangeResponse.getDefaultInstance()).next();
  }

  long grant() throws InterruptedException {
    Wire.GrantRequest.Builder grant = Wire.GrantRequest.newBuilder().setTTL(600);
    return call("etcdserverpb.Lease/LeaseGrant", grant, Wire.LeaseResponse.getDefaultInstance())
        .next()
        .getID();
  }

  /// Opens a stream with one watch, and reads its confirmation.
  Open<Wire.WatchResponse> watch(String key, boolean requiresLeader) throws InterruptedException {
    Open<Wire.WatchResponse> stream =
        open("etcdserverpb.Watch/Watch", Wire.WatchResponse.getDefaultInstance(), requiresLeader)
            .send(
                Wire.WatchRequest.newBuilder()
                    .setCreateRequest(Wire.WatchRequest.Create.newBuilder().setKey(utf8(key))));
    assertTrue(stream.next().getCreated());
    return stream;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
