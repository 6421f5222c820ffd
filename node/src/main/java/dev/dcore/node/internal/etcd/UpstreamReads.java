package dev.dcore.node.internal.etcd;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.replica.upstream.Upstream;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.internal.store.ReplicaClient;
import dev.dcore.node.internal.store.StoreFeature;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs the [LargeReads] of a member without a replica on the replica that it uses, and streams the
/// response back. Thread-safe.
public final class UpstreamReads {
  public static final String NAME = "dcore-large-read";

  private static final int CHUNK_BYTES = 128 << 10;

  /// @param local whether the replica need not catch up with the leader first
  /// @param bytesMax the largest response that the member has memory for
  record Request(byte[] query, boolean local, long bytesMax) {}

  private static final RecordCodec<Request> REQUEST =
      RecordCodec.<Request>of("large read")
          .bytes(1, Request::query)
          .flag(2, Request::local)
          .number(3, Request::bytesMax)
          .build(in -> new Request(in.bytes(1), in.flag(2), in.number(3)));

  private final ReplicaClient replica;
  private final LargeReads reads;

  /// The size of the responses that are being streamed.
  private final AtomicLong heldBytes = new AtomicLong();

  /// Creates the replica's side.
  public UpstreamReads(StoreFeature store) {
    this.replica = store.homeReplica();
    this.reads = new LargeReads(store);
  }

  /// Sends a request to this member's upstream, and blocks until the response is complete.
  static EtcdResponse fetch(StoreFeature store, Request request) throws MalformedFrame {
    ReplicaClient replica = store.homeReplica();
    Member upstream = replica.context().ask(new Upstream.Ask()).join().orElse(null);
    if (upstream == null) {
      return new EtcdResponse.Failed(0, EtcdError.NO_LEADER);
    }
    ByteArrayOutputStream response = new ByteArrayOutputStream();
    try (Stream<byte[]> chunks =
        store.messages().stream(
            upstream.id().toString(),
            NAME,
            REQUEST.encode(request),
            byte[].class,
            replica.timeout())) {
      chunks.forEach(response::writeBytes);
    }
    return EtcdMessages.RESPONSES.decode(response.toByteArray());
  }

  /// Answers a request to [#NAME]. Blocks.
  public Stream<byte[]> serve(byte[] body) throws MalformedFrame {
    Request request = REQUEST.decode(body);
    if (!request.local) {
      // The member's first attempt may have gone to another replica.
      byte[] anyQuery = EtcdMessages.QUERIES.encode(new EtcdRequest.Supported());
      var _ = replica.ask(anyQuery, ReadLevel.FOLLOWER, replica.timeout()).join();
    }
    byte[] response =
        EtcdMessages.RESPONSES.encode(
            reads
                .readSnapshot(
                    EtcdMessages.QUERIES.decode(request.query), request.bytesMax, () -> false)
                .join());
    Runnable release = () -> heldBytes.addAndGet(-response.length);
    if (heldBytes.getAndAdd(response.length) > reads.responseBytesMax()) {
      release.run();
      return Stream.of(
          EtcdMessages.RESPONSES.encode(new EtcdResponse.Failed(0, EtcdError.TOO_MANY_REQUESTS)));
    }
    return IntStream.iterate(0, at -> at < response.length, at -> at + CHUNK_BYTES)
        .mapToObj(
            at -> Arrays.copyOfRange(response, at, Math.min(response.length, at + CHUNK_BYTES)))
        .onClose(release);
  }
}
