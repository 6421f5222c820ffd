package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.Lease;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.jspecify.annotations.Nullable;

/// Implements leases as persistent znodes, which any client can renew or revoke. A ZooKeeper
/// session cannot serve as a lease: the servers cap its timeout, and it belongs to one client.
///
/// ```text
/// offset  0     8
///         +-----+-------+
///         | ttl | flags |      nanoseconds, big endian; flag 1: created for a single key
///         +-----+-------+
/// ```
///
/// A *checkpoint* appends a znode version (4 bytes) and the lease's age in nanoseconds (8 bytes).
/// The age counts only while the znode has that version, so any renewal cancels it.
///
/// A renewal rewrites the znode, and [Expiry] ends a lease that has not changed for its TTL.
/// [LeasedKeys] records which keys belong to a lease, with one *member* znode for each key.
///
/// Invariant: the keys of an ended lease are always deleted eventually. A lease with few keys is
/// deleted together with them, in one `multi` transaction. A lease with many keys is first replaced
/// by a tombstone znode, and its keys are then deleted in batches. If the client dies meanwhile,
/// the tombstone expires, and another client deletes the remaining keys.
final class Leases {
  /// Maximum number of leases. It is limited because every client keeps a timer for each lease, and
  /// lists them all when it connects.
  private static final int LEASES_MAX = Call.CHILDREN_MAX / 2;

  /// The TTL of a tombstone, which is renewed with each batch of deleted keys.
  private static final long TOMBSTONE_NANOS = 5_000_000_000L;

  private static final byte FOR_ONE_KEY = 1;
  private static final int VERSION_OFFSET = Long.BYTES + 1;
  private static final int AGE_OFFSET = VERSION_OFFSET + Integer.BYTES;
  private static final int CHECKPOINTED_BYTES = AGE_OFFSET + Long.BYTES;
  private static final int BATCH = 256;

  private final Space space;
  private final LeasedKeys keys;

  Leases(Space space, LeasedKeys keys) {
    this.space = space;
    this.keys = keys;
  }

  LeasedKeys keys() {
    return keys;
  }

  private static byte[] encode(long ttlNanos, boolean forOneKey) {
    return ByteBuffer.allocate(Long.BYTES + 1)
        .putLong(ttlNanos)
        .put(forOneKey ? FOR_ONE_KEY : 0)
        .array();
  }

  /// The TTL of a lease or tombstone.
  static long ttlNanos(Znode lease) {
    return Space.number(lease.data());
  }

  /// Returns for how long the lease had not been renewed when its znode was written.
  static long ageNanos(Znode lease) {
    ByteBuffer data = ByteBuffer.wrap(lease.data());
    boolean current =
        data.limit() >= CHECKPOINTED_BYTES
            && data.getInt(VERSION_OFFSET) == lease.stat().getVersion();
    return current ? data.getLong(AGE_OFFSET) : 0;
  }

  /// Stores a lease's age, if its znode is still at `version`.
  void checkpoint(String path, int version, long ageNanos, Call call)
      throws KvStoreFailed, InterruptedException {
    Znode lease = call.node(path);
    if (lease != null && lease.stat().getVersion() == version) {
      ByteBuffer data = ByteBuffer.wrap(Arrays.copyOf(lease.data(), CHECKPOINTED_BYTES));
      data.putInt(VERSION_OFFSET, version + 1).putLong(AGE_OFFSET, ageNanos);
      boolean _ = call.tryCommit(List.of(Op.setData(path, data.array(), version)));
    }
  }

  /// Creates a lease. To obtain a unique id, this method first makes a write and uses its zxid.
  KvAnswer.Granted grant(long ttlNanos, boolean forOneKey, Call call)
      throws KvStoreFailed, InterruptedException {
    while (true) {
      Call.Snapshot now = call.latest(List.of(space.leases()));
      Znode directory = now.nodes().getFirst();
      if (directory != null && directory.stat().getNumChildren() >= LEASES_MAX) {
        throw new KvStoreFailed(
            ErrorCode.LIMIT_EXCEEDED,
            "the limit of %d leases on ZooKeeper is reached; attach several keys to one lease"
                .formatted(LEASES_MAX));
      }
      long id = now.revision();
      List<Op> steps =
          List.of(
              create(space.leaseNode(id), encode(ttlNanos, forOneKey), call),
              create(space.members(id), Call.NO_BYTES, call));
      if (call.tryCommit(steps)) {
        return new KvAnswer.Granted(call.seen(), id, ttlNanos);
      }
    }
  }

  private static Op create(String path, byte[] data, Call call) {
    return Op.create(path, data, call.acl(), CreateMode.PERSISTENT);
  }

  KvAnswer keepAlive(long lease, Call call) throws KvStoreFailed, InterruptedException {
    Znode node = find(space.leaseNode(lease), call);
    return node != null && call.rewrite(space.leaseNode(lease), node.data())
        ? new KvAnswer.Granted(call.seen(), lease, ttlNanos(node))
        : missing(lease, call);
  }

  /// Reads a znode, or returns null if it does not exist. A miss is confirmed with a linearizable
  /// read, because a lagging server may not yet know of a lease that another client has created.
  private static @Nullable Znode find(String path, Call call)
      throws KvStoreFailed, InterruptedException {
    Znode node = call.node(path);
    return node != null ? node : call.latest(List.of(path)).nodes().getFirst();
  }

  static KvAnswer missing(long lease, Call call) {
    return new KvAnswer.Failed(call.seen(), KvFailure.NO_SUCH_LEASE, lease);
  }

  /// Ends a lease and deletes up to `keysMax` of its keys. If the answer reports fewer than
  /// `keysMax` deleted keys, none are left.
  KvAnswer revoke(long lease, int keysMax, Call call) throws KvStoreFailed, InterruptedException {
    KvAnswer ended = end(lease, -1, keysMax, call);
    if (ended != null) {
      return ended;
    }
    return find(space.tombstone(lease), call) == null
        ? missing(lease, call)
        : deleteKeys(lease, keysMax, call);
  }

  /// Handles the expiry of the lease or tombstone at `path`. A lease is deleted only if its znode
  /// is still at `version`, that is, if it has not been renewed. If a tombstone expires, the
  /// remaining keys of its lease are deleted.
  void expire(String path, int version, Call call) throws KvStoreFailed, InterruptedException {
    long lease = Space.leaseOf(path);
    var _ =
        path.equals(space.tombstone(lease))
            ? deleteKeys(lease, Integer.MAX_VALUE, call)
            : end(lease, version, Integer.MAX_VALUE, call);
  }

  /// Deletes a lease and up to `keysMax` of its keys.
  ///
  /// @param version the expected version of the lease's znode, or -1 for any
  /// @return the answer, or null if the lease does not exist or has a different version
  private @Nullable KvAnswer end(long lease, int version, int keysMax, Call call)
      throws KvStoreFailed, InterruptedException {
    Op deleteLease = Op.delete(space.leaseNode(lease), version);
    List<String> members = keys.members(lease, call);
    if (members.size() <= LeasedKeys.BATCH_SIZE && members.size() < keysMax) {
      LeasedKeys.Removal removal = keys.removal(lease, members, /* withKeys= */ true, call);
      if (call.tryCommit(removal.and(Op.delete(space.members(lease), -1), deleteLease))) {
        return new KvAnswer.Revoked(call.seen(), removal.keys());
      }
    }
    Op tombstone = create(space.tombstone(lease), encode(TOMBSTONE_NANOS, false), call);
    if (!call.tryCommit(List.of(deleteLease, tombstone))) {
      return null;
    }
    try {
      return deleteKeys(lease, keysMax, call);
    } catch (KvStoreFailed e) {
      throw Call.partlyExecuted(e);
    }
  }

  /// Deletes the keys of a lease that has a tombstone, and then the tombstone.
  private KvAnswer deleteKeys(long lease, int keysMax, Call call)
      throws KvStoreFailed, InterruptedException {
    String tombstone = space.tombstone(lease);
    Op renewTombstone = Op.setData(tombstone, encode(TOMBSTONE_NANOS, false), -1);
    List<Op> finalOps = List.of(Op.delete(space.members(lease), -1), Op.delete(tombstone, -1));
    int deleted = 0;
    int batchSize = LeasedKeys.BATCH_SIZE;
    try {
      while (call.node(tombstone) != null) {
        List<String> rest = keys.members(lease, call);
        while (!rest.isEmpty() && deleted < keysMax) {
          int size = Math.min(rest.size(), Math.min(batchSize, keysMax - deleted));
          LeasedKeys.Removal part =
              keys.removal(lease, rest.subList(0, size), /* withKeys= */ true, call);
          if (call.tryCommit(part.and(renewTombstone))) {
            deleted += part.keys();
            rest = rest.subList(size, rest.size());
            batchSize = Math.min(2 * batchSize, LeasedKeys.BATCH_SIZE);
          } else if (call.node(tombstone) == null) {
            break;
          } else {
            batchSize = Math.max(1, size / 2); // A smaller batch conflicts less often.
          }
        }
        if (deleted == keysMax || call.tryCommit(finalOps)) {
          break;
        }
      }
    } catch (KvStoreFailed e) {
      throw deleted == 0 ? e : Call.partlyExecuted(e);
    }
    return new KvAnswer.Revoked(call.seen(), deleted);
  }

  /// Deletes a lease that was created for a single key, if that key no longer uses it. Every put
  /// with a TTL creates such a lease, so without this cleanup, repeated puts with a long TTL would
  /// reach the limit on leases.
  void endIfUnused(long lease, Call call) throws InterruptedException {
    try {
      Znode node = call.node(space.leaseNode(lease));
      if (node != null
          && node.data().length > Long.BYTES
          && node.data()[Long.BYTES] == FOR_ONE_KEY) {
        List<String> members = keys.members(lease, call);
        if (members.size() <= 1) {
          Op deleteMembers = Op.delete(space.members(lease), -1); // Fails if a key is left.
          Op deleteLease = Op.delete(space.leaseNode(lease), -1);
          // This deletes only stale member znodes, whose keys no longer belong to the lease.
          boolean _ =
              call.tryCommit(
                  keys.removal(lease, members, /* withKeys= */ false, call)
                      .and(deleteMembers, deleteLease));
        }
      }
    } catch (KvStoreFailed _) {
      // The lease will expire normally.
    }
  }

  KvAnswer list(long after, int limit, Call call) throws KvStoreFailed, InterruptedException {
    long now = call.barrier();
    List<String> paths =
        call.children(space.leases()).stream()
            .map(Space::leaseOf)
            .filter(id -> id > after)
            .sorted()
            .map(space::leaseNode)
            .toList();
    List<Lease> found = new ArrayList<>();
    for (int at = 0; at < paths.size() && found.size() < limit; at += BATCH) {
      List<@Nullable Znode> nodes =
          call.nodes(paths.subList(at, Math.min(paths.size(), at + BATCH)));
      for (int i = 0; i < nodes.size() && found.size() < limit; i++) {
        Znode node = nodes.get(i);
        if (node != null) {
          long id = Space.leaseOf(paths.get(at + i));
          found.add(
              new Lease(id, ttlNanos(node), node.stat().getCzxid(), keys.list(id, call).size()));
        }
      }
    }
    return new KvAnswer.Leases(now, found);
  }
}
