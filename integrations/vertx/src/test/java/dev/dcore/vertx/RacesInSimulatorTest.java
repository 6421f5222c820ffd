package dev.dcore.vertx;

import static dev.dcore.testbed.process.RaceCheck.concurrently;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Node;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.RaceCheck;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.SharedData;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("soak")
class RacesInSimulatorTest {
  @Test
  void theClusterManagerHasNoDataRace() throws Exception {
    int seeds = Soak.size("dcore.race.seeds", 1, 10);
    RaceCheck.simulate(OutsideProject.checkout(), Host.class, Soak.FRESH_SEED, seeds);
  }

  static final class Host {
    void main() throws Exception {
      try (Node node = Node.builder().name("host").expect(1).start()) {
        Instances instances = new Instances();
        VertxOptions options = new VertxOptions().setHAEnabled(true);
        Vertx stays = instances.start(new DcoreClusterManager(node), options);
        Vertx leaves = instances.start(new DcoreClusterManager(node), options);
        stays.eventBus().consumer("echo", it -> it.reply(it.body())).completion().await();
        // One call per thread first: the locks of a thread's earlier calls can hide a race.
        var map = leaves.sharedData().getAsyncMap("map").await();
        concurrently(() -> map.put("key", 0).await());
        concurrently(() -> map.put(UUID.randomUUID().toString(), 0, 2_000).await());
        concurrently(() -> leaves.eventBus().request("echo", "hello").await());
        concurrently(() -> Future.all(use(stays), use(leaves)).await());
        Thread.sleep(Duration.ofSeconds(5)); // Leases are renewed, and entries expire.
        Future<Void> left = leaves.close();
        concurrently(() -> use(stays).await());
        left.await();
        assertEquals(12, stays.sharedData().getCounter("uses").compose(Counter::get).await());
        stays.close().await();
      }
      System.exit(0);
    }

    private static Future<?> use(Vertx vertx) {
      SharedData data = vertx.sharedData();
      var consumer = vertx.eventBus().consumer("news", _ -> {});
      vertx.eventBus().publish("news", "hello");
      return Future.all(
          vertx.eventBus().request("echo", "hello"),
          consumer.completion().compose(_ -> consumer.unregister()),
          data.getCounter("uses").compose(Counter::incrementAndGet),
          data.getLock("lock").onSuccess(Lock::release),
          data.getAsyncMap("map")
              .compose(it -> Future.all(it.put("key", 1, 2_000), it.get("key"), it.entries())));
    }
  }
}
