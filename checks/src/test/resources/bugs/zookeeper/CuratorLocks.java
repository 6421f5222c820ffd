// release: org.apache.curator:curator-recipes:5.9.0 org.apache.zookeeper:zookeeper:3.10.0 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
//
// finding: curator-4
// options: --faults partition,crash,connection-reset,pause
// seed:    10
// fails:   ourPath.* is null
// real:    RealCurator.java lock
// prints:  the next caller gets false, lock nodes: 1

import dev.dcore.sim.program.Simulated;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;

/// Threads share each process's `InterProcessReadWriteLock`. A writer excludes all others, and
/// nobody waits forever. Only a holder that keeps its session counts, because of CURATOR-604.
class CuratorLocks {
  public static void main(String[] arguments) throws Exception {
    Curators.start(Worker.class, "a", "b");
    Zoo.suffer(15);
    Map<String, Object> notes = Curators.notes();
    notes.put("stop", true);

    Zoo.await("a thread waits forever", () -> !notes.containsValue("waits"));
    List<long[]> holds =
        notes.values().stream()
            .filter(long[].class::isInstance)
            .map(long[].class::cast)
            .sorted(Comparator.comparingLong(hold -> hold[0]))
            .toList();
    long anyEnd = 0;
    long writeEnd = 0;
    for (long[] hold : holds) {
      boolean writes = hold[2] == 1;
      assert hold[0] >= (writes ? anyEnd : writeEnd) : "a writer shares the lock";
      anyEnd = Math.max(anyEnd, hold[1]);
      writeEnd = writes ? hold[1] : writeEnd;
    }
  }

  static class Worker {
    public static void main(String[] arguments) {
      CuratorFramework client = Curators.connect();
      var lock = new InterProcessReadWriteLock(client, "/lock");
      for (String thread : List.of(arguments[0] + 1, arguments[0] + 2)) {
        Curators.repeat(
            600,
            () -> {
              boolean stops = Curators.notes().containsKey("stop");
              Curators.notes().put(thread, stops ? "done" : "waits");
              if (!stops) {
                hold(client, lock, thread);
              }
            });
      }
    }

    /// Notes the start, the end, and 1 for a writer.
    private static void hold(CuratorFramework client, InterProcessReadWriteLock lock, String thread)
        throws Exception {
      int writes = Curators.random(2);
      InterProcessMutex mutex = writes == 1 ? lock.writeLock() : lock.readLock();
      var session = client.getZookeeperClient().getZooKeeper();
      mutex.acquire();
      try {
        long start = Simulated.nanos();
        Thread.sleep(1 + Curators.random(300));
        long[] hold = {start, Simulated.nanos(), writes};
        session.setData("/lock", null, -1); // Fails if the session has expired.
        Curators.notes().put(thread + " " + start, hold);
      } finally {
        mutex.release();
      }
    }
  }
}
