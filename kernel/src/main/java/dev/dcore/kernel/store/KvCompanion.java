package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.state.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Work of one replica beside the keys and values: it lets them be watched ([Watches]), and while
/// it leads it ends the leases that their holders no longer keep alive.
///
/// Leases end by the leader's own clock. To keep a lease alive costs no entry of the log; so a new
/// leader cannot know when it was done last, and gives each lease its full time. That a lease has
/// ended is one command ([KvMutation.ExpireLease]): its keys are all there until that is applied,
/// and all gone afterwards.
///
/// A lease whose end was proposed is not kept alive any more: its keys may go at any moment. A node
/// that keeps a lease alive must confirm that it still leads, as for a read, before it tells the
/// owner, which would else rely on more time than the next leader gives.
///
/// A lease from before a restore is not kept alive either: its holder may have released what the
/// backup says that it holds. The lease lasts its full time once more, so that the holder has
/// stopped before the next one begins.
final class KvCompanion implements Companion {
  /// Time after which an end is proposed again: the first proposal may have been refused.
  static final long AGAIN_NANOS = 1_000_000_000L;

  private static final Comparator<Timed> BY_DEADLINE =
      Comparator.comparingLong(Timed::deadlineNanos).thenComparingLong(timed -> timed.lease().id());

  private final Map<Long, Timed> leases = new LinkedHashMap<>();
  private final TreeSet<Timed> byDeadline = new TreeSet<>(BY_DEADLINE);
  private final WatchRequests watches;
  private boolean leads;
  private long era;

  private record Timed(Lease lease, long deadlineNanos, boolean ending) {}

  KvCompanion(WatchLimits limits) {
    this.watches = new WatchRequests(limits);
  }

  @Override
  public void lead(long nowNanos, StateHistory state) {
    follow();
    leads = true;
    era = state.era();
    for (Lease lease : KvMachine.leases(state, 0, Integer.MAX_VALUE)) {
      set(new Timed(lease, after(nowNanos, lease.ttlNanos()), false));
    }
  }

  @Override
  public void follow() {
    leads = false;
    leases.clear();
    byDeadline.clear();
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    List<Entry> written =
        applied instanceof Applied.Executed executed ? executed.written() : List.of();
    if (leads) {
      for (Entry entry : written) {
        if (entry.key()[0] == KvState.LEASE) {
          onLease(nowNanos, entry);
        }
      }
    }
    watches.applied(applied.position(), written);
  }

  private void onLease(long nowNanos, Entry entry) {
    long id = KvState.idOfLease(entry.key());
    if (entry.tombstone()) {
      remove(id);
      return;
    }
    Lease lease = KvState.leaseOf(entry);
    Timed timed = leases.get(id);
    if (timed == null || timed.lease().granted() != lease.granted()) {
      set(new Timed(lease, after(nowNanos, lease.ttlNanos()), false));
    } else {
      set(new Timed(lease, timed.deadlineNanos(), timed.ending()));
    }
  }

  @Override
  public void restored(StateHistory state) {
    watches.restored(state);
  }

  @Override
  public long deadlineNanos() {
    return byDeadline.isEmpty() ? NEVER : byDeadline.first().deadlineNanos();
  }

  @Override
  public List<byte[]> due(long nowNanos, int max) {
    List<byte[]> due = new ArrayList<>();
    while (due.size() < max && !byDeadline.isEmpty() && deadlineNanos() <= nowNanos) {
      Lease lease = byDeadline.first().lease();
      due.add(KvMessages.MUTATIONS.encode(new KvMutation.ExpireLease(lease.id(), lease.granted())));
      set(new Timed(lease, after(nowNanos, AGAIN_NANOS), true));
    }
    return due;
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    long lease =
        KvMessages.KEEP_ALIVES.decodeOrThrow(question, "a question", UnknownQuery::new).lease();
    long ttl = keepAlive(nowNanos, lease);
    return KvMessages.ANSWERS.encode(
        ttl == 0
            ? new KvAnswer.Failed(state.position(), KvFailure.NO_SUCH_LEASE, lease)
            : new KvAnswer.Granted(state.position(), lease, ttl));
  }

  /// Gives a lease its full time again.
  ///
  /// @return that time, or 0 when there is no such lease, or it is about to end, or it is from
  ///   before a restore, or this node does not lead
  long keepAlive(long nowNanos, long lease) {
    Timed timed = leases.get(lease);
    if (timed == null
        || timed.ending()
        || timed.deadlineNanos() <= nowNanos
        || timed.lease().granted() < era) {
      return 0;
    }
    long ttl = timed.lease().ttlNanos();
    set(new Timed(timed.lease(), after(nowNanos, ttl), false));
    return ttl;
  }

  private void set(Timed timed) {
    remove(timed.lease().id());
    leases.put(timed.lease().id(), timed);
    Invariant.check(byDeadline.add(timed), "a lease ends once");
  }

  private void remove(long id) {
    Timed gone = leases.remove(id);
    if (gone != null) {
      Invariant.check(byDeadline.remove(gone), "a lease is in both orders");
    }
  }

  private static long after(long nowNanos, long nanos) {
    return nanos >= NEVER - nowNanos ? NEVER : nowNanos + nanos;
  }

  @Override
  public String watch(long watch, byte[] question, StateHistory state) throws UnknownQuery {
    return watches.watch(watch, question, state);
  }

  @Override
  public boolean amend(byte[] question, StateHistory state) throws UnknownQuery {
    return watches.amend(question, state);
  }

  @Override
  public void endWatch(long watch) {
    watches.endWatch(watch);
  }

  @Override
  public List<Long> ready() {
    return watches.ready();
  }

  @Override
  public boolean isReady(long watch) {
    return watches.isReady(watch);
  }

  @Override
  public List<Long> newlyReady() {
    return watches.newlyReady();
  }

  @Override
  public List<byte[]> take(long watch) {
    return watches.take(watch);
  }
}
