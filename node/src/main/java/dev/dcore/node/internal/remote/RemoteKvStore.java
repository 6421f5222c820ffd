package dev.dcore.node.internal.remote;

import dev.dcore.io.coordinators.FenceComparisons;
import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.platform.InlineReplies;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KvAddition;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Kind;
import dev.dcore.node.internal.remote.RemoteApi.Describe;
import dev.dcore.node.internal.store.PlainNotices;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A remote client's [KvStore], which reaches the cluster's keys through any agent. Commands and
/// queries share one connection, the client's [CallPipeline]. So do short-lived watches
/// ([BriefWatch]), which use long polling. Keep-alives and [WatchStreams] use separate connections,
/// so that a backlog of calls cannot delay them.
public final class RemoteKvStore implements KvStore, InlineReplies, Holders.Shared {
  /// The maximum number of [BriefWatch] polls in flight. A poll stays in flight even after its
  /// watcher gives up, so without a limit, abandoned polls could crowd out other calls.
  private static final int POLLS_MAX = CallPipeline.IN_FLIGHT_MAX / 8;

  private final Remote remote;
  private final Failover failover;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final Duration keepAliveTimeout;
  private final WatchStreams streams;
  private final Semaphore pollPermits = new Semaphore(POLLS_MAX);
  private volatile RemoteApi.@Nullable Coordinator coordinator;
  private volatile boolean closed;

  private interface Decoder<T> {
    T decode(byte[] answer) throws MalformedFrame;
  }

  RemoteKvStore(Remote remote, Duration timeout, Duration keepAliveTimeout) {
    this.remote = remote;
    this.failover = remote.failover();
    this.scheduler = remote.scheduler();
    this.timeout = timeout;
    this.keepAliveTimeout = keepAliveTimeout;
    this.streams = new WatchStreams(failover, scheduler, timeout, this::canResumeWatches);
  }

  /// Returns the store's guarantees, which are fetched from an agent once and then cached.
  public Guarantees describe() throws IOException {
    return coordinator().guarantees();
  }

  /// Returns whether the agents have separate stores, so that a failover may lead to different
  /// data. Also returns true, to be safe, if no agent responds. May block.
  public boolean mayChangeStores() {
    try {
      return !coordinator().shared();
    } catch (IOException _) {
      return true;
    }
  }

  private RemoteApi.Coordinator coordinator() throws IOException {
    RemoteApi.Coordinator cached = coordinator;
    if (cached == null) {
      cached = failover.caller(timeout).call(RemoteApi.COORDINATOR, Describe.UNCHECKED);
      coordinator = cached;
    }
    return cached;
  }

  /// Like [#describe], but throws an unchecked exception.
  ///
  /// @throws IllegalStateException if the guarantees are not cached yet, and no agent responds
  @Override
  public Guarantees guarantees() {
    try {
      return describe();
    } catch (IOException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  @Override
  public Holders holders() {
    return remote.holders();
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    return submit(command, Fence.NONE);
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command, Fence fence) {
    return FenceComparisons.withBlindWriteCompared(command, fence, each -> submit(each, fence));
  }

  private CompletableFuture<KvAnswer> submit(KvMutation command, Fence fence) {
    Call call = new Call(Kind.EXECUTE, "", KvMessages.MUTATIONS.encode(command)).under(fence);
    return send(call, KvMessages.ANSWERS::decode);
  }

  @Override
  public CompletableFuture<OptionalLong> add(byte[] key, long amount) {
    return add(key, amount, Fence.NONE);
  }

  @Override
  public CompletableFuture<OptionalLong> add(byte[] key, long amount, Fence fence) {
    return send(
        new Call(Kind.ADD, "", KvMessages.ADDITIONS.encode(new KvAddition(key, amount)))
            .under(fence),
        sum ->
            sum.length == 0
                ? OptionalLong.empty()
                : OptionalLong.of(ByteBuffer.wrap(sum).getLong()));
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    byte[] body = KvMessages.QUERIES.encode(query);
    if (Upkeep.hasPriority()) {
      // A health check must not wait in the pipeline's queue.
      var request = new RemoteApi.Query(level, body);
      return run(
          () ->
              KvMessages.ANSWERS.decode(
                  failover.caller(timeout).call(RemoteApi.ASK, request).answer()));
    }
    return send(new Call(Kind.QUERY, level, "", body), KvMessages.ANSWERS::decode);
  }

  @Override
  public <T> T inline(Supplier<T> call) {
    return CallPipeline.inline(call);
  }

  private <T> CompletableFuture<T> send(Call call, Decoder<T> decoder) {
    if (closed) {
      return CompletableFuture.failedFuture(closed());
    }
    CompletableFuture<byte[]> sent = remote.send(call, timeout);
    CompletableFuture<T> result = sent.newIncompleteFuture();
    var _ =
        sent.whenComplete(
            (answer, failure) -> {
              if (failure == null) {
                complete(result, () -> decoder.decode(answer));
              } else {
                result.completeExceptionally(toStoreFailure(failure));
              }
            });
    return result;
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return run(
        scheduler.upkeep(),
        () -> {
          // If only the current agent can renew the lease, a failover would lose the lease. In that
          // case, wait for the full timeout.
          boolean leaseIsAgentLocal = describe().leases() == Guarantees.Leases.OWN;
          try {
            return KvMessages.ANSWERS.decode(
                failover
                    .caller(leaseIsAgentLocal ? timeout : keepAliveTimeout)
                    .call(RemoteApi.KEEP_ALIVE, new RemoteApi.Lease(lease))
                    .answer());
          } catch (IOException e) {
            // Fail over and end the watches: the agent may be partitioned, and its watches would
            // then silently receive nothing.
            failover.leave();
            streams.endAt(_ -> true);
            throw e;
          }
        });
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return watch(watch, WatchOptions.NONE).thenApply(PlainNotices::new);
  }

  @Override
  public CompletableFuture<Notices> watchBriefly(KvWatch watch) {
    // Fall back to a streaming watch if the call timeout is short. The pipeline would otherwise
    // mistake a long poll for an unresponsive agent.
    if (closed || watch.from() == 0 || timeout.compareTo(BriefWatch.WAIT.multipliedBy(4)) < 0) {
      return watch(watch);
    }
    BriefWatch brief =
        new BriefWatch(watch, this::longPoll, rest -> watch(rest, WatchOptions.NONE));
    return CompletableFuture.completedFuture(new PlainNotices(brief));
  }

  private CompletableFuture<byte[]> longPoll(byte[] watch) {
    if (!pollPermits.tryAcquire()) {
      return CompletableFuture.failedFuture(new TooManyRequests());
    }
    return remote
        .send(new Call(Kind.NOTICE, "", watch), timeout)
        .whenComplete((_, _) -> pollPermits.release());
  }

  @Override
  public CompletableFuture<Batches<KvUpdate>> watch(KvWatch watch, WatchOptions options) {
    return run(
        () -> {
          Batches<KvUpdate> opened = streams.open(watch, options);
          endWatchesOnOldAgent();
          return opened;
        });
  }

  private boolean canResumeWatches() {
    try {
      return coordinator().shared() && describe().watches() == Guarantees.Watches.EVERY_CHANGE;
    } catch (IOException _) {
      return false;
    }
  }

  /// Ends the watches that are still on the old agent after a failover, unless the agents share a
  /// store. Such watches could miss the client's writes, and their revisions cannot be compared
  /// with the new agent's. Does not block.
  void endWatchesOnOldAgent() {
    Predicate<AdminClient> old = agent -> !failover.isAt(agent);
    if (streams.isAt(old)) {
      scheduler.execute(
          () -> {
            if (!closed && mayChangeStores()) {
              streams.endAt(old);
            }
          });
    }
  }

  /// Ends this store's watches. Leases are not revoked; they expire.
  @Override
  public void close() {
    closed = true;
    streams.close();
    remote.forget(this);
  }

  private <T> CompletableFuture<T> run(Callable<T> call) {
    return run(scheduler, call);
  }

  private <T> CompletableFuture<T> run(Executor threads, Callable<T> call) {
    if (closed) {
      return CompletableFuture.failedFuture(closed());
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    threads.execute(() -> complete(result, call));
    return result;
  }

  static <T> void complete(CompletableFuture<T> result, Callable<T> call) {
    try {
      result.complete(call.call());
    } catch (Exception e) {
      result.completeExceptionally(toStoreFailure(e));
    }
  }

  private static Throwable toStoreFailure(Throwable failure) {
    Throwable cause = Failures.causeOf(failure);
    return cause instanceof IllegalStateException
        ? cause
        : new KvStoreFailed(ErrorCode.of(cause), String.valueOf(cause.getMessage()));
  }

  static IllegalStateException closed() {
    return new IllegalStateException("the client's store is closed");
  }
}
