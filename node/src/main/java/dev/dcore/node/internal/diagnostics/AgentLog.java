package dev.dcore.node.internal.diagnostics;

import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.node.Watch;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads an agent's human-readable log, and then follows it as it grows. The log is `agent.log` in
/// the agent's directory, with older entries in `agent.log.1`. Not thread-safe.
public final class AgentLog implements Watch<AgentLog.Entry> {
  public static final String FILE = "agent.log";
  private static final String ROTATED_FILE = FILE + ".1";

  /// How often the file is checked for new entries. The interval is short so that entries seem to
  /// appear immediately, at the cost of frequent wakeups while a log is being followed.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Path directory;
  private final Wanted filter;
  private @Nullable LogReader currentReader;
  private boolean closed;

  /// @param directory the agent's data directory
  public AgentLog(Path directory, Wanted filter) {
    this.directory = directory;
    this.filter = filter;
  }

  /// One log entry.
  ///
  /// @param text the message, which may span several lines
  public record Entry(Instant at, Level level, String text) {
    public JsonObject json() {
      return new JsonObject()
          .with("at", at.toString())
          .with("level", level.name().toLowerCase(Locale.ROOT))
          .with("text", text);
    }

    /// Parses the output of [#json].
    ///
    /// @throws IOException if the object is not a log entry
    public static Entry of(JsonObject json) throws IOException {
      try {
        Level level = Level.valueOf(json.exact("level").toUpperCase(Locale.ROOT));
        return new Entry(Instant.parse(json.exact("at")), level, json.exact("text"));
      } catch (IllegalArgumentException | DateTimeException e) {
        throw new IOException("a line of the log is damaged", e);
      }
    }
  }

  /// A filter for log entries.
  ///
  /// @param past the maximum number of existing entries to return, counted from the end
  /// @param least the minimum level
  /// @param since the earliest time
  public record Wanted(int past, Level least, Instant since) {
    /// The largest value of `past`. A response with that many entries is several megabytes.
    public static final int PAST_MAX = 10_000;

    public Wanted {
      if (past < 0 || past > PAST_MAX) {
        throw new IllegalArgumentException(
            "the number of log entries must be from 0 to " + PAST_MAX);
      }
    }

    boolean matches(Entry entry) {
      return entry.level().compareTo(least) >= 0 && !entry.at().isBefore(since);
    }
  }

  /// Returns the existing entries, oldest first. Call this before [#poll]. The list is empty if the
  /// agent has written no log.
  public List<Entry> past() throws IOException {
    Deque<Entry> newer = new ArrayDeque<>();
    currentReader = read(FILE, newer);
    Deque<Entry> older = new ArrayDeque<>();
    if (newer.size() < filter.past()) {
      LogReader old = read(ROTATED_FILE, older);
      if (old != null) {
        old.close();
      }
    }
    List<Entry> entries = new ArrayList<>(older);
    entries.addAll(newer);
    return entries.subList(Math.max(0, entries.size() - filter.past()), entries.size());
  }

  /// Reads a file to its current end, and collects the most recent matching entries in `tail`.
  ///
  /// @return the open reader, or null if the file does not exist
  private @Nullable LogReader read(String file, Deque<Entry> tail) throws IOException {
    LogReader reader = openFile(file);
    while (reader != null) {
      Entry entry = reader.next();
      if (entry == null) {
        return reader;
      }
      if (filter.matches(entry)) {
        tail.addLast(entry);
      }
      if (tail.size() > filter.past()) {
        tail.removeFirst();
      }
    }
    return null;
  }

  private @Nullable LogReader openFile(String file) throws IOException {
    try {
      return new LogReader(directory.resolve(file));
    } catch (NoSuchFileException _) {
      return null; // The log has not been written or rotated yet.
    }
  }

  /// Waits for the next entry that the agent writes, and returns it.
  @Override
  public @Nullable Entry poll(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!closed) {
        Entry entry = next();
        if (entry != null && filter.matches(entry)) {
          return entry;
        }
        if (entry == null) {
          if (System.nanoTime() >= deadline) {
            return null;
          }
          Thread.sleep(POLL_INTERVAL);
        }
      }
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private @Nullable Entry next() throws IOException {
    LogReader reader = currentReader;
    if (reader == null) {
      reader = openFile(FILE);
      currentReader = reader;
    }
    if (reader == null) {
      return null;
    }
    boolean rotated = reader.isReplaced(); // Check before reading, or entries could be missed.
    Entry entry = reader.next();
    if (entry == null && rotated) {
      reader.close();
      currentReader = null;
    }
    return entry;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    LogReader reader = currentReader;
    if (reader != null) {
      reader.close();
    }
  }
}
