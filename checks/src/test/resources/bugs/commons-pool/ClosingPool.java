// release: org.apache.commons:commons-pool2:2.13.1
// options: --faults none
//
// finding: commons-pool-1
// seed:    4
// fails:   deadlock: .*DefaultPooledObject
// real:    RealPool.java deadlock
// prints:  the JVM reports a deadlock

import dev.dcore.sim.program.Simulated;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.commons.pool2.BasePooledObjectFactory;
import org.apache.commons.pool2.PooledObject;
import org.apache.commons.pool2.impl.DefaultPooledObject;
import org.apache.commons.pool2.impl.GenericObjectPool;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;

/// Threads can return their objects while the pool closes.
class ClosingPool {
  public static void main(String[] arguments) throws Exception {
    Simulated.machine("app").start(App.class).awaitExit();
  }

  static class App extends BasePooledObjectFactory<Object> {
    public static void main(String[] arguments) throws Exception {
      for (int round = 0; round < 10; round++) {
        GenericObjectPoolConfig<Object> settings = new GenericObjectPoolConfig<>();
        settings.setJmxEnabled(false);
        settings.setLifo(ThreadLocalRandom.current().nextBoolean());
        GenericObjectPool<Object> pool = new GenericObjectPool<>(new App(), settings);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < pool.getMaxTotal(); i++) {
          Object object = pool.borrowObject();
          threads.add(new Thread(() -> pool.returnObject(object), "borrower-" + i));
        }
        threads.add(new Thread(pool::close, "closer"));
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
          thread.join();
        }
      }
    }

    @Override
    public Object create() {
      return new Object();
    }

    @Override
    public PooledObject<Object> wrap(Object object) {
      return new DefaultPooledObject<>(object);
    }
  }
}
