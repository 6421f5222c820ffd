package dev.dcore.checks.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs an unmodified kube-apiserver on three real agents, kills their leader during writes, and
/// checks that no watcher misses an event. The quick counterpart is [SameAnswersTest].
///
/// The server would mask a broken watch on the store by relisting, so the test rules that out: one
/// resource has no cache, and the other's cache may be filled only once.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs("kube-apiserver")
class KubernetesIT {
  private static final int OBJECTS = Soak.size("dcore.kubernetes.objects", 1_200, 20_000);
  private static final int KILLS = Soak.size("dcore.kubernetes.kills", 2, 20);
  private static final int WRITERS = 16;

  @Test
  void noObjectAndNoEventIsLostWhileTheLeaderIsKilled(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    System.out.println("the logs are in " + directory);
    try (EtcdAgents store = EtcdAgents.start(directory);
        ApiServer server = new ApiServer(directory, store.endpoints())) {
      WatchedResource cached = new WatchedResource(server, ApiServer.CACHED);
      WatchedResource uncached = new WatchedResource(server, ApiServer.UNCACHED);
      List<WatchedResource> resources = List.of(cached, uncached);
      long beforeLastKill = 0;
      for (int kill = 0; kill < KILLS; kill++) {
        beforeLastKill = uncached.version();
        writeDuringAKill(store, resources, kill * OBJECTS / KILLS, (kill + 1) * OBJECTS / KILLS);
        resources.forEach(WatchedResource::requireWatching);
        System.out.println("kill " + (kill + 1) + " of " + KILLS);
      }

      uncached.assertNothingIsLost(beforeLastKill);
      cached.assertNothingIsLost(cached.version());
      assertEquals(1, server.cacheFills(ApiServer.CACHED), "lists that filled the cache");
      assertEquals(0, server.cacheFills(ApiServer.UNCACHED), "the resource has a cache");
    }
  }

  /// Writes the objects, and kills the leader after a quarter of them.
  private static void writeDuringAKill(
      EtcdAgents store, List<WatchedResource> resources, int from, int to) throws Exception {
    ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
    try {
      List<Future<?>> writes = new ArrayList<>();
      for (int i = from; i < to; i++) {
        int number = i;
        WatchedResource resource = resources.get(number % resources.size());
        writes.add(
            writers.submit(
                () -> {
                  resource.write(number);
                  return null;
                }));
      }
      writes.get(writes.size() / 4).get();
      store.killLeader();
      for (Future<?> write : writes) {
        write.get();
      }
    } finally {
      writers.shutdownNow();
    }
  }
}
