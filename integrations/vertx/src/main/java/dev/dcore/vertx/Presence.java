package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.TxnCommand;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Publishes one Vert.x instance in the store. A "member key", attached to a lease, shows that the
/// instance is alive. Numbered "records" hold its `NodeInfo` and its event bus consumers (see
/// [Keys]). All these keys are written again whenever the instance gets a new lease. Thread-safe.
///
/// Every transaction rewrites the member key, and succeeds only if that key still has the expected
/// revision. This gives three guarantees:
///
/// - A delayed, outdated request has no effect.
/// - No record is written after its lease has ended.
/// - A reader that has caught up to the member key's revision has seen all of the member's records.
final class Presence {
  static final int RECORD_BYTES_MAX = StoreLimits.DEFAULT.valueBytesMax();

  /// Maximum number of records per transaction. Together with the member key, this stays within the
  /// limits of the built-in store, etcd and ZooKeeper.
  private static final int BATCH_RECORDS_MAX = 100;

  private final KeyValues store;
  private final Keys keys;
  private final byte[] memberKey;
  private final byte[] memberValue;
  private final MemberLease leases;

  // The current value of each record, by record number. This field and those below are guarded by
  // this.
  private final Map<Long, byte[]> records = new TreeMap<>();

  /// The changes that are not yet in the store, oldest first. Each change gets a sequence number,
  /// called its *ticket*. The map's keys are record numbers, and its values are tickets.
  private final SequencedMap<Long, Long> unwritten = new LinkedHashMap<>();

  private final Deque<Waiter> waiters = new ArrayDeque<>();

  /// The last ticket issued.
  private long tickets;

  private long lease;
  private boolean leaseValid;

  /// The highest record number that was sent to the store under the current lease.
  private long highestSent;

  /// Whether the member key was written under this lease.
  private boolean memberKeyWritten;

  /// The last known revision of the member key, or 0 if it does not exist.
  private long revision;

  /// A caller that waits until all changes up to `ticket` are stored.
  private record Waiter(long ticket, boolean isRemoval, CompletableFuture<Void> written) {}

  private record Batch(
      long lease, KvCompare unchanged, List<KvOp> steps, Map<Long, Long> tickets) {}

  Presence(KeyValues store, Keys keys, String node, byte[] memberValue, MemberLease leases) {
    this.store = store;
    this.keys = keys;
    this.memberKey = keys.member(node);
    this.memberValue = memberValue;
    this.leases = leases;
  }

  /// Adds or replaces a record.
  ///
  /// @param number the record's number. It must be [Keys#INFO], or higher than all earlier numbers
  /// @return a future that completes once the record is stored. It fails if the store is
  ///   unreachable, but the record is still written later
  synchronized CompletableFuture<Void> put(long number, byte[] value) {
    records.put(number, value);
    change(number);
    return whenWritten(/* isRemoval= */ false);
  }

  /// Removes a record.
  ///
  /// @return a future that succeeds once the removal is stored, or at once if this instance is not
  ///   a member now
  synchronized CompletableFuture<Void> remove(long number) {
    records.remove(number);
    if (number > highestSent) {
      unwritten.remove(number);
    } else {
      change(number);
    }
    return whenWritten(/* isRemoval= */ true);
  }

  private void change(long number) {
    unwritten.putLast(number, ++tickets);
    notifyAll();
  }

  private CompletableFuture<Void> whenWritten(boolean isRemoval) {
    Waiter waiter = new Waiter(tickets, isRemoval, new CompletableFuture<>());
    waiters.add(waiter);
    if (leaseValid) {
      completeWritten();
    } else {
      abandonWaiters();
    }
    return waiter.written();
  }

  /// Called when the state of the lease changes. A new lease causes all records to be written
  /// again.
  ///
  /// @param current the id of the lease, or 0 if there is no lease that is known to be valid
  synchronized void onLease(long current) {
    leaseValid = current != 0;
    if (!leaseValid) {
      abandonWaiters();
    } else if (current != lease) {
      lease = current;
      memberKeyWritten = false;
      highestSent = Keys.INFO;
      unwritten.clear();
      records.keySet().forEach(this::change);
    }
    notifyAll();
  }

  /// Waits for changes, and writes one batch of them.
  void write() throws DcoreException, InterruptedException {
    Batch batch = awaitBatch();
    KvAnswer.Decided decided;
    try {
      decided = commit(store, batch.unchanged(), batch.steps());
    } catch (DcoreException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        onFailure(e);
        throw e;
      }
      leases.discard(batch.lease());
      return;
    }
    if (decided.succeeded()) {
      onWritten(batch, decided.revision());
    } else if (!adoptRevision(batch, Dcore.await(store.get(memberKey)))) {
      leases.discard(batch.lease());
    }
  }

  /// Commits a transaction. If the store is full, retries with the store's reserved space, so that
  /// the event bus keeps working. The first attempt does not use that space, because a restricted
  /// access token has no permission for it.
  static KvAnswer.Decided commit(KeyValues store, KvCompare condition, List<KvOp> steps)
      throws DcoreException, InterruptedException {
    List<KvCompare> compares = List.of(condition);
    try {
      return Dcore.await(store.transact(new KvMutation.Txn(compares, steps, List.of())));
    } catch (DcoreException full) {
      if (full.code() != ErrorCode.STORE_FULL) {
        throw full;
      }
      try {
        return Dcore.await(store.transact(TxnCommand.Urgent.of(compares, steps)));
      } catch (DcoreException e) {
        throw e.code() == ErrorCode.PERMISSION_DENIED ? full : e;
      }
    }
  }

  private synchronized Batch awaitBatch() throws InterruptedException {
    while (!leaseValid || (memberKeyWritten && unwritten.isEmpty())) {
      wait();
    }
    List<KvOp> steps = new ArrayList<>(List.of(new KvOp.Put(memberKey, memberValue, lease)));
    Map<Long, Long> batchTickets = new TreeMap<>();
    long bytes = 0;
    for (Map.Entry<Long, Long> change : unwritten.entrySet()) {
      byte[] value = records.get(change.getKey());
      bytes += value == null ? 0 : value.length;
      if (batchTickets.size() == BATCH_RECORDS_MAX || bytes > RECORD_BYTES_MAX) {
        break;
      }
      byte[] key = keys.record(lease, change.getKey());
      steps.add(value == null ? KvOp.Delete.of(key) : new KvOp.Put(key, value));
      batchTickets.put(change.getKey(), change.getValue());
      highestSent = Math.max(highestSent, change.getKey());
    }
    KvCompare unchanged =
        revision == 0 ? KvCompare.absent(memberKey) : KvCompare.revisionIs(memberKey, revision);
    return new Batch(lease, unchanged, steps, batchTickets);
  }

  private synchronized void onWritten(Batch batch, long written) {
    revision = written;
    if (batch.lease() == lease) {
      memberKeyWritten = true;
      batch.tickets().forEach(unwritten::remove);
      completeWritten();
    }
  }

  /// Updates the expected revision of the member key after a transaction's comparison has failed.
  /// The comparison fails if the reply to an earlier, successful write was lost, or if a lease has
  /// ended.
  ///
  /// @return false if the member key was deleted. The other instances then consider this instance
  ///   gone, so it needs a new lease
  private synchronized boolean adoptRevision(Batch batch, Optional<KvItem> found) {
    revision = found.map(KvItem::revision).orElse(0L);
    return !memberKeyWritten || (found.isPresent() && found.get().lease() == batch.lease());
  }

  private void completeWritten() {
    long oldest = unwritten.isEmpty() ? Long.MAX_VALUE : unwritten.firstEntry().getValue();
    while (!waiters.isEmpty() && waiters.getFirst().ticket() < oldest) {
      waiters.removeFirst().written().complete(null);
    }
  }

  private synchronized void onFailure(DcoreException failure) {
    while (!waiters.isEmpty()) {
      waiters.removeFirst().written().completeExceptionally(postponedError(failure.sentence()));
    }
  }

  private void abandonWaiters() {
    while (!waiters.isEmpty()) {
      Waiter waiter = waiters.removeFirst();
      if (waiter.isRemoval()) {
        waiter.written().complete(null);
      } else {
        waiter
            .written()
            .completeExceptionally(postponedError("this instance is not a member of its cluster"));
      }
    }
  }

  private static DcoreException postponedError(String reason) {
    return new DcoreException(
        ErrorCode.INDETERMINATE, "this change will reach other instances later: " + reason);
  }
}
