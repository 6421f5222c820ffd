package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.etcd.EtcdService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Enforces permissions on etcd's lease queries. A caller may see a lease, or the keys attached to
/// it, only if the caller may read all of those keys.
final class AllowedLeases {
  private AllowedLeases() {}

  static CompletableFuture<EtcdResponse.TimeToLive> timeToLive(
      EtcdService service, Identity caller, long id, boolean includeKeys) {
    return service
        .leaseTimeToLive(id, includeKeys)
        .thenCompose(
            lease ->
                caller.mayAll(Action.READ) || caller.mayAll(Action.READ, lease.keys())
                    ? CompletableFuture.completedFuture(lease)
                    : CompletableFuture.failedFuture(new EtcdFailed(EtcdError.PERMISSION_DENIED)));
  }

  /// Lists the leases whose keys the caller may read. Leases without keys are hidden from a caller
  /// with limited rights, because anyone who knows the id of such a lease can revoke it.
  static CompletableFuture<EtcdResponse.Leases> list(EtcdService service, Identity caller) {
    CompletableFuture<EtcdResponse.Leases> allLeases = service.leaseList();
    if (caller.mayAll(Action.READ)) {
      return allLeases;
    }
    CompletableFuture<EtcdResponse.Leases> result = new CompletableFuture<>();
    Thread.ofVirtual().name("etcd-leases").start(() -> filter(service, caller, allLeases, result));
    return result;
  }

  /// Completes `result` with the leases that the caller may see. Checks one lease at a time, and
  /// stops early if `result` is cancelled.
  private static void filter(
      EtcdService service,
      Identity caller,
      CompletableFuture<EtcdResponse.Leases> allLeases,
      CompletableFuture<EtcdResponse.Leases> result) {
    try {
      List<Long> allowed = new ArrayList<>();
      for (long id : allLeases.join().ids()) {
        if (result.isDone()) {
          return;
        }
        List<byte[]> keys = service.leaseKeys(id, ReadLevel.LOCAL).join().keys();
        if (!keys.isEmpty() && caller.mayAll(Action.READ, keys)) {
          allowed.add(id);
        }
      }
      result.complete(new EtcdResponse.Leases(allLeases.join().revision(), allowed));
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }
}
