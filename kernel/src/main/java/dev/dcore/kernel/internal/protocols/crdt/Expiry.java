package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Deletes each replicated value ([Sibling]) whose time to live has passed.
///
/// Every write has a unique id, its [Dot]. Expiring a value is an ordinary deletion of that one
/// write. Like any such deletion, it leaves no tombstone and the value cannot reappear. A
/// concurrent renewal survives, because it has a different dot. The deletion is not broadcast,
/// since each replica has its own timer. Replicas that are late learn of it through anti-entropy
/// ([Repair]).
///
/// A value is sent with its age, and the receiver continues to count on its monotonic clock. Time
/// in transit is not counted, so the age is never overstated. A restart *interrupts* the count, and
/// only the wall clock knows for how long. A value that is too old by the wall clock is *hidden*
/// from this member's callers, but stays in the replica.
///
/// Invariant: one wall clock deletes nothing. A value is deleted when a count ends, or when two
/// members find that they both hide it, on the evidence of different clocks. A member that copies a
/// value whose count was interrupted has only the sender's word for its age, so the sender remains
/// the *witness*.
final class Expiry implements Replica.Ages {
  /// The maximum number of siblings changed in one batch. A full batch takes a few milliseconds.
  private static final int BATCH_SIZE = 1_024;

  /// The shortest pause between two saves of a hidden value's age. The pauses double, so that at
  /// least half of each run counts, and restarts cannot keep the value on the disk for ever.
  private static final long SAVE_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  /// The timer of one value.
  ///
  /// @param nanos when the value is next deleted, hidden or saved
  /// @param endNanos when the count ends
  /// @param hideNanos when the wall clock ends the time to live
  /// @param bornMillis see [Sibling#bornMillis]; 0 unless the count was interrupted
  /// @param witness see [Sibling#witness]
  private record Deadline(
      long nanos, Dot dot, Key key, long endNanos, long hideNanos, long bornMillis, long witness) {
    Deadline at(long nextNanos) {
      return new Deadline(
          Math.min(nextNanos, endNanos), dot, key, endNanos, hideNanos, bornMillis, witness);
    }
  }

  private final Host host;
  private final Storage storage;
  private final Replica replica;

  /// This member as a witness. It is known by name, because a machine keeps its clock when it gets
  /// a new disk.
  private final long self;

  private final Timers<Boolean> timer;
  private final Map<Dot, Deadline> byDot = new TreeMap<>();
  private final NavigableSet<Deadline> byTime =
      new TreeSet<>(Comparator.comparingLong(Deadline::nanos).thenComparing(Deadline::dot));
  private final Set<Dot> hidden = new TreeSet<>();

  private Replica.Observer observer = (_, _) -> {};
  private boolean loaded;

  /// Whether a batch of changes is being saved. The next batch starts once this one is durable.
  private boolean saving;

  Expiry(Host host, Storage storage, Replica replica) {
    this.host = host;
    this.storage = storage;
    this.replica = replica;
    this.self = Mix.combine(0, host.name()) >>> 1 | 1;
    this.timer = host.timers(_ -> onDue(host.nowNanos(), () -> {}));
    replica.observe(this::onChanged);
    replica.setAges(this);
  }

  /// Sets the observer of the values that are not hidden.
  void observeShown(Replica.Observer shown) {
    observer = shown;
  }

  /// Returns the siblings that callers may see.
  List<Sibling> shown(List<Sibling> siblings) {
    return hidden.isEmpty()
        ? siblings
        : siblings.stream().filter(each -> !hidden.contains(each.dot())).toList();
  }

  /// Starts expiring values. Called once the stored values have been loaded.
  ///
  /// @param then a callback that runs once no expired value can be read
  void onLoaded(Runnable then) {
    loaded = true;
    onDue(host.nowNanos(), then);
  }

  private void onChanged(List<Sibling> before, Row after) {
    List<Sibling> shownBefore = shown(before);
    for (Sibling sibling : before) {
      if (sibling.expires() && !after.entry().dots().contains(sibling.dot())) {
        forget(sibling.dot());
      }
    }
    for (Sibling sibling : after.siblings()) {
      if (sibling.expires() && !byDot.containsKey(sibling.dot())) {
        start(sibling, after.key());
      }
    }
    announce(shownBefore, after);
  }

  private void announce(List<Sibling> shownBefore, Row after) {
    Row row =
        hidden.isEmpty() ? after : new Row(after.key(), shown(after.siblings()), after.residual());
    if (!row.hasSameDotsAs(shownBefore)) {
      observer.changed(shownBefore, row);
    }
  }

  private void forget(Dot dot) {
    Deadline deadline = byDot.remove(dot);
    if (deadline != null) {
      byTime.remove(deadline);
    }
    if (hidden.contains(dot)) {
      storage.whenSaved(() -> hidden.remove(dot)); // Reads see the saved state.
    }
  }

  private void start(Sibling sibling, Key key) {
    long bornMillis = bornMillis(sibling);
    long wallAgeMillis = bornMillis == 0 ? 0 : host.wallMillis() - bornMillis;
    long endNanos = endNanos(sibling, sibling.ageMillis());
    long hideNanos = Math.min(endNanos, endNanos(sibling, wallAgeMillis));
    Deadline deadline =
        new Deadline(0, sibling.dot(), key, endNanos, hideNanos, bornMillis, sibling.witness());
    if (hideNanos <= host.nowNanos() && hideNanos < endNanos) {
      hidden.add(sibling.dot());
      schedule(deadline.at(host.nowNanos() + SAVE_PAUSE_NANOS));
    } else {
      schedule(deadline.at(hideNanos));
    }
    setTimer();
  }

  /// Returns when a value was written, by this member's wall clock, or 0 if its count was never
  /// interrupted. The result is the latest time that any clock suggests, so that no other member's
  /// clock hides a value here.
  private long bornMillis(Sibling sibling) {
    if (loaded) {
      return sibling.presumedAgeMillis() == 0
          ? 0
          : Math.max(sibling.bornMillis(), host.wallMillis() - sibling.presumedAgeMillis());
    }
    return Math.max(sibling.bornMillis(), HybridClock.millis(sibling.timestamp()));
  }

  private long endNanos(Sibling sibling, long ageMillis) {
    long leftMillis = sibling.ttlMillis() - Math.clamp(ageMillis, 0, sibling.ttlMillis());
    return host.nowNanos() + Duration.ofMillis(leftMillis).toNanos();
  }

  private void schedule(Deadline deadline) {
    byDot.put(deadline.dot(), deadline);
    byTime.add(deadline);
  }

  // ------------------------------------------------------------------------------------------ ages

  @Override
  public List<Sibling> current(List<Sibling> siblings) {
    return byDot.isEmpty() ? siblings : siblings.stream().map(this::withCurrentAge).toList();
  }

  private Sibling withCurrentAge(Sibling sibling) {
    Deadline deadline = sibling.expires() ? byDot.get(sibling.dot()) : null;
    if (deadline == null) {
      return sibling;
    }
    long ageMillis = ageMillis(sibling, deadline.endNanos());
    return deadline.bornMillis() == 0
        ? sibling.withAges(ageMillis, 0, 0, 0)
        : sibling.withAges(
            ageMillis,
            ageMillis(sibling, deadline.hideNanos()),
            deadline.bornMillis(),
            witness(deadline));
  }

  private long witness(Deadline deadline) {
    return deadline.witness() == 0 ? self : deadline.witness();
  }

  /// The age is rounded down, so that repeated copying never makes a sibling expire early.
  private long ageMillis(Sibling sibling, long endNanos) {
    long leftMillis = Math.ceilDiv(endNanos - host.nowNanos(), 1_000_000);
    return Math.clamp(sibling.ttlMillis() - leftMillis, 0, sibling.ttlMillis());
  }

  @Override
  public List<Sibling> forDisk(List<Sibling> siblings) {
    for (Sibling sibling : siblings) {
      if (sibling.expires()) {
        return siblings.stream().map(each -> each.expires() ? stamped(each) : each).toList();
      }
    }
    return siblings;
  }

  /// Records when the value was written by this member's clock, which it trusts after a restart
  /// even if the writer's clock is behind.
  private Sibling stamped(Sibling stored) {
    Sibling sibling = withCurrentAge(stored);
    long bornMillis = byDot.containsKey(sibling.dot()) ? sibling.bornMillis() : bornMillis(sibling);
    if (bornMillis == 0) {
      long writtenMillis = HybridClock.millis(sibling.timestamp());
      bornMillis = Math.max(writtenMillis, host.wallMillis() - sibling.ageMillis());
    }
    long witness = sibling.witness() == self ? 0 : sibling.witness();
    return sibling.withAges(sibling.ageMillis(), 0, bornMillis, witness);
  }

  @Override
  public List<Sibling> withoutExpired(List<Sibling> merged, Row remote) {
    if (hidden.isEmpty()) {
      return merged;
    }
    List<Dot> hiddenByBoth =
        remote.siblings().stream()
            .filter(each -> each.presumedAgeMillis() >= each.ttlMillis())
            .filter(each -> hidden.contains(each.dot()) && hasOtherWitness(each))
            .map(Sibling::dot)
            .toList();
    return merged.stream().filter(each -> !hiddenByBoth.contains(each.dot())).toList();
  }

  private boolean hasOtherWitness(Sibling remote) {
    Deadline own = byDot.get(remote.dot());
    return own != null && witness(own) != remote.witness();
  }

  // ---------------------------------------------------------------------------------------- timers

  private void onDue(long untilNanos, Runnable then) {
    saving = isDue(untilNanos) && !storage.isStopped();
    if (saving) {
      for (int i = 0; i < BATCH_SIZE && isDue(untilNanos); i++) {
        expire(byTime.removeFirst());
      }
      storage.whenSaved(() -> onDue(untilNanos, then));
    } else {
      setTimer();
      then.run();
    }
  }

  /// Deletes a value whose count has ended. Otherwise hides it, and saves its age.
  private void expire(Deadline due) {
    Row row = replica.get(due.key());
    List<Sibling> rest = new ArrayList<>(row.siblings());
    long now = host.nowNanos();
    if (due.endNanos() <= now) {
      rest.removeIf(sibling -> sibling.dot().equals(due.dot()));
    } else {
      List<Sibling> shownBefore = shown(row.siblings());
      hidden.add(due.dot());
      announce(shownBefore, row);
      schedule(due.at(now + Math.max(SAVE_PAUSE_NANOS, now - due.hideNanos())));
    }
    replica.write(due.key(), List.copyOf(rest));
    // The edits so far are consistent, so the storage may split a large write here.
    storage.boundary();
  }

  private boolean isDue(long untilNanos) {
    return !byTime.isEmpty() && byTime.first().nanos() <= untilNanos;
  }

  private void setTimer() {
    if (loaded && !saving && !byTime.isEmpty() && !storage.isStopped()) {
      timer.set(true, Math.max(1, byTime.first().nanos() - host.nowNanos()));
    }
  }
}
