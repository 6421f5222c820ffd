package dev.dcore.checks.etcd;

import com.google.protobuf.Message;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Sends requests of etcd's API as they are, without a client library's checks and retries.
final class GrpcClient implements AutoCloseable {
  /// Other tests run concurrently, on few cores.
  static final Duration PATIENCE = Duration.ofMinutes(1);

  /// @param response null if the call failed
  /// @param status gRPC's code and the error's text
  record Answer(@Nullable Message response, String status) {}

  private final ManagedChannel channel;

  /// @param endpoint `HOST:PORT`
  GrpcClient(String endpoint) {
    this.channel =
        NettyChannelBuilder.forTarget(endpoint)
            .usePlaintext()
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  Answer call(Message request) {
    return switch (request) {
      case RangeRequest range -> call(KVGrpc.getRangeMethod(), range);
      case PutRequest put -> call(KVGrpc.getPutMethod(), put);
      case DeleteRangeRequest delete -> call(KVGrpc.getDeleteRangeMethod(), delete);
      case TxnRequest txn -> call(KVGrpc.getTxnMethod(), txn);
      case CompactionRequest compaction -> call(KVGrpc.getCompactMethod(), compaction);
      case LeaseGrantRequest grant -> call(LeaseGrpc.getLeaseGrantMethod(), grant);
      case LeaseRevokeRequest revoke -> call(LeaseGrpc.getLeaseRevokeMethod(), revoke);
      case LeaseKeepAliveRequest renew -> call(LeaseGrpc.getLeaseKeepAliveMethod(), renew);
      case LeaseTimeToLiveRequest left -> call(LeaseGrpc.getLeaseTimeToLiveMethod(), left);
      default -> throw new IllegalArgumentException("no method takes " + request.getClass());
    };
  }

  private <Q, R extends Message> Answer call(MethodDescriptor<Q, R> method, Q request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE);
    try {
      return new Answer(ClientCalls.blockingUnaryCall(channel, method, options, request), "OK");
    } catch (StatusRuntimeException e) {
      return new Answer(null, e.getMessage());
    }
  }

  WatchStream watchStream() {
    return new WatchStream(channel);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
