package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.kernel.catalogue.Health;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the periodic health checks of the service instances that were registered with this node,
/// each on its own virtual thread. Confined to one thread, except for [#unlessOverdue].
final class HealthChecks {
  /// If a check starts this much later than scheduled, the process is assumed to have been paused.
  private static final long LATE_NANOS = Duration.ofSeconds(10).toNanos();

  private record RunningCheck(long revision, Thread thread) {}

  private final String node;
  private final Function<Runnable, Thread> threads;
  private final HealthCheck check;
  private final BiConsumer<Registration, Health> listener;
  private final Map<String, Map<Address, RunningCheck>> running = new HashMap<>();

  /// Identifies the instance being checked.
  ///
  /// @param revision the store revision at which it was registered
  private record InstanceKey(Registration registration, long revision) {}

  /// When each instance's next check is due. An overdue entry is kept until a check succeeds, so
  /// the instance counts as unhealthy until then.
  private final Map<InstanceKey, Long> dueNanos = new ConcurrentHashMap<>();

  /// @param threads a function that starts a thread for a task
  /// @param listener a callback that receives each instance's first result, and every change after
  ///   that
  HealthChecks(
      String node,
      Function<Runnable, Thread> threads,
      HealthCheck check,
      BiConsumer<Registration, Health> listener) {
    this.node = node;
    this.threads = threads;
    this.check = check;
    this.listener = listener;
  }

  /// Starts and stops checks to match a service's current instances.
  ///
  /// @return whether this node checks any of them
  boolean reconcile(String service, List<Instance> instances) {
    Map<Address, RunningCheck> previousChecks = running.getOrDefault(service, Map.of());
    Map<Address, RunningCheck> currentChecks = new HashMap<>();
    for (Instance each : instances) {
      if (each.registration().agent().equals(node)) {
        RunningCheck existing = previousChecks.get(each.address());
        boolean unchanged = existing != null && existing.revision == each.registered();
        currentChecks.put(each.address(), unchanged ? existing : begin(each));
      }
    }
    previousChecks.values().stream()
        .filter(each -> !currentChecks.containsValue(each))
        .forEach(each -> each.thread.interrupt());
    if (currentChecks.isEmpty()) {
      running.remove(service);
    } else {
      running.put(service, currentChecks);
    }
    return !currentChecks.isEmpty();
  }

  /// Returns the instance unchanged unless its check is overdue, in which case it returns an
  /// unhealthy copy. An overdue check means that this process was paused, so the last result is
  /// stale.
  Instance unlessOverdue(Instance instance) {
    return instance.healthy()
            && isOverdue(new InstanceKey(instance.registration(), instance.registered()))
        ? new Instance(instance.registration(), instance.registered(), overdue(instance))
        : instance;
  }

  private boolean isOverdue(InstanceKey key) {
    Long due = dueNanos.get(key);
    return due != null && check.scheduler().nanoTime() - due >= LATE_NANOS;
  }

  private static Health overdue(Instance instance) {
    return new Health(instance.registered(), false, "its check is overdue");
  }

  private RunningCheck begin(Instance instance) {
    return new RunningCheck(instance.registered(), threads.apply(() -> check(instance)));
  }

  private void check(Instance instance) {
    Registration registration = instance.registration();
    InstanceKey key = new InstanceKey(registration, instance.registered());
    @Nullable Health reported = null;
    try {
      while (true) {
        Health result = check.run(registration, instance.registered());
        if (result.healthy()) {
          dueNanos.put(key, check.scheduler().nanoTime() + registration.intervalNanos());
        }
        if (!result.equals(reported) && !Thread.currentThread().isInterrupted()) {
          listener.accept(registration, result);
          reported = result;
        }
        check.scheduler().sleep(Duration.ofNanos(registration.intervalNanos()));
        if (!isOverdue(key)) {
          dueNanos.remove(key); // A slow check must not look like a pause.
        } else if (result.healthy()) {
          // The process was paused, so the last result is stale. Report the instance as unhealthy.
          // Otherwise the stale result would be published again when the node opens a new store
          // session.
          reported = overdue(instance);
          listener.accept(registration, reported);
        }
      }
    } catch (InterruptedException _) {
      // The instance was removed or registered again, or the program is stopping.
    } finally {
      dueNanos.remove(key);
    }
  }
}
