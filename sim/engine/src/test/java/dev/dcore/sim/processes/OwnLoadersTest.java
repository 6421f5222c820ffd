package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.saidBy;
import static dev.dcore.sim.processes.Trials.say;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.module.ModuleFinder;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Processes that define classes themselves.
@Tag("slow")
final class OwnLoadersTest {
  private static final FaultChoice CALM = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
  private static final String PLUGIN = "dev.dcore.sim.processes.OwnLoadersTest$Plugin";

  private static Simulated.Outcome run(
      long seed, Preemption where, Class<?> main, String... words) {
    return Trials.attempt(
        seed,
        CALM,
        _ -> {
          Simulated.preempt(where);
          Simulated.machine("one").start(main, words).awaitExit();
        });
  }

  private static Stream<Simulated.Outcome> runs(Class<?> main, String... words) {
    return LongStream.rangeClosed(1, 60)
        .mapToObj(seed -> run(seed, Preemption.SYNCHRONIZATION, main, words));
  }

  public static final class Plugin implements Consumer<String> {
    @SuppressWarnings("serial") // Never serialized.
    static final class Counter extends AtomicInteger {
      volatile int shared;
      int plain;
    }

    final Counter counter = new Counter();

    @Override
    public void accept(String kind) {
      if (Math.abs(System.currentTimeMillis() - Instant.now().toEpochMilli()) > 1) {
        throw new AssertionError("the clock is real");
      }
      boolean intact =
          switch (kind) {
            case "volatile" -> {
              int next = counter.shared + 1;
              counter.shared = next;
              yield next == counter.shared;
            }
            case "inherited" -> counter.incrementAndGet() == counter.get();
            default -> ++counter.plain == counter.plain;
          };
      if (!intact) {
        throw new AssertionError("a race");
      }
    }
  }

  /// Defines the plug-ins from memory, without their names.
  static class Definer extends ClassLoader {
    Definer() {
      super(null);
    }

    static byte[] file(String name) {
      try (InputStream in =
          ClassLoader.getSystemResourceAsStream(name.replace('.', '/') + ".class")) {
        return in.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    protected Class<?> findClass(String name) {
      byte[] file = file(name);
      return defineClass(null, file, 0, file.length);
    }
  }

  static final class Launcher {
    @SuppressWarnings("unchecked")
    void main(String[] words) throws Exception {
      var plugin = (Consumer<String>) load(words[0]).getConstructor().newInstance();
      Runnable work = () -> List.of(1, 2, 3).forEach(_ -> plugin.accept(words[1]));
      Thread.ofPlatform().start(work);
      work.run();
    }

    static Class<?> load(String how) throws Exception {
      return switch (how) {
        case "own" -> new Definer().loadClass(PLUGIN);
        case "jar" -> new URLClassLoader(new URL[] {jar().toUri().toURL()}, null).loadClass(PLUGIN);
        case "lookup" -> MethodHandles.lookup().defineClass(Definer.file(PLUGIN));
        case "hidden" ->
            MethodHandles.lookup().defineHiddenClass(Definer.file(PLUGIN), true).lookupClass();
        default -> {
          ModuleLayer boot = ModuleLayer.boot();
          var modules =
              boot.configuration()
                  .resolve(ModuleFinder.of(jar()), ModuleFinder.of(), List.of("plugin"));
          yield boot.defineModulesWithOneLoader(modules, null)
              .findLoader("plugin")
              .loadClass(PLUGIN);
        }
      };
    }

    static Path jar() throws IOException {
      Path jar = Path.of("plugin.jar");
      try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
        for (String name : List.of(PLUGIN, PLUGIN + "$Counter")) {
          out.putNextEntry(new JarEntry(name.replace('.', '/') + ".class"));
          out.write(Definer.file(name));
        }
      }
      return jar;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"own", "jar", "layer", "lookup", "hidden"})
  void aRaceIsFoundHoweverItsClassIsDefined(String how) {
    for (String kind : List.of("volatile", "inherited")) {
      var end =
          runs(Launcher.class, how, kind)
              .filter(it -> !it.why().isEmpty())
              .findFirst()
              .orElseThrow();
      assertTrue(end.why().startsWith("a race"), end.why() + end.details() + end.lately());
    }
  }

  @Test
  void plainFieldsArePointsOnlyOnRequest() {
    long seed =
        LongStream.rangeClosed(1, 60)
            .filter(
                it ->
                    run(it, Preemption.FIELDS, Launcher.class, "own", "plain")
                        .why()
                        .startsWith("a race"))
            .findFirst()
            .orElseThrow();
    Trials.assertPassed(run(seed, Preemption.SYNCHRONIZATION, Launcher.class, "own", "plain"));
  }

  static final class Orphan extends ClassLoader {
    void main() {
      say(getParent().equals(Orphan.class.getClassLoader()));
      say(getClassLoadingLock("any").equals(this));
      try {
        say(defineClass(null, Definer.file(PLUGIN), 0, 40));
      } catch (ClassFormatError _) {
        say("truncated");
      }
      try {
        say(Class.forName("Absent", true, this));
      } catch (ClassNotFoundException _) {
        say("absent");
      }
    }
  }

  @Test
  void aLoaderKeepsItsDefaultsAndItsErrors() {
    assertEquals(List.of("true", "true", "truncated", "absent"), saidBy(Orphan.class));
  }

  /// The JVM loads a class to resolve `Verified`, and two more to verify it.
  public static final class Handler implements Runnable {
    static class Reply {}

    static final class Refusal extends Reply {}

    static final class Verified {
      static Reply reply() {
        return new Refusal();
      }
    }

    @Override
    public void run() {
      var _ = Verified.reply();
    }
  }

  /// One thread takes a lock of the loader, while others need classes.
  static class Locks extends Definer {
    final Object cache = new Object();
    final ReentrantLock lock = new ReentrantLock();
    final ConcurrentHashMap<Integer, Integer> table = new ConcurrentHashMap<>();
    final AtomicInteger uses = new AtomicInteger();
    String kind = "monitor";

    void main(String[] words) throws Exception {
      var handler = (Runnable) loadClass(Handler.class.getName()).getConstructor().newInstance();
      kind = words[0];
      Thread.setDefaultUncaughtExceptionHandler(
          (_, thrown) -> {
            throw new AssertionError(thrown);
          });
      Thread.ofPlatform().start(handler);
      Thread.ofPlatform().start(handler);
      for (int i = 0; i < 6; i++) {
        long nanos = i % 2 * 1_000_000L;
        locked(() -> work(nanos));
        LockSupport.parkNanos(nanos / 4);
      }
    }

    void work(long nanos) {
      uses.incrementAndGet();
      LockSupport.parkNanos(nanos);
    }

    void locked(Runnable work) {
      switch (kind) {
        case "lock" -> {
          lock.lock();
          try {
            work.run();
          } finally {
            lock.unlock();
          }
        }
        case "spin" -> {
          while (!lock.tryLock()) {
            // Only the owner's progress ends this loop.
          }
          work.run();
          lock.unlock();
        }
        case "table" ->
            table.compute(
                1,
                (_, _) -> {
                  work.run();
                  return 1;
                });
        default -> {
          Object monitor =
              switch (kind) {
                case "loader" -> this;
                case "string" -> kind.intern();
                default -> cache;
              };
          synchronized (monitor) {
            work.run();
          }
        }
      }
    }

    @Override
    protected Class<?> findClass(String name) {
      LockSupport.parkNanos(300_000);
      locked(uses::incrementAndGet);
      return super.findClass(name);
    }
  }

  /// Relies on the JVM's lock to define each class once.
  static final class Overrides extends Locks {
    @Override
    public Class<?> loadClass(String name) throws ClassNotFoundException {
      Class<?> known = name.startsWith("java.") ? Class.forName(name) : findLoadedClass(name);
      return known != null ? known : findClass(name);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"monitor", "loader", "string", "lock", "spin", "table"})
  void aLoaderWaitsForItsLocks(String kind) {
    for (Class<?> main : List.of(Locks.class, Overrides.class)) {
      runs(main, kind).limit(12).forEach(Trials::assertPassed);
    }
  }

  @Test
  void aLoaderWaitsForAMonitorWithoutPreemptionToo() {
    Trials.assertPassed(run(1, Preemption.NONE, Locks.class, "monitor"));
  }

  @Test
  void contentionInALoaderRepeatsOnFreshClasses() {
    assertEquals(
        Reuse.onFreshClasses(
            () -> runs(Locks.class, "monitor").limit(4).map(Simulated.Outcome::lately).toList()),
        runs(Locks.class, "monitor").limit(4).map(Simulated.Outcome::lately).toList());
  }

  static final class Inverts extends Locks {
    @Override
    synchronized void work(long nanos) {}

    @Override
    void locked(Runnable work) {
      synchronized (cache) {
        LockSupport.parkNanos(1_000_000);
        work.run();
      }
    }
  }

  @Test
  void aDeadlockWithALoaderIsReported() {
    String why = run(1, Preemption.SYNCHRONIZATION, Inverts.class, "monitor").why();
    assertTrue(why.startsWith("deadlock: two threads"), why);
  }

  static final class Waits extends Locks {
    @Override
    protected synchronized Class<?> findClass(String name) {
      try {
        while (name.endsWith("Verified")) {
          wait(0);
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return super.findClass(name);
    }
  }

  @Test
  void aWaitThatWouldStopTheRunIsRefused() {
    String why = run(1, Preemption.SYNCHRONIZATION, Waits.class, "monitor").why();
    assertTrue(why.contains("calls Object.wait in a class loader"), why);
  }

  static final class Stalls extends Locks {
    @Override
    protected Class<?> findClass(String name) {
      if (name.endsWith("Reply")) {
        new CompletableFuture<>().completeOnTimeout(name, 5, TimeUnit.SECONDS).join();
      }
      return super.findClass(name);
    }
  }

  @Test
  @Tag("soak")
  @Tag("soak-only") // It waits for a minute, and leaves two real threads behind.
  void aStallDuringVerificationNamesTheLoader() {
    Simulated.Outcome end = run(1, Preemption.NONE, Stalls.class, "monitor");
    assertTrue(
        end.why().contains("for 60 s") && end.details().contains("is verifying"), end::toString);
  }

  public static final class Native implements Supplier<String> {
    @Override
    @SuppressWarnings("restricted")
    public String get() {
      try {
        System.loadLibrary("absent");
        return "";
      } catch (UnsatisfiedLinkError e) {
        return e.toString().contains("java.library.path") ? "searched" : "refused";
      }
    }
  }

  static final class LoadsNative extends ClassLoader {
    LoadsNative() {}

    LoadsNative(ClassLoader parent) {
      super(parent);
    }

    void main() throws Exception {
      byte[] file = Definer.file(Native.class.getName());
      for (LoadsNative each :
          List.of(this, new LoadsNative(getPlatformClassLoader()), new LoadsNative(getParent()))) {
        Class<?> type = each.defineClass(null, file, 0, file.length);
        say(((Supplier<?>) type.getConstructor().newInstance()).get());
      }
    }
  }

  @Test
  void onlyALoaderApartFromTheProgramMayLoadANativeLibrary() {
    assertEquals(List.of("searched", "searched", "refused"), saidBy(LoadsNative.class));
  }
}
