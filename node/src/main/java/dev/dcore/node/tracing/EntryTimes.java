package dev.dcore.node.tracing;

import dev.dcore.kernel.consensus.RaftTrace;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.replica.GroupTrace;
import org.jspecify.annotations.Nullable;

/// Times at which the last entries of the group's log went through this node, by the clock of its
/// loop. Thread-safe.
public final class EntryTimes implements Tracer {
  /// A second of a busy store, in 768 KiB.
  private static final int KEPT = 1 << 15;

  /// One entry; a time is 0 when it has not come, or was not seen.
  ///
  /// @param leads whether this node led when the entry came
  record Times(boolean leads, long appendedNanos, long durableNanos, long appliedNanos) {}

  // Guarded by this. An entry is at its index modulo KEPT; the arrays are made with the first one.
  private long[] appended = {};
  private long[] durable = {};
  private long[] applied = {};
  private long last;
  private long durableThrough;
  private boolean leads;
  private long leadsSince;

  @Override
  public void trace(long nowNanos, TraceEvent event) {
    switch (event) {
      case RaftTrace.Appended(var entry) -> onAppended(nowNanos, entry.index());
      case RaftTrace.Durable(long through) -> onDurable(nowNanos, through);
      case GroupTrace.Carried(var entry) -> onApplied(nowNanos, entry.index());
      case RaftTrace.RoleChanged changed -> onRole(changed.role() == Role.LEADER);
      default -> {
        // It is about no entry.
      }
    }
  }

  private synchronized void onAppended(long nowNanos, long index) {
    if (appended.length == 0) {
      appended = new long[KEPT];
      durable = new long[KEPT];
      applied = new long[KEPT];
      durableThrough = index - 1;
    }
    int at = at(index);
    appended[at] = nowNanos;
    durable[at] = 0;
    applied[at] = 0;
    last = index;
    durableThrough = Math.min(durableThrough, index - 1);
  }

  private synchronized void onDurable(long nowNanos, long through) {
    for (long index = Math.max(durableThrough, last - KEPT) + 1; index <= through; index++) {
      if (isKept(index)) {
        durable[at(index)] = nowNanos;
      }
    }
    durableThrough = Math.max(durableThrough, through);
  }

  private synchronized void onApplied(long nowNanos, long index) {
    if (isKept(index)) {
      applied[at(index)] = nowNanos;
    }
  }

  private synchronized void onRole(boolean now) {
    if (now && !leads) {
      leadsSince = last + 1;
    }
    leads = now;
  }

  /// @return null when the entry is not here, or was too long ago
  synchronized @Nullable Times of(long index) {
    int at = at(index);
    return isKept(index) && appended[at] != 0
        ? new Times(leads && index >= leadsSince, appended[at], durable[at], applied[at])
        : null;
  }

  private boolean isKept(long index) {
    return index <= last && index > last - KEPT && appended.length > 0;
  }

  private static int at(long index) {
    return (int) (index & (KEPT - 1));
  }
}
