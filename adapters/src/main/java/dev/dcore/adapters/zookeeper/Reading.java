package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads of one call. The servers keep no old values; but what was not changed since a revision is
/// as it was then, and the nodes tell when they and their children were changed.
final class Reading {
  /// Keys of one scan, as in other stores.
  static final int KEYS_MAX = 1_000;

  static final int ANSWER_BYTES_MAX = 1 << 20;

  /// Attempts to read a range as it was at one moment. One that changes faster is read key by key.
  private static final int ATTEMPTS = 4;

  /// Keys that are read together, as long as they are small.
  private static final int TOGETHER_MAX = 256;

  private static final int TOGETHER_FIRST = 16;

  private final Call call;
  private final Space space;

  Reading(Call call, Space space) {
    this.call = call;
    this.space = space;
  }

  KvAnswer.Found get(KvQuery.Get get, boolean latest) throws KvStoreFailed, InterruptedException {
    String path = space.node(get.key());
    if (latest && get.at() == 0) {
      Call.Snapshot snapshot = call.latest(List.of(path));
      return found(snapshot.revision(), get.key(), snapshot.nodes().getFirst());
    }
    long now = get.at() != 0 ? call.now() : call.seen();
    List<@Nullable Node> nodes = call.nodes(get.at() == 0 ? List.of(path) : withAbove(path));
    Node found = nodes.getFirst();
    if (get.at() != 0) {
      requireUnchanged(changed(nodes), get.at(), now);
    }
    return found(now, get.key(), found);
  }

  KvAnswer.Found found(long now, byte[] key, @Nullable Node node) {
    return node == null
        ? new KvAnswer.Found(now, List.of(), false)
        : new KvAnswer.Found(
            Math.max(now, node.stat().getMzxid()), List.of(space.item(key, node)), false);
  }

  private static void requireUnchanged(long changed, long since, long now) throws KvStoreFailed {
    if (since > now) {
      throw new KvStoreFailed(
          ErrorCode.FAILED_PRECONDITION,
          "revision " + since + " does not exist yet; this is " + now);
    }
    if (changed > since) {
      throw new KvStoreFailed(
          ErrorCode.COMPACTED,
          "ZooKeeper keeps no earlier values, and there were changes since revision " + since);
    }
  }

  private List<String> withAbove(String key) {
    List<String> paths = new ArrayList<>(space.above(key));
    paths.addFirst(key);
    return paths;
  }

  /// The revision at which a key was changed last, or after which it cannot have been.
  ///
  /// @param nodes the key's, then its directories, the deepest first
  private static long changed(List<@Nullable Node> nodes) {
    Node key = nodes.getFirst();
    return key == null ? removed(nodes.subList(1, nodes.size())) : key.stat().getMzxid();
  }

  /// The revision after which a node that is not there cannot have been there.
  ///
  /// @param above its directories as they were at the same moment, the deepest first
  static long removed(List<@Nullable Node> above) {
    for (Node directory : above) {
      if (directory != null) {
        return directory.stat().getPzxid();
      }
    }
    return Long.MAX_VALUE;
  }

  KvAnswer.Found scan(KvQuery.Scan scan, boolean latest)
      throws KvStoreFailed, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      long now = latest || scan.at() != 0 ? call.now() : call.seen();
      Walk walk = new Walk(scan);
      walk.all();
      if (scan.at() != 0) {
        requireUnchanged(walk.changed, scan.at(), now);
      }
      if (!latest || walk.changed <= now || attempt == ATTEMPTS) {
        return new KvAnswer.Found(now, walk.items, walk.more);
      }
    }
  }

  /// Whether the keys of a range are what they were. False as well when they are too many to see.
  boolean isUnchanged(KeyRange range, long since) throws KvStoreFailed, InterruptedException {
    Walk walk = new Walk(new KvQuery.Scan(range, KEYS_MAX, false, 0));
    walk.all();
    return !walk.more && walk.changed <= since;
  }

  /// Nodes of the first keys of a range.
  List<String> nodes(KeyRange range, int limit) throws KvStoreFailed, InterruptedException {
    List<String> nodes = new ArrayList<>();
    byte[] prefix = Space.common(range);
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
        add(child.path, child.whole, range, limit, nodes);
      }
    }
  }

  /// Child of a directory.
  ///
  /// @param whole the key, or the prefix of the keys below it
  record Child(String path, byte[] whole) {
    private static final Comparator<Child> BY_KEYS =
        (one, other) -> Arrays.compareUnsigned(one.whole, other.whole);

    boolean isKey() {
      return Space.isKey(path);
    }
  }

  /// Children that have keys of a range, in the order of keys. No key is between two keys of a
  /// directory without being in it.
  static List<Child> children(String directory, byte[] prefix, List<String> names, KeyRange range) {
    List<Child> children = new ArrayList<>();
    for (String name : names) {
      Child child = new Child(directory + "/" + name, Space.below(prefix, name));
      if (child.isKey() ? range.contains(child.whole) : overlaps(range, child.whole)) {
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

  /// A walk through the directories of a range, until the answer is full.
  private final class Walk {
    private final KeyRange range;
    private final boolean descending;
    private final int limit;
    final List<KvItem> items = new ArrayList<>();
    boolean more;

    /// The last change of anything that was read.
    long changed;

    private long bytes;
    private int largest;

    Walk(KvQuery.Scan scan) {
      range = scan.range();
      descending = scan.descending();
      limit = Math.min(scan.limit(), KEYS_MAX);
    }

    void all() throws KvStoreFailed, InterruptedException {
      if (KvOp.isOnly(range)) {
        byte[] key = range.from();
        if (key.length > 0) {
          List<@Nullable Node> nodes = call.nodes(withAbove(space.node(key)));
          Node found = nodes.getFirst();
          changed = changed(nodes);
          if (found != null) {
            items.add(space.item(key, found));
          }
        }
      } else {
        byte[] prefix = Space.common(range);
        walk(space.directory(prefix), prefix);
      }
    }

    private void walk(String directory, byte[] prefix) throws KvStoreFailed, InterruptedException {
      Call.Listing listing = call.list(directory);
      if (listing == null) {
        changed = Math.max(changed, removed(call.nodes(space.above(directory))));
        return;
      }
      changed = Math.max(changed, listing.stat().getPzxid());
      List<Child> children = children(directory, prefix, listing.names(), range);
      if (descending) {
        Collections.reverse(children);
      }
      int at = 0;
      while (at < children.size()) {
        Child first = children.get(at);
        if (!first.isKey()) {
          walk(first.path, first.whole);
          at++;
        } else {
          int end = at;
          while (end < children.size() && children.get(end).isKey() && end - at < together()) {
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

    /// As many as the answer needs, one more to see that there are more, and not more than about
    /// what it has room for.
    private int together() {
      int small = largest == 0 ? TOGETHER_FIRST : Math.max(1, ANSWER_BYTES_MAX / largest);
      return Math.min(limit - items.size() + 1, Math.min(small, TOGETHER_MAX));
    }

    private void read(List<Child> keys) throws KvStoreFailed, InterruptedException {
      List<@Nullable Node> nodes = call.nodes(keys.stream().map(Child::path).toList());
      for (int i = 0; i < nodes.size(); i++) {
        if (!add(keys.get(i).whole, nodes.get(i))) {
          return;
        }
      }
    }

    /// @return whether there was room for it
    private boolean add(byte[] key, @Nullable Node node) {
      if (node == null) {
        changed = Long.MAX_VALUE; // It was deleted since its directory was listed.
        return true;
      }
      int size = key.length + node.data().length + 32;
      if (items.size() == limit || (!items.isEmpty() && bytes + size > ANSWER_BYTES_MAX)) {
        more = true;
        return false;
      }
      bytes += size;
      largest = Math.max(largest, size);
      changed = Math.max(changed, node.stat().getMzxid());
      return items.add(space.item(key, node));
    }
  }
}
