package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Knows under which grants of one store each thread of a node or client runs, and gives that
/// thread's writes their [Fence]. Every write of the public API begins in [#write]. The library's
/// own writes do not, so a lost grant never holds them up. Thread-safe.
///
/// Invariant: a thread stays under a grant that is lost. Only closing the grant or its store,
/// acquiring the same lock again, or the end of the callback frees it.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class Holders {
  /// A connection to a store that shares its holders with the other connections of its node or
  /// client.
  public interface Shared {
    Holders holders();
  }

  /// The calling thread's grants, oldest first, or null if it has none.
  @SuppressWarnings("ThreadLocalUsage") // Each store has its own, which is set only under a grant.
  private final ThreadLocal<@Nullable List<Holding>> ofThread = new ThreadLocal<>();

  /// Whether any thread has had a grant. Until then, no call creates a thread's entry.
  private volatile boolean used;

  private final BooleanSupplier refusesAll;

  public Holders() {
    this(() -> false);
  }

  /// @param refusesAll whether the node or client is closed. A holder then gets the same error as
  ///   any other caller
  public Holders(BooleanSupplier refusesAll) {
    this.refusesAll = refusesAll;
  }

  /// Makes one write for the calling thread. It may consist of several commands, which all get the
  /// same fence, whichever thread sends them. Its stages run [under the same grants][#passOn].
  ///
  /// @param failure creates the exception for a write that is refused without asking the store
  public <T extends @Nullable Object> CompletableFuture<T> write(
      Function<Fence, CompletableFuture<T>> commands,
      BiFunction<ErrorCode, String, Exception> failure) {
    List<Holding> open = current();
    if (open.isEmpty() || refusesAll.getAsBoolean()) {
      return commands.apply(Fence.NONE);
    }
    // Another thread may close a grant now. It then waits for this write, or does not fence it.
    CompletableFuture<T> ended = new CompletableFuture<>();
    List<Holding> holdings = open.stream().filter(each -> each.admits(ended)).toList();
    try {
      CompletableFuture<T> outcome = start(holdings, commands, failure);
      return passOn(holdings, outcome, (value, cause) -> settle(ended, value, cause));
    } catch (RuntimeException | Error e) {
      ended.completeExceptionally(e);
      throw e;
    }
  }

  private static <T extends @Nullable Object> CompletableFuture<T> start(
      List<Holding> holdings,
      Function<Fence, CompletableFuture<T>> commands,
      BiFunction<ErrorCode, String, Exception> failure) {
    List<Fence.Key> keys = new ArrayList<>();
    for (Holding each : holdings) {
      String loss = each.loss();
      if (loss != null) {
        return CompletableFuture.failedFuture(
            failure.apply(ErrorCode.LOCK_LOST, "the write had no effect, because " + loss));
      }
      keys.addAll(each.fence().keys());
    }
    Fence fence = Fence.of(keys);
    if (fence.bytes() > Fence.BYTES_MAX) {
      return CompletableFuture.failedFuture(
          failure.apply(
              ErrorCode.LIMIT_EXCEEDED,
              "the store cannot check all %d locks of this writer: hold fewer at a time"
                  .formatted(holdings.size())));
    }
    return commands.apply(fence);
  }

  /// Returns a call's future, whose stages write under the calling thread's grants. Otherwise a
  /// stage would be a holder's only if the future happened to be complete when it was added.
  public <T extends @Nullable Object> CompletableFuture<T> passOn(CompletableFuture<T> call) {
    List<Holding> holdings = current();
    return holdings.isEmpty() ? call : passOn(holdings, call, (_, _) -> {});
  }

  /// @param first runs before the stages, which may close a grant
  private <T extends @Nullable Object> CompletableFuture<T> passOn(
      List<Holding> holdings, CompletableFuture<T> call, BiConsumer<T, @Nullable Throwable> first) {
    CompletableFuture<T> passed = call.newIncompleteFuture();
    var _ = passed.whenComplete((_, _) -> call.cancel(false));
    var _ =
        call.whenComplete(
            (value, cause) -> {
              first.accept(value, cause);
              List<Holding> own = current();
              List<Holding> lent = holdings.stream().filter(it -> !own.contains(it)).toList();
              mutable().addAll(lent);
              settle(passed, value, cause); // Never throws: a stage's exception fails that stage.
              lent.forEach(this::remove);
            });
    return passed;
  }

  private static <T extends @Nullable Object> void settle(
      CompletableFuture<T> future, T value, @Nullable Throwable cause) {
    boolean _ = cause == null ? future.complete(value) : future.completeExceptionally(cause);
  }

  private List<Holding> current() {
    List<Holding> holdings = used ? ofThread.get() : null;
    if (holdings == null) {
      return List.of();
    }
    holdings.removeIf(Holding::isClosed);
    if (holdings.isEmpty()) {
      ofThread.remove();
    }
    return List.copyOf(holdings);
  }

  private List<Holding> mutable() {
    List<Holding> holdings = ofThread.get();
    if (holdings == null) {
      used = true;
      holdings = new ArrayList<>();
      ofThread.set(holdings);
    }
    return holdings;
  }

  /// Puts the calling thread under a grant.
  void add(Holding holding) {
    mutable().add(holding);
  }

  /// Like [#add], for a new grant, which replaces any lost grant of the same lock.
  void acquired(Holding holding) {
    List<Holding> holdings = mutable();
    holdings.removeIf(each -> each.isClosed() || (each.isLike(holding) && each.loss() != null));
    holdings.add(holding);
  }

  /// Frees the calling thread from the grants of a loop that it closes, which releases them.
  void removeAll(SessionLoop closing) {
    current().stream().filter(each -> closing.equals(each.loop)).forEach(this::remove);
  }

  /// Frees the calling thread from a grant.
  void remove(Holding holding) {
    List<Holding> holdings = ofThread.get();
    if (holdings != null && holdings.remove(holding) && holdings.isEmpty()) {
      ofThread.remove();
    }
  }
}
