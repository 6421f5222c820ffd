package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import java.util.HashMap;
import java.util.Map;

/// Wraps a disk and traces the latency of each file sync. Confined to the event loop.
final class TimedDisk extends DiskLayer {
  private record Sync(String file, long beganNanos) {}

  private final Tracer tracer;

  /// The syncs in flight, keyed by ticket, the ID that matches a disk operation to its completion
  /// event. The map stays small, because the disk limits the number of pending operations.
  private final Map<Long, Sync> syncs = new HashMap<>();

  TimedDisk(Disk real, Tracer tracer) {
    super(real);
    this.tracer = tracer;
  }

  void completed(DiskEvent event) {
    Sync sync = syncs.remove(event.ticket());
    if (sync != null && event instanceof DiskEvent.Done) {
      long now = MonotonicClock.nowNanos();
      tracer.trace(now, new DiskTrace.DiskSynced(sync.file, now - sync.beganNanos));
    }
  }

  @Override
  public void sync(long ticket, String file) {
    // Record the sync before starting it. If the disk rejects it, `completed` is called before
    // `super.sync` returns.
    syncs.put(ticket, new Sync(file, MonotonicClock.nowNanos()));
    super.sync(ticket, file);
  }
}
