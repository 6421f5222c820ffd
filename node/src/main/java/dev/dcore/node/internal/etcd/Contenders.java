package dev.dcore.node.internal.etcd;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.SortOrder;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.internal.etcd.EtcdElections.Elected;
import dev.dcore.node.internal.etcd.EtcdElections.LeaderKey;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The waiting queue behind the locks and elections of [EtcdElections]. It uses the same keys as
/// the recipes in etcd's client libraries, so both can contend for the same lock. Thread-safe.
///
/// Each contender puts the key `name/lease`. The oldest key wins, and every other contender watches
/// only its predecessor's key.
final class Contenders {
  /// The TTL of the lease that is granted to a contender that has none, as in etcd.
  private static final long TTL_SECONDS = 60;

  private final EtcdCalls calls;
  private final KvStore watches;
  private final Set<Contender> waiting = new OrderedSet<>();

  /// The exception used to end a wait if the client can resume it with another call. Unlike other
  /// failures, it leaves the contender's key in the queue.
  private final EtcdFailed resumableFailure = new EtcdFailed(EtcdError.TIMEOUT);

  private volatile boolean rejectsWaits;

  Contenders(EtcdCalls calls, KvStore watches) {
    this.calls = calls;
    this.watches = watches;
  }

  /// Joins the queue and waits to be first. If the lease already has a key in the queue, this call
  /// takes over that key and its position. If `lease` is 0, a new lease is granted.
  ///
  /// If the future is cancelled or fails, the contender tries to delete its key. That deletion may
  /// fail too. So once the key is written, failures are reported as a timeout, which tells the
  /// client that the call may have had an effect.
  ///
  /// @param value the key's value, or null to keep the value of an existing key
  /// @param keyDeletedError the error to report if the key is deleted during the wait
  CompletableFuture<Elected> contend(
      byte[] name, long lease, byte @Nullable [] value, EtcdError keyDeletedError) {
    Contender contender = new Contender(name, lease != 0, value, keyDeletedError);
    if (lease == 0) {
      contender.then(calls.grant(0, TTL_SECONDS), granted -> contender.join(granted.id()));
    } else {
      contender.join(lease);
    }
    return contender.outcome;
  }

  /// Returns a request that reads the first key of a queue.
  static Range first(byte[] name) {
    return byCreation(name, SortOrder.ASCEND, 0);
  }

  /// Returns a transaction that runs a step only if the key still has this create revision.
  static Txn ifCreatedAt(byte[] key, long createRevision, Op step) {
    return new Txn(List.of(createdAt(key, createRevision)), List.of(step), List.of());
  }

  static KeyRange queue(byte[] name) {
    return KeyRange.ofPrefix(Bytes.joined(name, new byte[] {'/'}));
  }

  /// Starts a watch of the changes after a revision. The caller must end it.
  CompletableFuture<KvStore.Batches<KvUpdate>> watch(KeyRange range, long after) {
    return watches.watch(new KvWatch(range, after + 1), WatchOptions.NONE);
  }

  /// Converts a failure to the error that etcd would return. Some errors get the gRPC status
  /// `UNKNOWN`, because etcd serves locks and elections through an internal client that loses their
  /// status code.
  static EtcdFailed failure(Throwable failure) {
    EtcdFailed failed = EtcdCalls.failure(failure);
    return failed.error() == EtcdError.LEASE_NOT_FOUND || failed.error() == EtcdError.EMPTY_KEY
        ? new EtcdFailed(failed.error(), EtcdError.Code.UNKNOWN, failed.text())
        : failed;
  }

  /// Returns a future like `call` whose failures are converted to etcd's errors.
  static <T> CompletableFuture<T> withEtcdErrors(CompletableFuture<T> call) {
    return call.exceptionallyCompose(failure -> CompletableFuture.failedFuture(failure(failure)));
  }

  /// Fails all calls that are waiting in a queue, and any later call that would have to wait. See
  /// [EtcdService#endWaits].
  void endWaits() {
    rejectsWaits = true;
    waiting.forEach(Contender::endWait);
  }

  /// Fails all waiting calls with a timeout. That is the only error that tells a client that its
  /// call may have had an effect. It is needed here because the contenders' keys stay in the queue,
  /// and a put may still be in flight.
  void close() {
    waiting.forEach(each -> each.outcome.completeExceptionally(new EtcdFailed(EtcdError.TIMEOUT)));
    watches.close();
  }

  private static Compare createdAt(byte[] key, long revision) {
    return Compare.equal(key, Compare.Target.CREATE, revision);
  }

  /// Returns a request for the oldest or newest key of a queue. Only keys created up to revision
  /// `createdMax` are considered, unless that is 0.
  private static Range byCreation(byte[] name, SortOrder order, long createdMax) {
    KeyRange queue = queue(name);
    return new Range(
        queue.from(),
        Objects.requireNonNull(queue.to()),
        1,
        0,
        order,
        EtcdRequest.SortTarget.CREATE,
        false,
        false,
        false,
        new EtcdRequest.Filter(0, 0, 0, createdMax));
  }

  private static List<KeyValue> rangeResult(EtcdResponse.Txn response, int step) {
    return ((EtcdResponse.Range) response.responses().get(step)).kvs();
  }

  /// One lock or campaign call. It is a chain of asynchronous steps, with one in flight at a time.
  private final class Contender {
    private final CompletableFuture<Elected> outcome = new CompletableFuture<>();
    private final byte[] name;

    /// Whether the client knows the lease, and so can take the key over with another call.
    private final boolean resumable;

    private final byte @Nullable [] value;
    private final EtcdError keyDeletedError;
    private volatile KvStore.@Nullable Batches<KvUpdate> watch;

    /// The revision of the last watch update, which is the lowest starting point for the next
    /// watch.
    ///
    /// After each update, the contender rereads the queue, and normally watches from the revision
    /// that the read reports. That revision may be older than the update and already compacted,
    /// which would end the watch at once. Skipping ahead to the update misses nothing, because the
    /// read ran later.
    private volatile long lastUpdateRevision;

    /// The transaction that removes this contender from the queue if the call fails. It becomes
    /// available once the contender has joined the queue.
    private final CompletableFuture<Txn> leaveTxn = new CompletableFuture<>();

    Contender(byte[] name, boolean resumable, byte @Nullable [] value, EtcdError keyDeletedError) {
      this.name = name;
      this.resumable = resumable;
      this.value = value;
      this.keyDeletedError = keyDeletedError;
      waiting.add(this);
      var _ =
          outcome.whenComplete(
              (_, failure) -> onEnd(failure != null && !resumableFailure.equals(failure)));
    }

    void join(long lease) {
      byte[] key = Bytes.joined(queue(name).from(), Bytes.utf8(Long.toString(lease, 16)));
      byte[] valueToWrite = value == null ? new byte[0] : value;
      // This put keeps the key's lease, and also its value if no new value was given.
      boolean keepValue = value == null;
      Op takeOver = new EtcdRequest.Put(key, valueToWrite, 0, false, keepValue, true);
      Txn join =
          new Txn(
              List.of(createdAt(key, 0)),
              List.of(EtcdRequest.Put.of(key, valueToWrite, lease), first(name)),
              List.of(takeOver, first(name), Range.of(key)));
      then(calls.txn(join), response -> onJoined(key, lease, response));
    }

    private void onJoined(byte[] key, long lease, EtcdResponse.Txn response) {
      long joined = response.revision();
      long createRevision =
          response.succeeded() ? joined : rangeResult(response, 2).getFirst().createRevision();
      LeaderKey own = new LeaderKey(name, key, createRevision, lease);
      leaveTxn.complete(leave(own, joined));
      if (rangeResult(response, 1).getFirst().createRevision() == createRevision) {
        outcome.complete(new Elected(joined, own));
      } else {
        findPredecessor(own);
      }
    }

    /// Builds the transaction that deletes this contender's key.
    ///
    /// The transaction must not release a lock that another call with the same lease holds. For
    /// example, it may reach the store long after the client has retried and acquired the lock. It
    /// therefore leaves the key in place in two cases:
    ///
    /// - A later call has taken the key over, which changed its mod revision.
    /// - An earlier call created the key, and the key is first in the queue.
    private Txn leave(LeaderKey own, long joined) {
      Op delete = EtcdRequest.DeleteRange.of(own.key());
      KeyRange queue = queue(name);
      Compare isFirst =
          new Compare(
              queue.from(),
              Objects.requireNonNull(queue.to()),
              Compare.Target.CREATE,
              Compare.Result.GREATER,
              own.rev() - 1,
              new byte[0]);
      Op step =
          own.rev() == joined ? delete : new Txn(List.of(isFirst), List.of(), List.of(delete));
      return new Txn(
          List.of(Compare.equal(own.key(), Compare.Target.MOD, joined)), List.of(step), List.of());
    }

    private void findPredecessor(LeaderKey own) {
      if (!outcome.isDone()) {
        Range predecessor = byCreation(name, SortOrder.DESCEND, own.rev() - 1);
        then(
            calls.txn(ifCreatedAt(own.key(), own.rev(), predecessor)),
            lookup -> onPredecessor(own, lookup));
      }
    }

    private void onPredecessor(LeaderKey own, EtcdResponse.Txn lookup) {
      if (!lookup.succeeded()) {
        outcome.completeExceptionally(new EtcdFailed(keyDeletedError));
      } else if (rangeResult(lookup, 0).isEmpty()) {
        outcome.complete(new Elected(lookup.revision(), own));
      } else {
        KeyRange predecessor = KvOp.only(rangeResult(lookup, 0).getFirst().key());
        then(
            watch(predecessor, Math.max(lookup.revision(), lastUpdateRevision)),
            notices -> onWatching(own, notices));
      }
    }

    private void onWatching(LeaderKey own, KvStore.Batches<KvUpdate> notices) {
      watch = notices;
      if (rejectsWaits) {
        endWait();
      }
      if (outcome.isDone()) {
        notices.end();
        return;
      }
      then(
          notices.next(),
          updates -> {
            updates.forEach(each -> lastUpdateRevision = each.revision());
            notices.end();
            findPredecessor(own);
          });
    }

    void endWait() {
      if (watch != null) {
        outcome.completeExceptionally(
            resumable ? resumableFailure : new EtcdFailed(EtcdError.TIMEOUT));
      }
    }

    private void onEnd(boolean deleteKey) {
      waiting.remove(this);
      KvStore.Batches<KvUpdate> open = watch;
      if (open != null) {
        open.end();
      }
      if (deleteKey) {
        // If this fails too, as it does on a closed service, the key is deleted with its lease.
        // It must not be shed, because the key would block the lock while its lease is renewed.
        var _ = leaveTxn.thenCompose(txn -> Upkeep.prioritized(() -> calls.txn(txn)));
      }
    }

    <S> void then(CompletableFuture<S> step, Consumer<S> next) {
      var _ =
          step.thenAccept(next)
              .exceptionally(
                  failure -> {
                    boolean joined = leaveTxn.isDone();
                    outcome.completeExceptionally(
                        joined ? new EtcdFailed(EtcdError.TIMEOUT) : failure(failure));
                    return null;
                  });
    }
  }
}
