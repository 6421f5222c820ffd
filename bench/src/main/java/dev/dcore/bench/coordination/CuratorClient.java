package dev.dcore.bench.coordination;

import dev.dcore.bench.kv.KvClient;
import dev.dcore.io.coordinators.LinearizableStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/// Accesses keys and locks in ZooKeeper through Curator. To make a read linearizable, it first
/// sends a dummy write, as our ZooKeeper adapter does. A `sync` is not enough, because a deposed
/// leader could still answer the `sync`.
final class CuratorClient implements KvClient, Locks {
  private static final String ROOT = "/curator/";

  /// The znode that receives the dummy writes.
  private static final String BARRIER = ROOT + "clock";

  private static final int PAUSE_MILLIS = 1_000;

  /// The session timeout, set equal to our own lease for a fair comparison.
  private static final int SESSION_MILLIS = (int) LinearizableStore.LEASE.toMillis();

  private final CuratorFramework client;

  CuratorClient(List<String> servers) throws Exception {
    this.client =
        CuratorFrameworkFactory.newClient(
            String.join(",", servers),
            SESSION_MILLIS,
            SESSION_MILLIS,
            new RetryOneTime(PAUSE_MILLIS));
    client.start();
    var _ = client.create().orSetData().creatingParentsIfNeeded().forPath(BARRIER);
  }

  /// An asynchronous Curator call.
  @FunctionalInterface
  private interface Request {
    void send(BackgroundCallback callback) throws Exception;
  }

  private static CompletableFuture<CuratorEvent> send(Request request) {
    CompletableFuture<CuratorEvent> answer = new CompletableFuture<>();
    try {
      request.send(
          (_, event) -> {
            Code code = Code.get(event.getResultCode());
            if (code == Code.OK) {
              answer.complete(event);
            } else {
              answer.completeExceptionally(KeeperException.create(code, event.getPath()));
            }
          });
    } catch (Exception e) {
      answer.completeExceptionally(e);
    }
    return answer;
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return send(callback -> client.setData().inBackground(callback).forPath(ROOT + key, value))
        .exceptionallyCompose(
            failure ->
                failure instanceof KeeperException.NoNodeException
                    ? send(
                        callback ->
                            client.create().inBackground(callback).forPath(ROOT + key, value))
                    : CompletableFuture.failedFuture(failure));
  }

  /// Sends the dummy write and then the read. ZooKeeper executes a session's requests in order, so
  /// the read can be sent without waiting for the write.
  @Override
  public CompletableFuture<byte[]> get(String key) {
    CompletableFuture<CuratorEvent> written =
        send(callback -> client.setData().inBackground(callback).forPath(BARRIER, new byte[0]));
    return send(callback -> client.getData().inBackground(callback).forPath(ROOT + key))
        .thenCombine(written, (read, _) -> read.getData());
  }

  @Override
  public AutoCloseable acquire(String name) throws Exception {
    InterProcessMutex mutex = new InterProcessMutex(client, ROOT + "locks/" + name);
    mutex.acquire();
    return mutex::release;
  }

  @Override
  public void close() {
    client.close();
  }
}
