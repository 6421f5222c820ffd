package dev.dcore.node.internal.operations.tracing;

import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import org.jspecify.annotations.Nullable;

/// Records when this node appended, synced and applied the most recent Raft log entries, so that
/// the trace of a write can show those steps. Times come from the clock of the node's event loop.
/// Thread-safe.
public final class EntryTimes implements Tracer {
  /// Number of log entries whose times are kept: about one second's worth in a busy store, in 768
  /// KiB.
  private static final int CAPACITY = 1 << 15;

  /// The times of one entry. A time is 0 if the event has not happened or was not observed.
  ///
  /// @param leads whether this node was the leader when it appended the entry
  record Times(boolean leads, long appendedNanos, long durableNanos, long appliedNanos) {}

  // Ring buffers, indexed by log index modulo `CAPACITY`, allocated on first use. Guarded by this.
  private long[] appended = {};
  private long[] durable = {};
  private long[] applied = {};
  private long lastIndex;
  private long durableThrough;
  private boolean leads;
  private long firstIndexAsLeader;

  @Override
  public void trace(long nowNanos, TraceEvent event) {
    switch (event) {
      case RaftTrace.Appended(var entry) -> onAppended(nowNanos, entry.index());
      case RaftTrace.Durable(long through) -> onDurable(nowNanos, through);
      case GroupTrace.Carried(var entry) -> onApplied(nowNanos, entry.index());
      case RaftTrace.RoleChanged changed -> onRole(changed.role() == Role.LEADER);
      default -> {
        // Other events do not concern log entries.
      }
    }
  }

  private synchronized void onAppended(long nowNanos, long index) {
    if (appended.length == 0) {
      appended = new long[CAPACITY];
      durable = new long[CAPACITY];
      applied = new long[CAPACITY];
      durableThrough = index - 1;
    }
    int slot = slot(index);
    appended[slot] = nowNanos;
    durable[slot] = 0;
    applied[slot] = 0;
    lastIndex = index;
    durableThrough = Math.min(durableThrough, index - 1);
  }

  private synchronized void onDurable(long nowNanos, long through) {
    for (long index = Math.max(durableThrough, lastIndex - CAPACITY) + 1;
        index <= through;
        index++) {
      if (isInBuffer(index)) {
        durable[slot(index)] = nowNanos;
      }
    }
    durableThrough = Math.max(durableThrough, through);
  }

  private synchronized void onApplied(long nowNanos, long index) {
    if (isInBuffer(index)) {
      applied[slot(index)] = nowNanos;
    }
  }

  private synchronized void onRole(boolean isLeader) {
    if (isLeader && !leads) {
      firstIndexAsLeader = lastIndex + 1;
    }
    leads = isLeader;
  }

  /// Returns the times of the entry at a log index, or null if the entry has not arrived or is too
  /// old.
  synchronized @Nullable Times of(long index) {
    int slot = slot(index);
    return isInBuffer(index) && appended[slot] != 0
        ? new Times(
            leads && index >= firstIndexAsLeader, appended[slot], durable[slot], applied[slot])
        : null;
  }

  private boolean isInBuffer(long index) {
    return index <= lastIndex && index > lastIndex - CAPACITY && appended.length > 0;
  }

  private static int slot(long index) {
    return (int) (index & (CAPACITY - 1));
  }
}
