package dev.dcore.io.internal.disk.inspection;

import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogFiles;
import dev.dcore.kernel.internal.storage.log.LogInput;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Inspects the log in a directory without changing it. A log that is in use is refused, because
/// its files change while they are read, which would look like corruption.
public final class LogInspector {
  private LogInspector() {}

  /// Reads and verifies every byte of the log, blocking until it is done.
  ///
  /// @throws IOException if the log is in use
  public static Inspection inspect(Path directory) throws IOException, InterruptedException {
    requireUnused(directory);
    Inspection inspection = scan(directory);
    requireUnused(directory); // A node that started meanwhile may have changed the files.
    return inspection;
  }

  /// Copies the records that precede the damage into a new log. The damaged log is not changed.
  ///
  /// Do not use this on a node's log. The copy looks intact, so the replica would not know that it
  /// has lost acknowledged records.
  ///
  /// @param to a path that does not exist yet; the new log appears there once it is complete and
  ///   durable
  /// @return an inspection of the new log
  /// @throws IOException if salvaging fails, or if no record can be saved
  public static Inspection salvage(Path directory, Path to)
      throws IOException, InterruptedException {
    requireUnused(directory);
    return SalvagedCopy.make(directory, to);
  }

  /// Checks both possible locks: a standalone log locks its own directory, whereas a node locks the
  /// parent of its log's directory.
  private static void requireUnused(Path directory) throws IOException {
    DirectoryLock.requireFree(directory);
    Path absolute = directory.toAbsolutePath().normalize();
    if (absolute.endsWith(LogConfig.DEFAULT.directory())) {
      DirectoryLock.requireFree(absolute.resolveSibling(""));
    }
  }

  private static Inspection scan(Path directory) throws InterruptedException {
    BlockingQueue<DiskEvent> events = new LinkedBlockingQueue<>();
    Deque<LogEffect> effects = new ArrayDeque<>();
    FileDisk disk = new FileDisk("inspect", directory, events::add);
    try {
      LogConfig config = LogConfig.DEFAULT.withDirectory("");
      LogFiles files = new LogFiles(disk, 1, config, (_, effect) -> effects.add(effect));
      files.step(System.nanoTime(), new LogInput.Inspect());
      while (true) {
        if (effects.isEmpty()) {
          files.onDisk(System.nanoTime(), events.take());
        } else if (effects.remove() instanceof LogEffect.Inspected(Inspection found)) {
          return found;
        }
      }
    } finally {
      disk.close(() -> {});
    }
  }
}
