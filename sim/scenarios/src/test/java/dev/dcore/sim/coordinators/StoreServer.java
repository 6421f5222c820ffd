package dev.dcore.sim.coordinators;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.recipes.locks.MemoryKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.sim.runtime.SimAlarm;
import dev.dcore.sim.runtime.SimClock;
import dev.dcore.sim.time.EventQueue;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A model of an external key-value server with leases and watches, in virtual time. Leases expire
/// by the server's own clock, which drifts.
///
/// Invariant: each request executes atomically, and its changes are passed to the watchers before
/// the next request.
final class StoreServer {
  private final SimClock clock;
  private final SimAlarm alarm;
  private final MemoryKeys keys;
  private final SortedMap<Long, Consumer<List<WatchNotice>>> watches = new TreeMap<>();
  private long lastWatchId;
  private long requests;

  /// Creates an empty server.
  ///
  /// @param clockRate the rate of the server's clock relative to virtual time
  StoreServer(EventQueue queue, double clockRate) {
    clock = new SimClock(queue, 0);
    clock.run(clockRate);
    alarm = new SimAlarm(queue, clock, this::expireAndNotify);
    keys = new MemoryKeys(StoreLimits.DEFAULT, clock.nowNanos());
  }

  /// The number of requests so far, excluding keep-alives.
  long requests() {
    return requests;
  }

  /// The revision of the last write.
  long position() {
    return keys.position();
  }

  boolean hasLease(long lease) {
    return keys.ask(new KvQuery.Leases(lease - 1, 1)) instanceof KvAnswer.Leases found
        && found.leases().stream().anyMatch(each -> each.id() == lease);
  }

  KvAnswer execute(KvMutation command) {
    requests++;
    String refusal = keys.codedRefusal(command).sentence();
    Invariant.check(refusal.isEmpty(), refusal);
    KvAnswer answer = keys.execute(clock.nowNanos(), command);
    expireAndNotify();
    return answer;
  }

  KvAnswer ask(KvQuery query) {
    requests++;
    return keys.ask(query);
  }

  KvAnswer keepAlive(long lease) {
    KvAnswer answer = keys.keepAlive(clock.nowNanos(), lease);
    expireAndNotify();
    return answer;
  }

  /// Begins a watch.
  ///
  /// @return the watch's id, or 0 if the server has too many watches
  long watch(KvWatch watch, Consumer<List<WatchNotice>> watcher) {
    requests++;
    long id = ++lastWatchId;
    if (!keys.watch(id, watch).isEmpty()) {
      return 0;
    }
    watches.put(id, watcher);
    expireAndNotify();
    return id;
  }

  /// Passes the changes of each revision to a checker, synchronously.
  void follow(KeyRange range, Consumer<List<KvEvent>> checker) {
    long id =
        watch(
            new KvWatch(range, 0),
            notices -> {
              for (WatchNotice notice : notices) {
                Invariant.check(notice instanceof WatchNotice.Events, "a checker missed changes");
                checker.accept(((WatchNotice.Events) notice).events());
              }
            });
    Invariant.check(id != 0, "the server refused a checker's watch");
  }

  void endWatch(long id) {
    keys.endWatch(id);
    watches.remove(id);
  }

  /// Discards all superseded versions of keys.
  void compact() {
    KvAnswer _ = execute(new KvMutation.Compact(keys.position()));
  }

  /// Expires leases, and notifies watchers.
  private void expireAndNotify() {
    if (keys.deadlineNanos() <= clock.nowNanos()) {
      keys.endLeases(clock.nowNanos());
    }
    alarm.wakeAt(keys.deadlineNanos());
    for (long id : keys.ready()) {
      Consumer<List<WatchNotice>> watcher = watches.get(id);
      if (watcher != null) {
        watcher.accept(keys.take(id));
      }
    }
  }
}
