package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Makes a real disk appear slow, full or failing, according to the node's [Faults]. The real disk
/// still executes every operation. Only the completion is delayed or replaced by a failure, so
/// completions keep their order.
///
/// Confined to the event loop.
final class FaultyDisk extends DiskLayer {
  private static final long BLOCK_BYTES = 4_096;

  private final Path directory;
  private final Faults faults;
  private final Loop loop;
  private final Consumer<DiskEvent> sink;

  /// The failures to report in place of the real completions. The key is the ticket, the number
  /// that identifies a disk operation.
  private final Map<Long, DiskEvent.Failed> failing = new HashMap<>();

  /// The delayed completions, oldest first.
  private final Deque<DiskEvent> delayed = new ArrayDeque<>();

  /// When the newest delayed completion is due.
  private long lastDueNanos;

  FaultyDisk(Disk real, Path directory, Faults faults, Loop loop, Consumer<DiskEvent> sink) {
    super(real);
    this.directory = directory;
    this.faults = faults;
    this.loop = loop;
    this.sink = sink;
  }

  /// Handles a completion from the real disk.
  void completed(DiskEvent event) {
    DiskEvent.Failed failure = failing.remove(event.ticket());
    DiskEvent reported = failure == null ? event : failure;
    Duration delay = Duration.ZERO;
    for (Fault.SlowDisk each : faults.ofDisk(Fault.SlowDisk.class)) {
      delay = delay.plus(each.slow());
    }
    if (delay.isZero() && delayed.isEmpty()) {
      sink.accept(reported);
      return;
    }
    // Keep the order, even if the delay has shrunk since an earlier completion.
    long now = loop.nanoTime();
    lastDueNanos =
        delayed.isEmpty() ? now + delay.toNanos() : Math.max(lastDueNanos, now + delay.toNanos());
    delayed.add(reported);
    var _ = loop.schedule(lastDueNanos - now, () -> sink.accept(delayed.removeFirst()));
  }

  /// Fails an operation on a full disk, unless it fits in the blocks that the file already has.
  private void failIfFull(long ticket, String file, long end) {
    if (!faults.ofDisk(Fault.FullDisk.class).isEmpty() && end > allocated(file)) {
      failing.put(ticket, new DiskEvent.Failed(ticket, file + ": no space left (chaos)", true));
    }
  }

  private long allocated(String file) {
    try {
      return Math.ceilDiv(Files.size(directory.resolve(file)), BLOCK_BYTES) * BLOCK_BYTES;
    } catch (IOException _) {
      return 0; // There is no such file yet.
    }
  }

  private void failSyncIfFailing(long ticket, String file) {
    if (!faults.ofDisk(Fault.FailingDisk.class).isEmpty()) {
      failing.put(ticket, new DiskEvent.Failed(ticket, file + ": the sync failed (chaos)"));
    }
  }

  @Override
  public void write(long ticket, String file, long offset, ByteBuffer bytes) {
    failIfFull(ticket, file, offset + bytes.remaining());
    super.write(ticket, file, offset, bytes);
  }

  @Override
  public void reserve(long ticket, String file, long bytes) {
    failIfFull(ticket, file, bytes);
    super.reserve(ticket, file, bytes);
  }

  @Override
  public void allocate(long ticket, String file, long bytes) {
    failIfFull(ticket, file, bytes);
    super.allocate(ticket, file, bytes);
  }

  @Override
  public void sync(long ticket, String file) {
    failSyncIfFailing(ticket, file);
    super.sync(ticket, file);
  }

  @Override
  public void syncDirectory(long ticket, String directory) {
    failSyncIfFailing(ticket, directory);
    super.syncDirectory(ticket, directory);
  }
}
