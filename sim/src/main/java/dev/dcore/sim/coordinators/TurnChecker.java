package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.coordinators.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Invariants of all that contend. Programs whose clock stood still are excused: only the fencing
/// token protects from them.
///
/// - No more hold something at once than may.
/// - A fencing token is greater than those of all earlier grants that it excludes, and no two
///   grants have the same. Permits are exempt from the first: their callers return in any order.
/// - A contender keeps its place until it leaves, or its session ends. So one that has lost contact
///   knows before another comes in, and none loses its place when others leave.
/// - A place is gone when its contender has left, and soon after its session has.
final class TurnChecker {
  private static final KeyRange KEYS = KeyRange.ofPrefix(Bytes.utf8("dcore/"));
  private static final String GUARDS = "dcore/guard/";

  private record Turn(Client client, Grant grant, boolean reads) {
    long token() {
      return grant.fencingToken();
    }

    /// Whether its program would say that it holds it, and is not to be excused.
    boolean holds() {
      return grant.held() && client.trusted();
    }

    boolean competesWith(Turn other) {
      return !reads || !other.reads;
    }

    @Override
    public String toString() {
      return client + " with token " + token();
    }
  }

  /// Shows the sessions of one program.
  private record Sessions(Client client, Control control) {
    boolean lasts(long lease) {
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

  /// By token, which is the revision that created the place.
  private final SortedMap<Long, Turn> granted = new TreeMap<>();

  /// The places that the server has, by key. Each has its program's name as its value.
  private final SortedMap<String, KvItem> places = new TreeMap<>();

  private final Map<String, Sessions> sessions = new TreeMap<>();

  TurnChecker(Site site, int permits) {
    this.site = site;
    this.permits = permits;
    site.server.follow(KEYS, this::onChanges);
  }

  int grants() {
    return granted.size();
  }

  /// A contender that waits has no grant to show its session, so a duty without work does.
  void followSessions(Client client, LinearizableStore store) {
    Control control = store.control(KeyRange.ofPrefix(Bytes.utf8("none/")), new Idle());
    boolean _ = control.takePart();
    sessions.put(client.toString(), new Sessions(client, control));
  }

  void granted(Client client, Grant grant, boolean reads) {
    Turn turn = new Turn(client, grant, reads);
    for (Turn earlier : granted.tailMap(turn.token()).values()) {
      if (earlier.token() == turn.token()) {
        throw new AssertionError(turn + " has the token of another grant");
      }
      if (turn.holds() && turn.competesWith(earlier) && permits == 1) {
        throw new AssertionError(turn + " is granted after " + earlier);
      }
    }
    granted.put(turn.token(), turn);
    List<Turn> holding = granted.values().stream().filter(Turn::holds).toList();
    for (int i = 0; i < holding.size(); i++) {
      Turn each = holding.get(i);
      List<Turn> ahead = holding.subList(0, i).stream().filter(each::competesWith).toList();
      if (ahead.size() >= permits) {
        throw new AssertionError(each + " holds it at the same time as " + ahead);
      }
    }
  }

  /// @param events of one revision
  private void onChanges(List<KvEvent> events) {
    for (KvEvent event : events) {
      String key = text(event.item().key());
      KvItem before = places.remove(key);
      if (!event.deleted() && !key.startsWith(GUARDS)) {
        places.put(key, event.item());
        checkLater(key, event.item(), true);
      } else if (before != null) {
        onDeleted(key, before, events.stream().filter(KvEvent::deleted).count() == 1);
      }
    }
  }

  /// @param alone whether no other key went with it
  private void onDeleted(String key, KvItem place, boolean alone) {
    Turn turn = granted.get(place.createRevision());
    if (turn != null && turn.holds()) {
      throw new AssertionError(turn + " holds it, and the server let go of it");
    }
    Sessions owner = sessions.get(text(place.value()));
    boolean left = alone && site.server.hasLease(place.lease());
    if (!left && owner != null && owner.lasts(place.lease()) && owner.client.trusted()) {
      throw new AssertionError(owner.client + " waits, and the server let go of " + key);
    }
  }

  /// The last sign of life of a session may be on its way for as long as a connection is cut.
  ///
  /// @param lasted whether the place's session lasted at the last check
  private void checkLater(String key, KvItem place, boolean lasted) {
    Sessions owner = sessions.get(text(place.value()));
    site.queue.in(
        lasted ? site.leaseNanos : 3 * site.leaseNanos + Connection.LATE_NANOS,
        () -> {
          if (owner != null && places.containsKey(key)) {
            boolean lasts = owner.lasts(place.lease());
            if (!lasts && !lasted) {
              throw new AssertionError(key + " of " + owner.client + " outlives its session");
            }
            checkLater(key, place, lasts);
          }
        });
  }

  /// When all have left for a while.
  void end() {
    if (!places.isEmpty()) {
      throw new AssertionError(
          places.firstKey() + " blocks the others for good: its contender has left");
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
