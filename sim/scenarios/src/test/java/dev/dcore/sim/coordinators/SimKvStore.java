package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.sim.time.EventQueue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The [KvStore] of one simulated process, over a [Connection].
///
/// Invariant: replies complete their futures on a thread of that process, so a paused program
/// receives nothing.
final class SimKvStore implements KvStore {
  /// A hook for checkers. A thread stores a callback here before it sends a command, and the
  /// callback runs when the server executes that command.
  static final ThreadLocal<Runnable> ON_EXECUTION = ThreadLocal.withInitial(() -> () -> {});

  private final Loop loop = Platform.current().loop("connection");
  private final EventQueue queue;
  private final Connection connection;
  private final boolean readsInWrites;
  private final boolean resumes;
  private final Set<OpenWatch> watches = new LinkedHashSet<>();
  private boolean closed;

  /// Creates a store with the given capabilities.
  ///
  /// @param readsInWrites whether one branch of a transaction may both write and read
  /// @param resumes whether a watch resumes automatically after its stream has broken
  SimKvStore(EventQueue queue, Connection connection, boolean readsInWrites, boolean resumes) {
    this.queue = queue;
    this.connection = connection;
    this.readsInWrites = readsInWrites;
    this.resumes = resumes;
  }

  @Override
  public Guarantees guarantees() {
    return new Guarantees(
        Guarantees.Reads.LINEARIZABLE,
        StoreLimits.DEFAULT.operationsMax(),
        readsInWrites,
        Guarantees.Watches.EVERY_CHANGE,
        Guarantees.Leases.SHARED,
        Guarantees.Durability.MAJORITY);
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    Runnable executed = ON_EXECUTION.get();
    return call(
        server -> {
          executed.run();
          return server.execute(command);
        });
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    return call(server -> server.ask(query));
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return call(server -> server.keepAlive(lease));
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return call(StoreServer::position).thenApply(position -> new OpenWatch(watch, position));
  }

  /// Closes the store. The server may still execute requests that were already sent.
  @Override
  public void close() {
    closed = true;
    List.copyOf(watches).forEach(OpenWatch::end);
    connection.disconnect();
  }

  private <T> CompletableFuture<T> call(Function<StoreServer, T> work) {
    return closed
        ? CompletableFuture.failedFuture(new IllegalStateException("the store is closed"))
        : completeOnProcessThread(connection.call(work));
  }

  private <T> CompletableFuture<T> completeOnProcessThread(CompletableFuture<T> call) {
    CompletableFuture<T> delivered = new CompletableFuture<>();
    var _ =
        call.handle(
            (answer, failure) ->
                loop.later(
                    failure == null
                        ? () -> delivered.complete(answer)
                        : () -> delivered.completeExceptionally(failure)));
    return delivered;
  }

  private final class OpenWatch implements Notices {
    private final long position;
    private final Runnable endStream;

    /// The notices that have arrived and are not consumed yet.
    private final List<WatchNotice> buffered = new ArrayList<>();

    /// The future of the latest call of [#next].
    private @Nullable CompletableFuture<List<WatchNotice>> pending;

    private @Nullable Throwable failure;

    OpenWatch(KvWatch requested, long position) {
      this.position = position;
      KvWatch watch =
          requested.from() == 0 ? new KvWatch(requested.range(), position + 1) : requested;
      if (resumes) {
        ResumedWatch resumed = new ResumedWatch(queue, connection, watch, this::onNotices);
        resumed.begin();
        endStream = resumed::end;
      } else {
        endStream = connection.watch(watch, this::onNotices, this::onFailure)::end;
      }
      watches.add(this);
      if (closed) {
        end();
      }
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      CompletableFuture<List<WatchNotice>> next = new CompletableFuture<>();
      pending = next;
      completePending();
      return completeOnProcessThread(next);
    }

    @Override
    public void end() {
      watches.remove(this);
      endStream.run();
      buffered.clear();
      onFailure(new IllegalStateException("the watch has ended"));
    }

    private void onNotices(List<WatchNotice> notices) {
      buffered.addAll(notices);
      completePending();
    }

    private void onFailure(Throwable cause) {
      failure = cause;
      completePending();
    }

    private void completePending() {
      if (pending == null || pending.isDone()) {
        return;
      }
      if (!buffered.isEmpty()) {
        pending.complete(List.copyOf(buffered));
        buffered.clear();
      } else if (failure != null) {
        pending.completeExceptionally(failure);
      }
    }
  }
}
