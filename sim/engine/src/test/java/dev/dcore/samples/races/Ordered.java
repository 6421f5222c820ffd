package dev.dcore.samples.races;

import dev.dcore.sim.program.Simulated;
import java.io.CharArrayWriter;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.text.DateFormat;
import java.text.MessageFormat;
import java.text.SimpleDateFormat;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.ListResourceBundle;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.ResourceBundle;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.Timer;
import java.util.TimerTask;
import java.util.Vector;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Exchanger;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.IntSupplier;
import java.util.logging.Logger;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Correct ways to share plain data within a JVM.
@SuppressWarnings("all") // Results are ignored, and fields are set lazily.
public final class Ordered extends Sample {
  private static final class Holder {
    static final Tally NEW = new Tally().add();
    static final Tally CAPTURED = captured;
  }

  private static final class Frozen {
    final int[] values = {1};
  }

  private static volatile boolean staticFlag;
  private static Tally captured;

  private volatile int state;
  private volatile Tally lazy;
  private boolean done;
  private int hash;
  private String text;
  private Tally published;

  public void monitors() throws Exception {
    twice(locked(this, tally::add));
    twice(locked("a constant", tally::add));
    twice(locked(System.out, tally::add));
    twice(locked(this, later(tally::add)));
    twice(() -> new FutureTask<>(this::addAndThrow).run());
  }

  private synchronized Void addAndThrow() {
    tally.add();
    throw new IllegalStateException();
  }

  public void waitAndNotify() throws Exception {
    Step signal =
        () -> {
          done = true;
          notifyAll();
        };
    Step await =
        () -> {
          while (!done) {
            wait();
          }
        };
    handOver(locked(this, signal), locked(this, await));
  }

  public void volatileFields() throws Exception {
    handOver(() -> state = 1, until(() -> state == 1));
    handOver(() -> staticFlag = true, until(() -> staticFlag));
  }

  public void doubleCheckedLocking() throws Exception {
    twice(
        () -> {
          if (lazy == null) {
            locked(this, () -> lazy = lazy == null ? new Tally().add() : lazy).run();
          }
          lazy.history.get(lazy.count - 1);
        });
  }

  public void handlesAndUpdaters() throws Exception {
    var lookup = MethodHandles.lookup();
    VarHandle field = lookup.findVarHandle(Ordered.class, "state", int.class);
    handOver(() -> field.setRelease(this, 1), until(() -> state == 1));
    VarHandle flag = lookup.findStaticVarHandle(Ordered.class, "staticFlag", boolean.class);
    handOver(() -> flag.setVolatile(true), until(() -> staticFlag));
    var updater = AtomicIntegerFieldUpdater.newUpdater(Ordered.class, "state");
    handOver(() -> state = 2, until(() -> updater.compareAndSet(this, 2, 3)));
    var array = new AtomicLongArray(2);
    handOver(() -> array.set(1, 1), until(() -> array.get(1) == 1));
    var adder = new LongAdder();
    handOver(adder::increment, until(() -> adder.sum() == 1));
  }

  public void fences() throws Exception {
    var flag =
        new Object() {
          boolean value;

          void set() {
            VarHandle.releaseFence();
            value = true;
          }

          boolean get() {
            boolean seen = value;
            VarHandle.acquireFence();
            return seen;
          }
        };
    handOver(flag::set, until(flag::get));
  }

  /// A ring for one producer and one consumer, whose slots are plain.
  private static final class Ring {
    private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(Tally[].class);

    private final Tally[] slots = new Tally[2];
    private final AtomicLong added = new AtomicLong();
    private final AtomicLong taken = new AtomicLong();

    boolean offer(Tally value) {
      long index = added.getPlain();
      if (index - taken.getAcquire() == slots.length) {
        return false;
      }
      SLOTS.set(slots, (int) index % slots.length, value);
      added.setRelease(index + 1);
      return true;
    }

    boolean take() {
      long index = taken.getOpaque();
      if (index == added.getAcquire()) {
        return false;
      }
      slots[(int) index % slots.length].add();
      SLOTS.set(slots, (int) index % slots.length, null);
      taken.lazySet(index + 1);
      return true;
    }
  }

  public void ringWithWeakModes() throws Exception {
    var ring = new Ring();
    Step producer = until(() -> ring.offer(new Tally().add()));
    Step consumer = until(ring::take);
    together(times(5, producer), times(5, consumer));
  }

  private static Step times(int count, Step step) {
    return () -> {
      for (int i = 0; i < count; i++) {
        step.run();
      }
    };
  }

  public void locks() throws Exception {
    twice(holding(new ReentrantLock(), tally::add));
    twice(holding(new StampedLock().asWriteLock(), tally::add));
    var both = new ReentrantReadWriteLock();
    together(holding(both.writeLock(), tally::add), holding(both.readLock(), tally.history::size));
  }

  public void synchronizers() throws Exception {
    var latch = new CountDownLatch(1);
    handOver(latch::countDown, latch::await);
    var permits = new Semaphore(0);
    handOver(permits::release, permits::acquire);
    var barrier = new CyclicBarrier(2);
    handOver(barrier::await, barrier::await);
    var phaser = new Phaser(2);
    handOver(phaser::arrive, phaser::arriveAndAwaitAdvance);
    var exchanger = new Exchanger<Integer>();
    handOver(() -> exchanger.exchange(1), () -> exchanger.exchange(2));
  }

  public void collections() throws Exception {
    for (Collection<Integer> each :
        List.<Collection<Integer>>of(
            new ConcurrentLinkedQueue<>(),
            new ConcurrentLinkedDeque<>(),
            new ConcurrentSkipListSet<>(),
            ConcurrentHashMap.newKeySet(),
            new CopyOnWriteArrayList<>(),
            new ArrayBlockingQueue<>(2),
            new LinkedBlockingQueue<>(),
            new LinkedTransferQueue<>(),
            new Vector<>(),
            Collections.newSetFromMap(new Hashtable<>()),
            Collections.synchronizedSet(new HashSet<>()))) {
      handOver(() -> each.add(1), until(() -> each.contains(1)));
      handOver(() -> each.add(2), until(() -> each.toArray().length == 2));
    }
    var direct = new SynchronousQueue<Integer>();
    handOver(() -> direct.put(1), direct::take);
    var map = new ConcurrentHashMap<Integer, Tally>();
    twice(() -> map.compute(1, (_, _) -> tally.add()));
  }

  public void lockedJdkObjects() throws Exception {
    List<Integer> list = Collections.synchronizedList(new ArrayList<>(List.of(1)));
    together(locked(list, later(() -> list.iterator().next())), () -> list.add(2), list::size);
    DateFormat format = new SimpleDateFormat("EEEE", Locale.ROOT);
    twice(locked(format, () -> format.format(0L)));
    var buffer = new StringBuffer();
    handOver(() -> buffer.append(1), until(() -> buffer.length() == 1));
  }

  public void subclassesOfCollections() throws Exception {
    Map<Integer, Integer> wrapped = Collections.synchronizedMap(new Racy.Lru());
    twice(() -> wrapped.put(1, 1));
    var own =
        new HashMap<Integer, Integer>() {
          @Override
          public synchronized Integer put(Integer key, Integer value) {
            return super.put(key, value);
          }
        };
    together(() -> own.put(1, 1), () -> own.put(2, 2));
  }

  public void concurrentCollector() throws Exception {
    Collector<Integer, Tally, Tally> tallies =
        Collector.of(
            Tally::new,
            (group, _) -> {
              Thread.yield();
              group.add();
            },
            (first, _) -> first);
    Stream.of(1, 2, 3, 4).parallel().collect(Collectors.groupingByConcurrent(_ -> 0, tallies));
  }

  /// The JDK's code is the first to read these objects, but they are not its own tables.
  public void formattedAndSerialized() throws Exception {
    var number = new AtomicLong();
    handOver(() -> number.set(1), until(() -> MessageFormat.format("{0}", number).equals("1")));
    var list = new CopyOnWriteArrayList<Integer>();
    var out = new ObjectOutputStream(OutputStream.nullOutputStream());
    handOver(() -> list.add(1), later(() -> out.writeObject(list)));
    var map = new ConcurrentHashMap<Integer, Integer>();
    handOver(() -> map.put(1, 1), later(() -> Objects.hash(0, map)));
  }

  public void reflectedVolatileFields() throws Exception {
    Field field = Ordered.class.getDeclaredField("state");
    handOver(() -> field.set(this, 1), until(() -> state == 1));
    Field flag = Ordered.class.getDeclaredField("staticFlag");
    handOver(() -> staticFlag = true, until(() -> flag.getBoolean(null)));
  }

  public void referenceQueue() throws Exception {
    var queue = new ReferenceQueue<Object>();
    var reference = new WeakReference<Object>(this, queue);
    handOver(reference::enqueue, until(() -> queue.poll() != null));
  }

  public static final class Texts extends ListResourceBundle {
    final Tally tally = new Tally().add();

    @Override
    protected Object[][] getContents() {
      return new Object[0][];
    }
  }

  public void resourceBundle() throws Exception {
    twice(() -> ((Texts) ResourceBundle.getBundle(Texts.class.getName())).tally.history.size());
  }

  public void loggerAndWriter() throws Exception {
    Logger logger = Logger.getAnonymousLogger();
    handOver(() -> logger.setFilter(_ -> true), until(() -> logger.getFilter() != null));
    var writer = new CharArrayWriter();
    handOver(() -> writer.write(1), until(() -> !writer.toString().isEmpty()));
  }

  public void defaultOfTheJvm() throws Exception {
    handOver(
        () -> TimeZone.setDefault(new SimpleTimeZone(0, "own") {}),
        until(() -> TimeZone.getDefault().getID().equals("own")));
  }

  public void separateElements() throws Exception {
    int[] array = new int[1_000];
    together(() -> array[0]++, () -> array[1]++, () -> array[256]++);
    List<Integer> list = new ArrayList<>(List.of(0, 0));
    together(() -> list.set(0, 1), () -> list.subList(1, 2).set(0, 1));
    Map<String, Integer> map = new HashMap<>(Map.of("Aa", 0, "BB", 0));
    together(() -> map.put("Aa", 1), () -> map.put("BB", 1));
    twice(() -> map.computeIfAbsent("Aa", _ -> 2));
  }

  public void pools() throws Exception {
    for (ExecutorService pool :
        List.of(
            Executors.newFixedThreadPool(2),
            Executors.newScheduledThreadPool(2),
            new ForkJoinPool(2),
            Executors.newVirtualThreadPerTaskExecutor())) {
      try (pool) {
        pool.submit(tally::add).get().add();
        pool.execute(tally::add);
      }
      tally.add();
    }
    CompletableFuture.supplyAsync(tally::add).thenApplyAsync(Tally::add).join().add();
    Stream.of(1, 2, 3, 4).parallel().map(_ -> new Tally().add()).toList().forEach(Tally::add);
  }

  public void timer() throws Exception {
    var timer = new Timer();
    var task = new FutureTask<>(tally.add()::add);
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            task.run();
          }
        },
        1);
    task.get().add();
    timer.cancel();
  }

  public void endOfAThread() throws Exception {
    Thread first = start(tally::add);
    until(() -> !first.isAlive()).run();
    Thread second = start(tally::add);
    until(() -> second.getState() == Thread.State.TERMINATED).run();
    Thread.startVirtualThread(tally::add).join(Duration.ofHours(1));
    later(start(tally::add)::join).run();
    tally.add();
  }

  public void interrupt() throws Exception {
    Thread sleeper =
        start(
            () -> {
              try {
                Thread.sleep(Duration.ofHours(1));
              } catch (InterruptedException _) {
                tally.add();
              }
            });
    tally.add();
    sleeper.interrupt();
    sleeper.join();
  }

  public void moreThreadsThanSlots() throws Exception {
    together(Collections.nCopies(140, locked(this, tally::add)).toArray(Step[]::new));
  }

  public void classInitialization() throws Exception {
    Step first =
        () -> {
          captured = tally.add();
          Holder.NEW.history.size();
        };
    together(first, later(() -> Holder.CAPTURED.add().history.addAll(Holder.NEW.history)));
  }

  /// The entry stands for a library's unsynchronized cache.
  public void finalFields() throws Exception {
    var cache = new AbstractMap.SimpleEntry<Integer, Frozen>(1, null);
    together(() -> cache.setValue(new Frozen()), later(() -> hash = cache.getValue().values[0]));
  }

  public void cachedValues() throws Exception {
    twice(this::hashCode);
    twice(this::toString);
  }

  @Override
  public int hashCode() {
    return hash == 0 ? hash = 7 : hash;
  }

  @Override
  public String toString() {
    String cached = text;
    if (cached != null) {
      return cached;
    }
    return text = "ordered";
  }

  public void optimisticRead() throws Exception {
    var lock = new StampedLock();
    IntSupplier count = () -> tally.count;
    together(
        holding(lock.asWriteLock(), tally::add),
        () -> {
          long stamp = lock.tryOptimisticRead();
          done = count.getAsInt() >= 0 && lock.validate(stamp) && tally.sum[0] >= 0;
          done &= lock.validate(stamp);
        });
  }

  public void optimisticReadThatRetries() throws Exception {
    var lock = new StampedLock();
    IntSupplier count = () -> tally.count;
    Step reader =
        () -> {
          long stamp;
          do {
            stamp = lock.tryOptimisticRead();
            Thread.sleep(1);
          } while (count.getAsInt() == 0 || !lock.validate(stamp));
        };
    together(reader, holding(lock.asWriteLock(), tally::add));
  }

  /// Prints identity hashes, which become part of the trace.
  public void hashesOfCheckedObjects() throws Exception {
    Tally other = new Tally().add();
    twice(locked(other, tally::add));
    IO.println(new Tally().hashCode() + " " + tally.hashCode() + " " + other.hashCode());
  }

  public void acceptedRaces() throws Exception {
    Simulated.acceptRace("Ordered.published");
    handOver(() -> published = tally, until(() -> published != null));
    Simulated.acceptRace("Ordered.acceptedRaces");
    twice(() -> tally.history.add(1));
  }
}
