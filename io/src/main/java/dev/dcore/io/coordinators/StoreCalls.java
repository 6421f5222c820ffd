package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Blocking wrappers for calls to a [KvStore]. They throw [KvStoreFailed] if the call's future
/// fails, or if the store responds with an error.
@Internal
public final class StoreCalls {
  private static final int PAGE_SIZE = 1_000;

  private StoreCalls() {}

  /// Waits for an answer of the given type.
  ///
  /// @throws KvStoreFailed if the call fails or the answer is a [KvAnswer.Failed]
  public static <T extends KvAnswer> T await(CompletableFuture<KvAnswer> answer, Class<T> type)
      throws KvStoreFailed, InterruptedException {
    KvAnswer response = await(answer);
    if (response instanceof KvAnswer.Failed failed) {
      throw new KvStoreFailed(failed.failure().code(), failed.message());
    }
    return type.cast(response);
  }

  /// Waits for an answer, with a timeout.
  ///
  /// @param lastError a supplier of the store's last error, which is added to the timeout message.
  ///   It returns an empty string if there was none
  /// @throws KvStoreFailed if the call fails or times out
  public static <T> T await(
      CompletableFuture<T> answer, Duration timeout, Supplier<String> lastError)
      throws KvStoreFailed, InterruptedException {
    try {
      return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      String detail = lastError.get();
      throw new KvStoreFailed(
          ErrorCode.UNAVAILABLE,
          "the store does not answer" + (detail.isEmpty() ? "" : ": " + detail));
    } catch (ExecutionException _) {
      return await(answer);
    }
  }

  static <T> T await(CompletableFuture<T> answer) throws KvStoreFailed, InterruptedException {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IllegalStateException closed) {
        throw closed;
      }
      throw failure(e.getCause());
    }
  }

  /// Waits for a read to complete by the deadline. A deadline that is too near is extended, so that
  /// a healthy store has time to respond (see [SessionLoop#answerBy]).
  ///
  /// @return the same future, now complete. If the deadline is `NEVER`, the future is returned at
  ///   once and may still be pending
  static <T> CompletableFuture<T> awaitDone(CompletableFuture<T> read, long deadline)
      throws NotGranted, InterruptedException {
    if (deadline != SessionLoop.NEVER
        && !SessionLoop.isDoneBy(read, SessionLoop.answerBy(deadline))) {
      throw new NotGranted("the store did not answer in time", false);
    }
    return read;
  }

  /// Converts the failure of a future to a `KvStoreFailed`. Any other kind of exception gets the
  /// code `INDETERMINATE`, because the request may or may not have been executed.
  static KvStoreFailed failure(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof KvStoreFailed known
        ? known
        : new KvStoreFailed(
            ErrorCode.INDETERMINATE, cause == null ? "" : String.valueOf(cause.getMessage()));
  }

  /// Returns the key's current item, or empty if the key does not exist.
  public static Optional<KvItem> get(KvStore store, byte[] key)
      throws KvStoreFailed, InterruptedException {
    var answer = store.ask(new KvQuery.Get(key, 0), ReadLevel.LINEARIZABLE);
    return await(answer, KvAnswer.Found.class).items().stream().findFirst();
  }

  /// Returns all keys with this prefix, reading them in pages. A store with a history reads all
  /// pages at one revision.
  public static List<KvItem> list(KvStore store, byte[] prefix)
      throws KvStoreFailed, InterruptedException {
    return list(store, prefix, SessionLoop.NEVER);
  }

  /// Returns all keys with this prefix, or fails if the store does not respond in time.
  ///
  /// @param deadline the caller's deadline, or `SessionLoop.NEVER` for none
  static List<KvItem> list(KvStore store, byte[] prefix, long deadline)
      throws KvStoreFailed, InterruptedException {
    List<KvItem> items = new ArrayList<>();
    KeyRange remaining = KeyRange.ofPrefix(prefix);
    long revision = 0;
    while (true) {
      KvQuery page = new KvQuery.Scan(remaining, PAGE_SIZE, false, revision);
      var found =
          await(awaitDone(store.ask(page, ReadLevel.LINEARIZABLE), deadline), KvAnswer.Found.class);
      items.addAll(found.items());
      if (!found.more()) {
        return items;
      }
      if (revision == 0 && store.guarantees().reads() == Guarantees.Reads.LINEARIZABLE) {
        revision = found.revision();
      }
      remaining = remaining.after(found.items().getLast().key());
    }
  }
}
