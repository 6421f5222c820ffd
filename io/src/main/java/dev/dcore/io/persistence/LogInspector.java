package dev.dcore.io.persistence;

import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.Inspection;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogEffect;
import dev.dcore.kernel.persistence.log.LogFiles;
import dev.dcore.kernel.persistence.log.LogInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Looks at the log of a directory, and changes nothing. A log that is in use is refused: its files
/// come, go and grow while they are read, which looks like damage.
public final class LogInspector {
  private LogInspector() {}

  /// Reads and checks every byte of the log; returns when it has.
  ///
  /// @throws IOException with one sentence for people, when the log is in use
  public static Inspection inspect(Path directory) throws IOException, InterruptedException {
    requireUnused(directory);
    Inspection inspection = look(directory);
    requireUnused(directory); // A node that began meanwhile has changed these files.
    return inspection;
  }

  /// Copies the records before the damage of a log into a new log, and changes nothing else.
  ///
  /// Not for the log of a node: a replica must know that it has lost what it acknowledged.
  ///
  /// @param to does not exist; it appears when it is complete and durable
  /// @return what the new log holds
  /// @throws IOException in one sentence, also when no record can be kept
  public static Inspection salvage(Path directory, Path to)
      throws IOException, InterruptedException {
    requireUnused(directory);
    return SalvagedCopy.make(directory, to);
  }

  /// A program that has only a log locks its directory, and a node the one around it.
  private static void requireUnused(Path directory) throws IOException {
    DirectoryLock.requireFree(directory);
    Path absolute = directory.toAbsolutePath().normalize();
    if (absolute.endsWith(LogConfig.DEFAULT.directory())) {
      DirectoryLock.requireFree(absolute.resolveSibling(""));
    }
  }

  private static Inspection look(Path directory) throws InterruptedException {
    BlockingQueue<DiskEvent> events = new LinkedBlockingQueue<>();
    Deque<LogEffect> said = new ArrayDeque<>();
    FileDisk disk = new FileDisk("inspect", directory, events::add);
    try {
      LogConfig config = LogConfig.DEFAULT.withDirectory("");
      LogFiles files = new LogFiles(disk, 1, config, (_, effect) -> said.add(effect));
      files.step(System.nanoTime(), new LogInput.Inspect());
      while (true) {
        if (said.isEmpty()) {
          files.onDisk(System.nanoTime(), events.take());
        } else if (said.remove() instanceof LogEffect.Inspected(Inspection found)) {
          return found;
        }
      }
    } finally {
      disk.close(() -> {});
    }
  }
}
