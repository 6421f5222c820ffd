package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.zookeeper.ZooKeeper;

/// Calls of a store that are in flight: each ends on a virtual thread of its own, and only so many
/// talk to the servers at a time. Thread-safe.
final class Calls implements AutoCloseable {
  /// Calls that talk to the servers at the same time. More requests would wait in the client for so
  /// long that it takes the server for dead.
  private static final int TALKING_MAX = 1_000;

  /// Calls that wait for their turn: more than a program can use in the time that they have.
  private static final int WAITING_MAX = 100_000;

  private static final Duration OVERDUE_LOOK = Duration.ofSeconds(1);

  /// Calls whose requests are sent, and that no thread waits for.
  private final Map<Call, CompletableFuture<?>> sent = new ConcurrentHashMap<>();

  private final Thread overdue =
      Thread.ofVirtual().name("dcore-zookeeper").unstarted(this::failOverdue);
  private final Semaphore room = new Semaphore(TALKING_MAX, true);
  private final Connection connection;
  private final Supplier<Call> fresh;

  Calls(Connection connection, Supplier<Call> fresh) {
    this.connection = connection;
    this.fresh = fresh;
    overdue.start();
  }

  @FunctionalInterface
  interface Task<T> {
    T run(Call call) throws KvStoreFailed, InterruptedException;
  }

  /// Runs a task when it is its turn.
  <T> CompletableFuture<T> run(Task<T> task) {
    return start(
        call -> {
          if (room.getQueueLength() > WAITING_MAX
              || !room.tryAcquire(Call.BEGIN_NANOS, TimeUnit.NANOSECONDS)) {
            throw new KvStoreFailed(
                ErrorCode.OVERLOADED, "too many calls of this program wait for ZooKeeper");
          }
          return withRoom(task, call);
        });
  }

  /// Sends requests from the caller's thread if it need not wait, and else runs the whole task. A
  /// thread that waits for an answer costs a tenth of what a request costs client and servers
  /// together.
  ///
  /// @param requests sends them, and says what is left to do when they are answered
  <T> CompletableFuture<T> run(BiConsumer<ZooKeeper, Consumer<Task<T>>> requests, Task<T> whole) {
    ZooKeeper client = connection.present();
    if (client == null || room.hasQueuedThreads() || !room.tryAcquire()) {
      return run(whole);
    }
    Call call = fresh.get();
    CompletableFuture<T> answer = new CompletableFuture<>();
    sent.put(call, answer);
    Consumer<Task<T>> then =
        rest -> {
          var _ = sent.remove(call);
          start(call, _ -> withRoom(rest, call), answer);
        };
    try {
      requests.accept(client, then);
    } catch (RuntimeException _) {
      then.accept(whole); // Nothing was written, and the task says what is wrong.
    }
    return answer;
  }

  /// The client limits the time only of requests that a thread waits for.
  private void failOverdue() {
    try {
      while (true) {
        Thread.sleep(OVERDUE_LOOK);
        sent.forEach(
            (call, answer) -> {
              if (call.isOverdue() && sent.remove(call) != null) {
                KvStoreFailed late =
                    new KvStoreFailed(ErrorCode.INDETERMINATE, "ZooKeeper did not answer in time");
                Thread.startVirtualThread(() -> answer.completeExceptionally(late));
              }
            });
      }
    } catch (InterruptedException _) {
      // The store is closed.
    }
  }

  private <T> T withRoom(Task<T> task, Call call) throws KvStoreFailed, InterruptedException {
    try {
      return task.run(call);
    } finally {
      room.release();
    }
  }

  <T> CompletableFuture<T> start(Task<T> task) {
    if (connection.isClosed()) {
      return CompletableFuture.failedFuture(new IllegalStateException("the store is closed"));
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    start(fresh.get(), task, answer);
    return answer;
  }

  private static <T> void start(Call call, Task<T> task, CompletableFuture<T> answer) {
    var _ =
        Thread.ofVirtual()
            .name("dcore-zookeeper")
            .start(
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
    overdue.interrupt();
  }
}
