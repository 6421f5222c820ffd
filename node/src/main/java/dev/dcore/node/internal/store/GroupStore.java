package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.FenceComparisons;
import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.AttachedKeys;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KeepAlive;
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
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.GroupFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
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

  /// Records the times of writes, so that this store can later be merged with those of other
  /// members. Null unless the store is standalone (unreplicated).
  private final @Nullable OwnWrites ownWrites;

  private final Set<ReplicaUpdates> openWatches = new OrderedSet<>();
  private volatile boolean closed;

  GroupStore(ReplicaClient replica, @Nullable OwnWrites ownWrites) {
    this.ownWrites = ownWrites;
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
    CompletableFuture<KvAnswer> answer = submit(KvMessages.MUTATIONS.encode(command), fence);
    return ownWrites == null ? answer : ownWrites.recorded(command, answer);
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

  /// Reports the revision of a committed write to [#ownWrites] and to `onCommit`. Returns the
  /// answer unchanged.
  private KvAnswer reportCommit(KvAnswer answer, LongConsumer onCommit) {
    if (answer instanceof KvAnswer.Stored
        || answer instanceof KvAnswer.Deleted
        || answer instanceof KvAnswer.Decided) {
      if (ownWrites != null) {
        ownWrites.written(answer.revision());
      }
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
    return closed ? closedFailure() : ReplicaUpdates.open(replica, watch, options, openWatches);
  }

  /// Ends the watches that were opened through this object. The replica keeps running.
  @Override
  public void close() {
    closed = true;
    openWatches.forEach(ReplicaUpdates::end);
  }

  private static <T> CompletableFuture<T> closedFailure() {
    return CompletableFuture.failedFuture(new IllegalStateException("the store is closed"));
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

  static Throwable toStoreFailure(Throwable failure) {
    return failure instanceof GroupFailed failed
        ? new KvStoreFailed(failed.code(), failed.sentence())
        : failure;
  }
}
