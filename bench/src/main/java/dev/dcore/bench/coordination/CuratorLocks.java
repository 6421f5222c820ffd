package dev.dcore.bench.coordination;

import dev.dcore.io.coordinators.LinearizableStore;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

/// Acquires locks in ZooKeeper through Curator.
final class CuratorLocks implements Locks {
  private static final int PAUSE_MILLIS = 1_000;

  /// The session timeout, set equal to our own lease for a fair comparison.
  private static final int SESSION_MILLIS = (int) LinearizableStore.LEASE.toMillis();

  private final CuratorFramework client;

  CuratorLocks(List<String> servers) {
    this.client =
        CuratorFrameworkFactory.newClient(
            String.join(",", servers),
            SESSION_MILLIS,
            SESSION_MILLIS,
            new RetryOneTime(PAUSE_MILLIS));
    client.start();
  }

  @Override
  public AutoCloseable acquire(String name) throws Exception {
    InterProcessMutex mutex = new InterProcessMutex(client, "/curator/locks/" + name);
    mutex.acquire();
    return mutex::release;
  }
}
