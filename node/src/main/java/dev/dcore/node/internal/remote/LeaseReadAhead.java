package dev.dcore.node.internal.remote;

import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.store.GroupStore;
import dev.dcore.node.internal.store.StorePort;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Overlaps the reads that authorize and audit the lease revocations of one [CallStream]. While the
/// stream waits for one lease's keys, it also reads those of the revocations that have arrived
/// behind it. The calls are still checked and submitted one by one. Confined to the reader thread.
///
/// An early result is used only if it is small and recent, and no call in between can change it.
/// Otherwise the revocation reads again in its turn. Only the built-in store is read ahead, because
/// the others cannot limit the size of the result.
final class LeaseReadAhead {
  /// With [#KEPT_BYTES_MAX], this bounds the memory that a stream holds.
  private static final int READS_MAX = 128;

  private static final int KEPT_BYTES_MAX = 4 << 10;
  private static final int KEY_OVERHEAD_BYTES = 24;

  /// Keeps a stream that has stalled from acting on an outdated check.
  private static final long AGE_NANOS_MAX = Duration.ofMillis(100).toNanos();

  private record Result(List<byte[]> keys, long atNanos) {}

  /// @param earlierOps how many of [#skippedOps] precede the revocation
  private record Read(CompletableFuture<Optional<Result>> result, int earlierOps) {}

  private final StoreCalls calls;
  private final Map<Long, Read> reads = new TreeMap<>();

  /// The operations on keys that the reads have overtaken.
  private List<KvOp> skippedOps = new ArrayList<>();

  LeaseReadAhead(StoreCalls calls) {
    this.calls = calls;
  }

  /// Returns the keys of the lease that the current call revokes.
  ///
  /// @param following the bytes that have arrived after that call
  CompletableFuture<List<byte[]>> keysOf(long lease, DataInputStream following) {
    Read early = reads.remove(lease);
    if (early == null) {
      var keys = calls.keys().leaseKeys(lease);
      if (calls.keys() instanceof GroupStore store) {
        readAhead(store, lease, following);
      }
      return keys;
    }
    List<KvOp> earlier = skippedOps.subList(0, early.earlierOps);
    return early.result.thenCompose(
        result ->
            result
                .filter(each -> calls.scheduler().nanoTime() - each.atNanos <= AGE_NANOS_MAX)
                .map(Result::keys)
                .filter(keys -> earlier.stream().noneMatch(op -> changes(op, lease, keys)))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> calls.keys().leaseKeys(lease)));
  }

  private void readAhead(GroupStore store, long currentLease, DataInputStream in) {
    skippedOps = new ArrayList<>();
    try {
      while (reads.size() < READS_MAX && in.available() >= Integer.BYTES) {
        int length = CallFrames.callLength(in);
        if (length > in.available()
            || !lookPast(CallFrames.call(in, length).call(), store, currentLease)) {
          return;
        }
      }
    } catch (IOException | MalformedFrame | IllegalArgumentException _) {
      // The stream reports the malformed call in its turn.
    }
  }

  /// Starts the read for a revocation, or notes what another call writes.
  ///
  /// @return false if later reads must not overtake this call
  private boolean lookPast(Call call, GroupStore store, long currentLease) throws MalformedFrame {
    if (call.kind() != CallFrames.Kind.EXECUTE) {
      return !call.kind().writes()
          || (call.kind() == CallFrames.Kind.SUBMIT && !call.machine().equals(StorePort.KEYS));
    }
    KvMutation mutation = KvMessages.MUTATIONS.decode(call.body());
    long lease = StoreCalls.revokedLease(mutation);
    if (lease == currentLease || reads.containsKey(lease)) {
      return false;
    } else if (lease != 0) {
      if (calls.rights().refusal(mutation).isEmpty()) {
        reads.put(lease, new Read(read(store, lease), skippedOps.size()));
      }
    } else if (mutation instanceof KvOp op) {
      skippedOps.add(op);
    } else if (mutation instanceof KvMutation.Txn txn) {
      skippedOps.addAll(txn.then());
      skippedOps.addAll(txn.otherwise());
    } else {
      return mutation instanceof KvMutation.GrantLease;
    }
    return true;
  }

  private CompletableFuture<Optional<Result>> read(GroupStore store, long lease) {
    return store
        .leaseKeys(lease, LeaseReadAhead::isSmall)
        .handle(
            (keys, failure) ->
                failure == null && isSmall(keys)
                    ? Optional.of(new Result(keys, calls.scheduler().nanoTime()))
                    : Optional.empty());
  }

  private static boolean isSmall(List<byte[]> keys) {
    return keys.stream().mapToInt(key -> key.length + KEY_OVERHEAD_BYTES).sum() <= KEPT_BYTES_MAX;
  }

  private static boolean changes(KvOp op, long lease, List<byte[]> keys) {
    return switch (op) {
      case KvOp.Put put ->
          put.lease() == lease || keys.stream().anyMatch(key -> Arrays.equals(key, put.key()));
      case KvOp.Delete delete -> keys.stream().anyMatch(delete.range()::contains);
      case KvOp.Get _, KvOp.Scan _ -> false;
    };
  }
}
