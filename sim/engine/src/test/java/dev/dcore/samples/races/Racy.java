package dev.dcore.samples.races;

import dev.dcore.sim.program.Simulated;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.text.DateFormat;
import java.text.SimpleDateFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.StampedLock;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Programs with a data race and no assertion. [Ordered] has their correct forms.
@SuppressWarnings("all") // The mistakes are the point.
public final class Racy extends Sample {
  /// The end of the name of the variable that must be reported.
  @Retention(RetentionPolicy.RUNTIME)
  public @interface On {
    String value();

    /// Whether no schedule orders the accesses.
    boolean always() default true;
  }

  static class Base {
    static long total;
  }

  static final class Derived extends Base {}

  static final class Lru extends LinkedHashMap<Integer, Integer> {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<Integer, Integer> eldest) {
      return size() > 1;
    }
  }

  private int count;
  private boolean stopped;
  private Tally lazy;

  @On(value = "ArrayList", always = false)
  public void parallelStreamWithAMethodReference() {
    List<Integer> numbers = new ArrayList<>();
    IntStream.range(0, 16).parallel().forEach(numbers::add);
  }

  @On("Racy.count")
  public void counter() throws Exception {
    twice(() -> count++);
  }

  @On("Base.total")
  public void inheritedStaticField() throws Exception {
    together(() -> Base.total++, () -> Derived.total++);
  }

  @On("Racy.stopped")
  public void flag() throws Exception {
    handOver(() -> stopped = true, until(() -> stopped));
  }

  @On(value = "Racy.lazy", always = false)
  public void doubleCheckedLocking() throws Exception {
    twice(
        () -> {
          if (lazy == null) {
            locked(this, () -> lazy = lazy == null ? new Tally().add() : lazy).run();
          }
          lazy.history.get(lazy.count - 1);
        });
  }

  @On("double[]")
  public void array() throws Exception {
    double[] prices = new double[5_000];
    twice(() -> prices[4_000] *= 2);
  }

  @On("HashMap")
  public void hashMap() throws Exception {
    Map<Integer, String> names = new HashMap<>();
    together(() -> names.put(1, "a"), () -> names.put(2, "b"));
  }

  @On("TreeMap")
  public void valueOfExistingKey() throws Exception {
    Map<String, Integer> counts = new TreeMap<>(Map.of("a", 0));
    twice(() -> counts.merge("a", 1, Integer::sum));
  }

  @On("LinkedHashMap")
  public void getInAccessOrder() throws Exception {
    Map<String, Integer> cache = new LinkedHashMap<>(4, 1, true);
    Stream.of("a", "b", "c").forEach(key -> cache.put(key, 0));
    together(() -> cache.get("a"), () -> cache.get("b"));
  }

  @On("HashMap")
  public void view() throws Exception {
    Map<Integer, String> names = new HashMap<>();
    Set<Integer> keys = Collections.unmodifiableSet(names.keySet());
    together(() -> names.put(1, "a"), () -> List.copyOf(keys));
  }

  @On("Lru")
  public void subclassOfACollection() throws Exception {
    Lru cache = new Lru();
    together(() -> cache.put(1, 1), () -> cache.put(2, 2));
  }

  @On("Racy.count")
  public void optimisticReadWithoutValidation() throws Exception {
    var lock = new StampedLock();
    together(
        () -> IO.println(lock.tryOptimisticRead() + count),
        later(holding(lock.asWriteLock(), () -> count++)));
  }

  @On("HashSet")
  public void hashSet() throws Exception {
    Set<Integer> seen = new HashSet<>();
    twice(() -> seen.add(1));
  }

  @On("ArrayList")
  public void methodReference() throws Exception {
    List<Integer> list = new ArrayList<>();
    twice(() -> Stream.of(1).forEach(list::add));
  }

  @On(value = "ArrayList", always = false)
  public void iteratedSynchronizedList() throws Exception {
    List<Integer> list = Collections.synchronizedList(new ArrayList<>(List.of(1)));
    together(() -> list.iterator().hasNext(), () -> list.add(2));
  }

  @On("SimpleDateFormat")
  public void dateFormat() throws Exception {
    DateFormat format = new SimpleDateFormat("EEEE", Locale.ROOT);
    twice(() -> format.format(0L));
  }

  @On("Racy.count")
  public void differentLocks() throws Exception {
    together(locked(this, () -> count++), later(holding(new ReentrantLock(), () -> count--)));
  }

  @On("Racy.count")
  public void afterLeavingTheMonitor() throws Exception {
    Step outside =
        () -> {
          locked(this, () -> {}).run();
          count++;
        };
    together(outside, later(locked(this, () -> count++)));
  }

  /// Both threads load classes, link call sites, fill caches and print.
  @On("Racy.count")
  public void amidTheJvmsOwnWork() throws Exception {
    Step first =
        () -> {
          count++;
          System.out.printf(Locale.ITALY, "%,d %s%n", 1, new Base() {}.getClass() + "a" + 1L);
        };
    Step second =
        () -> {
          System.out.printf(Locale.ITALY, "%,d %s%n", 1, new Base() {}.getClass() + "b" + 1f);
          count++;
        };
    together(first, later(second));
  }

  /// Both threads advance the counters that the JDK shares between all its users.
  @On("Racy.count")
  public void amidTheJdksCounters() throws Exception {
    Step numbering =
        () -> {
          ThreadLocalRandom.current().nextInt();
          new ConcurrentSkipListSet<Integer>().add(1);
          new SplittableRandom();
          RandomGenerator.getDefault();
          new ThreadLocal<>();
          new LogRecord(Level.INFO, "");
          ByteBuffer.allocateDirect(1);
          new Timer().cancel();
          try (var pool = Executors.newScheduledThreadPool(1)) {
            pool.submit(() -> {});
          }
        };
    together(
        () -> {
          count++;
          numbering.run();
        },
        later(
            () -> {
              numbering.run();
              count++;
            }));
  }

  @On("Racy.count")
  public void counterThatLooksLikeACache() throws Exception {
    count = 2;
    twice(this::take);
  }

  private int take() {
    int left = count;
    if (left == 0) {
      return 0;
    }
    count = left - 1;
    return left;
  }

  @On("Racy.count")
  public void separateConnections() throws Exception {
    try (var server = new ServerSocket(0)) {
      List<Step> handlers = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        new Socket("localhost", server.getLocalPort()).getOutputStream().write(1);
        Socket peer = server.accept();
        handlers.add(() -> peer.getOutputStream().write(peer.getInputStream().read() + count++));
      }
      together(handlers.get(0), later(handlers.get(1)));
    }
  }

  @On("Racy.count")
  public void besideAnAcceptedRace() throws Exception {
    Simulated.acceptRace("Racy.stopped");
    twice(() -> count += (stopped = true) ? 1 : 0);
  }
}
