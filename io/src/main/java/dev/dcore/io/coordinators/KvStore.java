package dev.dcore.io.coordinators;

import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// A linearizable store of keys and values: the port that each coordinator implements. Thread-safe;
/// no call blocks.
///
/// Answers are those of [dev.dcore.kernel.store.KvMachine], whatever system gives them. A revision
/// is a number that rises with every write. What the store refuses is a [KvAnswer.Failed] where it
/// has a word for it. Otherwise a future fails with [KvStoreFailed], or with
/// `IllegalStateException` when the store is closed.
public interface KvStore extends AutoCloseable {
  Guarantees guarantees();

  /// Executes a command once, or not at all. When it is not known which, the future fails with a
  /// [KvStoreFailed] that says so: nothing is repeated that might be executed twice.
  CompletableFuture<KvAnswer> execute(KvMutation command);

  /// Adds to the decimal number in a key in one command, once or not at all, as [#execute] does.
  ///
  /// @return the sum; empty when nothing was changed, because the store has no such command, the
  ///   key holds no number, or the sum is no `long`
  default CompletableFuture<OptionalLong> add(byte[] key, long amount) {
    return CompletableFuture.completedFuture(OptionalLong.empty());
  }

  CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level);

  /// Gives a lease its full time again.
  ///
  /// @return [KvAnswer.Granted], whose time counts from this call; or [KvAnswer.Failed] when there
  ///   is no such lease
  CompletableFuture<KvAnswer> keepAlive(long lease);

  /// Begins to collect the changes of some keys.
  CompletableFuture<Notices> watch(KvWatch watch);

  /// Ends all watches, and the leases that only this connection keeps alive.
  @Override
  void close();

  /// Changes that wait for one watcher, within bounds: for a slow one they become a
  /// [WatchNotice.Resync].
  interface Notices {
    /// The revision with which the watch began. A server that lags begins with an earlier one, and
    /// then tells of what came after it.
    long position();

    /// Takes what waits, as soon as there is something. One call at a time.
    ///
    /// @return fails when the watch has ended, and when the store takes no more requests now
    CompletableFuture<List<WatchNotice>> next();

    /// Ends the watch.
    void end();
  }
}
