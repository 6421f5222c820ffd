package dev.dcore.node.internal.etcd;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.node.internal.etcd.EtcdElections.Leader;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements etcd's `Observe` call: reports an election's current leader, each value that the
/// leader proclaims, and then the next leader. The candidates' keys form a queue, and the oldest
/// key is the leader's (see [Contenders]).
///
/// The observer reads only when [#next] is called, so a slow client causes no backlog. Thread-safe.
public final class ElectionObserver implements AutoCloseable {
  private final EtcdCalls calls;
  private final Contenders contenders;
  private final byte[] name;

  // The results that [#next] has not returned yet. This field and the non-volatile ones below are
  // guarded by `this`.
  private final Deque<Leader> unread = new ArrayDeque<>();
  private CompletableFuture<Leader> pending = new CompletableFuture<>();

  /// Watches the leader's key, or the whole queue while it is empty. Null when the queue must be
  /// read again.
  private KvStore.@Nullable Batches<KvUpdate> watch;

  /// The leader's key, taken from the watch's first event.
  private byte @Nullable [] leaderKey;

  /// The revision at which the last watch reported a gap in its events. The next watch must not
  /// start earlier.
  ///
  /// After a gap, the observer rereads the queue, and normally watches from the revision that the
  /// read reports. That revision may be older than the gap and already compacted. Skipping ahead to
  /// the gap misses nothing, because the read ran later.
  private volatile long gapRevision;

  private byte[] reportedKey = {};
  private long reportedRevision;
  private boolean closed;

  ElectionObserver(EtcdCalls calls, Contenders contenders, byte[] name) {
    this.calls = calls;
    this.contenders = contenders;
    this.name = name;
  }

  /// Waits for the next leader or value. Only one call may be in flight. Cancelling the future, or
  /// its failure, closes the observer.
  public CompletableFuture<Leader> next() {
    CompletableFuture<Leader> next = new CompletableFuture<>();
    synchronized (this) {
      pending = next;
    }
    var _ =
        next.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                close();
              }
            });
    advance(next);
    return next;
  }

  /// Cancels the call in flight.
  @Override
  public void close() {
    CompletableFuture<Leader> waiting;
    synchronized (this) {
      closed = true;
      waiting = pending;
    }
    waiting.cancel(false);
    endWatch();
  }

  private void advance(CompletableFuture<Leader> next) {
    Leader leader;
    KvStore.Batches<KvUpdate> currentWatch;
    boolean ended;
    synchronized (this) {
      leader = unread.poll();
      currentWatch = watch;
      ended = closed;
    }
    if (ended) {
      next.cancel(false);
      endWatch();
    } else if (leader != null) {
      next.complete(leader);
    } else if (currentWatch != null) {
      advanceAfter(currentWatch.next(), this::onUpdates, next);
    } else {
      advanceAfter(
          calls.range(Contenders.first(name)).thenCompose(this::onRead), this::onWatching, next);
    }
  }

  private CompletableFuture<KvStore.Batches<KvUpdate>> onRead(EtcdResponse.Range found) {
    long after = Math.max(found.revision(), gapRevision);
    if (found.kvs().isEmpty()) {
      return contenders.watch(Contenders.queue(name), after);
    }
    KeyValue leader = found.kvs().getFirst();
    report(new Leader(found.revision(), leader));
    return contenders.watch(KvOp.only(leader.key()), after);
  }

  private synchronized void onWatching(KvStore.Batches<KvUpdate> updates) {
    watch = updates;
  }

  /// Processes a batch of watch updates. The watch's first event always identifies the leader's
  /// key: either the watch covers only that key, or the queue was empty and the first key to be put
  /// becomes the leader.
  private void onUpdates(List<KvUpdate> updates) {
    for (KvUpdate update : updates) {
      if (!(update instanceof KvUpdate.Changes(long revision, List<KvChange> events))) {
        gapRevision = update.revision();
        endWatch();
        return;
      }
      for (KvChange event : events) {
        if (!onEvent(revision, event)) {
          endWatch();
          return;
        }
      }
    }
  }

  /// Handles one watch event. Returns false if the leader's key was deleted, in which case the
  /// queue must be read again.
  private synchronized boolean onEvent(long revision, KvChange event) {
    KvItem item = event.item();
    if (leaderKey == null && !EtcdKeys.isReserved(item.key())) {
      leaderKey = item.key();
    }
    if (!Arrays.equals(item.key(), leaderKey)) {
      return true;
    }
    if (!event.deleted()) {
      report(new Leader(revision, WatchEvents.keyValue(item)));
    }
    return !event.deleted();
  }

  /// Queues a result for [#next], unless it repeats the previous result. Rereading the queue after
  /// a watch has ended can produce such a duplicate.
  private synchronized void report(Leader leader) {
    KeyValue kv = leader.kv();
    if (kv.modRevision() != reportedRevision || !Arrays.equals(kv.key(), reportedKey)) {
      reportedRevision = kv.modRevision();
      reportedKey = kv.key();
      unread.add(leader);
    }
  }

  private void endWatch() {
    KvStore.Batches<KvUpdate> currentWatch;
    synchronized (this) {
      currentWatch = watch;
      watch = null;
      leaderKey = null;
    }
    if (currentWatch != null) {
      currentWatch.end();
    }
  }

  private <S> void advanceAfter(
      CompletableFuture<S> step, Consumer<S> onDone, CompletableFuture<Leader> next) {
    var _ =
        step.thenAccept(onDone)
            .whenComplete(
                (_, failure) -> {
                  if (failure == null) {
                    advance(next);
                  } else {
                    next.completeExceptionally(Contenders.failure(failure));
                  }
                });
  }
}
