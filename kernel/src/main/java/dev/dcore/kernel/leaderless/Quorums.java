package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.leaderless.Message.Exchange;
import dev.dcore.kernel.leaderless.Message.Rows;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads and writes above [Consistency#ONE], in the two phases of Attiya, Bar-Noy and Dolev: first
/// *fetch* the rows from a quorum and merge them, then *spread* the rows to a quorum. A write
/// changes the rows in between. A read skips the second phase if the quorum already agrees.
///
/// Each member has one [Exchange] in flight, which carries the keys of all operations that wait.
final class Quorums {
  /// The pause before a failed exchange is sent again. Merging twice is harmless.
  private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

  /// One key of one operation, waiting for one member.
  private record Item(Phase phase, Key key, boolean last) {}

  /// A member's copy of a row.
  private record Copy(VersionVector seen, Row row) {}

  private final Host host;
  private final String self;
  private final Replica replica;
  private final Roster roster;
  private final Peers peers;
  private final int replicasMin;
  private final Timers<Phase> deadlines;
  private final Timers<Link> retries;
  private final Set<Phase> phases = new LinkedHashSet<>();
  private final Map<NodeId, Link> links = new LinkedHashMap<>();

  private @Nullable List<Member> countedLive;
  private long countedChanges;
  private int counted;

  Quorums(Host host, String self, Replica replica, Roster roster, Peers peers, int replicasMin) {
    this.host = host;
    this.self = self;
    this.replica = replica;
    this.roster = roster;
    this.peers = peers;
    this.replicasMin = replicasMin;
    this.deadlines = host.timers(Phase::fail);
    this.retries = host.timers(Link::resume);
  }

  /// Returns the number of replicas that quorums count: the roster, and the running members that
  /// are about to enrol. A member that stops or is cut off still counts.
  @SuppressWarnings("ReferenceEquality") // Peers replaces the list whenever it changes.
  int replicas() {
    if (countedLive != peers.live() || countedChanges != roster.changes()) {
      countedLive = peers.live();
      countedChanges = roster.changes();
      Set<String> names = new LinkedHashSet<>(roster.members().keySet());
      names.add(self);
      countedLive.forEach(member -> names.add(member.name()));
      counted = Math.max(replicasMin, names.size());
    }
    return counted;
  }

  /// Merges the rows of a quorum into this replica.
  ///
  /// @param then receives the phase, with which it can begin the second one
  /// @param failed receives a sentence that says what is missing
  void fetch(
      List<Key> keys,
      Consistency level,
      long deadlineNanos,
      Consumer<Phase> then,
      Consumer<String> failed) {
    Phase phase = new Phase(keys, level, deadlineNanos, false, then, failed);
    int running = 1 + peers.live().size();
    if (running < phase.required()) {
      failed.accept(phase.shortage(running, "can be reached"));
    } else {
      phase.begin();
    }
  }

  /// Fewer members may count now.
  void onPeersChanged() {
    links.values().removeIf(link -> !peers.isLive(link.member));
    List.copyOf(phases).forEach(Phase::check);
  }

  Rows onExchange(VersionVector theirs, Exchange request) throws MalformedFrame {
    var _ = replica.merge(theirs, request.rows(), true);
    List<Row> rows = new ArrayList<>();
    int bytes = 0;
    for (int i = 0; i < request.wanted().size() && bytes < Message.ROWS_BYTES; i++) {
      rows.add(replica.get(request.wanted().get(i)));
      bytes += rows.getLast().bytes();
    }
    return new Rows(rows);
  }

  /// One phase of one operation. It asks all running members and waits for the fastest.
  final class Phase {
    private final List<Key> keys;
    private final Consistency level;
    private final long deadlineNanos;
    private final boolean spreads;
    private final Consumer<Phase> then;
    private final Consumer<String> failed;

    /// The names of the other members that have answered, with their copy of the last key.
    private final Map<String, @Nullable Copy> answered = new LinkedHashMap<>();

    /// The largest roster among them, which matters while this replica's own is incomplete.
    private int enrolled;

    private Phase(
        List<Key> keys,
        Consistency level,
        long deadlineNanos,
        boolean spreads,
        Consumer<Phase> then,
        Consumer<String> failed) {
      this.keys = keys;
      this.level = level;
      this.deadlineNanos = deadlineNanos;
      this.spreads = spreads;
      this.then = then;
      this.failed = failed;
    }

    /// Sends this replica's rows until a quorum has saved them.
    void spread(Runnable done, Consumer<String> notDone) {
      second(done, notDone).begin();
    }

    /// Like [#spread] for a single key, but skips the members that have all that this replica has.
    void repair(Runnable done, Consumer<String> notDone) {
      Phase second = second(done, notDone);
      Row ours = replica.get(keys.getFirst());
      VersionVector context = replica.seen().join(ours.residual());
      answered.forEach(
          (name, copy) -> {
            if (copy != null
                && ours.hasDotsOf(copy.row().siblings())
                && copy.seen().join(copy.row().residual()).covers(context)) {
              second.answered.put(name, copy);
            }
          });
      second.begin();
    }

    private Phase second(Runnable done, Consumer<String> notDone) {
      Phase second = new Phase(keys, level, deadlineNanos, true, _ -> done.run(), notDone);
      second.enrolled = enrolled;
      return second;
    }

    private void begin() {
      phases.add(this);
      check();
      if (waiting()) {
        deadlines.set(this, Math.max(0, deadlineNanos - host.nowNanos()));
        for (Member member : peers.live()) {
          if (!answered.containsKey(member.name())) {
            links.computeIfAbsent(member.id(), _ -> new Link(member)).add(this);
          }
        }
      }
    }

    private boolean waiting() {
      return phases.contains(this);
    }

    private int configured() {
      return Math.max(replicas(), enrolled);
    }

    private int required() {
      return level.required(configured());
    }

    private void onAnswered(Link link, @Nullable Copy copy) {
      if (waiting()) {
        answered.put(link.name, copy);
        enrolled = Math.max(enrolled, peers.enrolledAt(link.member));
        check();
      }
    }

    private void check() {
      if (1 + answered.size() >= required() && phases.remove(this)) {
        deadlines.cancel(this);
        then.accept(this);
      }
    }

    private void fail() {
      if (phases.remove(this)) {
        failed.accept(shortage(1 + answered.size(), "answered in time"));
      }
    }

    private String shortage(int found, String how) {
      return "consistency %s needs %s of %s replicas, but only %s %s"
          .formatted(level, required(), configured(), found, how);
    }
  }

  /// The queue of items for one member.
  private final class Link {
    private final NodeId member;
    private final String name;
    private final Deque<Item> queue = new ArrayDeque<>();
    private boolean busy;

    Link(Member member) {
      this.member = member.id();
      this.name = member.name();
    }

    void add(Phase phase) {
      // A member that does not answer must not keep finished operations in memory.
      while (!queue.isEmpty() && !queue.getFirst().phase().waiting()) {
        queue.removeFirst();
      }
      for (int i = 0; i < phase.keys.size(); i++) {
        queue.add(new Item(phase, phase.keys.get(i), i == phase.keys.size() - 1));
      }
      if (!busy) {
        resume();
      }
    }

    void resume() {
      List<Item> items = new ArrayList<>();
      List<Row> rows = new ArrayList<>();
      List<Key> wanted = new ArrayList<>();
      int bytes = 0;
      while (!queue.isEmpty() && items.size() < Message.ITEMS_MAX && bytes < Message.ROWS_BYTES) {
        Item item = queue.removeFirst();
        if (item.phase().waiting()) {
          items.add(item);
          if (item.phase().spreads) {
            rows.add(replica.get(item.key()));
            bytes += rows.getLast().bytes();
          } else {
            wanted.add(item.key());
            bytes += item.key().bytes().length;
          }
        }
      }
      busy = !items.isEmpty();
      if (busy) {
        peers.call(
            member,
            new Exchange(rows, wanted),
            Rows.class,
            (theirs, reply) -> onRows(items, wanted, theirs, reply.rows()),
            () -> onFailed(items));
      }
    }

    private void onRows(List<Item> items, List<Key> wanted, VersionVector theirs, List<Row> rows)
        throws MalformedFrame {
      List<Key> returned = rows.stream().map(Row::key).toList();
      if (returned.size() > wanted.size()
          || returned.isEmpty() != wanted.isEmpty()
          || !returned.equals(wanted.subList(0, returned.size()))) {
        throw new MalformedFrame("the rows are not those that were asked for");
      }
      var _ = replica.merge(theirs, rows, true);
      List<Item> unanswered = new ArrayList<>();
      int fetched = 0;
      for (Item item : items) {
        if (!item.phase().spreads && fetched == rows.size()) {
          unanswered.add(item);
        } else {
          Copy copy = item.phase().spreads ? null : new Copy(theirs, rows.get(fetched++));
          if (item.last()) {
            item.phase().onAnswered(this, copy);
          }
        }
      }
      unanswered.reversed().forEach(queue::addFirst);
      resume();
    }

    private void onFailed(List<Item> items) {
      items.reversed().forEach(queue::addFirst);
      retries.set(this, RETRY_NANOS);
    }
  }
}
