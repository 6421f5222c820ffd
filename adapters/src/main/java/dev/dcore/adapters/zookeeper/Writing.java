package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.List;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// Executes one write command on ZooKeeper. A put or deletion of a single existing key takes one
/// request; most other writes go through a [Transaction] or [Leases]. If a command fails after part
/// of it was executed, its outcome is reported as unknown.
record Writing(Call call, Space space, Leases leases) {

  KvAnswer execute(KvMutation command) throws KvStoreFailed, InterruptedException {
    return switch (command) {
      case KvOp.Put put -> put(put);
      case KvOp.Delete delete -> delete(delete);
      case KvMutation.Txn txn -> new Transaction(txn, call, space, leases).execute();
      case KvMutation.PutForTime put -> put(put);
      case KvMutation.GrantLease(long lease, long ttl) -> {
        if (lease != 0) {
          throw new KvStoreFailed(
              ErrorCode.UNSUPPORTED,
              "with ZooKeeper a lease's id cannot be chosen; pass 0 to have one assigned");
        }
        yield leases.grant(ttl, /* forOneKey= */ false, call);
      }
      case KvMutation.RevokeLease(long lease) -> leases.revoke(lease, Integer.MAX_VALUE, call);
      case KvMutation.EndLeasePart(long lease, long _, int keys) ->
          leases.revoke(lease, keys, call);
      case KvMutation.DeletePart part -> delete(part);
      case KvMutation.ExpireLease _ ->
          throw new KvStoreFailed(
              ErrorCode.UNSUPPORTED,
              "with ZooKeeper a lease cannot be expired by command; revoke it");
      case KvMutation.Compact _ ->
          throw new KvStoreFailed(ErrorCode.UNSUPPORTED, "ZooKeeper keeps no history to compact");
    };
  }

  private KvAnswer put(KvOp.Put put) throws KvStoreFailed, InterruptedException {
    // Lease 0 means no lease. Only such a put can take the fast path.
    return afterSet(put, put.lease() == 0 ? call.set(space.node(put.key()), put.value()) : null);
  }

  /// Completes a put after the fast path, a single `setData` request. Falls back to a transaction
  /// if that request was not enough.
  ///
  /// @param written the stat that `setData` returned, or null if the znode does not exist or no
  ///   `setData` was sent
  KvAnswer afterSet(KvOp.Put put, @Nullable Stat written)
      throws KvStoreFailed, InterruptedException {
    return written == null
        ? inTransaction(put)
        : new KvAnswer.Stored(written.getMzxid(), Space.version(written.getVersion()));
  }

  /// Puts a key with a TTL, by attaching it to a new lease.
  private KvAnswer put(KvMutation.PutForTime put) throws KvStoreFailed, InterruptedException {
    Znode oldZnode = call.node(space.node(put.key()));
    KvAnswer answer;
    do {
      // A short lease may expire before the put arrives. The loop then grants another.
      long lease = leases.grant(put.ttlNanos(), /* forOneKey= */ true, call).lease();
      answer = inTransaction(new KvOp.Put(put.key(), put.value(), lease));
    } while (answer instanceof KvAnswer.Failed failed
        && failed.failure() == KvFailure.NO_SUCH_LEASE);
    if (oldZnode != null && oldZnode.lease() != 0) {
      leases.endIfUnused(oldZnode.lease(), call);
    }
    return answer;
  }

  private KvAnswer delete(KvOp.Delete delete) throws KvStoreFailed, InterruptedException {
    byte[] first = delete.range().from();
    if (first.length == 0 || !KvOp.isOnly(delete.range())) {
      return inTransaction(delete);
    }
    // Version -1 matches any version. The `tick` is an extra write whose result carries the new
    // revision. On a conflict, the commit has no effect and returns null.
    Op step = Op.delete(space.node(first), -1);
    List<OpResult> results = call.commit(List.of(step, space.tick()));
    return results == null
        ? inTransaction(delete)
        : new KvAnswer.Deleted(call.revision(results), 1);
  }

  /// Deletes the first `keysMax` keys of a range. The deletion is not atomic.
  private KvAnswer delete(KvMutation.DeletePart part) throws KvStoreFailed, InterruptedException {
    long startRevision = call.barrier();
    int deleted = 0;
    while (true) {
      int wanted = part.keysMax() - deleted;
      try {
        List<String> keys = new Reading(call, space).nodes(part.range(), wanted);
        deleted += call.delete(keys);
        // If other clients deleted some of these keys first, continue with the next ones.
        if (keys.size() < wanted || deleted == part.keysMax()) {
          return new KvAnswer.Deleted(Math.max(startRevision, call.seen()), deleted);
        }
      } catch (KvStoreFailed e) {
        throw deleted == 0 ? e : Call.partlyExecuted(e);
      }
    }
  }

  private KvAnswer inTransaction(KvOp step) throws KvStoreFailed, InterruptedException {
    KvAnswer answer = execute(new KvMutation.Txn(List.of(), List.of(step), List.of()));
    return answer instanceof KvAnswer.Decided decided ? decided.answers().getFirst() : answer;
  }
}
