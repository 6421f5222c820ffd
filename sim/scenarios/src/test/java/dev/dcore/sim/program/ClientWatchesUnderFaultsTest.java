package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.KeyWatch;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.junit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;

/// Watchers of one client, each at its own pace, join and leave shared streams while agents fail.
@Tag("soak")
@Tag("slow")
final class ClientWatchesUnderFaultsTest {
  private static final byte[] KEY = utf8("key");
  private static final Duration PAUSE = Duration.ofMillis(200);

  @Seeds(4)
  void everyWatcherSeesEachChangeOnceAndInOrder(long seed) {
    Simulated.run(seed, ClientWatchesUnderFaultsTest::watchWhileWriting);
  }

  private static void watchWhileWriting() throws Exception {
    LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
    Simulated.heal();
    KeyValues keys =
        DcoreClient.connect(Objects.requireNonNull(cluster.node(1).dataDirectory().getParent()))
            .keyValues()
            .bytes();
    long first = Dcore.await(keys.put(KEY, KEY)).revision();
    List<FutureTask<Long>> watchers = new ArrayList<>();
    for (int pause : new int[] {0, 0, 0, 1, 10, 60}) {
      watchers.add(new FutureTask<>(() -> follow(keys, first, PAUSE.multipliedBy(pause))));
      Thread _ = Thread.startVirtualThread(watchers.getLast());
    }

    Simulated.faults(Duration.ofSeconds(30));
    for (long until = Simulated.nanos() + 30_000_000_000L; Simulated.nanos() < until; ) {
      try {
        var _ = Dcore.await(keys.put(KEY, new byte[10_000]));
      } catch (GroupFailed _) {
        // If the write has taken effect, it has a version like any other.
      }
      Thread.sleep(PAUSE);
    }
    Simulated.heal();
    var last =
        Dcore.await(cluster.awaitHealthy().node(1).keyValues().bytes().put(KEY, new byte[0]));

    for (FutureTask<Long> each : watchers) {
      assertEquals(last.version(), each.get());
    }
  }

  /// Follows the key until it is empty, and returns its version then.
  ///
  /// @param pause how long to sleep after every 50th change
  private static long follow(KeyValues keys, long first, Duration pause) throws Exception {
    long version = 0;
    for (long from = first; ; Thread.sleep(PAUSE)) {
      try (KeyWatch watch = Dcore.await(keys.watch(new KvWatch(KeyRange.ofPrefix(KEY), from)))) {
        for (WatchNotice next; (next = watch.poll(Duration.ofMinutes(10))) != null; ) {
          var item = assertInstanceOf(WatchNotice.Events.class, next).events().getFirst().item();
          assertEquals(++version, item.version());
          if (item.value().length == 0) {
            return version;
          }
          from = next.revision() + 1;
          Thread.sleep(version % 50 == 5 ? pause : Duration.ZERO);
        }
      } catch (GroupFailed _) {
        // No agent accepts the watch at the moment.
      }
    }
  }
}
