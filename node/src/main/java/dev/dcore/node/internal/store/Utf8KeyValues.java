package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeptLease;
import dev.dcore.node.KeyChange;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Records;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.base.CallFuture;
import dev.dcore.node.internal.base.Texts;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the blocking [TextKeyValues] API on top of the asynchronous [StoredKeyValues]. It
/// encodes keys and values in UTF-8, and waits for each call to complete. It also retries
/// transactions until they commit without a conflict. Thread-safe.
public final class Utf8KeyValues extends TextKeyValues {
  private final StoredKeyValues store;
  private final RenewedLeases leases;
  private final StorePort machines;
  private final BooleanSupplier mayChangeStores;
  private @Nullable ValueCodec codec;

  /// @param leases renews the leases of this node or client
  /// @param mayChangeStores returns true if the agents have separate standalone stores, so that a
  ///   failover would change the store
  public Utf8KeyValues(
      StoredKeyValues store,
      RenewedLeases leases,
      StorePort machines,
      BooleanSupplier mayChangeStores) {
    this.mayChangeStores = mayChangeStores;
    this.machines = machines;
    this.leases = leases;
    this.store = store;
  }

  /// Returns a view of the same keys that can open [#records].
  public Utf8KeyValues withCodec(ValueCodec valueCodec) {
    Utf8KeyValues view = new Utf8KeyValues(store, leases, machines, mayChangeStores);
    view.codec = valueCodec;
    return view;
  }

  @Override
  public <T> Records<T> records(String prefix, Class<T> type) {
    return new StoredRecords<>(this, Objects.requireNonNull(codec, "codec"), prefix, type);
  }

  @Override
  public KeyValues bytes() {
    return store;
  }

  @Override
  public void put(String key, String value) throws GroupFailed, InterruptedException {
    await(store.put(Texts.utf8(key), Texts.utf8(value)));
  }

  @Override
  public void put(String key, String value, KeptLease lease)
      throws GroupFailed, InterruptedException {
    RenewedLeases.await(
        lease, store.put(Texts.utf8(key), Texts.utf8(value), RenewedLeases.idOf(lease)));
  }

  @Override
  public Optional<String> get(String key) throws GroupFailed, InterruptedException {
    return await(store.get(Texts.utf8(key))).map(item -> Texts.of(item.value()));
  }

  @Override
  public boolean delete(String key) throws GroupFailed, InterruptedException {
    return await(store.delete(Texts.utf8(key))).keys() > 0;
  }

  @Override
  public SortedMap<String, String> list(String prefix) throws GroupFailed, InterruptedException {
    try {
      return Listing.read(store, Texts.utf8(prefix)).keys();
    } catch (ExecutionException e) {
      throw failure(e);
    }
  }

  @Override
  public void forEach(String prefix, Action<String> action)
      throws GroupFailed, InterruptedException {
    stream(prefix, (key, value) -> action.accept(key, Texts.of(value)));
  }

  void stream(String prefix, Action<byte[]> action) throws GroupFailed, InterruptedException {
    try {
      long _ =
          Listing.visitWhile(
              store,
              Texts.utf8(prefix),
              ReadLevel.LINEARIZABLE,
              item -> {
                action.accept(Texts.of(item.key()), item.value());
                return true;
              });
    } catch (ExecutionException e) {
      throw ErrorCode.of(e) == ErrorCode.COMPACTED
          ? new GroupFailed(
              ErrorCode.COMPACTED,
              "the snapshot left the store's history before all its keys were visited: use a longer"
                  + " prefix or a faster action, or keep a longer history")
          : failure(e);
    }
  }

  @Override
  public Compared putIfAbsent(String key, String value) throws GroupFailed, InterruptedException {
    return toCompareResult(
        await(store.compareAndSet(Texts.utf8(key), null, Texts.utf8(value))), Optional.empty());
  }

  @Override
  public Compared putIfAbsent(String key, String value, KeptLease lease)
      throws GroupFailed, InterruptedException {
    return toCompareResult(
        RenewedLeases.await(
            lease,
            store.compareAndSet(
                Texts.utf8(key), null, Texts.utf8(value), RenewedLeases.idOf(lease))),
        Optional.empty());
  }

  @Override
  public Compared compareAndSet(String key, String expected, String value)
      throws GroupFailed, InterruptedException {
    return toCompareResult(
        await(store.compareAndSet(Texts.utf8(key), Texts.utf8(expected), Texts.utf8(value))),
        Optional.of(expected));
  }

  @Override
  public <T, X extends Exception> T transact(Work<T, X> work)
      throws GroupFailed, InterruptedException, X {
    OptimisticTransaction transaction = new OptimisticTransaction(store, machines, mayChangeStores);
    try {
      while (true) {
        Supplier<T> done = attempt(transaction, work);
        if (done != null) {
          return done.get();
        }
        transaction.awaitNextAttempt();
      }
    } finally {
      transaction.end();
    }
  }

  /// Runs the transaction's code once, and tries to commit. An exception from that code reaches the
  /// caller only if its reads were consistent.
  ///
  /// @return null after a conflict, and otherwise the result. It is wrapped in a supplier because
  ///   it may itself be null.
  private static <T, X extends Exception> @Nullable Supplier<T> attempt(
      OptimisticTransaction transaction, Work<T, X> work)
      throws GroupFailed, InterruptedException, X {
    try {
      return runAndCommit(transaction, work);
    } catch (GroupFailed e) {
      if (transaction.repeatsAfter(e)) {
        return null;
      }
      throw e;
    }
  }

  private static <T, X extends Exception> @Nullable Supplier<T> runAndCommit(
      OptimisticTransaction transaction, Work<T, X> work)
      throws GroupFailed, InterruptedException, X {
    T result;
    try {
      result = work.run(transaction);
    } catch (InterruptedException e) {
      throw e;
    } catch (GroupFailed e) {
      // A record that cannot be read or replaced may be stale too.
      if (e.code() != ErrorCode.FAILED_PRECONDITION || transaction.commit(false)) {
        throw e;
      }
      return null;
    } catch (Exception | AssertionError | StackOverflowError thrown) {
      // Stale or inconsistent reads may have caused this failure. `commit(false)` validates the
      // reads without writing anything. Rethrow if they were current, and otherwise retry.
      if (transaction.commit(false)) {
        throw thrown;
      }
      return null;
    }
    return transaction.commit(true) ? () -> result : null;
  }

  @Override
  public KeptLease lease(Duration timeToLive) throws GroupFailed, InterruptedException {
    long requestedNanos = store.scheduler().nanoTime();
    long id = await(store.grantLease(timeToLive)).lease();
    return leases.renew(store, id, timeToLive, requestedNanos);
  }

  @Override
  public Watch<KeyChange> watch(String prefix) throws GroupFailed, InterruptedException {
    return TextWatch.open(store, Texts.utf8(prefix));
  }

  private static Compared toCompareResult(KvAnswer.Decided decided, Optional<String> expected) {
    if (decided.succeeded()) {
      return new Compared(true, expected);
    }
    KvAnswer.Found found = (KvAnswer.Found) decided.answers().getFirst();
    return new Compared(
        false, found.items().stream().findFirst().map(item -> Texts.of(item.value())));
  }

  public static <T> T await(CompletableFuture<T> future) throws GroupFailed, InterruptedException {
    // A thread that cleans up after an earlier interrupt still wants its call to take effect.
    boolean withdraws = CallFuture.isHandedOut(future) && !Thread.currentThread().isInterrupted();
    try {
      return future.get();
    } catch (InterruptedException e) {
      boolean _ = withdraws && future.cancel(false);
      throw e;
    } catch (ExecutionException e) {
      throw failure(e);
    }
  }

  static GroupFailed failure(ExecutionException e) {
    return switch (e.getCause()) {
      case GroupFailed failed -> failed;
      case RuntimeException unchecked -> throw unchecked;
      case null, default -> throw new IllegalStateException(e.getCause());
    };
  }
}
