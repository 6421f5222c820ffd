package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.audit.LeaseKeys;
import dev.dcore.node.internal.context.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Applies a caller's access rights to a store: filters lists and watches down to the keys that the
/// caller may read, and authorizes lease renewals and revocations. Futures fail like those of the
/// [KvStore].
public record AllowedKeys(KvStore store, Rights rights) {
  /// The target size of a page, in bytes. [#scan] stops adding ranges to a page that exceeds this
  /// size, so that a filtered page is about as large as an unfiltered one.
  private static final int PAGE_BYTES = 256 << 10;

  private static final Refusal KEYS_NOT_WRITABLE =
      new Refusal(
          ErrorCode.PERMISSION_DENIED,
          "the lease has keys that this token may not write, so the token cannot renew or revoke"
              + " it: let it expire and grant a new lease");

  /// Scans only the parts of the range that the caller may read, so that neither the size of a page
  /// nor its `more` flag reveals other keys. All parts are read at the same revision, except the
  /// product's own keys in a store without a history.
  public CompletableFuture<KvAnswer> scan(KvQuery.Scan scan, ReadLevel level) {
    List<KeyRange> parts = rights.readable(Kind.KEYS, scan.range());
    if (parts.isEmpty()) {
      parts = List.of(emptyRangeAtStartOf(scan.range()));
    }
    return scan(scan.descending() ? parts.reversed() : parts, scan, level, null);
  }

  private CompletableFuture<KvAnswer> scan(
      List<KeyRange> parts,
      KvQuery.Scan fullScan,
      ReadLevel level,
      KvAnswer.@Nullable Found pageSoFar) {
    List<KvItem> items = new ArrayList<>(pageSoFar == null ? List.of() : pageSoFar.items());
    boolean pinned =
        store.guarantees().reads() == Guarantees.Reads.LINEARIZABLE
            || !EtcdKeys.isReserved(parts.getFirst().from());
    // Revision 0 means the latest. Pin later parts to the revision of the first part.
    long at =
        pageSoFar != null && fullScan.at() == 0 && pinned ? pageSoFar.revision() : fullScan.at();
    int limit = fullScan.limit() - items.size();
    return store
        .ask(new KvQuery.Scan(parts.getFirst(), limit, fullScan.descending(), at), level)
        .thenCompose(
            answer -> {
              if (!(answer instanceof KvAnswer.Found part)) {
                return CompletableFuture.completedFuture(answer);
              }
              items.addAll(part.items());
              long revision = pageSoFar == null ? part.revision() : pageSoFar.revision();
              var found = new KvAnswer.Found(revision, items, part.more() || parts.size() > 1);
              return part.more() || parts.size() == 1 || isFull(items, fullScan.limit())
                  ? CompletableFuture.completedFuture(found)
                  : scan(parts.subList(1, parts.size()), fullScan, level, found);
            });
  }

  static boolean isFull(List<KvItem> items, int limit) {
    return items.size() >= limit
        || items.stream().mapToLong(each -> (long) each.key().length + each.value().length).sum()
            > PAGE_BYTES;
  }

  /// Lists the caller's own leases.
  public CompletableFuture<KvAnswer> leases(KvQuery.Leases query) {
    long after = Math.max(query.after(), rights.firstLease() - 1);
    return store
        .ask(new KvQuery.Leases(after, query.limit()), ReadLevel.LINEARIZABLE)
        .thenApply(
            answer ->
                answer instanceof KvAnswer.Leases page
                    ? new KvAnswer.Leases(
                        page.revision(),
                        page.leases().stream()
                            .filter(each -> rights.allowsLease(Action.READ, each.id()))
                            .toList())
                    : answer);
  }

  /// Returns why the holder of a lease may not renew or revoke it, or [Refusal#NONE]. Both
  /// operations affect when the lease's keys are deleted, so they need the right to write all those
  /// keys.
  public CompletableFuture<Refusal> leaseRefusal(long lease) {
    if (rights.allowsAll(Action.WRITE)) {
      return CompletableFuture.completedFuture(Refusal.NONE);
    }
    return checkKeys(store.leaseKeys(lease)).thenApply(CheckedLease::refusal);
  }

  /// The result of [#checkRevocation].
  ///
  /// @param keys the keys that are attached to the lease, or null if the store could not list them
  public record CheckedLease(Refusal refusal, @Nullable List<byte[]> keys) {}

  /// Like [#leaseRefusal], but also returns the lease's keys for the audit log.
  ///
  /// A caller who may write all keys is always allowed to revoke the lease, even if its keys cannot
  /// be read. For such a caller, this method blocks in [LeaseKeys#await].
  public CompletableFuture<CheckedLease> checkRevocation(
      CompletableFuture<List<byte[]>> leaseKeys, Scheduler scheduler) {
    return rights.allowsAll(Action.WRITE)
        ? CompletableFuture.completedFuture(
            new CheckedLease(Refusal.NONE, LeaseKeys.await(leaseKeys, scheduler)))
        : checkKeys(leaseKeys);
  }

  private CompletableFuture<CheckedLease> checkKeys(CompletableFuture<List<byte[]>> leaseKeys) {
    return leaseKeys
        .thenApply(
            keys -> {
              boolean writable = keys.stream().allMatch(key -> rights.allows(Action.WRITE, key));
              return new CheckedLease(writable ? Refusal.NONE : KEYS_NOT_WRITABLE, keys);
            })
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(failure) == ErrorCode.UNSUPPORTED
                    ? CompletableFuture.completedFuture(new CheckedLease(Refusal.NONE, null))
                    : CompletableFuture.failedFuture(failure));
  }

  /// Returns the narrowest watch that covers all readable keys. Its updates must still be filtered
  /// with [#allowed].
  public KvWatch narrowed(KvWatch watch) {
    List<KeyRange> parts = rights.readable(Kind.KEYS, watch.range());
    KeyRange range =
        parts.isEmpty()
            ? emptyRangeAtStartOf(watch.range())
            : new KeyRange(parts.getFirst().from(), parts.getLast().to());
    return new KvWatch(range, watch.from());
  }

  private static KeyRange emptyRangeAtStartOf(KeyRange range) {
    return new KeyRange(range.from(), range.from());
  }

  /// Removes the changes that the caller may not read from an update. Returns null if none remain.
  public @Nullable KvUpdate allowed(KvUpdate update) {
    if (rights.allowsAll(Action.READ)
        || !(update instanceof KvUpdate.Changes(long revision, List<KvChange> changes))) {
      return update;
    }
    List<KvChange> readable =
        changes.stream().filter(each -> rights.allows(Action.READ, each.item().key())).toList();
    return readable.isEmpty() ? null : new KvUpdate.Changes(revision, readable);
  }
}
