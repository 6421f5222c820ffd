package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.base.Occupancy;
import dev.dcore.kernel.persistence.state.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
@Internal
public abstract class WakingCompanion implements Companion {
  /// The maximum number of watches. The limit bounds the cost of a write, because each written key
  /// is compared with every watch. A node needs only one watch per queue or topic, no matter how
  /// many consumers are waiting on it.
  private static final int WATCHES_MAX = 1_000;

  private static final class Watch {
    private final byte[] prefix;
    private long dueNanos = NEVER;

    Watch(byte[] prefix) {
      this.prefix = prefix;
    }

    boolean matches(Entry entry) {
      byte[] key = entry.key();
      return !entry.tombstone()
          && key.length >= prefix.length
          && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
  }

  private final Map<Long, Watch> watches = new LinkedHashMap<>();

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
        for (Watch each : watches.values()) {
          if (each.matches(entry)) {
            // Report 0 for an item that is already due. Consumers can only estimate the logical
            // clock. If they were given the exact due time and their estimate lagged, they would
            // wait needlessly.
            long due = dueNanos(entry);
            each.dueNanos = due <= clock.getAsLong() ? 0 : Math.min(each.dueNanos, due);
          }
        }
      }
    }
  }

  @Override
  public void restored(StateHistory state) {
    clock = state.clock();
    watches.values().forEach(each -> each.dueNanos = 0);
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    throw new UnknownQuery("this state machine has no leader queries; query any replica");
  }

  @Override
  public String watch(long watch, byte[] question, StateHistory state) {
    if (watches.size() >= WATCHES_MAX) {
      return "this node is already watching "
          + WATCHES_MAX
          + " queues or topics, which is the limit";
    }
    clock = state.clock();
    watches.put(watch, new Watch(watched(new String(question, StandardCharsets.UTF_8))));
    return ""; // An empty reason accepts the watch.
  }

  @Override
  public List<Occupancy> occupancy() {
    return List.of(new Occupancy("awaited_names", watches.size(), WATCHES_MAX));
  }

  @Override
  public void endWatch(long watch) {
    watches.remove(watch);
  }

  @Override
  public List<Long> ready() {
    List<Long> ready = new ArrayList<>();
    watches.forEach(
        (watch, each) -> {
          if (each.dueNanos != NEVER) {
            ready.add(watch);
          }
        });
    return ready;
  }

  @Override
  public List<byte[]> take(long watch) {
    Watch watched = watches.get(watch);
    if (watched == null || watched.dueNanos == NEVER) {
      return List.of();
    }
    byte[] notice = new byte[Long.BYTES];
    Bytes.putLong(notice, 0, watched.dueNanos);
    watched.dueNanos = NEVER;
    return List.of(notice);
  }
}
