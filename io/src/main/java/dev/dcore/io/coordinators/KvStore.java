package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.store.WatchOptions;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// A linearizable key-value store. Every backend for locks and elections (a *coordinator*)
/// implements this interface, for example the built-in Raft store, etcd and ZooKeeper. Thread-safe;
/// no call blocks.
///
/// Every implementation gives the same answers as `Coordinators.memory()`. To test yours, extend
/// `LinearizableStoreContract` from the test jar of `dcore-adapters`. A revision is a number that
/// increases with every write.
///
/// [KvMutation] and [KvQuery] have more variants than their documentation shows. Fail those with
/// [ErrorCode#UNSUPPORTED]. Callers then use the documented ones. Leases cannot be listed, and a
/// lock refuses more contenders than one scan returns.
///
/// If the store rejects a request for one of the reasons that [KvAnswer.Failed] defines, the future
/// completes normally with that answer. On any other error the future fails with [KvStoreFailed],
/// or with `IllegalStateException` if the store is closed.
///
/// One implementation is not linearizable: the coordinator named `gossip`. Its [#guarantees] say
/// that reads are [eventual][Guarantees.Reads#EVENTUAL]. It does not support transactions, and
/// therefore cannot provide locks.
@ExtensionPoint
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public interface KvStore extends AutoCloseable {
  /// Returns what this store promises about reads, watches, leases and durability.
  Guarantees guarantees();

  /// Executes a command at most once. If it is unknown whether the command took effect, the future
  /// fails with a [KvStoreFailed] that is marked as indeterminate. A command is never retried if
  /// that could execute it twice.
  CompletableFuture<KvAnswer> execute(KvMutation command);

  /// Like [#execute(KvMutation)], but a write fails with [ErrorCode#LOCK_LOST] unless the store
  /// still has the fence's grants.
  ///
  /// @hidden
  @Internal
  default CompletableFuture<KvAnswer> execute(KvMutation command, Fence fence) {
    return new FenceComparisons(this, fence).execute(command);
  }

  /// Atomically adds `amount` to the key's value, which must be a decimal number. As with
  /// [#execute(KvMutation)], the addition takes effect at most once.
  ///
  /// @return the sum, or empty if nothing was changed. That happens if the store has no command for
  ///   addition, the key holds no number, or the sum overflows a `long`.
  default CompletableFuture<OptionalLong> add(byte[] key, long amount) {
    return CompletableFuture.completedFuture(OptionalLong.empty());
  }

  /// Like [#add(byte\[\], long)], for a holder; see [#execute(KvMutation, Fence)].
  ///
  /// @hidden
  @Internal
  default CompletableFuture<OptionalLong> add(byte[] key, long amount, Fence fence) {
    return fence.isEmpty()
        ? add(key, amount)
        : CompletableFuture.completedFuture(OptionalLong.empty());
  }

  /// Reads without changing anything, so a failed query is safe to retry.
  ///
  /// @param level how stale the answer may be
  CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level);

  /// Renews a lease for its full time to live.
  ///
  /// @return [KvAnswer.Granted], whose time to live counts from this call, or [KvAnswer.Failed] if
  ///   the lease does not exist
  CompletableFuture<KvAnswer> keepAlive(long lease);

  /// Lists the keys that are attached to a lease. The list is empty if the lease does not exist.
  ///
  /// An agent (a server process) uses these keys to decide whether a caller may renew or revoke the
  /// lease. The default implementation fails with [ErrorCode#UNSUPPORTED], in which case the agent
  /// checks only who created the lease.
  default CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return CompletableFuture.failedFuture(
        new KvStoreFailed(ErrorCode.UNSUPPORTED, "this store cannot list the keys of a lease"));
  }

  /// Starts a watch for changes to a range of keys.
  CompletableFuture<Notices> watch(KvWatch watch);

  /// Like [#watch(KvWatch)], but for a watch that will probably end after the first few changes. A
  /// store may serve such a watch more cheaply. If it rejects the watch, the error may not appear
  /// until [Notices#next] is called.
  default CompletableFuture<Notices> watchBriefly(KvWatch watch) {
    return watch(watch);
  }

  /// Like [#watch(KvWatch)], with options such as previous values and progress reports. Only the
  /// Raft store supports options. The default implementation fails with [ErrorCode#UNSUPPORTED] for
  /// anything but [WatchOptions#NONE].
  default CompletableFuture<Batches<KvUpdate>> watch(KvWatch watch, WatchOptions options) {
    return options.equals(WatchOptions.NONE)
        ? watch(watch).thenApply(PlainUpdates::new)
        : CompletableFuture.failedFuture(
            new KvStoreFailed(
                ErrorCode.UNSUPPORTED,
                "only the Raft store reports previous values and progress; watch without them"));
  }

  /// Closes this connection and ends its watches. Leases that no other connection keeps alive also
  /// end.
  @Override
  void close();

  /// The changes for one watcher, in batches.
  interface Batches<T> {
    /// Returns the revision at which the watch started. A lagging server starts at an earlier
    /// revision and then reports the changes after it.
    long position();

    /// Takes the next batch as soon as there is one. It may be empty while the watcher catches up.
    /// Only one call may be in flight.
    ///
    /// @return a future that fails if the watch has ended, or if the store currently accepts no
    ///   more requests
    CompletableFuture<List<T>> next();

    /// Ends the watch.
    void end();
  }

  /// The stream of changes for one watcher. If the store has already discarded some changes, the
  /// watcher receives a [WatchNotice.Resync] instead, and must read its range again.
  interface Notices extends Batches<WatchNotice> {}
}
