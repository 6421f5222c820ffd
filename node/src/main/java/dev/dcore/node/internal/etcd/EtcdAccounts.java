package dev.dcore.node.internal.etcd;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.access.AccessMachine.Premise;
import dev.dcore.kernel.internal.store.access.AccessMachine.Stored;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.store.MachineWatches;
import dev.dcore.node.internal.store.ReplicaClient;
import dev.dcore.node.internal.store.StoreFeature;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// This node's cached copy of etcd's users and roles, which a watch on the local replica keeps up
/// to date. Futures fail like those of [EtcdService]. Thread-safe.
///
/// The first copy is read linearizably, because a restarted replica's state may predate the
/// enabling of authentication.
public final class EtcdAccounts implements AutoCloseable {
  /// The maximum number of attempts to change the accounts. A change is retried when it loses a
  /// race with another member's change.
  private static final int ATTEMPTS_MAX = 16;

  private static final byte[] READ =
      NamedMachines.request(AccessMachine.NAME, AccessMachine.readAccounts());

  private final StoreFeature store;
  private final ReplicaClient replica;
  private final EtcdCalls calls;
  private final Runnable onChange;

  /// Serializes reloads. After a change, every call in flight finds the copy outdated, but only one
  /// needs to reload it.
  private final AsyncSemaphore reads;

  // The cached accounts. Written only while holding this object's lock.
  private volatile @Nullable Stored copy;
  private boolean closed;
  private MachineWatches.@Nullable Notices notices;

  EtcdAccounts(StoreFeature store, EtcdCalls calls, Runnable onChange) {
    this.store = store;
    this.replica = store.homeReplica();
    this.calls = calls;
    this.onChange = onChange;
    this.reads = new AsyncSemaphore(1, replica.context().scheduler());
  }

  /// Returns the cached accounts, or null until the replica has caught up. Each change produces a
  /// new object.
  public @Nullable Stored copy() {
    return copy;
  }

  /// Returns a precondition that holds as long as the stored accounts have the same version as this
  /// copy. A [Pass] (an authenticated caller) that got its rights from the copy carries this
  /// precondition. The store therefore rejects the caller's requests once the accounts have
  /// changed.
  public static Premise premise(Stored copy) {
    return new Premise(AccessMachine.ACCOUNTS, copy.version());
  }

  /// Updates the copy with every change that was acknowledged before this call.
  ///
  /// Do not call this method on behalf of a client (within [Pass#call]). The client's rights may
  /// stem from the outdated copy, and the store would then reject the read.
  public CompletableFuture<Stored> refresh() {
    return calls
        .supported()
        .thenCompose(_ -> whenAccountsRestored())
        .thenCompose(_ -> cachedOrElse(() -> reads.run(() -> false, this::reloadIfOutdated)))
        .exceptionallyCompose(EtcdCalls::failedBeforeSending);
  }

  /// Returns a future that the first read must wait for. A store that was just restored from a
  /// backup may hold outdated accounts. Members keep their own copies, and the future completes
  /// once they have written those copies back to the store.
  private CompletableFuture<?> whenAccountsRestored() {
    return copy == null ? store.keptAccess().gathered() : CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Stored> reloadIfOutdated() {
    return cachedOrElse(() -> read(ReadLevel.FOLLOWER));
  }

  /// Returns the cached copy if the store confirms that it is up to date. Otherwise calls `read`.
  private CompletableFuture<Stored> cachedOrElse(Supplier<CompletableFuture<Stored>> read) {
    Stored cached = copy;
    if (cached == null) {
      return read.get();
    }
    return replica
        .ask(AccessMachine.guard(List.of(premise(cached))), ReadLevel.FOLLOWER, calls.timeout())
        .thenCompose(
            outdated ->
                outdated.length == 0 ? CompletableFuture.completedFuture(cached) : read.get());
  }

  private CompletableFuture<Stored> read(ReadLevel level) {
    return ask(level).thenApply(this::cacheIfNewer);
  }

  private CompletableFuture<Stored> ask(ReadLevel level) {
    return replica.ask(READ, level, calls.timeout(), Stored::decode, EtcdCalls::failure);
  }

  private Stored cacheIfNewer(Stored read) {
    synchronized (this) {
      Stored cached = copy;
      if (cached != null && cached.version() >= read.version()) {
        return cached;
      }
      copy = read;
    }
    onChange.run();
    return read;
  }

  /// Reads the accounts linearizably, with the rights of the current caller ([Pass#current]).
  public CompletableFuture<Accounts> read() {
    return ask(ReadLevel.FOLLOWER).thenApply(Stored::accounts);
  }

  /// Changes the accounts with the rights of the current caller ([Pass#current]). The cached copy
  /// includes the change when the future completes.
  public CompletableFuture<?> change(AccountChange change) {
    return change(Pass.current(), change, ATTEMPTS_MAX);
  }

  private CompletableFuture<Stored> change(Pass pass, AccountChange change, int attempts) {
    if (attempts == 0) {
      return EtcdCalls.failed(EtcdError.TOO_MANY_REQUESTS);
    }
    return pass.call(() -> ask(ReadLevel.FOLLOWER))
        .thenCompose(old -> replace(pass, old, change))
        .thenCompose(
            stored ->
                stored.isPresent()
                    ? CompletableFuture.completedFuture(cacheIfNewer(stored.get()))
                    : change(pass, change, attempts - 1));
  }

  /// Applies the change with a compare-and-set.
  ///
  /// @return empty if the accounts have changed since `old` was read
  @SuppressWarnings("ReferenceEquality") // A no-op change returns the same instance.
  private CompletableFuture<Optional<Stored>> replace(Pass pass, Stored old, AccountChange change) {
    Accounts next;
    try {
      next = change.apply(old.accounts());
    } catch (EtcdFailed e) {
      return CompletableFuture.failedFuture(e);
    }
    if (next == old.accounts()) {
      return CompletableFuture.completedFuture(Optional.of(old));
    }
    return store
        .keptAccess()
        .beforeChange(old, next)
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(EtcdCalls.failure(failure)))
        .thenCompose(_ -> pass.call(() -> submit(old, next)));
  }

  private CompletableFuture<Optional<Stored>> submit(Stored old, Accounts next) {
    return replica.submit(
        NamedMachines.request(AccessMachine.NAME, AccessMachine.replace(old.version(), next)),
        calls.timeout(),
        version ->
            version.length == 0
                ? Optional.empty()
                : Optional.of(new Stored(Bytes.getLong(version, 0), next)),
        EtcdCalls::failure);
  }

  /// Restarts the watch that keeps the copy up to date. If this object is closed or the node has
  /// stopped, it only ends the current watch.
  synchronized void follow() {
    if (notices != null) {
      notices.close();
    }
    if (!closed && !replica.context().isStopped()) {
      MachineWatches.Notices opened = store.watches().watch(AccessMachine.NAME, "");
      notices = opened;
      follow(opened, copy == null ? refresh() : read(ReadLevel.LOCAL));
    }
  }

  private void follow(MachineWatches.Notices changes, CompletableFuture<Stored> reading) {
    var _ =
        reading
            .thenCompose(_ -> changes.next())
            .whenComplete(
                (_, failure) -> {
                  if (failure == null) {
                    follow(changes, read(ReadLevel.LOCAL));
                  } else {
                    var _ = calls.afterPause().thenRun(this::follow);
                  }
                });
  }

  @Override
  public synchronized void close() {
    closed = true;
    follow();
  }
}
