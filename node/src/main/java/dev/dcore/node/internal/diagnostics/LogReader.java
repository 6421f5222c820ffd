package dev.dcore.node.internal.diagnostics;

import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.diagnostics.AgentLog.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses one file of an agent's log into entries, for [AgentLog]. The file may grow while it is
/// being read.
///
/// ```text
/// 2026-01-01T12:00:00.123Z WARN  a message
///   continuation lines, such as a stack trace
/// ```
final class LogReader implements AutoCloseable {
  private static final Pattern FIRST_LINE =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\S+) (ERROR|WARN|INFO|DEBUG|TRACE) +(.*)");

  /// The size of the read buffer. Longer lines and entries are split.
  private static final int CHUNK_BYTES = 64 << 10;

  private final Path path;
  private final FileChannel file;
  private final @Nullable Object fileKey;
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
  private final Deque<Entry> parsed = new ArrayDeque<>();

  /// The most recent entry. A line that has no timestamp inherits its time and level.
  private Entry lastEntry = new Entry(Instant.EPOCH, Level.WARNING, "");

  /// @throws NoSuchFileException if the file does not exist
  LogReader(Path path) throws IOException {
    this.path = path;
    this.fileKey = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    this.file = FileChannel.open(path);
  }

  /// Returns whether the log has been rotated, so that nothing more is appended to the open file.
  ///
  /// Normally this compares the file keys (inodes) of the open file and the file now at the path.
  /// Windows has no file keys, so there it compares their sizes. Creation times would not work,
  /// because Windows gives a new file the creation time of the file that it replaces.
  boolean isReplaced() throws IOException {
    try {
      long sizeBefore = file.size();
      BasicFileAttributes atPath = Files.readAttributes(path, BasicFileAttributes.class);
      return fileKey == null
          ? atPath.size() < sizeBefore || atPath.size() > file.size()
          : !fileKey.equals(atPath.fileKey());
    } catch (NoSuchFileException _) {
      return true;
    }
  }

  /// Returns the next entry, or null at the current end of the file.
  @Nullable Entry next() throws IOException {
    // Read one entry ahead, because the last entry may have more continuation lines.
    while (parsed.size() < 2 && readLines()) {}
    return parsed.pollFirst();
  }

  /// Reads a chunk and parses its complete lines. Returns false at the end of the file.
  private boolean readLines() throws IOException {
    if (file.read(chunk) <= 0) {
      return false;
    }
    byte[] bytes = chunk.array();
    int end = chunk.position();
    while (end > 0 && bytes[end - 1] != '\n') {
      end--;
    }
    if (end == 0 && !chunk.hasRemaining()) {
      end = chunk.position();
    }
    new String(bytes, 0, end, StandardCharsets.UTF_8).lines().forEach(this::add);
    chunk.flip().position(end);
    chunk.compact();
    return true;
  }

  private void add(String line) {
    Matcher head = FIRST_LINE.matcher(line);
    Entry entry = head.matches() ? parseHead(head) : line.startsWith("{") ? parseJson(line) : null;
    if (entry == null) {
      Entry previous = parsed.peekLast();
      boolean continues = previous != null && previous.text().length() < CHUNK_BYTES;
      String text = continues ? parsed.removeLast().text() + "\n" + line : line;
      entry = new Entry(lastEntry.at(), lastEntry.level(), text);
    }
    lastEntry = entry;
    parsed.addLast(entry);
  }

  /// Parses a line of a log in JSON format, or returns null if the line is not an entry.
  private static @Nullable Entry parseJson(String line) {
    try {
      return Entry.of(JsonObject.parse(line));
    } catch (IOException _) {
      return null; // A continuation line that happens to start with a brace.
    }
  }

  private static @Nullable Entry parseHead(Matcher head) {
    Level level =
        switch (head.group(2)) {
          case "TRACE" -> Level.STEP;
          case "DEBUG" -> Level.DETAIL;
          case "INFO" -> Level.NOTABLE;
          default -> Level.WARNING;
        };
    try {
      return new Entry(OffsetDateTime.parse(head.group(1)).toInstant(), level, head.group(3));
    } catch (DateTimeException _) {
      return null;
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException _) {
      // The file was only read, so no data can be lost.
    }
  }
}
