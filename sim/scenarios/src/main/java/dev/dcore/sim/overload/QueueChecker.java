package dev.dcore.sim.overload;

import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that no node queues work for its disk without bound: neither log entries, which stay in
/// memory until they are durable, nor operations on any of its files.
public final class QueueChecker implements Observer {
  /// A node has a few dozen files open, and batches what it writes to each.
  private static final int OPERATIONS_MAX = 128;

  /// The sizes of a node's entries that are not durable yet, by their index.
  private static final class Unsynced {
    final SortedMap<Long, Integer> sizes = new TreeMap<>();
    long bytes;

    void drop(SortedMap<Long, Integer> part) {
      part.values().forEach(size -> bytes -= size);
      part.clear();
    }
  }

  private final long bytesMax;
  private final Map<SimProcess, Unsynced> logs = new LinkedHashMap<>();
  private @Nullable String violation;

  /// @param bytesMax the memory that a node has for log entries
  public QueueChecker(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Describes the first queue that has outgrown its bound.
  public Optional<String> violation() {
    return Optional.ofNullable(violation);
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (violation != null) {
      return;
    }
    if (event instanceof RaftTrace raft) {
      onRaftEvent(process, logs.computeIfAbsent(process, _ -> new Unsynced()), raft);
    }
    if (process.disk().operationsInFlight() > OPERATIONS_MAX) {
      violation = process + " has queued over " + OPERATIONS_MAX + " operations for its disk";
    }
  }

  private void onRaftEvent(SimProcess process, Unsynced log, RaftTrace event) {
    if (event instanceof RaftTrace.Appended(var entry)) {
      log.sizes.put(entry.index(), entry.bytes());
      log.bytes += entry.bytes();
    } else if (event instanceof RaftTrace.Durable(long through)) {
      log.drop(log.sizes.headMap(through + 1));
    } else if (event instanceof RaftTrace.Truncated(long from)) {
      log.drop(log.sizes.tailMap(from));
    } else if (event instanceof RaftTrace.Started || event instanceof RaftTrace.Installed) {
      log.drop(log.sizes);
    }
    if (log.bytes > bytesMax) {
      violation = process + " holds over " + bytesMax + " bytes of entries that its disk lacks";
    }
  }
}
