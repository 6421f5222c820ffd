package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Translates the commands of the [GossipStore] into changes of the CRDT map that holds its keys.
/// Used only on the store's worker thread.
///
/// @param member this member's name
/// @param mirror the local copy of the map, whose entries are called *rows*
/// @param view the keys that readers on this member can see
/// @param leases the leases that this member has granted
record Commands(String member, Mirror mirror, KeyView view, OwnLeases leases) {
  /// The changes that implement one command.
  ///
  /// @param answer builds the response, once the changes are visible in the [KeyView]
  /// @param ttlNanos the time after which every replica deletes the written values, or 0 for never
  record Plan(List<Change> changes, Supplier<? extends KvAnswer> answer, long ttlNanos) {
    Plan(List<Change> changes, Supplier<? extends KvAnswer> answer) {
      this(changes, answer, 0);
    }
  }

  /// Returns the keys that a command accesses. Lease commands have none.
  static List<KeyRange> ranges(KvMutation command) {
    return switch (command) {
      case KvOp.Put put -> List.of(range(put));
      case KvOp.Delete delete -> List.of(delete.range());
      case KvMutation.PutForTime put -> List.of(KvOp.only(put.key()));
      case KvMutation.DeletePart part -> List.of(part.range());
      case KvMutation.Txn txn ->
          Stream.concat(
                  txn.compares().stream().map(each -> KvOp.only(each.key())),
                  Stream.concat(txn.then().stream(), txn.otherwise().stream()).map(Commands::range))
              .toList();
      case KvMutation.GrantLease _,
          KvMutation.RevokeLease _,
          KvMutation.ExpireLease _,
          KvMutation.EndLeasePart _,
          KvMutation.Compact _ ->
          List.of();
    };
  }

  private static KeyRange range(KvOp step) {
    return switch (step) {
      case KvOp.Put put -> KvOp.only(put.key());
      case KvOp.Delete delete -> delete.range();
      case KvOp.Get get -> KvOp.only(get.key());
      case KvOp.Scan scan -> scan.range();
    };
  }

  Plan plan(KvMutation command) throws KvStoreFailed {
    return switch (command) {
      case KvOp.Put put -> put(put.key(), put.value(), put.lease(), false);
      case KvMutation.PutForTime put -> {
        requireFits(put.value());
        yield put(put.key(), put.value(), leases.grant(0, put.ttlNanos(), true), true);
      }
      case KvOp.Delete delete -> delete(delete.range(), Integer.MAX_VALUE);
      case KvMutation.DeletePart part -> delete(part.range(), part.keysMax());
      case KvMutation.Txn txn -> transaction(txn);
      case KvMutation.GrantLease(long requestedId, long ttlNanos) -> {
        long lease = leases.grant(requestedId, ttlNanos, false);
        yield new Plan(List.of(), () -> new KvAnswer.Granted(view.revision(), lease, ttlNanos));
      }
      case KvMutation.RevokeLease(long lease) -> {
        long _ = requireLease(lease);
        List<byte[]> keys = leases.end(lease);
        yield new Plan(
            mirror.discards(keys), () -> new KvAnswer.Revoked(view.revision(), keys.size()));
      }
      case KvMutation.Compact _ ->
          new Plan(List.of(), () -> new KvAnswer.Compacted(view.revision()));
      case KvMutation.ExpireLease _, KvMutation.EndLeasePart _ ->
          throw new KvStoreFailed(ErrorCode.INVALID_ARGUMENT, "only the store can expire a lease");
    };
  }

  /// Plans the renewal of a lease, which may require two kinds of change:
  ///
  /// - A key that was put with a time to live is rewritten. Every replica expires such a key on its
  ///   own, and only a write restarts that timer.
  /// - If the lease expired while this member was down, a [marker row][DormantMarks] hides its
  ///   keys. That row is deleted, and so is the row with the [LeaseAge].
  Plan renew(long lease) {
    List<Change> changes = new ArrayList<>();
    long ttlNanos = leases.renew(lease);
    for (byte[] key : leases.keys(lease)) {
      Row row = mirror.row(key);
      if (ttlNanos != 0 && row != null && row.expires()) {
        changes.add(mirror.rewrite(key));
      }
    }
    long expiryNanos = changes.isEmpty() ? 0 : ttlNanos;
    for (byte[] mark : List.of(DormantMarks.key(member, lease), LeaseAge.key(member, lease))) {
      if (ttlNanos != 0 && mirror.row(mark) != null) {
        changes.addAll(mirror.discards(List.of(mark)));
      }
    }
    return new Plan(
        changes,
        () -> {
          mirror.onRenewed(lease);
          return renewal(lease, ttlNanos);
        },
        expiryNanos);
  }

  /// Returns the changes that add a [marker row][DormantMarks] for each dormant lease that lacks
  /// one. A lease is dormant if it ran out while this member was down.
  List<Change> missingDormantMarks() throws KvStoreFailed {
    List<Change> changes = new ArrayList<>();
    for (long lease : leases.dormant()) {
      byte[] mark = DormantMarks.key(member, lease);
      if (leases.ttlNanos(lease) != 0 && mirror.row(mark) == null) {
        changes.addAll(put(mark, new byte[0], lease, false).changes);
      }
    }
    return changes;
  }

  List<Change> ageUpdates() throws KvStoreFailed {
    List<Change> changes = new ArrayList<>();
    for (var age : leases.unsavedAges().entrySet()) {
      long lease = age.getKey();
      changes.addAll(put(LeaseAge.key(member, lease), age.getValue(), lease, false).changes);
    }
    return changes;
  }

  /// Builds the response to a lease renewal.
  ///
  /// @param ttlNanos 0 if there is no such lease
  KvAnswer renewal(long lease, long ttlNanos) {
    return ttlNanos == 0
        ? new KvAnswer.Failed(view.revision(), KvFailure.NO_SUCH_LEASE, lease)
        : new KvAnswer.Granted(view.revision(), lease, ttlNanos);
  }

  /// Returns the changes that delete the service health records which a rejected plan failed to
  /// update, so that nobody sees their stale values. Deletions succeed even if the replica is full.
  List<Change> staleHealthDeletions(Plan refused) {
    return mirror.discards(
        refused.changes.stream()
            .filter(change -> !change.removes())
            .map(Change::key)
            .filter(key -> CatalogueKeys.isHealth(key) && mirror.row(key) != null)
            .toList());
  }

  private Plan put(byte[] key, byte[] value, long lease, boolean expires) throws KvStoreFailed {
    requireFits(value);
    Row row =
        lease == 0
            ? Row.permanent(value)
            : new Row(value, member, lease, requireLease(lease), mirror.run(), expires);
    return new Plan(
        List.of(new Change.Put(key, Row.CODEC.encode(row))),
        () -> {
          KvItem item = view.get(key);
          return item == null
              ? new KvAnswer.Stored(view.revision(), 1)
              : new KvAnswer.Stored(item.revision(), item.version());
        },
        expires ? row.ttlNanos() : 0);
  }

  private static void requireFits(byte[] value) throws KvStoreFailed {
    if (value.length > GossipStore.VALUE_BYTES_MAX) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "the value has %d bytes; under gossip the limit is %d"
              .formatted(value.length, GossipStore.VALUE_BYTES_MAX));
    }
  }

  /// Returns the lease's time to live, or throws if the lease does not exist.
  private long requireLease(long lease) throws KvStoreFailed {
    long ttlNanos = leases.ttlNanos(lease);
    if (ttlNanos == 0) {
      throw new KvStoreFailed(
          ErrorCode.NOT_FOUND,
          "%s has no lease %d; under gossip, only the agent that granted a lease knows it"
              .formatted(member, lease));
    }
    return ttlNanos;
  }

  /// Plans the deletion of a range. A leased key is hidden while the member that granted the lease
  /// is down. Such keys are deleted too, because they would otherwise reappear when that member
  /// returns.
  private Plan delete(KeyRange range, int keysMax) {
    List<byte[]> keys = new ArrayList<>();
    int visibleKeys = 0;
    for (Iterator<byte[]> each = mirror.keys(range).iterator();
        each.hasNext() && visibleKeys < keysMax; ) {
      keys.add(each.next());
      visibleKeys += view.get(keys.getLast()) == null ? 0 : 1;
    }
    int deleted = visibleKeys;
    return new Plan(
        keys.stream().<Change>map(Change.Delete::new).toList(),
        () -> new KvAnswer.Deleted(view.revision(), deleted));
  }

  /// Plans a transaction, which only the service catalogue may use. It is not atomic: it compares
  /// against this member's view, and other members receive its steps one by one. The catalogue's
  /// background task repairs any resulting inconsistency.
  private Plan transaction(KvMutation.Txn txn) throws KvStoreFailed {
    if (!GossipStore.allWithin(ranges(txn), CatalogueKeys.ALL)) {
      throw GossipStore.needsConsensus();
    }
    boolean succeeded = txn.compares().stream().allMatch(each -> each.holds(view.get(each.key())));
    List<Plan> steps = new ArrayList<>();
    for (KvOp step : succeeded ? txn.then() : txn.otherwise()) {
      if (!(step instanceof KvMutation write)) {
        throw GossipStore.needsConsensus();
      }
      steps.add(plan(write));
    }
    return new Plan(
        steps.stream().flatMap(step -> step.changes.stream()).toList(),
        () ->
            new KvAnswer.Decided(
                view.revision(),
                succeeded,
                steps.stream().map(step -> (KvAnswer.OfOp) step.answer.get()).toList()));
  }
}
