// issue:   POOL-411
// release: org.apache.commons:commons-pool2:2.11.1
// fixed:   org.apache.commons:commons-pool2:2.12.0
// options: --faults none
// seed:    10
// fails:   the pool fails: java.lang.NullPointerException

import dev.dcore.sim.program.Simulated;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.commons.pool2.BaseKeyedPooledObjectFactory;
import org.apache.commons.pool2.PooledObject;
import org.apache.commons.pool2.impl.DefaultPooledObject;
import org.apache.commons.pool2.impl.GenericKeyedObjectPool;
import org.apache.commons.pool2.impl.GenericKeyedObjectPoolConfig;

/// Threads can borrow and return the objects of a key, and clear that key, concurrently.
class Pool411 {
  public static void main(String[] arguments) throws Exception {
    Simulated.machine("app").start(App.class).awaitExit();
  }

  static class App {
    public static void main(String[] arguments) {
      GenericKeyedObjectPoolConfig<Object> settings = new GenericKeyedObjectPoolConfig<>();
      settings.setJmxEnabled(false);
      GenericKeyedObjectPool<String, Object> pool =
          new GenericKeyedObjectPool<>(new Connections(), settings);
      for (int i = 0; i < 3; i++) {
        Thread.ofPlatform().start(() -> work(pool));
      }
    }

    static void work(GenericKeyedObjectPool<String, Object> pool) {
      try {
        for (int i = 0; i < 30; i++) {
          Thread.sleep(ThreadLocalRandom.current().nextInt(20));
          Object connection = pool.borrowObject("host");
          Thread.sleep(2);
          pool.returnObject("host", connection);
          pool.clear("host");
        }
      } catch (Exception e) {
        throw new AssertionError("the pool fails: " + e, e);
      }
    }
  }

  static class Connections extends BaseKeyedPooledObjectFactory<String, Object> {
    @Override
    public Object create(String host) {
      return new Object();
    }

    @Override
    public PooledObject<Object> wrap(Object connection) {
      return new DefaultPooledObject<>(connection);
    }
  }
}
