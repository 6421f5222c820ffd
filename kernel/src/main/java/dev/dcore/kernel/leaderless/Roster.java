package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members that are configured as replicas, whether they are running or not. The roster is
/// itself a replicated map, from a member's name to its id, so a member whose disk was emptied
/// replaces its former self.
///
/// A member that left in order long ago has *departed*, which one more byte after its id says.
/// Quorums do not count it, but [Retirement] waits for it, since it may be writing while cut off.
final class Roster {
  private static final int ID_BYTES = 16;

  private final TreeMap<String, NodeId> members = new TreeMap<>();
  private final TreeMap<String, NodeId> departed = new TreeMap<>();
  private long changes;

  Roster(Replica replica) {
    replica.observe((_, row) -> onChanged(row));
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

  List<String> namesOf(NodeId id) {
    return Stream.concat(members.entrySet().stream(), departed.entrySet().stream())
        .filter(each -> each.getValue().equals(id))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns a number that grows whenever the members change.
  long changes() {
    return changes;
  }

  private void onChanged(Row row) {
    if (!row.key().inRoster()) {
      return;
    }
    String name = new String(row.key().userKey(), StandardCharsets.UTF_8);
    // An enrolment wins over a concurrent departure.
    NodeId enrolled = latest(row, ID_BYTES);
    update(members, name, enrolled);
    update(departed, name, enrolled == null ? latest(row, ID_BYTES + 1) : null);
  }

  private void update(Map<String, NodeId> ids, String name, @Nullable NodeId id) {
    changes += Objects.equals(id, id == null ? ids.remove(name) : ids.put(name, id)) ? 0 : 1;
  }

  private static @Nullable NodeId latest(Row row, int bytes) {
    return row.siblings().stream()
        .filter(sibling -> sibling.value().length == bytes)
        .max(Entry.BY_TIME)
        .map(Sibling::value)
        .map(value -> new NodeId(Bytes.getLong(value, 0), Bytes.getLong(value, Long.BYTES)))
        .orElse(null);
  }
}
