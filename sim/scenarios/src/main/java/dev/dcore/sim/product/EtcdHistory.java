package dev.dcore.sim.product;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A model of etcd's key space, for the requests that [EtcdClients] makes. It replays writes in
/// revision order to derive the expected responses and watch events. Results are strings, so that
/// they are easy to compare and print.
final class EtcdHistory {
  private final SortedMap<String, KeyValue> keys = new TreeMap<>();
  private final NavigableMap<Long, SortedMap<String, WatchEvent>> events = new TreeMap<>();

  /// Applies a transaction. The only supported comparison is that a key's modification revision
  /// equals a given number.
  ///
  /// @return the expected response
  String apply(long revision, EtcdRequest.Txn txn) {
    boolean succeeded = true;
    for (EtcdRequest.Compare compare : txn.compares()) {
      KeyValue current = keys.get(text(compare.key()));
      succeeded &= compare.number() == (current == null ? 0 : current.modRevision());
    }
    List<String> results = new ArrayList<>();
    for (EtcdRequest.Op op : succeeded ? txn.success() : txn.failure()) {
      results.add(format(apply(revision, op)));
    }
    return succeeded + " " + results;
  }

  /// Applies one operation of a transaction, and returns the keys that it read, replaced or
  /// deleted.
  private List<KeyValue> apply(long revision, EtcdRequest.Op op) {
    return switch (op) {
      case EtcdRequest.Range range -> List.copyOf(within(keys, range.key(), range.rangeEnd()));
      case EtcdRequest.Put put -> put(revision, put);
      case EtcdRequest.DeleteRange delete ->
          delete(revision, within(keys, delete.key(), delete.rangeEnd()));
      case EtcdRequest.Txn _ ->
          throw new IllegalArgumentException("unsupported nested transaction");
    };
  }

  private List<KeyValue> put(long revision, EtcdRequest.Put put) {
    KeyValue previous = keys.get(text(put.key()));
    long created = previous == null ? revision : previous.createRevision();
    long version = previous == null ? 1 : previous.version() + 1;
    KeyValue after = new KeyValue(put.key(), put.value(), created, revision, version, put.lease());
    keys.put(text(put.key()), after);
    add(new WatchEvent(after, previous));
    return previous == null ? List.of() : List.of(previous);
  }

  private List<KeyValue> delete(long revision, List<KeyValue> deletedKeys) {
    for (KeyValue previous : deletedKeys) {
      keys.remove(text(previous.key()));
      add(new WatchEvent(new KeyValue(previous.key(), new byte[0], 0, revision, 0, 0), previous));
    }
    return deletedKeys;
  }

  /// Deletes the keys of a lease.
  void endLease(long revision, long lease) {
    var _ = delete(revision, keys.values().stream().filter(kv -> kv.lease() == lease).toList());
  }

  private void add(WatchEvent event) {
    events
        .computeIfAbsent(event.kv().modRevision(), _ -> new TreeMap<>())
        .put(text(event.kv().key()), event);
  }

  boolean hasChangeAt(long revision) {
    return events.containsKey(revision);
  }

  /// Returns the keys of a range as they were at a revision.
  String read(byte[] key, byte[] rangeEnd, long revision) {
    SortedMap<String, KeyValue> keysAtRevision = new TreeMap<>();
    for (WatchEvent event : events(key, rangeEnd, 0, revision)) {
      keysAtRevision.compute(text(event.kv().key()), (_, _) -> event.deleted() ? null : event.kv());
    }
    return format(List.copyOf(keysAtRevision.values()));
  }

  /// Returns the events of a key range whose revisions lie in `(after, through]`.
  List<WatchEvent> events(byte[] key, byte[] rangeEnd, long after, long through) {
    List<WatchEvent> found = new ArrayList<>();
    events
        .subMap(after, false, through, true)
        .values()
        .forEach(revision -> found.addAll(within(revision, key, rangeEnd)));
    return found;
  }

  private static <T> List<T> within(SortedMap<String, T> all, byte[] key, byte[] rangeEnd) {
    String end = rangeEnd.length == 0 ? text(key) + "\0" : text(rangeEnd);
    Map<String, T> part = all.subMap(text(key), end);
    return List.copyOf(part.values());
  }

  /// Formats a response in the same way as [#apply].
  static String format(EtcdResponse.Txn response) {
    List<String> results = new ArrayList<>();
    for (EtcdResponse.Op op : response.responses()) {
      results.add(
          switch (op) {
            case EtcdResponse.Range range -> format(range.kvs());
            case EtcdResponse.Put put -> format(put.prevKv());
            case EtcdResponse.DeleteRange delete -> format(delete.prevKvs());
            case EtcdResponse.Txn nested -> format(nested);
          });
    }
    return response.succeeded() + " " + results;
  }

  static String format(List<KeyValue> kvs) {
    return kvs.isEmpty()
        ? "nothing"
        : kvs.stream().map(EtcdHistory::format).collect(Collectors.joining(" and "));
  }

  static String format(@Nullable KeyValue kv) {
    return kv == null
        ? "nothing"
        : text(kv.key())
            + ("=" + text(kv.value()) + " at " + kv.modRevision())
            + (" (created " + kv.createRevision() + ", version " + kv.version())
            + (kv.lease() == 0 ? ")" : ", lease " + kv.lease() + ")");
  }

  static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
