package dev.dcore.vertx;

import dev.dcore.io.coordinators.Grant;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Knows which locks each *caller* holds, and fences its calls of maps and counters with them. A
/// caller is a Vert.x context, or a thread that has none. Thread-safe.
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
final class LockHolders {
  /// The unreleased locks of each caller that has any, by name. Guarded by this.
  private final Map<Object, Map<String, Held>> held = new HashMap<>();

  /// A granted lock. Its mutable fields are guarded by the [LockHolders].
  static final class Held {
    private final String name;
    private final Grant grant;
    private final List<Object> callers = new ArrayList<>();
    private final Set<CompletableFuture<?>> unfinished = new HashSet<>();
    private boolean released;

    Held(String name, Grant grant) {
      this.name = name;
      this.grant = grant;
    }
  }

  static Object caller() {
    Context context = Vertx.currentContext();
    return context == null ? Thread.currentThread() : context;
  }

  synchronized void add(Object caller, Held lock) {
    if (!lock.released) {
      lock.callers.add(caller);
      held.computeIfAbsent(caller, _ -> new LinkedHashMap<>()).put(lock.name, lock);
    }
  }

  /// Returns a task that writes under the current caller's locks, on whichever thread it runs.
  ///
  /// @param ended completes when the task has ended or is dropped
  synchronized Runnable asHolder(Runnable task, CompletableFuture<?> ended) {
    List<Held> locks = List.copyOf(held.getOrDefault(caller(), Map.of()).values());
    if (locks.isEmpty()) {
      return task;
    }
    locks.forEach(lock -> lock.unfinished.add(ended));
    var _ = ended.whenComplete((_, _) -> forget(locks, ended));
    return () -> {
      locks.forEach(lock -> lock.grant.own());
      try {
        task.run();
      } finally {
        locks.forEach(lock -> lock.grant.disown());
      }
    };
  }

  private synchronized void forget(List<Held> locks, CompletableFuture<?> call) {
    locks.forEach(lock -> lock.unfinished.remove(call));
  }

  /// Frees a lock's callers, and returns the end of the calls that they have made under it.
  synchronized CompletableFuture<?> remove(Held lock) {
    lock.released = true;
    for (Object caller : lock.callers) {
      Map<String, Held> locks = held.get(caller);
      if (locks != null && locks.remove(lock.name, lock) && locks.isEmpty()) {
        held.remove(caller);
      }
    }
    return CompletableFuture.allOf(lock.unfinished.toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> true);
  }
}
