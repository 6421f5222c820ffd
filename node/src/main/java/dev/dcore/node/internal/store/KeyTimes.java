package dev.dcore.node.internal.store;

import dev.dcore.kernel.internal.recipes.reconciliation.WriteTimes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a file with the wall-clock time of each revision in a node's unreplicated store. When
/// `dcore reconcile` merges the stores of several nodes, it needs these times to find the latest
/// write, because revisions of different stores cannot be compared. Thread-safe.
///
/// Each line holds a revision and its time in milliseconds since 1970. If a revision appears twice,
/// the later line wins.
///
/// ```text
/// 57 1767225600000
/// 58 1767225604123
/// ```
///
/// The file is not synced. After a power loss, the last writes may appear older than they are.
public final class KeyTimes {
  private static final String FILE = "write-times";

  private static final Logger LOG = LoggerFactory.getLogger(KeyTimes.class);
  private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18})\n");

  private final Path file;
  private final WriteTimes times = new WriteTimes();
  private boolean loaded;

  KeyTimes(Path directory) {
    file = directory.resolve(FILE);
  }

  /// Deletes the recorded times. Call this after replacing a stopped node's store.
  public static void forget(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE));
  }

  /// Returns when a revision was written, in milliseconds since 1970.
  public synchronized long at(long revision) {
    load();
    return times.at(revision);
  }

  /// Records when a revision was written.
  public synchronized void written(long revision, long millis) {
    load();
    // Skip the write if a lookup of this revision already gives nearly the same time.
    if (!times.isNews(revision, millis)) {
      return;
    }
    try {
      // put() returns true if it dropped old entries to make room. The file must then drop them
      // too.
      if (times.put(revision, millis)) {
        rewrite();
      } else {
        Files.writeString(
            file,
            revision + " " + millis + "\n",
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND);
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be written", file, e);
    }
  }

  private void load() {
    if (loaded) {
      return;
    }
    loaded = true;
    try {
      Matcher lines = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
      boolean droppedEntries = false;
      while (lines.find()) {
        droppedEntries |= times.put(Long.parseLong(lines.group(1)), Long.parseLong(lines.group(2)));
      }
      if (droppedEntries) {
        rewrite();
      }
    } catch (NoSuchFileException _) {
      // Nothing was written yet.
    } catch (IOException e) {
      LOG.warn("{} cannot be read", file, e);
    }
  }

  private void rewrite() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (Map.Entry<Long, Long> each : times.all().entrySet()) {
      lines.append(each.getKey()).append(' ').append(each.getValue()).append('\n');
    }
    Files.writeString(file, lines);
  }
}
