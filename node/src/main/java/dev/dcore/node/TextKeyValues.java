package dev.dcore.node;

import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.context.Texts;
import dev.dcore.node.store.Listing;
import dev.dcore.node.store.RenewedLeases;
import dev.dcore.node.store.StorePort;
import dev.dcore.node.store.TextWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The replicated key-value store, with strings as keys and values. Thread-safe.
///
/// Each method blocks until it completes. On failure it throws [GroupFailed], which says whether
/// the operation may still have taken effect. For bytes, futures and revisions, use [#bytes].
public final class TextKeyValues {
  private final KeyValues bytes;
  private final RenewedLeases leases;
  private final StorePort machines;

  /// @param leases those that the node or the client renews
  TextKeyValues(KeyValues bytes, RenewedLeases leases, StorePort machines) {
    this.machines = machines;
    this.leases = leases;
    this.bytes = bytes;
  }

  /// The result of a conditional write.
  ///
  /// @param set whether the key had the expected value, and now has the new one
  /// @param found the value that the key had, or empty if it did not exist
  public record Compared(boolean set, Optional<String> found) {}

  /// Returns a view of the same keys as bytes, with methods that return futures.
  public KeyValues bytes() {
    return bytes;
  }

  public void put(String key, String value) throws GroupFailed, InterruptedException {
    await(bytes.put(Texts.utf8(key), Texts.utf8(value)));
  }

  /// Like [#put(String, String)], but attaches the key to a lease. The key is deleted when the
  /// lease ends.
  public void put(String key, String value, KeptLease lease)
      throws GroupFailed, InterruptedException {
    lease.await(bytes.put(Texts.utf8(key), Texts.utf8(value), lease.id()));
  }

  public Optional<String> get(String key) throws GroupFailed, InterruptedException {
    return await(bytes.get(Texts.utf8(key))).map(item -> Texts.of(item.value()));
  }

  /// Deletes a key.
  ///
  /// @return whether the key existed
  public boolean delete(String key) throws GroupFailed, InterruptedException {
    return await(bytes.delete(Texts.utf8(key))).keys() > 0;
  }

  /// Returns all keys with this prefix and their values, as of one revision. Keys are read 1,000 at
  /// a time. If the store repeatedly drops that revision from its history before the last page,
  /// each page is read at its own revision instead, and a warning is logged.
  public SortedMap<String, String> list(String prefix) throws GroupFailed, InterruptedException {
    try {
      return Listing.read(bytes, Texts.utf8(prefix)).keys();
    } catch (ExecutionException e) {
      throw failure(e);
    }
  }

  /// Sets a key if it does not exist.
  public Compared putIfAbsent(String key, String value) throws GroupFailed, InterruptedException {
    return compared(
        await(bytes.compareAndSet(Texts.utf8(key), null, Texts.utf8(value))), Optional.empty());
  }

  /// Like [#putIfAbsent(String, String)], but attaches the key to a lease. The key is deleted when
  /// the lease ends, so it can serve as a lock.
  public Compared putIfAbsent(String key, String value, KeptLease lease)
      throws GroupFailed, InterruptedException {
    return compared(
        lease.await(bytes.compareAndSet(Texts.utf8(key), null, Texts.utf8(value), lease.id())),
        Optional.empty());
  }

  /// Sets a key if it has the expected value.
  public Compared compareAndSet(String key, String expected, String value)
      throws GroupFailed, InterruptedException {
    return compared(
        await(bytes.compareAndSet(Texts.utf8(key), Texts.utf8(expected), Texts.utf8(value))),
        Optional.of(expected));
  }

  /// The body of a transaction. It can abort the transaction by throwing its own exception.
  @FunctionalInterface
  public interface Work<T, X extends Exception> {
    T run(TextTransaction transaction) throws GroupFailed, InterruptedException, X;
  }

  /// Runs an optimistic transaction, which reads and writes keys atomically and in isolation. If a
  /// concurrent write conflicts with it, the work runs again, so its side effects must be safe to
  /// repeat.
  ///
  /// ```java
  /// int left = store.transact(keys -> {
  ///   int seats = Integer.parseInt(keys.get("seats").orElse("20"));
  ///   if (seats == 0) {
  ///     throw new IllegalStateException("all seats are taken");
  ///   }
  ///   keys.put("seats", "" + (seats - 1));
  ///   return seats - 1;
  /// });
  /// ```
  ///
  /// A transaction can include jobs and messages: see [JobQueue#putIn(TextTransaction, Object)],
  /// [KeptTopic#publishIn(TextTransaction, Object)] and [Job#ackIn(TextTransaction)]. This requires
  /// the keys to be in the replicated store, not in etcd or ZooKeeper.
  ///
  /// @param work may read and write up to 128 keys, and add up to 1,000 jobs and messages. If it
  ///   throws, nothing is written and the exception propagates
  /// @throws GroupFailed if the store fails, or conflicts with other programs persist for
  ///   [Group#TIMEOUT]. This program's own transactions take turns, and that wait does not count
  public <T, X extends Exception> T transact(Work<T, X> work)
      throws GroupFailed, InterruptedException, X {
    TextTransaction transaction = new TextTransaction(bytes, machines);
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

  /// @return what the work returned, or null when another write came between
  private static <T, X extends Exception> @Nullable Supplier<T> attempt(
      TextTransaction transaction, Work<T, X> work) throws GroupFailed, InterruptedException, X {
    T result;
    try {
      result = work.run(transaction);
    } catch (GroupFailed | InterruptedException e) {
      throw e;
    } catch (Exception | AssertionError | StackOverflowError refusal) {
      // Stale or inconsistent reads can cause all of these.
      if (transaction.commit(false)) {
        throw refusal;
      }
      return null;
    }
    return transaction.commit(true) ? () -> result : null;
  }

  /// Grants a lease that is renewed automatically until the lease or its node is closed. If this
  /// program dies or cannot reach a majority, the lease expires after `timeToLive` and its keys are
  /// deleted.
  public KeptLease lease(Duration timeToLive) throws GroupFailed, InterruptedException {
    long asked = bytes.scheduler().nanoTime();
    long id = await(bytes.grantLease(timeToLive)).lease();
    return new KeptLease(leases.renew(bytes, id, timeToLive, asked));
  }

  /// Watches the keys with this prefix. The first event is a [KeyChange.Snapshot] of them, and
  /// every later change follows once and in order. Close the watch when done.
  public Watch<KeyChange> watch(String prefix) throws GroupFailed, InterruptedException {
    byte[] start = Texts.utf8(prefix);
    TextWatch watch = new TextWatch(bytes, start, await(bytes.watch(start, 0)), bytes.scheduler());
    try {
      await(watch.firstRead());
      return watch;
    } catch (GroupFailed | InterruptedException | RuntimeException e) {
      watch.close();
      throw e;
    }
  }

  private static Compared compared(KvAnswer.Decided decided, Optional<String> expected) {
    if (decided.succeeded()) {
      return new Compared(true, expected);
    }
    KvAnswer.Found found = (KvAnswer.Found) decided.answers().getFirst();
    return new Compared(
        false, found.items().stream().findFirst().map(item -> Texts.of(item.value())));
  }

  static <T> T await(CompletableFuture<T> future) throws GroupFailed, InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw failure(e);
    }
  }

  private static GroupFailed failure(ExecutionException e) {
    return switch (e.getCause()) {
      case GroupFailed failed -> failed;
      case RuntimeException stopped -> throw stopped;
      case null, default -> throw new IllegalStateException(e.getCause());
    };
  }
}
