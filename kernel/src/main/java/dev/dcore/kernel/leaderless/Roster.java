package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The members that are configured as replicas, whether they are running or not. The roster is
/// itself a replicated map, from a member's name to its id, so a member whose disk was emptied
/// replaces its former self.
final class Roster {
  private static final int ID_BYTES = 16;

  private final TreeMap<String, NodeId> members = new TreeMap<>();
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

  NavigableMap<String, NodeId> members() {
    return Collections.unmodifiableNavigableMap(members);
  }

  int size() {
    return members.size();
  }

  boolean has(String name, NodeId id) {
    return id.equals(members.get(name));
  }

  List<String> namesOf(NodeId id) {
    return members.keySet().stream().filter(name -> has(name, id)).toList();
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
    byte[] value = row.entry().latest().map(Sibling::value).orElse(new byte[0]);
    if (value.length == ID_BYTES) {
      NodeId id = new NodeId(Bytes.getLong(value, 0), Bytes.getLong(value, Long.BYTES));
      changes += id.equals(members.put(name, id)) ? 0 : 1;
    } else {
      changes += members.remove(name) == null ? 0 : 1;
    }
  }
}
