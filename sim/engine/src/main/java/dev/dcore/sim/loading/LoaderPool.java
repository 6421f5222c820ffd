package dev.dcore.sim.loading;

import dev.dcore.sim.threads.Carrier;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Pools the [ReusableLoader]s of finished simulation runs, so that later runs need not load and
/// compile the same classes again. Thread-safe.
///
/// A loader is never reused within a run, even when a simulated process restarts, because the
/// killed process's threads remain until the run ends. A loader is reset only when it is next taken
/// from the pool, so a test can still inspect the objects of its finished run.
public final class LoaderPool {
  /// Maximum number of pooled loaders per parallel run: enough for a cluster whose processes
  /// restart a few times.
  private static final int LOADERS_MAX = 32;

  /// Maximum number of pooled classes per parallel run. This many classes take about 500 MB of
  /// off-heap memory, and are enough to start Spring Boot twelve times.
  private static final int CLASSES_MAX = 80_000;

  private record PooledLoader(Object key, ReusableLoader loader) {}

  /// An idle loader. The reference is soft, because the loader retains the objects of its last run.
  private record Idle(SoftReference<PooledLoader> entry, int classes) {}

  private static final class Lease {
    final List<PooledLoader> taken = new ArrayList<>();
    boolean hasReused;
  }

  /// The idle loaders, most recently used first. This list's monitor guards all static state.
  private static final List<Idle> IDLE = new ArrayList<>();

  /// The loaders lent to each active run, keyed by the ID of the thread that executes the run (its
  /// carrier).
  private static final Map<Long, Lease> LEASES = new TreeMap<>();

  private static int parallelRunsMax;

  private LoaderPool() {}

  /// Like [Carrier#runToEnd], but lends loaders to the run if [Reuse] is on.
  @SuppressWarnings("exports") // The CLI module does not call it.
  public static void runToEnd(Carrier carrier) {
    Lease lease = new Lease();
    synchronized (IDLE) {
      if (Reuse.isOn()) {
        LEASES.put(carrier.threadId(), lease);
        parallelRunsMax = Math.max(parallelRunsMax, LEASES.size());
      }
    }
    try {
      carrier.runToEnd();
    } finally {
      synchronized (IDLE) {
        LEASES.remove(carrier.threadId());
      }
    }
    if (lease.hasReused) {
      Reuse.countRun();
    }
    if (!carrier.isAlive() && !lease.taken.isEmpty()) {
      for (Class<?> type : carrier.classesInUse()) {
        if (type.getClassLoader() instanceof ReusableLoader loader) {
          loader.discard();
        }
      }
      List<PooledLoader> reusable =
          lease.taken.stream().filter(each -> each.loader.isReusable()).toList();
      Reuse.releaseWhenUnused(() -> returnToPool(reusable));
    }
  }

  /// Returns a loader for the calling run, with all classes uninitialized.
  ///
  /// @param key the pool key; loaders with equal keys define the same classes
  /// @param isSuitable an additional condition that an idle loader must meet
  /// @param factory creates a new loader if no idle loader can be used
  public static <L extends ReusableLoader> L take(
      Class<L> kind, Object key, Predicate<L> isSuitable, Supplier<L> factory) {
    Carrier carrier =
        Objects.requireNonNull(Carrier.current(), "must be called from a simulated run");
    Predicate<PooledLoader> wanted =
        each -> each.key.equals(key) && isSuitable.test(kind.cast(each.loader));
    // Execute this outside the simulation, with real files, clocks and properties.
    return carrier.really(
        () -> {
          Lease lease;
          ReusableLoader pooledLoader;
          synchronized (IDLE) {
            lease = LEASES.get(carrier.threadId());
            if (lease == null || lease.taken.size() == LOADERS_MAX) {
              return factory.get();
            }
            pooledLoader = remove(wanted);
          }
          if (pooledLoader != null) {
            pooledLoader.reset();
            lease.hasReused = true;
          }
          L loader = pooledLoader != null ? kind.cast(pooledLoader) : factory.get();
          lease.taken.add(new PooledLoader(key, loader));
          return loader;
        });
  }

  private static @Nullable ReusableLoader remove(Predicate<PooledLoader> wanted) {
    for (Iterator<Idle> iterator = IDLE.iterator(); iterator.hasNext(); ) {
      PooledLoader each = iterator.next().entry.get();
      if (each == null) {
        iterator.remove();
      } else if (wanted.test(each)) {
        iterator.remove();
        return each.loader;
      }
    }
    return null;
  }

  private static void returnToPool(List<PooledLoader> loaders) {
    List<Idle> idle =
        loaders.stream()
            .map(each -> new Idle(new SoftReference<>(each), each.loader.classes().size()))
            .toList();
    synchronized (IDLE) {
      IDLE.addAll(0, idle);
      while (IDLE.size() > LOADERS_MAX * parallelRunsMax
          || IDLE.stream().mapToInt(Idle::classes).sum() > CLASSES_MAX * parallelRunsMax) {
        IDLE.removeLast();
      }
    }
  }
}
