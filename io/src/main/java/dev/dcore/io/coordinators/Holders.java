package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.Fence;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Knows under which grants of one store each thread of a node or client runs, and gives that
/// thread's writes their [Fence]. Every write of the public API begins in [#write]. The library's
/// own writes do not, so a lost grant never holds them up. Thread-safe.
///
/// Invariant: a thread stays under a grant that is lost. Only closing the grant, acquiring the same
/// lock again, or the end of the callback frees it.
@Internal
public final class Holders {
  /// A connection to a store that shares its holders with the other connections of its node or
  /// client.
  public interface Shared {
    Holders holders();
  }

  /// The calling thread's grants, oldest first, or null if it has none.
  @SuppressWarnings("ThreadLocalUsage") // Each store has its own, which is set only under a grant.
  private final ThreadLocal<@Nullable List<Holding>> ofThread = new ThreadLocal<>();

  /// Makes one write for the calling thread. It may consist of several commands, which all get the
  /// same fence, whichever thread sends them.
  ///
  /// @param failure creates the exception for a grant that is already known to be lost
  public <T extends @Nullable Object> CompletableFuture<T> write(
      Function<Fence, CompletableFuture<T>> commands,
      BiFunction<ErrorCode, String, Exception> failure) {
    List<Holding> holdings = current();
    if (holdings.isEmpty()) {
      return commands.apply(Fence.NONE);
    }
    holdings.forEach(Holding::beginWrite);
    CompletableFuture<T> outcome = null;
    try {
      for (Holding each : holdings) {
        String loss = each.loss();
        if (loss != null) {
          return CompletableFuture.failedFuture(
              failure.apply(ErrorCode.LOCK_LOST, "the write had no effect, because " + loss));
        }
      }
      outcome = commands.apply(fence(holdings));
      return outcome;
    } finally {
      for (Holding each : holdings) {
        each.endWrite(outcome);
      }
    }
  }

  /// If there are too many keys, the oldest and the newest stand for the rest. The locks of one
  /// session expire together, and [#write] has already found those of earlier sessions lost.
  private static Fence fence(List<Holding> holdings) {
    List<Fence.Key> keys = new ArrayList<>();
    holdings.forEach(each -> keys.addAll(each.fence().keys()));
    if (keys.size() > Fence.KEYS_MAX) {
      keys.subList(Fence.KEYS_MAX / 2, keys.size() - Fence.KEYS_MAX / 2).clear();
    }
    return Fence.of(keys);
  }

  private List<Holding> current() {
    List<Holding> holdings = ofThread.get();
    if (holdings == null) {
      return List.of();
    }
    holdings.removeIf(Holding::isClosed);
    if (holdings.isEmpty()) {
      ofThread.remove();
    }
    return List.copyOf(holdings);
  }

  /// Puts the calling thread under a grant, which replaces any lost grant of the same lock.
  void add(Holding holding) {
    List<Holding> holdings = ofThread.get();
    if (holdings == null) {
      holdings = new ArrayList<>();
      ofThread.set(holdings);
    }
    holdings.removeIf(each -> each.isClosed() || (each.isLike(holding) && each.loss() != null));
    holdings.add(holding);
  }

  /// Frees the calling thread from a grant.
  void remove(Holding holding) {
    List<Holding> holdings = ofThread.get();
    if (holdings != null && holdings.remove(holding) && holdings.isEmpty()) {
      ofThread.remove();
    }
  }
}
