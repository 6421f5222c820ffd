package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.internal.base.Texts;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/// A copy of all keys with a given prefix, and their values, at one revision. The keys are read in
/// pages. The listing starts over if its revision is compacted before the last page.
public record Listing(SortedMap<String, String> keys, long revision) {
  private static final int PAGE_KEYS = 1_000;

  /// The maximum number of attempts to read all pages at one revision. Under a sustained write
  /// load, more attempts would not help.
  private static final int ATTEMPTS = 3;

  /// @throws ExecutionException with [ErrorCode#COMPACTED] if no attempt was fast enough
  public static Listing read(KeyValues store, byte[] prefix)
      throws ExecutionException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return readOnce(store, prefix);
      } catch (ExecutionException e) {
        if (ErrorCode.of(e) != ErrorCode.COMPACTED) {
          throw e;
        } else if (attempt == ATTEMPTS) {
          throw new ExecutionException(
              new GroupFailed(
                  ErrorCode.COMPACTED,
                  "the store changes too fast to list these keys at one revision: use a longer"
                      + " prefix, or try again later"));
        }
      }
    }
  }

  private static Listing readOnce(KeyValues store, byte[] prefix)
      throws ExecutionException, InterruptedException {
    SortedMap<String, String> keys = new TreeMap<>();
    Visitor<RuntimeException> put =
        item -> {
          keys.put(Texts.of(item.key()), Texts.of(item.value()));
          return true;
        };
    return new Listing(keys, visitWhile(store, prefix, ReadLevel.LINEARIZABLE, put));
  }

  interface Visitor<X extends Exception> {
    /// Returns whether to continue.
    boolean visit(KvItem item) throws InterruptedException, X;
  }

  /// Passes each key with the prefix to the visitor, all of one revision, which it returns.
  static <X extends Exception> long visitWhile(
      KeyValues store, byte[] prefix, ReadLevel level, Visitor<X> visitor)
      throws ExecutionException, InterruptedException, X {
    KvAnswer.Found page = store.list(prefix, null, PAGE_KEYS, level).get();
    long revision = page.revision();
    while (true) {
      for (KvItem item : page.items()) {
        if (!visitor.visit(item)) {
          return revision;
        }
      }
      if (!page.more()) {
        return revision;
      }
      page = store.listAt(prefix, page.items().getLast().key(), PAGE_KEYS, revision).get();
    }
  }
}
