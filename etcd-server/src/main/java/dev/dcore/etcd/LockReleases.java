package dev.dcore.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.etcd.EtcdService;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/// Keeps the release of a lock or a leadership from being shed. Its holder goes on renewing the
/// lease, so a refused release would block all other contenders indefinitely.
///
/// Go's `concurrency` package releases through the KV service: it deletes the key `NAME/LEASE`,
/// with the lease's ID in hexadecimal, and an election does so in a transaction. Thread-safe.
final class LockReleases {
  /// Further concurrent releases count as ordinary calls. Otherwise a flood of requests that look
  /// like releases would escape shedding, and delay the renewals.
  static final int SPARED_MAX = 256;

  /// The IDs that etcd or this store chooses have 12 to 16 hexadecimal digits.
  private static final int LEASE_DIGITS_MIN = 12;

  private static final int LEASE_DIGITS_MAX = 16;

  /// A longer request is shed without being parsed.
  private static final int REQUEST_BYTES_MAX = 4 << 10;

  private final Semaphore spared = new Semaphore(SPARED_MAX);

  static boolean isRelease(Message request) {
    return switch (request) {
      case Wire.UnlockRequest _, Wire.ResignRequest _ -> true;
      case Wire.DeleteRequest delete ->
          delete.getRangeEnd().isEmpty() && endsInLease(delete.getKey());
      case Wire.TxnRequest txn ->
          txn.getSuccessCount() == 1
              && txn.getFailureCount() == 0
              && isRelease(txn.getSuccess(0).getRequestDeleteRange());
      default -> false;
    };
  }

  private static boolean endsInLease(ByteString key) {
    int slash = key.size() - 1;
    while (slash >= 0 && "0123456789abcdef".indexOf(key.byteAt(slash)) >= 0) {
      slash--;
    }
    int digits = key.size() - 1 - slash;
    return slash >= 0
        && key.byteAt(slash) == '/'
        && digits >= LEASE_DIGITS_MIN
        && digits <= LEASE_DIGITS_MAX;
  }

  /// Returns whether a call of this method of the KV service may turn out to be a release.
  static boolean mayCarry(Method method) {
    return method.request() instanceof Wire.DeleteRequest
        || method.request() instanceof Wire.TxnRequest;
  }

  /// Returns whether to serve a gRPC call that would otherwise be shed.
  ///
  /// @param body the first chunk of the request. If it is too short to tell, the call is served
  boolean spares(Method method, ByteBuf body) {
    int available = body.readableBytes() - GrpcEncoding.FRAME_HEADER_BYTES;
    long length = available < 0 ? 0 : body.getUnsignedInt(body.readerIndex() + 1);
    if (length > REQUEST_BYTES_MAX || spared.availablePermits() == 0) {
      return false;
    }
    int start = body.readerIndex() + GrpcEncoding.FRAME_HEADER_BYTES;
    try {
      return available < length
          || isRelease(
              method.request().getParserForType().parseFrom(body.nioBuffer(start, (int) length)));
    } catch (InvalidProtocolBufferException _) {
      return false;
    }
  }

  /// Sends a release to the store. If the store sheds it, sends it again with priority. The first
  /// attempt has none, so that it overtakes no earlier write without need.
  <A> CompletableFuture<A> send(Authorizer.Start<A> start) throws EtcdFailed {
    CompletableFuture<A> first = start.start();
    if (!spared.tryAcquire()) {
      return first;
    }
    var again = Pass.carried(() -> Upkeep.prioritized(start::start));
    CompletableFuture<A> answer =
        first.exceptionallyCompose(
            failure -> {
              try {
                return EtcdService.failure(failure).error() == EtcdError.TOO_MANY_REQUESTS
                    ? again.call()
                    : first;
              } catch (EtcdFailed _) {
                return first;
              }
            });
    var _ = answer.whenComplete((_, _) -> spared.release());
    return answer.copy(); // A caller that leaves does not cancel its release.
  }
}
