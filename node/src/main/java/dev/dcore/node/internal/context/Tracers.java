package dev.dcore.node.internal.context;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.node.Subscription;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fans out a node's trace events to the tracers that want them. Tracers run on the node's event
/// loop, so their exceptions are caught to keep the node running. Only the first failure of each
/// tracer is logged.
final class Tracers implements Tracer {
  private static final Logger LOG = LoggerFactory.getLogger(Tracers.class);

  private static final class Entry {
    final Tracer tracer;
    boolean failed;

    /// Set when the subscription is closed. Removal from the list is not enough, because an event
    /// may be in mid-dispatch, and that iteration still sees the old list.
    volatile boolean closed;

    Entry(Tracer tracer) {
      this.tracer = tracer;
    }

    void onFailed(Throwable e) {
      if (!failed) {
        failed = true;
        LOG.warn("the tracer failed; its further failures will not be logged", e);
      }
    }
  }

  private final List<Entry> entries = new CopyOnWriteArrayList<>();

  Tracers(Tracer first) {
    entries.add(new Entry(first));
  }

  Subscription add(Tracer tracer) {
    Entry added = new Entry(tracer);
    entries.add(added);
    return () -> {
      added.closed = true;
      entries.remove(added);
    };
  }

  @Override
  public void trace(long nowNanos, TraceEvent event) {
    TraceEvent.Level level = event.level();
    for (Entry each : entries) {
      try {
        if (each.tracer.wants(level) && !each.closed) {
          each.tracer.trace(nowNanos, event);
        }
      } catch (Throwable e) {
        each.onFailed(e);
      }
    }
  }

  @Override
  public boolean wants(TraceEvent.Level level) {
    for (Entry each : entries) {
      try {
        if (each.tracer.wants(level)) {
          return true;
        }
      } catch (Throwable e) {
        each.onFailed(e);
      }
    }
    return false;
  }
}
