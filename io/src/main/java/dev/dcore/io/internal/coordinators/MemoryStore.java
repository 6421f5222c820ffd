package dev.dcore.io.internal.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.recipes.locks.MemoryKeys;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchNotice;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An in-memory [KvStore] for programs and tests in one JVM. One thread executes all calls of all
/// connections in order, which makes them linearizable. The data exists as long as a connection is
/// open.
public final class MemoryStore implements KvStore {
  private static final Guarantees GUARANTEES =
      new Guarantees(
          Guarantees.Reads.LINEARIZABLE,
          StoreLimits.DEFAULT.operationsMax(),
          true,
          Guarantees.Watches.EVERY_CHANGE,
          Guarantees.Leases.SHARED,
          Guarantees.Durability.MEMORY);

  private final Memory memory;
  private volatile boolean closed;

  /// Creates an empty store.
  public MemoryStore() {
    this(new Memory());
  }

  private MemoryStore(Memory memory) {
    this.memory = memory;
    memory.loop.execute(() -> memory.connections.add(this));
  }

  /// Opens another connection to the same keys.
  public MemoryStore connect() {
    if (closed) {
      throw closed();
    }
    return new MemoryStore(memory);
  }

  @Override
  public Guarantees guarantees() {
    return GUARANTEES;
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    return run(
        answer -> {
          Refusal refusal = memory.keys.codedRefusal(command);
          if (refusal.isEmpty()) {
            answer.complete(memory.keys.execute(System.nanoTime(), command));
          } else {
            answer.completeExceptionally(new KvStoreFailed(refusal.code(), refusal.sentence()));
          }
        });
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    return run(answer -> answer.complete(memory.keys.ask(query)));
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return run(answer -> answer.complete(memory.keys.keepAlive(System.nanoTime(), lease)));
  }

  @Override
  public CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return run(answer -> answer.complete(memory.keys.leaseKeys(lease)));
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return run(
        answer -> {
          OpenWatch newWatch = new OpenWatch(++memory.lastWatchId, memory.keys.position());
          String refusal = memory.keys.watch(newWatch.id, watch);
          if (refusal.isEmpty()) {
            memory.watches.put(newWatch.id, newWatch);
            answer.complete(newWatch);
          } else {
            answer.completeExceptionally(new KvStoreFailed(ErrorCode.LIMIT_EXCEEDED, refusal));
          }
        });
  }

  @Override
  public void close() {
    closed = true;
    try {
      memory.loop.execute(() -> memory.leave(this));
    } catch (RejectedExecutionException _) {
      // All connections, including this one, are already closed.
    }
  }

  private static IllegalStateException closed() {
    return new IllegalStateException("the store is closed");
  }

  private <T> CompletableFuture<T> run(Consumer<CompletableFuture<T>> call) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    try {
      memory.loop.execute(
          () -> {
            if (closed) {
              answer.completeExceptionally(closed());
              return;
            }
            try {
              call.accept(answer);
              memory.runBackgroundWork();
            } catch (RuntimeException e) {
              answer.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException _) {
      answer.completeExceptionally(closed());
    }
    return answer;
  }

  /// The keys that all connections share.
  private static final class Memory {
    final ScheduledThreadPoolExecutor loop =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("dcore-memory").factory());

    // This field and those below are accessed only on the thread of `loop`.
    final MemoryKeys keys = new MemoryKeys(StoreLimits.DEFAULT, System.nanoTime());
    final Set<MemoryStore> connections = new LinkedHashSet<>();
    final Map<Long, OpenWatch> watches = new LinkedHashMap<>();
    long lastWatchId;
    private long nextWakeNanos = Companion.NEVER;

    Memory() {
      loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    void leave(MemoryStore connection) {
      for (OpenWatch watch : List.copyOf(watches.values())) {
        if (watch.store() == connection) {
          watch.end(closed());
        }
      }
      connections.remove(connection);
      if (connections.isEmpty()) {
        loop.shutdown();
      }
    }

    /// Expires leases, notifies watchers, and schedules the next expiry.
    void runBackgroundWork() {
      long now = System.nanoTime();
      if (keys.deadlineNanos() <= now) {
        keys.endLeases(now);
      }
      for (long ready : keys.ready()) {
        OpenWatch watch = watches.get(ready);
        if (watch != null) {
          watch.offer();
        }
      }
      long deadline = keys.deadlineNanos();
      if (deadline < nextWakeNanos) {
        nextWakeNanos = deadline;
        var _ =
            loop.schedule(
                () -> {
                  nextWakeNanos = Companion.NEVER;
                  runBackgroundWork();
                },
                Math.max(0, deadline - now),
                TimeUnit.NANOSECONDS);
      }
    }
  }

  /// One open watch of this connection.
  private final class OpenWatch implements Notices {
    private final long id;
    private final long position;
    private @Nullable CompletableFuture<List<WatchNotice>> pendingNext;

    OpenWatch(long id, long position) {
      this.id = id;
      this.position = position;
    }

    MemoryStore store() {
      return MemoryStore.this;
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      return run(
          answer -> {
            if (memory.watches.containsKey(id)) {
              pendingNext = answer;
            } else {
              answer.completeExceptionally(ended());
            }
          });
    }

    // Delivers the watch's pending notifications, if a call to `next` is waiting for them.
    void offer() {
      CompletableFuture<List<WatchNotice>> next = pendingNext;
      if (next != null) {
        pendingNext = null;
        next.complete(memory.keys.take(id));
      }
    }

    @Override
    public void end() {
      CompletableFuture<Boolean> _ =
          run(
              answer -> {
                end(ended());
                answer.complete(true);
              });
    }

    void end(IllegalStateException cause) {
      memory.keys.endWatch(id);
      memory.watches.remove(id);
      CompletableFuture<List<WatchNotice>> next = pendingNext;
      if (next != null) {
        pendingNext = null;
        next.completeExceptionally(cause);
      }
    }

    private static IllegalStateException ended() {
      return new IllegalStateException("the watch has ended");
    }
  }
}
