package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.io.internal.retry.LocalWait;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.persistence.DiskEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Gives offline tools access to the data directory of a stopped node. Disk operations are
/// asynchronous, so this class queues their completion events and lets the tool block until the
/// next one arrives.
final class OfflineDisk {
  /// A disk that completes nothing for this long is considered stuck.
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  private final LinkedBlockingQueue<DiskEvent> events = new LinkedBlockingQueue<>();
  final FileDisk disk;

  OfflineDisk(String name, Path directory) {
    this.disk = new FileDisk(name, directory, events::add);
  }

  /// Waits for the next completion.
  DiskEvent next() throws IOException, InterruptedException {
    DiskEvent event = LocalWait.poll(events::poll, STALL_TIMEOUT);
    if (event == null) {
      throw new IOException("the disk does not respond");
    }
    return event;
  }

  /// Waits for the next completion, until a deadline on the [MonotonicClock].
  ///
  /// @return null if the deadline passed first
  @Nullable DiskEvent next(long deadlineNanos) throws IOException, InterruptedException {
    long nowNanos = MonotonicClock.nowNanos();
    return deadlineNanos > nowNanos + STALL_TIMEOUT.toNanos()
        ? next()
        : events.poll(deadlineNanos - nowNanos, TimeUnit.NANOSECONDS);
  }

  void close() {
    disk.close(() -> {});
    boolean _ = Uninterruptibly.await(() -> disk.awaitClosed(STALL_TIMEOUT));
  }
}
