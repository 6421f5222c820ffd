package dev.dcore.cli.store;

import dev.dcore.io.internal.backup.BackupFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A directory of backups whose names sort by time, such as `dcore-20260131T020000Z.dcb`.
record BackupDirectory(Path path) {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'dcore-'uuuuMMdd'T'HHmmss'Z.dcb'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final Pattern BACKUP_NAME = Pattern.compile("dcore-\\d{8}T\\d{6}Z\\.dcb");

  /// Matches the temporary files in which [BackupPlace#createStagingFile] stages a backup.
  private static final Pattern PARTIAL =
      Pattern.compile(BACKUP_NAME.pattern() + "\\.\\d+\\.partial");

  /// A partial file that has not grown for this long was left by a command that was killed.
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  Path file(Instant time) {
    return path.resolve(NAME.format(time));
  }

  /// Deletes the oldest backups of the store that `newest` was taken from. Those of other stores
  /// stay, because a store that has lost its disks begins again empty. A wrong clock can produce
  /// files that are dated after `newest`. Those are neither counted nor deleted.
  ///
  /// @param keep the number of backups to keep, including `newest`
  /// @return the deleted backups
  List<Path> prune(Path newest, int keep) throws IOException {
    long store = BackupFormat.storeId(newest);
    List<Path> older = new ArrayList<>();
    for (Path file : files(BACKUP_NAME)) {
      if (file.getFileName().compareTo(newest.getFileName()) < 0 && isBackupOf(store, file)) {
        older.add(file);
      }
    }
    List<Path> surplus = older.subList(0, Math.max(0, older.size() - (keep - 1)));
    for (Path file : surplus) {
      Files.deleteIfExists(file);
    }
    return surplus;
  }

  /// Deletes the partial files that killed commands left behind, so that they do not fill the disk.
  void deleteAbandoned(Instant now) throws IOException {
    for (Path file : files(PARTIAL)) {
      if (Files.getLastModifiedTime(file).toInstant().isBefore(now.minus(ABANDONED_AFTER))) {
        Files.deleteIfExists(file);
      }
    }
  }

  private List<Path> files(Pattern names) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .filter(file -> names.matcher(file.getFileName().toString()).matches())
          .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
          .sorted(Comparator.comparing(Path::getFileName))
          .toList();
    }
  }

  private static boolean isBackupOf(long store, Path file) {
    try {
      return BackupFormat.storeId(file) == store;
    } catch (IOException _) {
      return false;
    }
  }
}
