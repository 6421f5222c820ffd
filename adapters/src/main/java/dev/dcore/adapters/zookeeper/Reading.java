package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads single keys and key ranges from ZooKeeper on behalf of one store operation.
///
/// The store uses ZooKeeper's transaction ids (zxids) as its revisions. A *directory* is the znode
/// for a key prefix that ends with a slash ([Space]). In a query, `at` is the revision to read at,
/// or 0 for the latest.
///
/// ZooKeeper keeps no old values, so a read at an earlier revision succeeds only if nothing has
/// changed since. Otherwise it fails with [ErrorCode#COMPACTED]. To detect changes, we check each
/// key's `mzxid` (its last modification) and each directory's `pzxid` (the last creation or
/// deletion of a child). The same check tells whether a scan saw an atomic snapshot.
record Reading(Call call, Space space) {
  /// Maximum number of keys that one scan returns, as in the other stores.
  static final int KEYS_MAX = 1_000;

  static final int ANSWER_BYTES_MAX = 1 << 20;

  /// Maximum number of attempts to scan a range atomically. If the range keeps changing, the scan
  /// fails. Only the product's own keys are returned anyway: locks and services need current keys,
  /// but no snapshot.
  private static final int ATTEMPTS = 4;

  /// Maximum number of keys read per request. Batches are smaller if the values are large.
  private static final int BATCH_MAX = 256;

  private static final int BATCH_FIRST = 16;
  private static final int ITEM_OVERHEAD_BYTES = 32;

  KvAnswer.Found get(KvQuery.Get get, boolean linearizable)
      throws KvStoreFailed, InterruptedException {
    String path = space.node(get.key());
    if (linearizable && get.at() == 0) {
      Call.Snapshot snapshot = call.latest(List.of(path));
      return toAnswer(snapshot.revision(), get.key(), snapshot.nodes().getFirst());
    }
    long currentRevision = get.at() != 0 ? call.barrier() : call.seen();
    List<@Nullable Znode> nodes = call.nodes(get.at() == 0 ? List.of(path) : withAncestors(path));
    Znode node = nodes.getFirst();
    if (get.at() != 0) {
      requireUnchanged(lastChange(nodes), get.at(), currentRevision);
    }
    return toAnswer(currentRevision, get.key(), node);
  }

  /// Builds the answer to a get at revision `currentRevision`. A null `node` means that the key
  /// does not exist.
  KvAnswer.Found toAnswer(long currentRevision, byte[] key, @Nullable Znode node) {
    return node == null
        ? new KvAnswer.Found(currentRevision, List.of(), false)
        : new KvAnswer.Found(
            Math.max(currentRevision, node.stat().getMzxid()),
            List.of(space.item(key, node)),
            false);
  }

  private static void requireUnchanged(long lastChangeRevision, long since, long currentRevision)
      throws KvStoreFailed {
    if (since > currentRevision) {
      throw new KvStoreFailed(
          ErrorCode.FAILED_PRECONDITION,
          "revision " + since + " does not exist yet; the current revision is " + currentRevision);
    }
    if (lastChangeRevision > since) {
      throw new KvStoreFailed(
          ErrorCode.COMPACTED,
          "ZooKeeper keeps no earlier values, and there were changes since revision " + since);
    }
  }

  private List<String> withAncestors(String key) {
    List<String> paths = new ArrayList<>(space.ancestors(key));
    paths.addFirst(key);
    return paths;
  }

  /// Returns the revision of a key's last change. If the key does not exist, returns an upper bound
  /// on that revision.
  ///
  /// @param nodes the key's znode, followed by its ancestors, deepest first. A missing znode is
  ///   null
  private static long lastChange(List<@Nullable Znode> nodes) {
    Znode key = nodes.getFirst();
    return key == null
        ? deletionRevisionBound(nodes.subList(1, nodes.size()))
        : key.stat().getMzxid();
  }

  /// Returns an upper bound on the revision at which a missing znode was deleted. The bound is the
  /// `pzxid` of the nearest existing ancestor, or `Long.MAX_VALUE` if no ancestor exists.
  ///
  /// @param ancestorNodes the znode's ancestors, deepest first. They must have been read in the
  ///   same atomic request as the znode
  static long deletionRevisionBound(List<@Nullable Znode> ancestorNodes) {
    for (Znode directory : ancestorNodes) {
      if (directory != null) {
        return directory.stat().getPzxid();
      }
    }
    return Long.MAX_VALUE;
  }

  KvAnswer.Found scan(KvQuery.Scan scan, boolean linearizable)
      throws KvStoreFailed, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      long currentRevision = linearizable || scan.at() != 0 ? call.barrier() : call.seen();
      Walk walk = new Walk(scan);
      walk.run();
      if (scan.at() != 0) {
        requireUnchanged(walk.lastChangeRevision, scan.at(), currentRevision);
      }
      boolean torn = linearizable && walk.lastChangeRevision > currentRevision;
      if (!torn || (attempt == ATTEMPTS && needsNoSnapshot(scan.range()))) {
        return new KvAnswer.Found(currentRevision, walk.items, walk.more);
      } else if (attempt == ATTEMPTS) {
        throw new KvStoreFailed(
            ErrorCode.COMPACTED,
            "ZooKeeper keeps no earlier values, and the keys change too fast to be read at one"
                + " revision");
      }
    }
  }

  /// The product's own features tolerate a listing that is no snapshot.
  private static boolean needsNoSnapshot(KeyRange range) {
    KeyRange own = KeyRange.ofPrefix("dcore/".getBytes(StandardCharsets.UTF_8));
    return KvOp.isOnly(range)
        || (own.contains(range.from())
            && range.to() != null
            && Arrays.compareUnsigned(range.to(), own.to()) <= 0);
  }

  /// Returns true if no key in the range has changed after revision `since`. Returns false if a key
  /// has changed, or if the range is too large to check.
  boolean isUnchanged(KeyRange range, long since) throws KvStoreFailed, InterruptedException {
    Walk walk = new Walk(new KvQuery.Scan(range, KEYS_MAX, false, 0));
    walk.run();
    return !walk.more && walk.lastChangeRevision <= since;
  }

  /// Returns the znode paths of the first `limit` keys in a range.
  List<String> nodes(KeyRange range, int limit) throws KvStoreFailed, InterruptedException {
    List<String> nodes = new ArrayList<>();
    byte[] prefix = Space.commonPrefix(range);
    add(space.directory(prefix), prefix, range, limit, nodes);
    return nodes;
  }

  private void add(String directory, byte[] prefix, KeyRange range, int limit, List<String> nodes)
      throws KvStoreFailed, InterruptedException {
    Call.Listing listing = call.list(directory);
    if (listing == null) {
      return;
    }
    for (Child child : children(directory, prefix, listing.names(), range)) {
      if (nodes.size() == limit) {
        return;
      }
      if (child.isKey()) {
        nodes.add(child.path);
      } else {
        add(child.path, child.fullKey, range, limit, nodes);
      }
    }
  }

  /// A child of a directory.
  ///
  /// @param fullKey the key, or for a subdirectory the prefix of its keys
  record Child(String path, byte[] fullKey) {
    private static final Comparator<Child> BY_KEYS =
        (one, other) -> Arrays.compareUnsigned(one.fullKey, other.fullKey);

    boolean isKey() {
      return Space.isKey(path);
    }
  }

  /// The children that may contain keys of the range, in key order. A subdirectory's keys are
  /// contiguous, so a depth-first walk visits all keys in order.
  static List<Child> children(String directory, byte[] prefix, List<String> names, KeyRange range) {
    List<Child> children = new ArrayList<>();
    for (String name : names) {
      Child child = new Child(directory + "/" + name, Space.childKey(prefix, name));
      if (child.isKey() ? range.contains(child.fullKey) : overlaps(range, child.fullKey)) {
        children.add(child);
      }
    }
    children.sort(Child.BY_KEYS);
    return children;
  }

  private static boolean overlaps(KeyRange range, byte[] prefix) {
    byte[] to = range.to();
    byte[] end = KeyRange.ofPrefix(prefix).to();
    return (to == null || Arrays.compareUnsigned(prefix, to) < 0)
        && (end == null || Arrays.compareUnsigned(range.from(), end) < 0);
  }

  /// A depth-first traversal that collects the keys of a range. It stops when the answer reaches
  /// its limit of keys or bytes.
  private final class Walk {
    private final KeyRange range;
    private final boolean descending;
    private final int limit;
    final List<KvItem> items = new ArrayList<>();
    boolean more;

    /// The revision of the most recent change to any key or directory visited so far.
    long lastChangeRevision;

    private long bytes;
    private int largestItemBytes;

    Walk(KvQuery.Scan scan) {
      range = scan.range();
      descending = scan.descending();
      limit = Math.min(scan.limit(), KEYS_MAX);
    }

    void run() throws KvStoreFailed, InterruptedException {
      // A range that covers a single key needs no directory listing.
      if (KvOp.isOnly(range)) {
        byte[] key = range.from();
        if (key.length > 0) {
          List<@Nullable Znode> nodes = call.nodes(withAncestors(space.node(key)));
          Znode node = nodes.getFirst();
          lastChangeRevision = lastChange(nodes);
          if (node != null) {
            items.add(space.item(key, node));
          }
        }
      } else {
        byte[] prefix = Space.commonPrefix(range);
        walk(space.directory(prefix), prefix);
      }
    }

    private void walk(String directory, byte[] prefix) throws KvStoreFailed, InterruptedException {
      Call.Listing listing = call.list(directory);
      if (listing == null) {
        lastChangeRevision =
            Math.max(
                lastChangeRevision, deletionRevisionBound(call.nodes(space.ancestors(directory))));
        return;
      }
      lastChangeRevision = Math.max(lastChangeRevision, listing.stat().getPzxid());
      List<Child> children = children(directory, prefix, listing.names(), range);
      if (descending) {
        Collections.reverse(children);
      }
      int at = 0;
      while (at < children.size()) {
        Child first = children.get(at);
        if (!first.isKey()) {
          walk(first.path, first.fullKey);
          at++;
        } else {
          int end = at;
          while (end < children.size() && children.get(end).isKey() && end - at < batchSize()) {
            end++;
          }
          read(children.subList(at, end));
          at = end;
        }
        if (more) {
          return;
        }
      }
    }

    /// Returns the number of keys to read next: the keys still needed, plus one to detect whether
    /// there are more. The batch is smaller if the values seen so far are too large to fit the
    /// answer.
    private int batchSize() {
      int keysThatFit =
          largestItemBytes == 0 ? BATCH_FIRST : Math.max(1, ANSWER_BYTES_MAX / largestItemBytes);
      return Math.min(limit - items.size() + 1, Math.min(keysThatFit, BATCH_MAX));
    }

    private void read(List<Child> keys) throws KvStoreFailed, InterruptedException {
      List<@Nullable Znode> nodes = call.nodes(keys.stream().map(Child::path).toList());
      for (int i = 0; i < nodes.size(); i++) {
        if (!add(keys.get(i).fullKey, nodes.get(i))) {
          return;
        }
      }
    }

    /// Adds a key to the answer. Returns false if the answer is full.
    private boolean add(byte[] key, @Nullable Znode node) {
      if (node == null) {
        lastChangeRevision = Long.MAX_VALUE; // It was deleted since its directory was listed.
        return true;
      }
      int size = key.length + node.data().length + ITEM_OVERHEAD_BYTES;
      if (items.size() == limit || (!items.isEmpty() && bytes + size > ANSWER_BYTES_MAX)) {
        more = true;
        return false;
      }
      bytes += size;
      largestItemBytes = Math.max(largestItemBytes, size);
      lastChangeRevision = Math.max(lastChangeRevision, node.stat().getMzxid());
      return items.add(space.item(key, node));
    }
  }
}
