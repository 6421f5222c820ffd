package dev.dcore.node.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.KeyValues;
import dev.dcore.node.base.Texts;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.slf4j.LoggerFactory;

/// A copy of all keys with a given prefix, and their values. The keys are read in pages, normally
/// all at the same revision. The listing starts over if that revision is compacted before the last
/// page. After several such failures, each page is read at the latest revision instead.
///
/// @param revisions maps the exclusive lower bound of each page to the revision at which the page
///   was read. The first page's bound is the empty key. If all pages were read at one revision,
///   there is a single entry
public record Listing(SortedMap<String, String> keys, NavigableMap<byte[], Long> revisions) {
  private static final int PAGE_KEYS = 1_000;

  /// The maximum number of attempts to read all pages at one revision. Under a sustained write
  /// load, more attempts would not help.
  private static final int ATTEMPTS = 3;

  public static Listing read(KeyValues store, byte[] prefix)
      throws ExecutionException, InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        return read(store, prefix, true);
      } catch (ExecutionException e) {
        if (ErrorCode.of(e) != ErrorCode.COMPACTED) {
          throw e;
        }
      }
    }
    LoggerFactory.getLogger(Listing.class)
        .warn("the store changes too fast to list these keys at one revision: use a longer prefix");
    return read(store, prefix, false);
  }

  private static Listing read(KeyValues store, byte[] prefix, boolean atOneRevision)
      throws ExecutionException, InterruptedException {
    Listing listing = new Listing(new TreeMap<>(), new TreeMap<>(Arrays::compareUnsigned));
    KvAnswer.Found page = store.list(prefix, null, PAGE_KEYS, ReadLevel.LINEARIZABLE).get();
    long revision = page.revision();
    listing.revisions.put(new byte[0], revision);
    while (true) {
      page.items().forEach(item -> listing.keys.put(Texts.of(item.key()), Texts.of(item.value())));
      if (!page.more()) {
        return listing;
      }
      byte[] after = page.items().getLast().key();
      if (atOneRevision) {
        page = store.listAt(prefix, after, PAGE_KEYS, revision).get();
      } else {
        page = store.list(prefix, after, PAGE_KEYS, ReadLevel.LINEARIZABLE).get();
        listing.revisions.put(after, page.revision());
      }
    }
  }

  /// Returns whether this listing already reflects a change, because the key's page was read at or
  /// after the change's revision.
  boolean contains(KvItem change) {
    return change.revision()
        <= Objects.requireNonNull(revisions.lowerEntry(change.key())).getValue();
  }

  boolean containsAllUpTo(long revision) {
    return revisions.values().stream().allMatch(page -> revision <= page);
  }
}
