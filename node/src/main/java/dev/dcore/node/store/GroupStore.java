package dev.dcore.node.store;

import dev.dcore.io.coordinators.FenceComparisons;
import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.platform.OrderedSet;
import dev.dcore.io.platform.Upkeep;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.AttachedKeys;
import dev.dcore.kernel.store.Fence;
import dev.dcore.kernel.store.KeepAlive;
import dev.dcore.kernel.store.KvAddition;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMessages;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.base.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Implements [KvStore] on top of the built-in replicated store. It encodes each command and query,
/// and sends it through this node's [ReplicaClient]. Once it is closed, its watches end and further
/// calls fail. Thread-safe.
public final class GroupStore implements KvStore, Holders.Shared {
  private static final Guarantees GUARANTEES =
      new Guarantees(
          Guarantees.Reads.LINEARIZABLE,
          StoreLimits.DEFAULT.operationsMax(),
          true,
          Guarantees.Watches.EVERY_CHANGE,
          Guarantees.Leases.SHARED,
          Guarantees.Durability.MAJORITY);

  private final ReplicaClient replica;
  private final Set<OpenWatch> openWatches = new OrderedSet<>();
  private volatile boolean closed;

  public GroupStore(ReplicaClient replica) {
    this.replica = replica;
  }

  @Override
  public Guarantees guarantees() {
    return GUARANTEES;
  }

  @Override
  public Holders holders() {
    return replica.holders();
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
    // In a standalone store, `recorded` delays the answer until the key ranges that the command
    // deleted have been written to disk.
    return replica.recorded(command, submit(KvMessages.MUTATIONS.encode(command), fence));
  }

  @Override
  public CompletableFuture<OptionalLong> add(byte[] key, long amount) {
    return add(key, amount, Fence.NONE);
  }

  @Override
  public CompletableFuture<OptionalLong> add(byte[] key, long amount, Fence fence) {
    return submit(KvMessages.ADDITIONS.encode(new KvAddition(key, amount)), fence)
        .thenApply(KvAddition::sum)
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(failure) == ErrorCode.UNSUPPORTED
                    ? CompletableFuture.completedFuture(OptionalLong.empty())
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<KvAnswer> submit(byte[] body, Fence fence) {
    if (closed) {
      return closedFailure();
    }
    LongConsumer onCommit = replica.beginWrite();
    return replica.submit(
        body,
        fence,
        replica.timeout(),
        response -> reportCommit(decodeAnswer(response), onCommit),
        GroupStore::toStoreFailure);
  }

  /// Reports the revision of a committed write to the replica client and to `onCommit`. Returns the
  /// answer unchanged.
  private KvAnswer reportCommit(KvAnswer answer, LongConsumer onCommit) {
    if (answer instanceof KvAnswer.Stored
        || answer instanceof KvAnswer.Deleted
        || answer instanceof KvAnswer.Decided) {
      replica.written(answer.revision());
      onCommit.accept(answer.revision());
    }
    return answer;
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    return ask(KvMessages.QUERIES.encode(query), level);
  }

  private CompletableFuture<KvAnswer> ask(byte[] body, ReadLevel level) {
    return closed
        ? closedFailure()
        : replica.ask(
            body, level, replica.timeout(), GroupStore::decodeAnswer, GroupStore::toStoreFailure);
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    byte[] body = KvMessages.KEEP_ALIVES.encode(new KeepAlive(lease));
    return closed
        ? closedFailure()
        : Upkeep.prioritized(
            () -> replica.askLeader(body, GroupStore::decodeAnswer, GroupStore::toStoreFailure));
  }

  /// Lists the keys that are attached to a lease.
  @Override
  public CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return leaseKeys(lease, _ -> true);
  }

  /// Like [#leaseKeys(long)], but reads another page only if `wantsMore` accepts the keys so far.
  public CompletableFuture<List<byte[]>> leaseKeys(long lease, Predicate<List<byte[]>> wantsMore) {
    return leaseKeys(lease, new ArrayList<>(), wantsMore);
  }

  /// Reads the remaining pages of a lease's keys.
  ///
  /// @param keys the keys from earlier pages. This call appends to the list.
  private CompletableFuture<List<byte[]>> leaseKeys(
      long lease, List<byte[]> keys, Predicate<List<byte[]>> wantsMore) {
    return ask(
            AttachedKeys.query(lease, keys.isEmpty() ? new byte[0] : keys.getLast()),
            ReadLevel.LINEARIZABLE)
        .thenCompose(
            answer -> {
              KvAnswer.Found page = (KvAnswer.Found) answer;
              page.items().forEach(item -> keys.add(item.key()));
              return page.more() && wantsMore.test(keys)
                  ? leaseKeys(lease, keys, wantsMore)
                  : CompletableFuture.completedFuture(keys);
            });
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return watch(watch, WatchOptions.NONE).thenApply(PlainNotices::new);
  }

  @Override
  public CompletableFuture<Batches<KvUpdate>> watch(KvWatch watch, WatchOptions options) {
    if (closed) {
      return closedFailure();
    }
    CompletableFuture<? extends ReplicaUpdates> opened =
        options.equals(WatchOptions.NONE)
            ? DirectUpdates.open(replica, watch)
            : FeedUpdates.open(replica, watch, options);
    return mapFailure(opened, GroupStore::toStoreFailure).thenApply(this::register);
  }

  private Batches<KvUpdate> register(ReplicaUpdates opened) {
    OpenWatch watch = new OpenWatch(opened);
    openWatches.add(watch);
    return watch;
  }

  private static <T> CompletableFuture<T> mapFailure(
      CompletableFuture<T> answer, UnaryOperator<Throwable> mapper) {
    return answer.exceptionallyCompose(
        cause -> CompletableFuture.failedFuture(mapper.apply(Failures.causeOf(cause))));
  }

  /// Ends the watches that were opened through this object. The replica keeps running.
  @Override
  public void close() {
    closed = true;
    openWatches.forEach(OpenWatch::end);
  }

  private static <T> CompletableFuture<T> closedFailure() {
    return CompletableFuture.failedFuture(new IllegalStateException("the store is closed"));
  }

  /// A watch that is tracked so that closing this `GroupStore` ends it.
  private final class OpenWatch implements ReplicaUpdates {
    private final ReplicaUpdates updates;

    /// Cleared on completion, because no memory budget covers the batch that it would retain.
    private final AtomicReference<@Nullable CompletableFuture<?>> pendingNext =
        new AtomicReference<>();

    OpenWatch(ReplicaUpdates updates) {
      this.updates = updates;
    }

    @Override
    public long position() {
      return updates.position();
    }

    @Override
    public CompletableFuture<Batch<KvUpdate>> next(long bytesMax) {
      // If the watch is ended while this request is pending, the replica fails the request. Report
      // that as the end of the watch rather than as a store failure.
      CompletableFuture<Batch<KvUpdate>> next =
          openWatches.contains(this)
              ? mapFailure(
                  updates.next(bytesMax),
                  cause -> openWatches.contains(this) ? toStoreFailure(cause) : watchEnded())
              : CompletableFuture.failedFuture(watchEnded());
      pendingNext.set(next);
      var _ = next.whenComplete((_, _) -> pendingNext.compareAndSet(next, null));
      return next;
    }

    @Override
    public void end() {
      if (openWatches.remove(this)) {
        CompletableFuture<?> pending = pendingNext.get();
        if (pending != null) {
          pending.completeExceptionally(watchEnded());
        }
        updates.end();
      }
    }
  }

  private static IllegalStateException watchEnded() {
    return new IllegalStateException("the watch has ended");
  }

  private static KvAnswer decodeAnswer(byte[] body) throws KvStoreFailed {
    try {
      return KvMessages.ANSWERS.decode(body);
    } catch (MalformedFrame e) {
      throw new KvStoreFailed(
          ErrorCode.INDETERMINATE,
          "the group's state machine is not the key-value store: " + e.reason());
    }
  }

  private static Throwable toStoreFailure(Throwable failure) {
    return failure instanceof GroupFailed failed
        ? new KvStoreFailed(failed.code(), failed.sentence())
        : failure;
  }
}
