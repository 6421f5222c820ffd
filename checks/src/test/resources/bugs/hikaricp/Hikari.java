// release: com.zaxxer:HikariCP:7.1.0
// options: --faults none
//
// finding: hikaricp-1
// seed:    133
// fails:   a borrower times out at an unused pool, with suspensions
// real:    RealHikari.java suspend
// prints:  the waiter fails: .*total=0
//
// finding: hikaricp-2
// seed:    379
// fails:   a connection outlives the pool
// real:    RealHikari.java leak
// prints:  open connections: 1

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.dcore.sim.program.Simulated;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/// Threads share a pool of HikariCP, whose sizes and features the seed chooses. A connection has
/// one borrower, the limit holds, nobody waits for an unused pool, and each connection is closed.
class Hikari {
  public static void main(String[] arguments) throws Exception {
    Simulated.machine("app")
        .property("slf4j.internal.verbosity", "ERROR")
        .start(App.class)
        .awaitExit();
  }

  enum Feature {
    MIN_IDLE,
    AGING,
    EVICT,
    SOFT_EVICT,
    SUSPEND,
    BROKEN_LINKS,
    EARLY_CLOSE
  }

  static class App {
    static final Random random = new Random();
    static final Set<Feature> features = EnumSet.noneOf(Feature.class);
    static final Set<Session> live = ConcurrentHashMap.newKeySet();
    static final int max = 1 + random.nextInt(3);
    static volatile long lastUseNanos;
    static volatile int loginTimeoutSeconds;
    static volatile boolean closing;

    public static void main(String[] arguments) throws Exception {
      EnumSet.allOf(Feature.class).stream().filter(_ -> oneIn(3)).forEach(features::add);
      HikariDataSource pool = new HikariDataSource(settings());
      IO.println(features + ", at least " + pool.getMinimumIdle() + " idle, at most " + max);
      List<Thread> threads = new ArrayList<>();
      for (int i = 2 + random.nextInt(3); i > 0; i--) {
        threads.add(Thread.ofPlatform().name("borrower-" + i).start(() -> work(pool)));
      }
      operate(pool);
      for (Thread thread : threads) {
        assert thread.join(Duration.ofMinutes(10)) : "a borrower hangs";
      }
      assert closing || pool.getHikariPoolMXBean().getActiveConnections() == 0
          : "a connection stays active";
      pool.close();
      Thread.sleep(30_000);
      assert live.isEmpty() : "a connection outlives the pool";
    }

    static HikariConfig settings() {
      HikariConfig settings = new HikariConfig();
      settings.setDataSource(proxy(DataSource.class, App::dataSource));
      settings.setMaximumPoolSize(max);
      settings.setConnectionTimeout(20_000);
      settings.setAllowPoolSuspension(features.contains(Feature.SUSPEND));
      if (features.contains(Feature.MIN_IDLE)) {
        settings.setMinimumIdle(random.nextInt(max));
      }
      if (features.contains(Feature.AGING)) {
        settings.setIdleTimeout(10_000);
        settings.setKeepaliveTime(30_000);
        settings.setMaxLifetime(oneIn(2) ? 31_000 : 90_000);
      }
      return settings;
    }

    static void operate(HikariDataSource pool) throws InterruptedException {
      for (int i = 0; i < 3; i++) {
        Thread.sleep(random.nextInt(60));
        if (features.contains(Feature.SUSPEND)) {
          pool.getHikariPoolMXBean().suspendPool();
        }
        if (features.contains(Feature.SOFT_EVICT)) {
          pool.getHikariPoolMXBean().softEvictConnections();
        }
        if (features.contains(Feature.SUSPEND)) {
          Thread.sleep(random.nextInt(20));
          lastUseNanos = System.nanoTime();
          pool.getHikariPoolMXBean().resumePool();
        }
      }
      if (features.contains(Feature.EARLY_CLOSE)) {
        closing = true;
        pool.close();
      }
    }

    static void work(HikariDataSource pool) {
      for (int i = random.nextInt(12); i >= 0; i--) {
        try {
          Thread.sleep(random.nextInt(features.contains(Feature.AGING) ? 15_000 : 20));
          use(pool);
        } catch (SQLTransientConnectionException e) {
          assert closing || System.nanoTime() - lastUseNanos < 15e9
              : "a borrower times out at an unused pool" + describe(pool);
        } catch (SQLException | InterruptedException | RuntimeException e) {
          if (!closing && !"link broken".equals(e.getMessage())) {
            throw new AssertionError("the pool fails: " + e, e);
          }
        }
      }
    }

    static String describe(HikariDataSource pool) {
      return (pool.getMinimumIdle() == 0 ? ", without a minimum" : "")
          + (pool.isAllowPoolSuspension() ? ", with suspensions" : "");
    }

    static void use(HikariDataSource pool) throws SQLException {
      try (Connection connection = pool.getConnection()) {
        connection.commit();
        if (features.contains(Feature.EVICT) && oneIn(4)) {
          pool.evictConnection(connection);
        }
      }
    }

    static Object dataSource(Object self, Method method, Object[] arguments) throws Exception {
      return switch (method.getName()) {
        case "getConnection" -> connect();
        case "setLoginTimeout" -> loginTimeoutSeconds = (int) arguments[0];
        case "getLoginTimeout" -> loginTimeoutSeconds;
        default -> null;
      };
    }

    static Connection connect() throws InterruptedException {
      Thread.sleep(random.nextInt(10));
      Session session = new Session();
      live.add(session);
      return proxy(Connection.class, session);
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
      return type.cast(
          Proxy.newProxyInstance(App.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    static boolean oneIn(int count) {
      return random.nextInt(count) == 0;
    }

    /// The driver's connection.
    static class Session implements InvocationHandler {
      static final Set<Session> busy = ConcurrentHashMap.newKeySet();

      @Override
      public Object invoke(Object self, Method method, Object[] arguments) throws Exception {
        return switch (method.getName()) {
          case "commit" -> commit();
          case "close", "abort" -> live.remove(this);
          case "isClosed" -> !live.contains(this);
          case "isValid" -> validate();
          case "getAutoCommit" -> true;
          case "isReadOnly" -> false;
          case "toString" -> "session";
          default -> method.getReturnType() == int.class ? 0 : null;
        };
      }

      boolean validate() throws InterruptedException {
        Thread.sleep(random.nextInt(4));
        assert !busy.contains(this) : "the pool tests a borrowed connection";
        return live.contains(this);
      }

      Object commit() throws Exception {
        boolean alone = busy.add(this);
        assert alone : "a connection has two borrowers";
        assert busy.size() <= max : "the pool exceeds maximumPoolSize";
        Thread.sleep(random.nextInt(10));
        assert live.contains(this) || closing : "the pool closes a borrowed connection";
        lastUseNanos = System.nanoTime();
        busy.remove(this);
        if (features.contains(Feature.BROKEN_LINKS) && oneIn(4)) {
          throw new SQLException("link broken", "08006");
        }
        return null;
      }
    }
  }
}
