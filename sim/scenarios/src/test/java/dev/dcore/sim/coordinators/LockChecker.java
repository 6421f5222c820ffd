package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the safety of locks, read-write locks and semaphores. A *waiter key* is a contender's key
/// in the lock's queue, bound to the lease of its program's session. A [Grant] is one acquisition.
///
/// - The number of conflicting grants held at once never exceeds the number of permits.
/// - Fencing tokens are unique, and a grant's token is higher than those of all earlier conflicting
///   grants. The order is not checked for a semaphore, whose callers may return in any order.
/// - A contender never gets the lock if its waiter key was deleted while other programs' keys still
///   blocked it.
/// - A contender never gets a permit while other programs' keys block it, so it overtakes nobody.
/// - A waiter key exists until its contender releases the lock or loses its session. A disconnected
///   holder therefore notices the loss before the next contender gets the lock.
/// - A waiter key is deleted when its contender releases the lock, and soon after the session ends.
///
/// A program whose clock was suspended cannot know that its lease has expired, so it is exempt.
/// Only fencing tokens protect against such a holder.
final class LockChecker {
  private static final KeyRange KEYS = KeyRange.ofPrefix(Bytes.utf8("dcore/"));

  /// The prefix of guard keys. They are not waiter keys, so the checker ignores them.
  private static final String GUARDS = "dcore/guard/";

  private static final String READERS = "/r/";

  private record Holder(Client client, Grant grant, boolean isReader) {
    long token() {
      return grant.fencingToken();
    }

    /// Returns whether the program believes that it holds the grant, and is not exempt.
    boolean holds() {
      return grant.held() && client.trusted();
    }

    boolean conflictsWith(Holder other) {
      return !isReader || !other.isReader;
    }

    @Override
    public String toString() {
      return client + " with token " + token();
    }
  }

  /// Exposes the current session of one program.
  private record Sessions(Client client, Control control) {
    boolean isAlive(long lease) {
      return !client.hasCrashed() && control.lasts() && control.lease() == lease;
    }
  }

  private static final class Idle implements Duty {
    @Override
    public void onKey(KvItem item) {}

    @Override
    public void review(long nowNanos, Writes writes) {}
  }

  private final Site site;
  private final int permits;

  /// Maps each fencing token to its grant. A token is the revision that created the waiter key.
  private final SortedMap<Long, Holder> granted = new TreeMap<>();

  /// The waiter keys on the server. The value of each is its program's name.
  private final SortedMap<String, KvItem> waiterKeys = new TreeMap<>();

  /// The tokens of the waiter keys that were deleted while they were [blocked][#isBlocked].
  private final Set<Long> deletedWhileBlocked = new TreeSet<>();

  private final Map<String, Sessions> sessions = new TreeMap<>();

  LockChecker(Site site, int permits) {
    this.site = site;
    this.permits = permits;
    site.server.follow(KEYS, this::onChanges);
  }

  int grants() {
    return granted.size();
  }

  /// Returns the waiter keys that cannot have been granted yet.
  List<KvItem> blocked() {
    return waiterKeys.values().stream().filter(this::isBlocked).toList();
  }

  /// Returns whether conflicting keys of other programs are ahead of this waiter key, one for each
  /// permit. Keys of the same program are ignored, because their holder may already have passed the
  /// lock on locally.
  private boolean isBlocked(KvItem candidate) {
    return waiterKeys.values().stream()
            .filter(other -> other.createRevision() < candidate.createRevision())
            .filter(other -> !Arrays.equals(other.value(), candidate.value()))
            .filter(other -> !isReader(candidate) || !isReader(other))
            .count()
        >= permits;
  }

  private static boolean isReader(KvItem waiterKey) {
    return text(waiterKey.key()).contains(READERS);
  }

  /// Starts tracking a program's sessions. The checker needs each session's lease, but the lock API
  /// does not expose it while a contender is waiting. So this method starts a background task that
  /// does nothing ([Control]) in the same session, and reads the lease from that task.
  void followSessions(Client client, LinearizableStore store) {
    Control control = store.control(KeyRange.ofPrefix(Bytes.utf8("none/")), new Idle());
    boolean _ = control.takePart();
    sessions.put(client.toString(), new Sessions(client, control));
  }

  void granted(Client client, Grant grant, boolean isReader) {
    Holder holder = new Holder(client, grant, isReader);
    if (holder.holds() && deletedWhileBlocked.contains(holder.token())) {
      throw new AssertionError(holder + " is granted, but its key was deleted while it waited");
    }
    if (permits > 1 && blocked().stream().anyMatch(key -> key.createRevision() == holder.token())) {
      throw new AssertionError(holder + " is granted, but others came first");
    }
    for (Holder earlier : granted.tailMap(holder.token()).values()) {
      if (earlier.token() == holder.token()) {
        throw new AssertionError(holder + " has the token of another grant");
      }
      if (holder.holds() && holder.conflictsWith(earlier) && permits == 1) {
        throw new AssertionError(holder + " is granted after " + earlier);
      }
    }
    granted.put(holder.token(), holder);
    List<Holder> holding = granted.values().stream().filter(Holder::holds).toList();
    for (int i = 0; i < holding.size(); i++) {
      Holder each = holding.get(i);
      List<Holder> ahead = holding.subList(0, i).stream().filter(each::conflictsWith).toList();
      if (ahead.size() >= permits) {
        throw new AssertionError(each + " holds the lock at the same time as " + ahead);
      }
    }
  }

  /// Handles the changes that the server made in one revision.
  private void onChanges(List<KvEvent> events) {
    for (KvEvent event : events) {
      String key = text(event.item().key());
      KvItem oldItem = waiterKeys.remove(key);
      if (!event.deleted() && !key.startsWith(GUARDS)) {
        waiterKeys.put(key, event.item());
        checkLater(key, event.item(), true);
      } else if (oldItem != null) {
        onDeleted(key, oldItem, events.stream().filter(KvEvent::deleted).count() == 1);
      }
    }
  }

  /// Checks that the deletion of a waiter key was legitimate.
  ///
  /// @param onlyDeletion whether no other key was deleted in the same revision
  private void onDeleted(String key, KvItem waiterKey, boolean onlyDeletion) {
    Holder holder = granted.get(waiterKey.createRevision());
    if (holder != null && holder.holds()) {
      throw new AssertionError(holder + " holds the lock, but the server deleted its key");
    }
    if (isBlocked(waiterKey)) {
      deletedWhileBlocked.add(waiterKey.createRevision());
    }
    Sessions owner = sessions.get(text(waiterKey.value()));
    // A contender that gives up deletes only its own key, and its lease stays alive.
    boolean leftVoluntarily = onlyDeletion && site.server.hasLease(waiterKey.lease());
    if (!leftVoluntarily
        && owner != null
        && owner.isAlive(waiterKey.lease())
        && owner.client.trusted()) {
      throw new AssertionError(owner.client + " is waiting, but the server deleted " + key);
    }
  }

  /// Checks periodically that a waiter key does not outlive its session. Once the session has
  /// ended, the key gets one grace period in which to disappear. That period is long, because a
  /// delayed keep-alive can still extend the lease.
  ///
  /// @param wasAlive whether the key's session was alive at the previous check
  private void checkLater(String key, KvItem waiterKey, boolean wasAlive) {
    Sessions owner = sessions.get(text(waiterKey.value()));
    site.queue.in(
        wasAlive ? site.leaseNanos : 3 * site.leaseNanos + Connection.LATE_NANOS,
        () -> {
          if (owner != null && waiterKeys.containsKey(key)) {
            boolean alive = owner.isAlive(waiterKey.lease());
            if (!alive && !wasAlive) {
              throw new AssertionError(key + " of " + owner.client + " outlives its session");
            }
            checkLater(key, waiterKey, alive);
          }
        });
  }

  /// Checks that no waiter key remains, some time after all contenders have stopped.
  void end() {
    if (!waiterKeys.isEmpty()) {
      throw new AssertionError(
          waiterKeys.firstKey() + " blocks the others forever: its contender has left");
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
