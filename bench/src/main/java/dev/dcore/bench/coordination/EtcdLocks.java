package dev.dcore.bench.coordination;

import dev.dcore.io.coordinators.LinearizableStore;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// Takes locks from etcd's lock service, through the jetcd client. All locks share one lease, as
/// they do in distributed-core.
record EtcdLocks(Lock service, long lease) implements Locks {
  static Locks connect(List<String> servers) throws ExecutionException, InterruptedException {
    Client client = Client.builder().endpoints(servers.toArray(String[]::new)).build();
    Lease leases = client.getLeaseClient();
    long lease = leases.grant(LinearizableStore.LEASE.toSeconds()).get().getID();
    var _ = leases.keepAlive(lease, Observers.observer(_ -> {}));
    return new EtcdLocks(client.getLockClient(), lease);
  }

  @Override
  public AutoCloseable acquire(String name) throws ExecutionException, InterruptedException {
    ByteSequence lock = ByteSequence.from(name, StandardCharsets.US_ASCII);
    ByteSequence key = service.lock(lock, lease).get().getKey();
    return () -> service.unlock(key).get();
  }
}
