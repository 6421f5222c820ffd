package dev.dcore.node.internal.messaging.queue;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Tracks the job attempts whose handlers are running in one node or client. Thread-safe.
///
/// When a worker finds that it no longer holds a job, it interrupts the job's handler. It must not
/// do so if the handler itself acknowledged or released the job. This class tells the two cases
/// apart. An attempt stays *open* until the store confirms the acknowledgement or release, because
/// if that call fails, the job can still be lost to another worker.
final class Attempts {
  /// Maps each open attempt to its number of in-flight acknowledge or release calls.
  private final Map<Receipt, Integer> open = new ConcurrentHashMap<>();

  void add(Receipt receipt) {
    open.put(receipt, 0);
  }

  void remove(Receipt receipt) {
    open.remove(receipt);
  }

  boolean isOpen(Receipt receipt) {
    return open.containsKey(receipt);
  }

  boolean isEnding(Receipt receipt) {
    return open.getOrDefault(receipt, 0) > 0;
  }

  /// Runs an acknowledge or release call, and counts it as in flight until it completes.
  ///
  /// @param ended tests whether the call's result confirms that the attempt has ended
  <T> CompletableFuture<T> end(
      Receipt receipt, Supplier<CompletableFuture<T>> call, Predicate<T> ended) {
    open.computeIfPresent(receipt, (_, calls) -> calls + 1);
    try {
      return call.get()
          .whenComplete(
              (answer, failure) -> onCallCompleted(receipt, failure == null && ended.test(answer)))
          .copy(); // Return a copy, so that cancel() cannot skip the callback.
    } catch (RuntimeException e) {
      onCallCompleted(receipt, false);
      throw e;
    }
  }

  private void onCallCompleted(Receipt receipt, boolean ended) {
    open.computeIfPresent(receipt, (_, calls) -> ended ? null : calls - 1);
  }
}
