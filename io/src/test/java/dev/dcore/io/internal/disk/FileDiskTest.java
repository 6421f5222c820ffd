package dev.dcore.io.internal.disk;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.RealWorld;
import dev.dcore.kernel.contracts.DiskContract;
import dev.dcore.kernel.contracts.DiskHarness;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskFile;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the disk contract on real files.
final class FileDiskTest extends DiskContract {
  @TempDir private Path directory;

  @Override
  protected DiskHarness harness() {
    return new RealDisk(directory);
  }

  /// If a listing omitted a log's files, the log would start empty and overwrite them.
  @Test
  void listingToleratesConcurrentDeletions() throws Exception {
    Files.writeString(directory.resolve("stays"), "x");
    AtomicBoolean ended = new AtomicBoolean();
    Thread other =
        Thread.ofPlatform()
            .start(
                () -> {
                  while (!ended.get()) {
                    comeAndGo();
                  }
                });
    BlockingQueue<DiskEvent> events = new LinkedBlockingQueue<>();
    FileDisk disk = new FileDisk("test", directory, events::add);
    try {
      for (int i = 0; i < 2_000; i++) {
        disk.list(i, Disk.ROOT);
        DiskEvent.Listed listed = assertInstanceOf(DiskEvent.Listed.class, next(events));
        assertTrue(listed.files().contains(new DiskFile("stays", 1)), listed.toString());
      }
    } finally {
      ended.set(true);
      other.join();
      disk.close(() -> {});
    }
  }

  private void comeAndGo() {
    try {
      for (int i = 0; i < 20; i++) {
        Files.writeString(directory.resolve("goes" + i), "x");
      }
      for (int i = 0; i < 20; i++) {
        Files.delete(directory.resolve("goes" + i));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  @Needs("posix")
  void anUnreadablePathIsNotTreatedAsMissing() throws Exception {
    Files.writeString(directory.resolve("file"), "x");
    Files.createDirectory(directory.resolve("d"));
    Files.createSymbolicLink(directory.resolve("d/1"), Path.of("not-mounted"));
    BlockingQueue<DiskEvent> events = new LinkedBlockingQueue<>();
    FileDisk disk = new FileDisk("test", directory, events::add);
    disk.list(1, "file");
    assertEquals(new DiskEvent.Failed(1, "file: not a directory"), next(events));
    disk.list(2, "d");
    assertEquals(new DiskEvent.Failed(2, "d: no such file"), next(events));
    disk.close(() -> {});
  }

  /// Otherwise the disk's threads would die, and pending operations would never complete.
  @Test
  void anyThrowableFailsOnlyItsOwnOperation() throws Exception {
    BlockingQueue<DiskEvent> events = new LinkedBlockingQueue<>();
    FileDisk disk = new FileDisk("test", directory, events::add);
    for (int i = 0; i < 10; i++) {
      disk.read(i, "no\0name", 10);
      assertInstanceOf(DiskEvent.Failed.class, next(events));
    }
    disk.close(() -> {});
  }

  private static DiskEvent next(BlockingQueue<DiskEvent> events) throws InterruptedException {
    DiskEvent event = events.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertNotNull(event, "an operation has not completed");
    return event;
  }

  static final class RealDisk extends RealWorld implements DiskHarness {
    private final Path directory;
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final List<DiskEvent> events = new CopyOnWriteArrayList<>();
    private final FileDisk disk;

    RealDisk(Path directory) {
      this.directory = directory;
      this.disk = new FileDisk("test", directory, event -> loop.execute(() -> events.add(event)));
    }

    @Override
    public void onLoop(Consumer<Disk> action) {
      CompletableFuture.runAsync(() -> action.accept(disk), loop).join();
    }

    @Override
    public List<DiskEvent> events() {
      return List.copyOf(events);
    }

    @Override
    public void breakFile(String file) {
      try {
        Files.createDirectory(directory.resolve(file));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      try {
        disk.close(() -> {});
        assertTrue(disk.awaitClosed(Duration.ofSeconds(10)));
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      } finally {
        loop.close();
      }
    }
  }
}
