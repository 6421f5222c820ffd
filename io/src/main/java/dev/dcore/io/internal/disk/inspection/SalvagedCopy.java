package dev.dcore.io.internal.disk.inspection;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.Inspection.SegmentFacts;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogSalvage;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Copies a corrupt log, and truncates the copy until it can be recovered. The copy has the records
/// before the corruption, with their original sequence numbers and indexes. If the oldest segment
/// is lost, the copy begins with the next segment. The original is never modified.
///
/// The repair works in rounds. Each round inspects the copy and removes the damage that the
/// inspection reports. This avoids duplicating the log's recovery rules here.
final class SalvagedCopy {
  /// The size of a disk sector. A segment's header takes one sector, and a sector of zeros after a
  /// batch of records marks the end of the log.
  private static final int SECTOR_BYTES = 512;

  private final Path directory;

  /// The `file:offset` of each truncation so far. If corruption is reported at the same offset
  /// again, the whole file is deleted.
  private final Set<String> cuts = new HashSet<>();

  private SalvagedCopy(Path directory) {
    this.directory = directory;
  }

  /// Implements [LogInspector#salvage].
  static Inspection make(Path from, Path to) throws IOException, InterruptedException {
    if (Files.exists(to)) {
      throw new IOException(to + " already exists: choose a new directory");
    }
    Path parent = to.toAbsolutePath().resolveSibling("");
    if (!Files.isDirectory(parent)) {
      throw new IOException("there is no directory " + parent);
    }
    Path temporaryDirectory = PrivateFiles.createTempDirectory(parent, ".salvage");
    try {
      for (Path file : segments(from)) {
        Files.copy(file, temporaryDirectory.resolve(file.getFileName()));
      }
      Inspection repairResult = new SalvagedCopy(temporaryDirectory).repair();
      PrivateFiles.move(temporaryDirectory, to);
      FileDisk.syncDirectory(parent);
      return repairResult;
    } finally {
      if (Files.exists(temporaryDirectory)) {
        PrivateFiles.deleteTree(temporaryDirectory);
      }
    }
  }

  private Inspection repair() throws IOException, InterruptedException {
    Inspection inspection = LogInspector.inspect(directory);
    while (inspection.damage() instanceof LogEffect.Corrupt damage) {
      Path file = directory.resolve(damage.file());
      if (Files.exists(file)) {
        onDamaged(file, damage.offset());
      } else {
        onMissing(file, inspection.segments());
      }
      inspection = LogInspector.inspect(directory);
    }
    if (inspection.damage() instanceof LogEffect.Refused(String reason)) {
      throw new IOException(reason);
    }
    if (inspection.lastSequence() < inspection.firstSequence()) {
      throw new IOException("no record before the damage is intact");
    }
    for (Path file : segments(directory)) {
      try (FileChannel channel = open(file)) {
        channel.force(true);
      }
    }
    FileDisk.syncDirectory(directory);
    return inspection;
  }

  private void onDamaged(Path file, long offset) throws IOException {
    if (offset > 0 && cuts.add(file + ":" + offset)) {
      deleteAfter(file);
      // Cut off the damage, and then append the zeros that mark the end of the log.
      resize(file, offset);
      resize(file, offset + SECTOR_BYTES);
    } else {
      // If the log needs this file, the next inspection reports it as missing.
      Files.delete(file);
    }
  }

  /// Handles a segment file that the inspection reported as missing.
  ///
  /// @param log the segments that the inspection reached by following the links back from the
  ///   newest segment
  private void onMissing(Path file, List<SegmentFacts> log) throws IOException {
    List<Path> files = segments(directory);
    boolean precedesLog = !log.isEmpty() && file.compareTo(path(log.getFirst())) < 0;
    if (precedesLog && (file.compareTo(files.getFirst()) < 0 || !cuts.isEmpty())) {
      // Make the log start after the missing segment. There are two ways to get here: the oldest
      // segment was lost, or the log had deleted the segment on purpose and an earlier repair round
      // cut off the record that says so.
      beginWith(path(log.getFirst()));
    } else if (file.compareTo(files.getLast()) < 0) {
      deleteAfter(file);
    } else if (log.isEmpty()) {
      Files.delete(files.getLast());
    } else {
      // The missing segment was the newest, and its predecessor ends with a link to it (the seal).
      // Invalidate the seal, so that the next round removes the link.
      resize(path(log.getLast()), log.getLast().usedBytes() - 1);
    }
  }

  private Path path(SegmentFacts segment) {
    return directory.resolve(segment.file());
  }

  private static void beginWith(Path segment) throws IOException {
    try (FileChannel file = open(segment)) {
      byte[] header = new byte[SECTOR_BYTES];
      new DataInputStream(Channels.newInputStream(file)).readFully(header);
      Channels.newOutputStream(file.position(0)).write(LogSalvage.asFirstSegment(header));
    }
  }

  private static void resize(Path segment, long bytes) throws IOException {
    try (FileChannel file = open(segment)) {
      if (file.truncate(bytes).size() < bytes) {
        Channels.newOutputStream(file.position(bytes - 1)).write(0);
      }
    }
  }

  private static FileChannel open(Path segment) throws IOException {
    return FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private void deleteAfter(Path segment) throws IOException {
    for (Path file : segments(directory)) {
      if (file.compareTo(segment) > 0) {
        Files.delete(file);
      }
    }
  }

  /// Returns the segment files, oldest first.
  private static List<Path> segments(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }
}
