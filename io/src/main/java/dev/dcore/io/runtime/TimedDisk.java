package dev.dcore.io.runtime;

import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import java.util.HashMap;
import java.util.Map;

/// Traces how long a disk takes to make a file durable. Confined to the loop.
final class TimedDisk extends DiskLayer {
  private record Sync(String file, long beganNanos) {}

  private final Tracer tracer;

  /// Those in flight, by ticket; the disk takes only so many operations.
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
    // First: an operation that the disk refuses ends within the call.
    syncs.put(ticket, new Sync(file, MonotonicClock.nowNanos()));
    super.sync(ticket, file);
  }
}
