package dev.dcore.io.internal.platform;

import dev.dcore.kernel.persistence.Disk;
import java.time.Duration;

/// A node's real or simulated disk. [#port] returns the interface for I/O operations, and the other
/// methods let the node's event loop manage the disk.
public interface NodeDisk {
  Disk port();

  /// Returns whether a sync of the same file is queued behind the operation that has just
  /// completed. Call it only while handling that completion. See
  /// [dev.dcore.io.internal.disk.FileDisk#syncFollows].
  boolean syncFollows();

  /// Starts closing the disk, and runs `onClosed` once all operations have completed.
  void close(Runnable onClosed);

  /// Waits until the disk is closed. Returns false on timeout.
  boolean awaitClosed(Duration timeout) throws InterruptedException;
}
