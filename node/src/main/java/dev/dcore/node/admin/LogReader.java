package dev.dcore.node.admin;

import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.node.admin.AgentLog.Entry;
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

/// One file of a log, which may grow while it is read.
///
/// ```text
/// 2026-01-01T12:00:00.123Z WARN  a message
///   further lines of it, such as a stack trace
/// ```
final class LogReader implements AutoCloseable {
  private static final Pattern HEAD =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\S+) (ERROR|WARN|INFO|DEBUG|TRACE) +(.*)");

  /// A longer line is read as several, and so is a longer entry.
  private static final int CHUNK_BYTES = 64 << 10;

  private final Path path;
  private final FileChannel file;
  private final @Nullable Object key;
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
  private final Deque<Entry> read = new ArrayDeque<>();
  private Entry last = new Entry(Instant.EPOCH, Level.WARNING, "");

  /// @throws NoSuchFileException when there is none
  LogReader(Path path) throws IOException {
    this.path = path;
    this.key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    this.file = FileChannel.open(path);
  }

  /// Whether another file has this name now: nothing more comes into this one.
  ///
  /// Windows has no file keys, and gives a new file the creation time of its predecessor. There
  /// only the size tells them apart.
  boolean isReplaced() throws IOException {
    try {
      long sizeBefore = file.size();
      BasicFileAttributes named = Files.readAttributes(path, BasicFileAttributes.class);
      return key == null
          ? named.size() < sizeBefore || named.size() > file.size()
          : !key.equals(named.fileKey());
    } catch (NoSuchFileException _) {
      return true;
    }
  }

  /// The next entry, or null when there is no more for now.
  @Nullable Entry next() throws IOException {
    // The last one that was read may go on.
    while (read.size() < 2 && readLines()) {}
    return read.pollFirst();
  }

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
    Matcher head = HEAD.matcher(line);
    Entry begun = head.matches() ? begun(head) : line.startsWith("{") ? parsed(line) : null;
    if (begun == null) {
      Entry before = read.peekLast();
      boolean further = before != null && before.text().length() < CHUNK_BYTES;
      String text = further ? read.removeLast().text() + "\n" + line : line;
      begun = new Entry(last.at(), last.level(), text);
    }
    last = begun;
    read.addLast(begun);
  }

  /// An agent can write its log as JSON too.
  private static @Nullable Entry parsed(String line) {
    try {
      return Entry.of(JsonObject.parse(line));
    } catch (IOException _) {
      return null; // A further line of a text begins so by chance.
    }
  }

  private static @Nullable Entry begun(Matcher head) {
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
      // It was only read.
    }
  }
}
