package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// Records which keys belong to which lease. A key's znode holds only its value, so that a put
/// without a lease is a single request. A put with a lease therefore writes two index znodes in the
/// same `multi` transaction as the key:
///
/// - The *binding* maps the key to its lease.
/// - The *member* lists the key in the lease's member directory.
///
/// Invariant: a binding is valid only while it has the same `mzxid` as the key, which means that
/// one transaction wrote both.
///
/// Any write of the key alone thus detaches the key from its lease, and its index znodes become
/// *stale*. Stale znodes are deleted when the lease ends. They are also *pruned* periodically as
/// keys are added to the lease.
final class LeasedKeys {
  /// Maximum number of keys per lease, as in the other stores.
  static final int KEYS_MAX = 10_000;

  /// How many members are read and removed in one batch. Small, because their keys are read too,
  /// and may have large values.
  static final int BATCH_SIZE = 64;

  private final Space space;
  private final Supplier<Call> calls;
  private final Set<Long> leasesBeingPruned = ConcurrentHashMap.newKeySet();

  LeasedKeys(Space space, Supplier<Call> calls) {
    this.space = space;
    this.calls = calls;
  }

  /// Returns the lease of a key, or 0 if it has none. The key and its binding must have been read
  /// atomically.
  static long lease(Stat key, @Nullable Znode binding) {
    return binding != null && binding.stat().getMzxid() == key.getMzxid()
        ? Space.number(binding.data())
        : 0;
  }

  /// The paths of the znodes that a put with a lease must read first.
  List<String> toRead(byte[] key, long lease) {
    String path = space.node(key);
    return List.of(
        space.leaseNode(lease),
        space.members(lease),
        space.member(lease, path),
        space.binding(path));
  }

  /// Returns the operations that attach a key to a lease. The caller adds them to the `multi` that
  /// writes the key.
  ///
  /// Another client may be about to delete the key's index znodes, and relies on version checks to
  /// detect concurrent writes. Such a check can miss a znode that was deleted and recreated,
  /// because its version restarts at 0. Creating an index znode therefore also increments the
  /// version of the key's *guard*, a permanent znode that the deleting client checks too (see
  /// [Transaction]).
  List<Op> bind(byte[] key, long lease, Map<String, @Nullable Znode> nodesByPath, Call call) {
    String path = space.node(key);
    String binding = space.binding(path);
    String member = space.member(lease, path);
    List<Op> steps = new ArrayList<>();
    steps.add(
        write(binding, ByteBuffer.allocate(Long.BYTES).putLong(lease).array(), nodesByPath, call));
    steps.add(write(member, key, nodesByPath, call));
    if (nodesByPath.get(binding) == null || nodesByPath.get(member) == null) {
      steps.add(Op.setData(space.guard(key), Call.NO_BYTES, -1));
    }
    return steps;
  }

  private static Op write(
      String path, byte[] data, Map<String, @Nullable Znode> nodesByPath, Call call) {
    return nodesByPath.get(path) == null
        ? Op.create(path, data, call.acl(), CreateMode.PERSISTENT)
        : Op.setData(path, data, -1);
  }

  /// Returns whether a lease has room for `additional` members, and starts pruning in the
  /// background if it is due. The interval between prunings grows with the number of members, so
  /// the amortized cost per put is constant.
  ///
  /// @param members the stat of the lease's member directory
  boolean admit(long lease, Stat members, int additional) {
    int size = members.getNumChildren();
    if (additional > 0 && size + additional > KEYS_MAX) {
      return false;
    }
    // Count the members ever created. cversion is creations + deletions and size is creations -
    // deletions, so their sum is twice the number of creations.
    long created = (Integer.toUnsignedLong(members.getCversion()) + size) / 2;
    int period = Integer.highestOneBit(Math.max(BATCH_SIZE, size));
    if (created / period != (created + additional) / period) {
      pruneLater(lease);
    }
    return true;
  }

  /// Prunes a full lease, and returns whether it then has room for more keys.
  boolean makeRoom(long lease, int additional, Call call)
      throws KvStoreFailed, InterruptedException {
    try {
      return prune(lease, () -> call) + additional <= KEYS_MAX;
    } catch (KvStoreFailed e) {
      pruneLater(lease);
      // The pruning continues in the background, since a retry would time out at the same point.
      throw e;
    }
  }

  private void pruneLater(long lease) {
    if (leasesBeingPruned.add(lease)) {
      Thread.startVirtualThread(() -> pruneQuietly(lease));
    }
  }

  private void pruneQuietly(long lease) {
    try {
      int _ = prune(lease, calls);
    } catch (KvStoreFailed | IllegalStateException _) {
      // The next pruning, or the end of the lease, removes the rest.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      leasesBeingPruned.remove(lease);
    }
  }

  /// Deletes the stale members of a lease.
  ///
  /// @param batches supplies the [Call] for each batch, which determines the batch's deadline
  /// @return the number of keys that belong to the lease
  private int prune(long lease, Supplier<Call> batches) throws KvStoreFailed, InterruptedException {
    int keys = 0;
    for (List<String> batch : Call.batches(members(lease, batches.get()), BATCH_SIZE)) {
      Call call = batches.get();
      List<String> stale = stale(lease, batch, call);
      remove(lease, stale, call);
      keys += batch.size() - stale.size();
    }
    return keys;
  }

  /// Returns the members that are gone, or whose keys no longer belong to the lease. This check
  /// needs half as many reads as [#removal].
  private List<String> stale(long lease, List<String> members, Call call)
      throws KvStoreFailed, InterruptedException {
    Set<String> stale = new LinkedHashSet<>(members);
    attached(lease, members, call)
        .forEach(key -> stale.remove(space.member(lease, space.node(key))));
    return List.copyOf(stale);
  }

  /// Reads the key of each given member, and returns the keys that still belong to the lease.
  private List<byte[]> attached(long lease, List<String> members, Call call)
      throws KvStoreFailed, InterruptedException {
    List<byte[]> keys =
        call.nodes(members).stream().filter(Objects::nonNull).map(member -> member.data()).toList();
    List<@Nullable Znode> nodes = call.nodes(keys.stream().map(space::node).toList());
    List<byte[]> attached = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Znode node = nodes.get(i);
      if (node != null && node.lease() == lease) {
        attached.add(keys.get(i));
      }
    }
    return attached;
  }

  /// Checks the given members again, and deletes the ones that are still stale.
  private void remove(long lease, List<String> members, Call call)
      throws KvStoreFailed, InterruptedException {
    List<Op> steps = removal(lease, members, false, call).steps();
    if (!steps.isEmpty() && !call.tryCommit(steps) && members.size() > 1) {
      // Retry in two halves, because a smaller batch is less likely to conflict with other writes.
      remove(lease, members.subList(0, members.size() / 2), call);
      remove(lease, members.subList(members.size() / 2, members.size()), call);
    }
  }

  /// The keys that belong to a lease, excluding stale members.
  List<byte[]> list(long lease, Call call) throws KvStoreFailed, InterruptedException {
    List<byte[]> keys = new ArrayList<>();
    for (List<String> batch : Call.batches(members(lease, call), BATCH_SIZE)) {
      keys.addAll(attached(lease, batch, call));
    }
    return keys;
  }

  /// The members of a lease, stale ones included.
  List<String> members(long lease, Call call) throws KvStoreFailed, InterruptedException {
    return call.children(space.members(lease));
  }

  /// The operations that delete a batch of members. They fail if any znode involved has changed
  /// since it was read.
  ///
  /// @param keys the number of keys that the operations delete
  record Removal(List<Op> steps, int keys) {
    List<Op> and(Op... additional) {
      List<Op> all = new ArrayList<>(steps);
      all.addAll(List.of(additional));
      return all;
    }
  }

  /// Builds the operations that delete these members.
  ///
  /// @param withKeys true to delete all members along with the lease's keys; false to delete only
  ///   the stale members
  Removal removal(long lease, List<String> members, boolean withKeys, Call call)
      throws KvStoreFailed, InterruptedException {
    List<byte[]> keys = new ArrayList<>();
    Set<String> paths = new LinkedHashSet<>();
    for (Znode member : call.nodes(members)) {
      if (member != null) {
        keys.add(member.data());
        String path = space.node(member.data());
        paths.addAll(
            List.of(
                space.guard(member.data()), space.member(lease, path), space.binding(path), path));
      }
    }
    Map<String, @Nullable Znode> nodesByPath = call.nodes(paths);
    List<Op> steps = new ArrayList<>();
    int deleted = 0;
    for (byte[] key : keys) {
      String path = space.node(key);
      Znode node = nodesByPath.get(path);
      Znode guard = nodesByPath.get(space.guard(key));
      Znode member = nodesByPath.get(space.member(lease, path));
      Znode binding = nodesByPath.get(space.binding(path));
      boolean belongs = node != null && node.lease() == lease;
      if (member == null || (belongs && !withKeys)) {
        continue;
      }
      steps.add(Op.check(space.guard(key), guard == null ? 0 : guard.stat().getVersion()));
      steps.add(Op.delete(space.member(lease, path), member.stat().getVersion()));
      if (binding != null && Space.number(binding.data()) == lease) {
        steps.add(Op.delete(space.binding(path), binding.stat().getVersion()));
      }
      if (node != null && belongs) {
        steps.add(Op.delete(path, node.stat().getVersion()));
        deleted++;
      }
    }
    return new Removal(steps, deleted);
  }
}
