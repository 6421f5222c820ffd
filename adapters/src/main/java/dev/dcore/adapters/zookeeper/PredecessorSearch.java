package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds a lock contender's predecessor, as in ZooKeeper's lock recipe. Each contender has a key in
/// the lock's range. Its predecessor is the newest key that is older than the contender's key.
///
/// The recipe reads the order from the names of sequential znodes. Our clients choose their own key
/// names, so the order must come from each znode's creation zxid (`czxid`), which `getChildren`
/// does not return. To avoid reading every contender for every query, this class caches the
/// `czxid`s per directory and reads only new children.
///
/// Invariant: a cached `czxid` is reused only if the directory's `cversion` shows that no child was
/// deleted and recreated. The predecessor is read again before it is returned. Thread-safe.
final class PredecessorSearch {
  /// Maximum number of cached directories. After an eviction, all children are read again.
  private static final int DIRECTORIES_MAX = 64;

  /// Znodes read per request.
  private static final int BATCH = 256;

  /// A placeholder `czxid` for a child that is a directory, or was deleted before it could be read.
  private static final long NO_CZXID = Long.MAX_VALUE;

  private final Space space;

  private final Map<String, CachedDirectory> directories =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, CachedDirectory> eldest) {
          return size() > DIRECTORIES_MAX;
        }
      };

  /// A directory as it was last listed.
  ///
  /// @param czxid the directory's own creation zxid
  /// @param cversion how many times a child had been created or deleted
  /// @param czxids the creation zxid of each child by path, or [#NO_CZXID]
  private record CachedDirectory(long czxid, int cversion, Map<String, Long> czxids) {}

  private record Candidate(String path, byte[] key, long czxid) {}

  PredecessorSearch(Space space) {
    this.space = space;
  }

  /// @param linearizable whether the answer must reflect every acknowledged write
  KvAnswer find(KvQuery.Predecessor query, Call call, boolean linearizable)
      throws KvStoreFailed, InterruptedException {
    while (true) {
      long currentRevision = linearizable ? call.barrier() : call.seen();
      List<Candidate> candidates = new ArrayList<>();
      byte[] prefix = Space.commonPrefix(query.range());
      collect(space.directory(prefix), prefix, query.range(), call, candidates);
      if (candidates.size() > KvQuery.Predecessor.KEYS_MAX) {
        return new KvAnswer.Failed(
            currentRevision, KvFailure.TOO_MANY_WAIT, KvQuery.Predecessor.KEYS_MAX);
      }
      Candidate predecessor = null;
      for (Candidate each : candidates) {
        if (each.czxid < query.revision()
            && (predecessor == null || each.czxid > predecessor.czxid)) {
          predecessor = each;
        }
      }
      if (predecessor == null) {
        return new KvAnswer.Found(currentRevision, List.of(), false);
      }
      Znode node = call.node(predecessor.path);
      if (node != null && node.stat().getCzxid() == predecessor.czxid) {
        return new KvAnswer.Found(
            currentRevision, List.of(space.item(predecessor.key, node)), false);
      }
      // The predecessor was deleted or recreated meanwhile: search again.
    }
  }

  /// Adds the keys of the range in this directory and its subdirectories to `found`.
  private void collect(
      String directory, byte[] prefix, KeyRange range, Call call, List<Candidate> found)
      throws KvStoreFailed, InterruptedException {
    Call.Listing listing = call.list(directory);
    if (listing == null || found.size() > KvQuery.Predecessor.KEYS_MAX) {
      return;
    }
    List<Reading.Child> children =
        Reading.children(directory, prefix, listing.names(), KeyRange.ofPrefix(prefix));
    Map<String, Long> czxids = czxidsOf(directory, listing, children, call);
    for (Reading.Child child : children) {
      long revision = czxids.getOrDefault(child.path(), NO_CZXID);
      if (!child.isKey()) {
        collect(child.path(), child.fullKey(), range, call, found);
      } else if (revision != NO_CZXID && range.contains(child.fullKey())) {
        found.add(new Candidate(child.path(), child.fullKey(), revision));
      }
    }
  }

  /// Returns the `czxid` of each child, reading those that are not cached, and updates the cache.
  private Map<String, Long> czxidsOf(
      String directory, Call.Listing listing, List<Reading.Child> children, Call call)
      throws KvStoreFailed, InterruptedException {
    CachedDirectory cached;
    synchronized (directories) {
      cached = directories.get(directory);
    }
    Map<String, Long> czxids = new HashMap<>();
    List<String> unread = new ArrayList<>();
    for (Reading.Child child : children) {
      Long cachedCzxid = cached == null ? null : cached.czxids.get(child.path());
      if (cachedCzxid == null) {
        unread.add(child.path());
      } else {
        czxids.put(child.path(), cachedCzxid);
      }
    }
    if (cached != null && !isCacheValid(cached, listing, czxids.size(), unread.size())) {
      // A cached child may have been deleted and recreated, so read them all again.
      unread.addAll(czxids.keySet());
    }
    for (String path : unread) {
      czxids.put(path, NO_CZXID);
    }
    unread.removeIf(path -> !Space.isKey(path));
    for (List<String> paths : Call.batches(unread, BATCH)) {
      List<@Nullable Znode> nodes = call.nodes(paths);
      for (int i = 0; i < paths.size(); i++) {
        Znode node = nodes.get(i);
        if (node != null) {
          czxids.put(paths.get(i), node.stat().getCzxid());
        }
      }
    }
    synchronized (directories) {
      directories.put(
          directory,
          new CachedDirectory(listing.stat().getCzxid(), listing.stat().getCversion(), czxids));
    }
    return czxids;
  }

  /// Returns whether the cached `czxid`s still hold. `cversion` counts every creation and deletion
  /// of a child. If it has grown by more than the number of new and missing children, a cached
  /// child may have been recreated.
  private static boolean isCacheValid(
      CachedDirectory cached, Call.Listing listing, int stillPresent, int unread) {
    int removed = cached.czxids.size() - stillPresent;
    return cached.czxid == listing.stat().getCzxid()
        && listing.stat().getCversion() - cached.cversion == removed + unread;
  }
}
