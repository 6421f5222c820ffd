package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Deletes each replicated value ([Sibling]) whose time to live has passed.
///
/// Every write has a unique id, its [Dot]. Expiring a value is an ordinary deletion of that one
/// write. Like any such deletion, it leaves no tombstone and the value cannot reappear. A
/// concurrent renewal survives, because it has a different dot. The deletion is not broadcast,
/// since each replica has its own timer. Replicas that are late or run release 0.3 learn of it
/// through anti-entropy ([Repair]).
///
/// A value is sent with its age, and the receiver continues to count on its monotonic clock. Time
/// in transit is not counted, so the age is never overstated. The wall clock is used only for
/// values that are loaded from the disk or from a restored backup.
final class Expiry {
  /// The maximum number of siblings deleted in one batch. A full batch takes a few milliseconds.
  private static final int BATCH_SIZE = 1_024;

  private record Deadline(long nanos, Dot dot, Key key) {}

  private final Host host;
  private final Storage storage;
  private final Replica replica;
  private final Timers<Boolean> timer;
  private final Map<Dot, Deadline> byDot = new TreeMap<>();
  private final NavigableSet<Deadline> byTime =
      new TreeSet<>(Comparator.comparingLong(Deadline::nanos).thenComparing(Deadline::dot));

  private boolean loaded;

  /// Whether a batch of deletions is being saved. The next batch starts once this one is durable.
  private boolean deleting;

  Expiry(Host host, Storage storage, Replica replica) {
    this.host = host;
    this.storage = storage;
    this.replica = replica;
    this.timer = host.timers(_ -> deleteDue(host.nowNanos(), () -> {}));
    replica.observe(this::onChanged);
    replica.setAgeUpdater(this::withCurrentAges);
  }

  /// Starts expiring values. Called once the stored values have been loaded.
  ///
  /// @param then a callback that runs after deleting all values that expired while this member was
  ///   down
  void onLoaded(Runnable then) {
    loaded = true;
    deleteDue(host.nowNanos(), then);
  }

  private void onChanged(List<Sibling> before, Row after) {
    for (Sibling sibling : before) {
      if (sibling.expires() && !after.entry().dots().contains(sibling.dot())) {
        Deadline deadline = byDot.remove(sibling.dot());
        if (deadline != null) {
          byTime.remove(deadline);
        }
      }
    }
    for (Sibling sibling : after.siblings()) {
      if (sibling.expires() && !byDot.containsKey(sibling.dot())) {
        long nanos = host.nowNanos() + Duration.ofMillis(millisLeft(sibling)).toNanos();
        Deadline deadline = new Deadline(nanos, sibling.dot(), after.key());
        byDot.put(sibling.dot(), deadline);
        byTime.add(deadline);
        setTimer();
      }
    }
  }

  private long millisLeft(Sibling sibling) {
    long wallAgeMillis = loaded ? 0 : host.wallMillis() - HybridClock.millis(sibling.timestamp());
    return Math.max(0, sibling.ttlMillis() - Math.max(sibling.ageMillis(), wallAgeMillis));
  }

  private List<Sibling> withCurrentAges(List<Sibling> siblings) {
    return byDot.isEmpty() ? siblings : siblings.stream().map(this::withCurrentAge).toList();
  }

  /// Returns the sibling with its current age. The age is rounded down, so that repeated copying
  /// between replicas never makes a sibling expire early.
  private Sibling withCurrentAge(Sibling sibling) {
    Deadline deadline = sibling.expires() ? byDot.get(sibling.dot()) : null;
    if (deadline == null) {
      return sibling;
    }
    long leftMillis = Math.ceilDiv(deadline.nanos() - host.nowNanos(), 1_000_000);
    return sibling.withAge(Math.clamp(sibling.ttlMillis() - leftMillis, 0, sibling.ttlMillis()));
  }

  private void deleteDue(long untilNanos, Runnable then) {
    deleting = isDue(untilNanos) && !storage.isStopped();
    if (deleting) {
      for (int i = 0; i < BATCH_SIZE && isDue(untilNanos); i++) {
        delete(byTime.removeFirst());
      }
      storage.whenSaved(() -> deleteDue(untilNanos, then));
    } else {
      setTimer();
      then.run();
    }
  }

  private void delete(Deadline due) {
    List<Sibling> rest = new ArrayList<>(replica.get(due.key()).siblings());
    rest.removeIf(sibling -> sibling.dot().equals(due.dot()));
    replica.write(due.key(), List.copyOf(rest));
    // The edits so far are consistent, so the storage may split a large write here.
    storage.boundary();
  }

  private boolean isDue(long untilNanos) {
    return !byTime.isEmpty() && byTime.first().nanos() <= untilNanos;
  }

  private void setTimer() {
    if (loaded && !deleting && !byTime.isEmpty() && !storage.isStopped()) {
      timer.set(true, Math.max(1, byTime.first().nanos() - host.nowNanos()));
    }
  }
}
