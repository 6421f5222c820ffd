package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// The unreplicated part ([Companion]) of the queue and topic state machines. It notifies the
/// consumers that are waiting at this replica when there may be work for them, so that they need
/// not poll.
///
/// A watch request consists of the name of a queue or topic. A notification is an eight-byte
/// timestamp: the time at which the earliest new item becomes available, or 0 if one is available
/// now. Timestamps use the logical clock, which log entries advance.
///
/// Installing a snapshot notifies every watch, because the snapshot may contain new items.
public abstract class WakingCompanion implements Companion {
  /// The maximum number of watched names. The limit bounds the cost of a write, because each
  /// written key is compared with every name.
  private static final int NAMES_MAX = 1_000;

  /// The key prefix of each watch.
  private final Map<Long, byte[]> prefixes = new TreeMap<>();

  /// The watches of each prefix. Hundreds of members without a replica may wait for one queue.
  private final Map<byte[], Set<Long>> watches = new TreeMap<>(Arrays::compareUnsigned);

  /// The pending notification of each watch that has one.
  private final Map<Long, Long> due = new TreeMap<>();

  /// Supplies the logical time. It is set when a watch begins or a snapshot is installed.
  private LongSupplier clock = () -> 0;

  /// Returns the prefix of the keys that a watch with this name observes.
  protected abstract byte[] watched(String name);

  /// Returns the logical time at which a written key becomes available to waiting callers, or
  /// [#NEVER].
  protected abstract long dueNanos(Entry written);

  @Override
  public void applied(long nowNanos, Applied applied) {
    if (!watches.isEmpty() && applied instanceof Applied.Executed executed) {
      for (Entry entry : executed.written()) {
        watches.forEach(
            (prefix, ids) -> {
              if (matches(prefix, entry)) {
                wake(ids, dueNanos(entry));
              }
            });
      }
    }
  }

  private static boolean matches(byte[] prefix, Entry entry) {
    byte[] key = entry.key();
    return !entry.tombstone()
        && key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  private void wake(Set<Long> ids, long dueNanos) {
    if (dueNanos != NEVER) {
      // Report 0 for an item that is already due. Consumers can only estimate the logical clock. If
      // they were given the exact due time and their estimate lagged, they would wait needlessly.
      long reported = dueNanos <= clock.getAsLong() ? 0 : dueNanos;
      ids.forEach(id -> due.merge(id, reported, Math::min));
    }
  }

  @Override
  public void restored(StateHistory state) {
    clock = state.clock();
    prefixes.keySet().forEach(id -> due.put(id, 0L));
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    throw new UnknownQuery("this state machine has no leader queries; query any replica");
  }

  @Override
  public String watch(long watch, byte[] question, StateHistory state) {
    byte[] prefix = watched(new String(question, StandardCharsets.UTF_8));
    if (watches.size() >= NAMES_MAX && !watches.containsKey(prefix)) {
      return "this node is already watching " + NAMES_MAX + " queues or topics, which is the limit";
    }
    clock = state.clock();
    prefixes.put(watch, prefix);
    watches.computeIfAbsent(prefix, _ -> new TreeSet<>()).add(watch);
    return ""; // An empty reason accepts the watch.
  }

  @Override
  public List<Occupancy> occupancy() {
    return List.of(new Occupancy("awaited_names", watches.size(), NAMES_MAX));
  }

  @Override
  public void endWatch(long watch) {
    due.remove(watch);
    byte[] prefix = prefixes.remove(watch);
    if (prefix != null) {
      watches.computeIfPresent(prefix, (_, ids) -> ids.remove(watch) && ids.isEmpty() ? null : ids);
    }
  }

  @Override
  public List<Long> ready() {
    return List.copyOf(due.keySet());
  }

  @Override
  public List<byte[]> take(long watch) {
    Long dueNanos = due.remove(watch);
    return dueNanos == null ? List.of() : List.of(Bytes.ofLong(dueNanos));
  }
}
