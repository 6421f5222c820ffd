package dev.dcore.samples.races;

import java.beans.PropertyChangeSupport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.io.Writer;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.SwitchPoint;
import java.lang.invoke.VolatileCallSite;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.Vector;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicMarkableReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// A relay of threads, each of which waits for its predecessor in one of the JDK's ways. The first
/// and the last change plain data, so the program is correct exactly if no link is missing.
@SuppressWarnings("all") // Results are ignored.
public final class Chain extends Sample
    implements BiConsumer<List<String>, Integer>, Supplier<List<String>> {
  private record Link(Step signal, Step await) {}

  private static final class Flags {
    volatile boolean first;
    volatile boolean second;
    boolean plain;
  }

  /// The JDK calls these with its own lock held.
  private static final class Streams {
    boolean hasPassed;
    boolean answer;

    final Writer writer =
        new Writer() {
          @Override
          public void write(char[] text, int offset, int length) {
            hasPassed |= text[offset] == 's';
            if (text[offset] == '?') {
              answer = hasPassed;
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };

    /// Only the waiter calls this.
    boolean asks() throws IOException {
      writer.write("?");
      return answer;
    }

    final Reader reader =
        new Reader() {
          @Override
          public int read(char[] text, int offset, int length) {
            hasPassed |= length == 2;
            return hasPassed ? length : -1;
          }

          @Override
          public void close() {}
        };
  }

  private final Map<String, Callable<Link>> links = new TreeMap<>();

  public Chain() {
    addLanguage();
    addConcurrent();
    links.put("volatile", () -> flag(new Flags()));
    links.put("monitor", () -> guarded(Sample::locked, new Object()));
    links.put("lock", () -> guarded(Sample::holding, new ReentrantLock()));
    links.put(
        "write lock", () -> guarded(Sample::holding, new ReentrantReadWriteLock().writeLock()));
    links.put("stamped lock", () -> guarded(Sample::holding, new StampedLock().asWriteLock()));
    add("latch", () -> new CountDownLatch(1), it -> new Link(it::countDown, it::await));
    add("semaphore", () -> new Semaphore(0), it -> new Link(it::release, it::acquire));
    add("phaser", () -> new Phaser(1), it -> new Link(it::arrive, () -> it.awaitAdvance(0)));
    add("future", CompletableFuture::new, it -> new Link(() -> it.complete(1), it::join));
    add("task", () -> new FutureTask<>(() -> 1), it -> new Link(it::run, it::get));
    add("atomic", AtomicBoolean::new, it -> polled(() -> it.set(true), it::get));
    add(
        "mark",
        () -> new AtomicMarkableReference<>(1, false),
        it -> polled(() -> it.set(1, true), it::isMarked));
    addCollection("array queue", () -> new ArrayBlockingQueue<>(1));
    addCollection("deque", LinkedBlockingDeque::new);
    addCollection("priority queue", PriorityBlockingQueue::new);
    addCollection("linked queue", ConcurrentLinkedQueue::new);
    addCollection("skip list", ConcurrentSkipListSet::new);
    addCollection("key set", ConcurrentHashMap::newKeySet);
    addCollection("copy on write", CopyOnWriteArrayList::new);
    addCollection("vector", Vector::new);
    addCollection("wrapper", () -> Collections.synchronizedList(new ArrayList<>()));
    add(
        "properties",
        Properties::new,
        it -> polled(() -> it.put("a", "b"), () -> it.containsKey("a")));
    add("bytes", ByteArrayOutputStream::new, it -> polled(() -> it.write(1), () -> it.size() > 0));
    add("text", StringWriter::new, it -> polled(() -> it.write(1), () -> !it.toString().isEmpty()));
    add(
        "suppressed",
        Exception::new,
        it -> polled(() -> it.addSuppressed(new Error()), () -> it.getSuppressed().length > 0));
    add(
        "cause",
        Exception::new,
        it -> polled(() -> it.initCause(new Error()), () -> it.getCause() != null));
    add(
        "next exception",
        SQLException::new,
        it ->
            polled(
                () -> it.setNextException(new SQLException()),
                () -> it.getNextException() != null));
    add(
        "listeners",
        () -> new PropertyChangeSupport(this),
        it -> polled(() -> it.addPropertyChangeListener(_ -> {}), () -> it.hasListeners(null)));
    add("own writer", Streams::new, it -> polled(() -> it.writer.write("s"), () -> it.asks()));
    add(
        "own reader",
        Streams::new,
        it -> polled(() -> it.reader.skip(2), () -> it.reader.skip(1) == 1));
    links.put(
        "pipe",
        () -> {
          var in = new PipedInputStream();
          var out = new PipedOutputStream(in);
          return polled(() -> out.write(1), () -> in.available() > 0);
        });
  }

  /// The JDK calls `findClass` with the class loading lock held.
  private static class Loader extends ClassLoader {
    private boolean hasPassed;

    /// Whether the caller is the signaller.
    final ThreadLocal<Boolean> signals = ThreadLocal.withInitial(() -> false);

    Loader() {
      super(null);
    }

    @Override
    protected Class<?> findClass(String name) {
      hasPassed |= signals.get();
      return hasPassed ? Object.class : Void.class;
    }

    Link link(ClassLoader loader) {
      Step signal =
          () -> {
            signals.set(true);
            loader.loadClass("a.Plugin");
            signals.set(false);
          };
      return polled(signal, () -> loader.loadClass("a.Plugin") == Object.class);
    }
  }

  private static final class OwnLockLoader extends Loader {
    private final Object lock = new Object();

    @Override
    protected Object getClassLoadingLock(String name) {
      return lock;
    }
  }

  private static final class ParallelLoader extends ClassLoader {
    static {
      registerAsParallelCapable();
    }

    private final Loader delegate = new Loader();

    @Override
    protected Class<?> findClass(String name) {
      return delegate.findClass(name);
    }
  }

  /// The edges that `java.lang` documents.
  private void addLanguage() {
    add("class loader", Loader::new, it -> it.link(it));
    add("loader's own lock", OwnLockLoader::new, it -> it.link(it));
    add("parallel loader", ParallelLoader::new, it -> it.delegate.link(it));
    MethodHandle no = MethodHandles.constant(boolean.class, false);
    MethodHandle yes = MethodHandles.constant(boolean.class, true);
    add(
        "volatile call site",
        () -> new VolatileCallSite(no),
        it -> polled(() -> it.setTarget(yes), () -> it.getTarget() == yes));
    add(
        "switch point",
        SwitchPoint::new,
        it ->
            polled(
                () -> SwitchPoint.invalidateAll(new SwitchPoint[] {it}), it::hasBeenInvalidated));
    add(
        "reference queue",
        ReferenceQueue<Object>::new,
        it -> {
          var reference = new WeakReference<Object>(this, it);
          return polled(reference::enqueue, () -> it.poll() != null);
        });
    add("buffer", StringBuffer::new, it -> polled(() -> it.append(1), () -> it.length() > 0));
  }

  /// The edges that `java.util.concurrent` documents, beyond those of its simplest classes.
  private void addConcurrent() {
    addCollection("blocking queue", LinkedBlockingQueue::new);
    addCollection("transfer queue", LinkedTransferQueue::new);
    addCollection("linked deque", ConcurrentLinkedDeque::new);
    add(
        "read lock",
        ReentrantReadWriteLock::new,
        it -> guarded(Sample::holding, it.writeLock(), it.readLock()));
    add(
        "stamped read lock",
        StampedLock::new,
        it -> guarded(Sample::holding, it.asWriteLock(), it.asReadLock()));
    add("adder", LongAdder::new, it -> polled(it::increment, () -> it.sum() > 0));
    add(
        "completion service",
        () -> new ExecutorCompletionService<Integer>(Runnable::run),
        it -> new Link(() -> it.submit(() -> 1), it::take));
    add("fork-join task", () -> ForkJoinTask.adapt(() -> 1), it -> new Link(it::invoke, it::join));
    add(
        "publisher",
        () -> new SubmissionPublisher<Integer>(Runnable::run, 1),
        it -> polled(it::close, it::isClosed));
  }

  private interface Use<T> {
    Link of(T medium);
  }

  private interface Guard<T> {
    Step around(T lock, Step step);
  }

  private <T> void add(String name, Supplier<T> medium, Use<T> use) {
    links.put(name, () -> use.of(medium.get()));
  }

  private void addCollection(String name, Supplier<Collection<Integer>> medium) {
    add(name, medium, it -> polled(() -> it.add(1), () -> it.contains(1)));
  }

  private static Link polled(Step signal, Callable<Boolean> hasSignal) {
    return new Link(signal, until(hasSignal));
  }

  private static Link flag(Flags flags) {
    return polled(() -> flags.first = true, () -> flags.first);
  }

  private static <T> Link guarded(Guard<T> guard, T lock) {
    return guarded(guard, lock, lock);
  }

  private static <T> Link guarded(Guard<T> guard, T lock, T readLock) {
    Flags flags = new Flags();
    return polled(
        guard.around(lock, () -> flags.plain = true),
        () -> {
          boolean[] seen = {false};
          guard.around(readLock, () -> seen[0] = flags.plain).run();
          return seen[0];
        });
  }

  /// Returns the names of the links.
  @Override
  public List<String> get() {
    return List.copyOf(links.keySet());
  }

  /// @param missing the index of the link that only looks like one, or -1
  @Override
  public void accept(List<String> names, Integer missing) {
    try {
      List<Step> threads = new ArrayList<>();
      Step before = tally::add;
      for (int i = 0; i < names.size(); i++) {
        Link link = i == missing ? broken(names.get(i)) : links.get(names.get(i)).call();
        Step first = before;
        threads.add(
            () -> {
              first.run();
              link.signal.run();
            });
        before = link.await;
      }
      Step last = before;
      threads.add(
          () -> {
            last.run();
            tally.add();
          });
      together(threads.toArray(Step[]::new));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /// The waiter uses another object of the same kind, or another field of the same object.
  private Link broken(String name) throws Exception {
    if (name.equals("volatile")) {
      Flags flags = new Flags();
      return new Link(() -> flags.first = true, later(() -> flags.plain = flags.second));
    }
    Link other = links.get(name).call();
    other.signal.run();
    return new Link(links.get(name).call().signal, later(other.await));
  }
}
