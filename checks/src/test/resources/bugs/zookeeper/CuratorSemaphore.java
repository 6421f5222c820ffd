// release: org.apache.curator:curator-recipes:5.9.0 org.apache.zookeeper:zookeeper:3.10.0 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
//
// finding: curator-2
// options: --faults partition,crash,connection-reset
// seed:    21
// fails:   a lease that nobody holds
// real:    RealCurator.java semaphore
// prints:  the next caller gets null, lease nodes: 1

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;

/// Tasks take a semaphore's only lease, and always close it. A task that misses its deadline is
/// canceled. When all tasks have ended, the lease is free.
class CuratorSemaphore {
  public static void main(String[] arguments) throws Exception {
    Curators.start(Worker.class, "a", "b");
    Zoo.suffer(15);
    Curators.notes().put("stop", true);

    var client = Curators.connect();
    var semaphore = new InterProcessSemaphoreV2(client, "/semaphore", 1);
    assert semaphore.acquire(40, TimeUnit.SECONDS) != null
        : client.getChildren().forPath("/semaphore/leases").isEmpty()
            ? "the semaphore's internal lock is never released"
            : "a lease that nobody holds is never returned";
  }

  static class Worker {
    public static void main(String[] arguments) {
      var semaphore = new InterProcessSemaphoreV2(Curators.connect(), "/semaphore", 1);
      ExecutorService pool = Executors.newCachedThreadPool();
      Curators.repeat(
          600,
          () -> {
            if (!Curators.notes().containsKey("stop")) {
              Future<?> task = pool.submit(() -> work(semaphore));
              try {
                task.get(1, TimeUnit.SECONDS);
              } catch (TimeoutException _) {
                task.cancel(true);
              }
            }
          });
    }

    private static void work(InterProcessSemaphoreV2 semaphore) {
      try (Lease _ = semaphore.acquire()) {
        Thread.sleep(Curators.random(300));
      } catch (Exception e) {
        e.printStackTrace();
      }
    }
  }
}
