package dev.dcore.io.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.persistence.LogCursor;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.contracts.StoredFiles;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that logs written by a released commit are recovered in full and accept new appends.
class ReleasedLogTest {
  private static final int RECORDS = 3_000;
  private static final LogConfig CONFIG = LogConfig.DEFAULT.withSegmentBytes(2 << 20);

  @TempDir private Path directory;

  @Test
  void aClosedLogIsWhole() throws Exception {
    assertEquals(written(), readAndGoOn("log"));
  }

  /// The writer was killed while appending further records, any number of which may have survived.
  @Test
  void theLogOfAKilledProcessHoldsAllThatWasDurable() throws Exception {
    List<String> found = readAndGoOn("log-killed");

    assertTrue(found.size() >= written().size(), "only " + found.size() + " records are left");
    assertEquals(written(), found.subList(0, written().size()));
  }

  /// Returns the records that the released commit wrote to both directories, using this code:
  ///
  /// ```java
  /// for (int i = 1; i <= 3_000; i++) log.append(i % 3, ("record " + i + " ".repeat(1_000)).getBytes(UTF_8));
  /// log.truncateSuffix(2, 991);
  /// log.append(2, "instead".getBytes(UTF_8)).durable().join();
  /// ```
  private static List<String> written() {
    List<String> lines = new ArrayList<>();
    for (int i = 1; i <= RECORDS; i++) {
      lines.add(i % 3 + " " + (i + 2) / 3 + " record " + i);
    }
    lines.add("2 991 void from here");
    lines.add("2 991 instead");
    return lines;
  }

  /// Returns the log's original records, and checks that a new record survives reopening.
  private List<String> readAndGoOn(String name) throws Exception {
    Path home = StoredFiles.unpack(getClass(), name, directory);
    List<String> found;
    try (WriteAheadLog log = WriteAheadLog.open(home, CONFIG)) {
      found = read(log);
      log.append(7, "more".getBytes(StandardCharsets.UTF_8)).durable().join();
    }
    try (WriteAheadLog log = WriteAheadLog.open(home, CONFIG)) {
      List<String> more = new ArrayList<>(found);
      more.add("7 1 more");
      assertEquals(more, read(log));
    }
    return found;
  }

  private static List<String> read(WriteAheadLog log) throws Exception {
    List<String> found = new ArrayList<>();
    LogCursor cursor = log.read(1);
    for (List<LogRecord> next = cursor.poll(); !next.isEmpty(); next = cursor.poll()) {
      for (LogRecord record : next) {
        String text =
            record.truncation()
                ? "void from here"
                : new String(record.bytes(), StandardCharsets.UTF_8).strip();
        found.add(record.stream() + " " + record.index() + " " + text);
      }
    }
    return found;
  }
}
