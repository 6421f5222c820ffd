package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.Mark;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members that are configured as leaderless replicas, whether they are running or not. Quorum
/// sizes are based on this list. The roster is itself a replicated map from a member's name to its
/// id. A member that returns with a wiped disk, and thus a new id, therefore replaces its old
/// entry. A value has one of these forms:
///
/// ```text
///   id (16)             enrolled: a current replica
///   id (16) | 0         departed: stopped gracefully, after copying its data ([HandOver])
///   id (16) | 1         departed: a temporary member that was written off without a hand-over
///   empty               forgotten: removed, although membership may still list it as dead
///   id (16) | 0 | code  the member's mark, if it has one, as a second value beside the above
/// ```
///
/// A departed member is no part of quorums. It may still be writing on the other side of a
/// partition, though, so [Retirement] waits for it before pruning the version vector.
final class Roster {
  private static final int ID_BYTES = 16;
  private static final int MARK_BYTES = ID_BYTES + 2;

  /// The marks in the order of their codes, which start at 1.
  private static final List<Mark> MARKS =
      List.of(Mark.NONE, Mark.LASTING, Mark.WITHOUT_REPLICA, Mark.TEMPORARY);

  private final TreeMap<String, NodeId> members = new TreeMap<>();
  private final TreeMap<String, NodeId> departed = new TreeMap<>();
  private final TreeMap<String, Sibling> departures = new TreeMap<>();
  private final TreeMap<String, Sibling> marks = new TreeMap<>();
  private final Set<String> forgotten = new TreeSet<>();
  private final List<Consumer<String>> observers = new ArrayList<>();
  private long changes;

  Roster(Replica replica) {
    replica.observe((_, row) -> onChanged(row));
  }

  /// Registers an observer of the roster.
  ///
  /// @param observer is called with the member's name whenever an entry changes
  void observe(Consumer<String> observer) {
    observers.add(observer);
  }

  static Key key(String name) {
    return Key.ROSTER.row(Bytes.utf8(name));
  }

  static byte[] value(NodeId id) {
    return Bytes.joined(Bytes.ofLong(id.high()), Bytes.ofLong(id.low()));
  }

  static byte[] departure(NodeId id) {
    return Arrays.copyOf(value(id), ID_BYTES + 1);
  }

  static byte[] writeOff(NodeId id) {
    return Bytes.joined(value(id), new byte[] {1});
  }

  static byte[] marking(NodeId id, Mark mark) {
    return Bytes.joined(value(id), new byte[] {0, (byte) code(mark)});
  }

  static int code(Mark mark) {
    return MARKS.indexOf(mark) + 1;
  }

  /// Returns the mark with this code, or `NONE` for an unknown code.
  static Mark mark(int code) {
    return code >= 1 && code <= MARKS.size() ? MARKS.get(code - 1) : Mark.NONE;
  }

  /// Returns the dots of a row's marks, or those of its other values.
  static List<Dot> dots(Row row, boolean ofMarks) {
    return row.siblings().stream()
        .filter(each -> (each.value().length == MARK_BYTES) == ofMarks)
        .map(Sibling::dot)
        .toList();
  }

  static byte[] tombstone() {
    return new byte[0];
  }

  Set<String> forgotten() {
    return Collections.unmodifiableSet(forgotten);
  }

  boolean hasDeparted(String name, NodeId id) {
    return id.equals(departed.get(name));
  }

  /// Returns whether the member departed without a hand-over.
  boolean isWrittenOff(String name) {
    Sibling departure = departures.get(name);
    return departure != null && departure.value()[ID_BYTES] != 0;
  }

  Mark markOf(String name) {
    Sibling marking = marks.get(name);
    return marking == null ? Mark.NONE : mark(marking.value()[ID_BYTES + 1]);
  }

  /// Returns all members that the roster has an id for: the enrolled, the departed, and forgotten
  /// ones whose mark was kept.
  Map<String, NodeId> everyone() {
    Map<String, NodeId> all = new TreeMap<>(members);
    all.putAll(departed);
    marks.forEach((name, marking) -> all.putIfAbsent(name, id(marking)));
    return all;
  }

  /// Returns the members that departed after this wall-clock time.
  List<String> departedAfter(long wallMillis) {
    return departed(departure -> HybridClock.millis(departure.timestamp()) > wallMillis);
  }

  /// Returns the members whose departure was recorded by a write that the version vector does not
  /// include.
  List<String> departuresUnknownTo(VersionVector vector) {
    return departed(departure -> !vector.covers(departure.dot()));
  }

  private List<String> departed(Predicate<Sibling> filter) {
    return departures.entrySet().stream()
        .filter(each -> filter.test(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  Set<String> departed() {
    return Collections.unmodifiableSet(departed.keySet());
  }

  NavigableMap<String, NodeId> members() {
    return Collections.unmodifiableNavigableMap(members);
  }

  /// Returns the ids of the members, including the departed.
  List<NodeId> ids() {
    return Stream.concat(members.values().stream(), departed.values().stream()).toList();
  }

  int size() {
    return members.size();
  }

  boolean has(String name, NodeId id) {
    return id.equals(members.get(name));
  }

  Optional<NodeId> idOf(String name) {
    return Optional.ofNullable(members.getOrDefault(name, departed.get(name)))
        .or(() -> Optional.ofNullable(marks.get(name)).map(Roster::id));
  }

  List<String> namesOf(NodeId id) {
    return Stream.concat(members.entrySet().stream(), departed.entrySet().stream())
        .filter(each -> each.getValue().equals(id))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns a number that grows whenever an entry changes.
  long changes() {
    return changes;
  }

  private void onChanged(Row row) {
    if (!row.key().inRoster()) {
      return;
    }
    String name = new String(row.key().userKey(), StandardCharsets.UTF_8);
    members.remove(name);
    departed.remove(name);
    departures.remove(name);
    forgotten.remove(name);
    marks.remove(name);
    // An enrolment wins over a concurrent departure, and both win over a tombstone.
    Sibling enrolment = latest(row, ID_BYTES);
    Sibling departure = latest(row, ID_BYTES + 1);
    if (enrolment != null) {
      members.put(name, id(enrolment));
    } else if (departure != null) {
      departed.put(name, id(departure));
      departures.put(name, departure);
    } else if (!row.siblings().isEmpty()) {
      forgotten.add(name);
    }
    // A mark of another id belongs to a former member with this name.
    Optional<NodeId> owner = idOf(name);
    row.siblings().stream()
        .filter(each -> each.value().length == MARK_BYTES)
        .filter(each -> owner.isEmpty() || owner.get().equals(id(each)))
        .max(Entry.BY_TIME)
        .ifPresent(marking -> marks.put(name, marking));
    changes++;
    observers.forEach(observer -> observer.accept(name));
  }

  /// Returns the newest of the row's concurrent values (siblings) that has this length, or null.
  /// The length tells the forms of a value apart.
  private static @Nullable Sibling latest(Row row, int bytes) {
    return row.siblings().stream()
        .filter(sibling -> sibling.value().length == bytes)
        .max(Entry.BY_TIME)
        .orElse(null);
  }

  private static NodeId id(Sibling entry) {
    return new NodeId(Bytes.getLong(entry.value(), 0), Bytes.getLong(entry.value(), Long.BYTES));
  }
}
