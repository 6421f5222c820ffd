package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.zookeeper.ZooKeeper;

/// Runs the store's operations, each on its own virtual thread, with admission control.
/// Thread-safe.
///
/// Invariant: at most [#ACTIVE_MAX] operations submitted through `run` are active at a time. An
/// operation that cannot start in time fails with [ErrorCode#OVERLOADED] before it sends any
/// request.
final class Calls implements AutoCloseable {
  /// Maximum number of active operations. With more, requests would queue for so long that
  /// ZooKeeper's client would consider the server dead.
  private static final int ACTIVE_MAX = 1_000;

  /// Maximum number of queued operations. Any further ones could not start before their deadline.
  private static final int WAITING_MAX = 100_000;

  private static final Executor VIRTUAL =
      task -> Thread.ofVirtual().name("dcore-zookeeper").start(task);

  private static final Duration TIMEOUT_CHECK_PERIOD = Duration.ofSeconds(1);

  /// Maps each fast-path operation in flight to its future result. A fast-path operation sends its
  /// requests asynchronously from the caller's thread, and gets its own thread only when the
  /// responses arrive.
  private final Map<Call, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

  private final Thread timeoutThread =
      Thread.ofVirtual().name("dcore-zookeeper").unstarted(this::failOverdue);
  private final Semaphore permits = new Semaphore(ACTIVE_MAX, true);
  private final Connection connection;
  private final Supplier<Call> newCall;

  Calls(Connection connection, Supplier<Call> newCall) {
    this.connection = connection;
    this.newCall = newCall;
    timeoutThread.start();
  }

  @FunctionalInterface
  interface Task<T> {
    T run(Call call) throws KvStoreFailed, InterruptedException;
  }

  /// Runs a task once a permit is free.
  <T> CompletableFuture<T> run(Task<T> task) {
    return start(
        call -> {
          if (permits.getQueueLength() > WAITING_MAX
              || !permits.tryAcquire(Call.START_TIMEOUT_NANOS, TimeUnit.NANOSECONDS)) {
            throw new KvStoreFailed(
                ErrorCode.OVERLOADED, "too many calls are waiting for ZooKeeper");
          }
          return runAndRelease(task, call);
        });
  }

  /// Runs an operation on the fast path if the client is connected and a permit is free. Otherwise
  /// runs `fallback`. The fast path sends the requests from the caller's thread, which is about 10%
  /// cheaper.
  ///
  /// @param requests sends the requests through the given client. When the responses arrive, it
  ///   must hand the given consumer a task that computes the result
  <T> CompletableFuture<T> run(
      BiConsumer<ZooKeeper, Consumer<Task<T>>> requests, Task<T> fallback) {
    ZooKeeper client = connection.clientIfConnected();
    if (client == null || permits.hasQueuedThreads() || !permits.tryAcquire()) {
      return run(fallback);
    }
    Call call = newCall.get();
    CompletableFuture<T> answer = new CompletableFuture<>();
    inFlight.put(call, answer);
    Consumer<Task<T>> onResponses =
        continuation -> {
          var _ = inFlight.remove(call);
          start(VIRTUAL, call, _ -> runAndRelease(continuation, call), answer);
        };
    try {
      requests.accept(client, onResponses);
    } catch (RuntimeException _) {
      onResponses.accept(fallback); // Nothing was written; the fallback reports the error.
    }
    return answer;
  }

  /// Times out fast-path operations. ZooKeeper's client has timeouts only for synchronous calls.
  private void failOverdue() {
    try {
      while (true) {
        Thread.sleep(TIMEOUT_CHECK_PERIOD);
        inFlight.forEach(
            (call, answer) -> {
              if (call.isOverdue() && inFlight.remove(call) != null) {
                KvStoreFailed timeout =
                    new KvStoreFailed(ErrorCode.INDETERMINATE, "ZooKeeper did not answer in time");
                Thread.startVirtualThread(() -> answer.completeExceptionally(timeout));
              }
            });
      }
    } catch (InterruptedException _) {
      // The store is closed.
    }
  }

  private <T> T runAndRelease(Task<T> task, Call call) throws KvStoreFailed, InterruptedException {
    try {
      return task.run(call);
    } finally {
      permits.release();
    }
  }

  /// Runs a task at once, without a permit.
  <T> CompletableFuture<T> start(Task<T> task) {
    return start(VIRTUAL, task);
  }

  <T> CompletableFuture<T> start(Executor threads, Task<T> task) {
    if (connection.isClosed()) {
      return CompletableFuture.failedFuture(new IllegalStateException("the store is closed"));
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    start(threads, newCall.get(), task, answer);
    return answer;
  }

  private static <T> void start(
      Executor threads, Call call, Task<T> task, CompletableFuture<T> answer) {
    threads.execute(
        () -> {
          try {
            answer.complete(task.run(call));
          } catch (KvStoreFailed | RuntimeException e) {
            answer.completeExceptionally(e);
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
  }

  @Override
  public void close() {
    timeoutThread.interrupt();
  }
}
