package dev.dcore.sim.threads;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The threads of a run that have been preempted and have not resumed yet.
///
/// A thread in a static initializer is pinned to its real thread, so it would stop the whole run if
/// it blocked on a lock that a preempted thread holds. As in priority inheritance, the lock's owner
/// is *boosted* instead: it resumes at once, and is preempted again when it releases a lock.
final class PreemptedThreads {
  private final Carrier carrier;
  private final List<SimThread> threads = new ArrayList<>();

  PreemptedThreads(Carrier carrier) {
    this.carrier = carrier;
  }

  boolean isEmpty() {
    return threads.isEmpty();
  }

  boolean contains(SimThread thread) {
    return threads.contains(thread);
  }

  /// Delays the calling thread.
  void preempt(SimThread caller, long nanos) {
    threads.add(caller);
    boolean _ = carrier.delay(nanos, false);
    threads.remove(caller);
  }

  /// If the caller is in a static initializer, boosts preempted threads until none of them holds a
  /// monitor that `needed` matches.
  void freeForInitializer(Predicate<@Nullable Object> needed) {
    while (!carrier.isOver()) {
      SimThread owner = ownerOf(needed);
      if (owner == null || !SharedState.initializesClass()) {
        return;
      }
      boost(owner);
    }
  }

  private @Nullable SimThread ownerOf(Predicate<@Nullable Object> needed) {
    for (SimThread thread : threads) {
      if (thread.frozen) {
        continue;
      }
      for (Object monitor : thread.locking().held()) {
        if (needed.test(monitor)) {
          return thread;
        }
      }
    }
    return null;
  }

  /// Runs the owner until it releases a lock or blocks. No third thread runs meanwhile, because it
  /// could block on the class that the caller is initializing.
  void boost(SimThread owner) {
    carrier.interruptStep(
        () -> {
          owner.home.withdraw(owner);
          owner.boosted = true;
          carrier.step(owner);
          owner.boosted = false;
        });
  }
}
