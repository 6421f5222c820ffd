package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Fences writes in a store that knows only transactions, such as etcd or ZooKeeper. Each write
/// becomes a transaction that also compares the keys of the grants.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public record FenceComparisons(KvStore store, Fence fence) {
  /// The shortest lease that every store grants.
  private static final long LEASE_NANOS_MIN = 100_000_000L;

  /// The keys that one transaction deletes. Their paths fit into one request of ZooKeeper.
  private static final int DELETED_MAX = 100;

  /// The most keys that a blind write compares. The rest of a transaction's limit is to spare.
  private static final int COMPARED_MAX = 32;

  /// Executes a command in the built-in store, which gets the fence with the command. During a
  /// rolling upgrade an agent may ignore the fence, so a put or a deletion also compares the keys.
  /// Those are the writes that would overwrite the next holder's unseen.
  public static CompletableFuture<KvAnswer> withBlindWriteCompared(
      KvMutation command, Fence fence, Function<KvMutation, CompletableFuture<KvAnswer>> execute) {
    return command instanceof KvOp write && !fence.isEmpty() && fence.keys().size() <= COMPARED_MAX
        ? step(write, fence, execute)
        : execute.apply(command);
  }

  /// Returns the put or deletion if [#withBlindWriteCompared] has made the command of one, and
  /// otherwise the command.
  public static KvMutation original(KvMutation command, Fence fence) {
    return !fence.isEmpty()
            && command instanceof KvMutation.Txn txn
            && txn.compares().size() == fence.compares().size()
            && txn.otherwise().isEmpty()
            && txn.then().size() == 1
            && txn.then().getFirst() instanceof KvMutation write
            && Arrays.equals(txn.compares().getFirst().key(), fence.keys().getFirst().name())
        ? write
        : command;
  }

  private static CompletableFuture<KvAnswer> step(
      KvOp step, Fence fence, Function<KvMutation, CompletableFuture<KvAnswer>> execute) {
    return execute
        .apply(new KvMutation.Txn(fence.compares(), List.of(step), List.of()))
        .thenCompose(
            answer ->
                answer instanceof KvAnswer.Decided decided
                    ? decided.succeeded() ? done(decided.answers().getFirst()) : lost()
                    : done(answer));
  }

  CompletableFuture<KvAnswer> execute(KvMutation command) {
    if (fence.isEmpty()) {
      return command instanceof KvMutation.DeletePart(KeyRange range, int keysMax)
          ? store
              .execute(command)
              .exceptionallyCompose(
                  failure ->
                      ErrorCode.of(failure) == ErrorCode.UNSUPPORTED
                          ? deletePart(range, keysMax, 0)
                          : CompletableFuture.failedFuture(failure))
          : store.execute(command);
    }
    return switch (command) {
      case KvOp step -> step(step, fence, store::execute);
      case KvMutation.Txn txn ->
          Fence.writes(txn.otherwise()) ? writeEither(txn) : writeOrRead(txn);
      case KvMutation.PutForTime put -> putForTime(put);
      case KvMutation.DeletePart part -> deletePart(part.range(), part.keysMax(), 0);
      case KvMutation.GrantLease _,
          KvMutation.RevokeLease _,
          KvMutation.ExpireLease _,
          KvMutation.EndLeasePart _,
          KvMutation.Compact _ ->
          store.execute(command);
    };
  }

  /// The second branch also reads the grants' keys, which tell why the first was not taken.
  private CompletableFuture<KvAnswer> writeOrRead(KvMutation.Txn txn) {
    List<KvOp> grants = fence.keys().stream().<KvOp>map(key -> new KvOp.Get(key.name())).toList();
    return store
        .execute(
            new KvMutation.Txn(
                joined(fence.compares(), txn.compares()),
                txn.then(),
                joined(grants, txn.otherwise())))
        .thenCompose(
            answer -> {
              if (!(answer instanceof KvAnswer.Decided decided) || decided.succeeded()) {
                return done(answer);
              }
              List<KvAnswer.OfOp> reads = decided.answers();
              for (int i = 0; i < grants.size(); i++) {
                if (!fence.keys().get(i).matches(item(reads.get(i)))) {
                  return lost();
                }
              }
              return done(
                  new KvAnswer.Decided(
                      decided.revision(), false, reads.subList(grants.size(), reads.size())));
            });
  }

  /// Transactions cannot be nested. So if a comparison fails, a second transaction runs the other
  /// branch, provided that the compared key is unchanged.
  private CompletableFuture<KvAnswer> writeEither(KvMutation.Txn txn) {
    List<KvOp> reads = txn.compares().stream().<KvOp>map(it -> new KvOp.Get(it.key())).toList();
    return writeOrRead(new KvMutation.Txn(txn.compares(), txn.then(), reads))
        .thenCompose(
            answer -> {
              if (!(answer instanceof KvAnswer.Decided decided) || decided.succeeded()) {
                return done(answer);
              }
              int failed = 0;
              while (txn.compares().get(failed).holds(item(decided.answers().get(failed)))) {
                failed++;
              }
              KvItem found = item(decided.answers().get(failed));
              byte[] key = txn.compares().get(failed).key();
              return writeOtherwise(
                  txn, KvCompare.revisionIs(key, found == null ? 0 : found.revision()));
            });
  }

  private CompletableFuture<KvAnswer> writeOtherwise(KvMutation.Txn txn, KvCompare unchanged) {
    return writeOrRead(new KvMutation.Txn(List.of(unchanged), txn.otherwise(), List.of()))
        .thenCompose(
            answer ->
                answer instanceof KvAnswer.Decided(long revision, boolean written, var answers)
                    ? written
                        ? done(new KvAnswer.Decided(revision, false, answers))
                        : writeEither(txn)
                    : done(answer));
  }

  /// If the put is refused, its unused lease expires. A short lease may also expire before the put
  /// arrives, which then gets another.
  private CompletableFuture<KvAnswer> putForTime(KvMutation.PutForTime put) {
    return store
        .execute(new KvMutation.GrantLease(0, Math.max(put.ttlNanos(), LEASE_NANOS_MIN)))
        .thenCompose(
            answer ->
                answer instanceof KvAnswer.Granted granted
                    ? execute(new KvOp.Put(put.key(), put.value(), granted.lease()))
                    : done(answer))
        .thenCompose(
            answer ->
                answer instanceof KvAnswer.Failed failed
                        && failed.failure() == KvFailure.NO_SUCH_LEASE
                    ? putForTime(put)
                    : done(answer));
  }

  /// A transaction deletes only whole ranges, so this first reads where a part ends.
  ///
  /// @param before how many keys are already deleted
  private CompletableFuture<KvAnswer> deletePart(KeyRange range, int keysMax, int before) {
    KvQuery scan = new KvQuery.Scan(range, Math.min(keysMax - before, DELETED_MAX), false, 0);
    return store
        .ask(scan, ReadLevel.LINEARIZABLE)
        .thenCompose(
            answer ->
                answer instanceof KvAnswer.Found found
                    ? deleteFound(range, found, keysMax, before)
                    : done(answer))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    before == 0
                        ? failure
                        : new KvStoreFailed(
                            ErrorCode.INDETERMINATE, StoreCalls.failure(failure).sentence())));
  }

  private CompletableFuture<KvAnswer> deleteFound(
      KeyRange range, KvAnswer.Found found, int keysMax, int before) {
    KeyRange part =
        found.more()
            ? new KeyRange(range.from(), Bytes.joined(found.items().getLast().key(), new byte[1]))
            : range;
    return execute(new KvOp.Delete(part))
        .thenCompose(
            answer -> {
              if (!(answer instanceof KvAnswer.Deleted(long revision, int keys))) {
                return done(answer);
              }
              return found.more() && before + keys < keysMax
                  ? deletePart(range, keysMax, before + keys)
                  : done(new KvAnswer.Deleted(revision, before + keys));
            });
  }

  private static @Nullable KvItem item(KvAnswer.OfOp read) {
    List<KvItem> items = ((KvAnswer.Found) read).items();
    return items.isEmpty() ? null : items.getFirst();
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static CompletableFuture<KvAnswer> done(KvAnswer answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private static CompletableFuture<KvAnswer> lost() {
    return CompletableFuture.failedFuture(
        new KvStoreFailed(Fence.LOST.code(), Fence.LOST.sentence()));
  }
}
