package dev.dcore.node.internal.diagnostics;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The checks of `dcore doctor` for a data directory: whether it is writable, has enough free
/// space, is private, and has no files dated in the future.
public final class DiskChecks {
  private static final int SYNCED_BYTES = 4_096;
  private static final long FREE_MIN = 64L << 20;
  private static final long FREE_WARNING_BYTES = 512L << 20;
  private static final Duration SYNC_MAX = Duration.ofSeconds(1);

  /// The tolerated clock skew between this machine and its mounted file systems.
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(2);

  private static final double NANOS_PER_MILLI = 1e6;

  private final Path directory;
  private final Scheduler scheduler;
  private final List<Finding> findings = new ArrayList<>();

  private DiskChecks(Path directory, Scheduler scheduler) {
    this.directory = directory;
    this.scheduler = scheduler;
  }

  /// Runs all checks, and returns their findings.
  ///
  /// @param directory the data directory, which need not exist yet
  public static List<Finding> run(Path directory, Scheduler scheduler) {
    DiskChecks checks = new DiskChecks(directory, scheduler);
    checks.checkWritable();
    if (Files.isDirectory(directory)) {
      checks.checkPermissions();
      checks.checkFileTimes();
    }
    return checks.findings;
  }

  private void checkWritable() {
    Path target = nearestExistingDirectory();
    try {
      long nanos = syncOneFile(target);
      String time = String.format(Locale.ROOT, "%.1f ms", nanos / NANOS_PER_MILLI);
      findings.add(
          nanos > SYNC_MAX.toNanos()
              ? Finding.wrong(
                  "disk",
                  "a file in "
                      + target
                      + " took "
                      + time
                      + " to sync: choose a --data-dir on another disk")
              : Finding.ok("disk", target + " can be written; a sync takes " + time));
    } catch (IOException e) {
      // Suggest no remedy for a full disk here, because the free-space check below does.
      if (Files.isWritable(target) && FileDisk.isFull(target)) {
        findings.add(Finding.wrong("disk", target + " cannot be written, since its disk is full"));
      } else {
        findings.add(
            Finding.wrong(
                "disk", target + " cannot be written: choose another directory with --data-dir"));
      }
    }
    checkFreeSpace(target);
  }

  private void checkFreeSpace(Path target) {
    long free;
    try {
      free = Files.getFileStore(target).getUsableSpace();
    } catch (IOException _) {
      return; // The file system does not report it.
    }
    String freeSpace = (free >> 20) + " MiB are free in " + target;
    if (free < FREE_MIN) {
      findings.add(Finding.wrong("disk space", "only " + freeSpace + ": free some space"));
    } else if (free < FREE_WARNING_BYTES) {
      findings.add(Finding.note("disk space", "only " + freeSpace + ", which the logs may fill"));
    } else {
      findings.add(Finding.ok("disk space", freeSpace));
    }
  }

  /// Returns the directory, or its nearest existing ancestor.
  private Path nearestExistingDirectory() {
    Path target = directory.toAbsolutePath().normalize();
    while (!Files.exists(target) && target.getParent() != null) {
      target = target.getParent();
    }
    return target;
  }

  private long syncOneFile(Path target) throws IOException {
    Path file = Files.createTempFile(target, "doctor", ".new");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      long startNanos = scheduler.nanoTime();
      channel.write(ByteBuffer.allocate(SYNCED_BYTES));
      channel.force(true);
      return scheduler.nanoTime() - startNanos;
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /// Checks the permissions. Restoring or copying a directory can open it to other users.
  private void checkPermissions() {
    try {
      PrivateFiles.requireOwn(directory);
      boolean hasModes = directory.getFileSystem().supportedFileAttributeViews().contains("posix");
      List<Path> exposed = PrivateFiles.openToOthers(directory);
      findings.add(
          exposed.isEmpty()
              ? Finding.ok("privacy", "other users cannot open the files in " + directory)
              : Finding.wrong(
                  "privacy",
                  "other users can open "
                      + exposed.getFirst()
                      + (exposed.size() == 1 ? "" : " and " + (exposed.size() - 1) + " more")
                      + ": fix it with "
                      + (hasModes ? "`chmod -R go= " + directory + "`, or with " : "")
                      + "the next `dcore up --detach`"));
    } catch (IOException e) {
      findings.add(Finding.wrong("privacy", String.valueOf(e.getMessage())));
    }
  }

  /// Looks for files dated in the future, which show that the wall clock was set back.
  private void checkFileTimes() {
    Instant now = scheduler.now();
    try {
      Optional<Path> futureFile =
          PrivateFiles.filesOfNodes(directory, 2).stream()
              .filter(file -> lastModifiedTime(file).isAfter(now.plus(CLOCK_SKEW_MAX)))
              .findFirst();
      findings.add(
          futureFile.isPresent()
              ? Finding.wrong(
                  "wall clock",
                  futureFile.get()
                      + " has the time "
                      + lastModifiedTime(futureFile.get())
                      + ", which is in the future: set this machine's clock")
              : Finding.ok("wall clock", "no file in " + directory + " is from the future"));
    } catch (IOException e) {
      Object unreadable = e instanceof AccessDeniedException denied ? denied.getFile() : directory;
      findings.add(
          Finding.wrong("disk", unreadable + " cannot be read: run as the user who created it"));
    }
  }

  private static Instant lastModifiedTime(Path file) {
    try {
      return Files.getLastModifiedTime(file).toInstant();
    } catch (IOException _) {
      return Instant.MIN; // It was deleted meanwhile.
    }
  }
}
