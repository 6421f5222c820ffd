package dev.dcore.node.internal.audit;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.access.Scope;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.audit.AuditApi.Filter;
import dev.dcore.node.internal.audit.AuditApi.Line;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One search of a node's audit log files. It keeps only the most recent matches in memory.
final class Search {
  /// Maximum total length of the matches. They must fit into one message, even at three bytes per
  /// character.
  private static final int CHARS_MAX = 650_000;

  /// One member's search result.
  ///
  /// @param lines the matching lines, verbatim and oldest first
  /// @param more whether older matches were left out
  /// @param dropped the number of calls that were not recorded or whose lines are damaged
  /// @param discardedUntil the time up to which lines were deleted to make room, or null
  /// @param gaps the reasons why lines may be missing
  /// @param gone the members that died or left during the searched period
  record Found(
      List<String> lines,
      boolean more,
      long dropped,
      @Nullable String discardedUntil,
      List<String> gaps,
      List<Continuity.KnownMember> gone) {}

  private record Match(Instant at, long number, String text) {}

  private final Filter filter;
  private final Instant from;
  private final Instant to;
  private final byte @Nullable [] prefix;

  /// Matches the internal keys that correspond to the searched name prefix.
  ///
  /// When a Java client uses a lock, setting or service, the log records an internal key (under
  /// `dcore/`) instead of the object's name. [Rights] already maps name prefixes to these keys, so
  /// it is reused here as a matcher. It does not check any permissions.
  private final Rights internalKeys;

  private final Queue<Match> matches =
      new PriorityQueue<>(Comparator.comparing(Match::at).thenComparingLong(Match::number));

  /// Maps each reason for a gap to the time of its latest occurrence.
  private final SortedMap<String, Instant> gaps = new TreeMap<>();

  private long number;
  private int chars;
  private boolean more;
  private long dropped;
  private @Nullable Instant discardedUntil;

  Search(Filter filter, Instant now) {
    Duration since = filter.since();
    Duration until = filter.until();
    String name = filter.name();
    this.filter = filter;
    this.from = since == null ? Instant.MIN : now.minus(since);
    this.to = until == null ? Instant.MAX : now.minus(until);
    // Strip a trailing `*` or `…`. The log appends them to prefixes and truncated names, and users
    // copy them into searches.
    byte[] namePrefix = name == null ? null : Name.unescape(name.replaceFirst("[*…]$", ""));
    this.prefix = namePrefix;
    this.internalKeys =
        namePrefix == null
            ? Rights.NONE
            : new Rights.Builder()
                .names(
                    Action.WRITE, new Scope(null, new String(namePrefix, StandardCharsets.UTF_8)))
                .build();
  }

  void onDropped(long lines) {
    dropped += lines;
  }

  Instant from() {
    return from;
  }

  void onGap(Instant at, String reason) {
    if (!at.isBefore(gaps.getOrDefault(reason, from))) {
      gaps.put(reason, at);
    }
  }

  /// Searches the files, and closes them. Stops early once older files cannot add to the result.
  ///
  /// @param files the log files, newest first
  void read(List<FileChannel> files) throws IOException {
    try {
      for (int age = 0; age < files.size(); age++) {
        // Give matches in older files lower numbers, so that lines with equal times stay in log
        // order.
        number = (long) -age << Integer.SIZE;
        Instant first = read(files.get(age));
        if (first.isBefore(from) || (more && first.isBefore(matches.element().at()))) {
          return;
        }
      }
    } finally {
      LogFiles.close(files);
    }
  }

  /// Scans one file. Returns the time of its first intact line, or `Instant.MAX` if it has none.
  private Instant read(FileChannel file) throws IOException {
    Reader in = new InputStreamReader(Channels.newInputStream(file), StandardCharsets.UTF_8);
    Instant first = null;
    StringBuilder line = new StringBuilder();
    char[] buffer = new char[8 << 10];
    // A last line without a newline is still being written, and is skipped.
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      int start = 0;
      for (int i = 0; i < count; i++) {
        if (buffer[i] == '\n') {
          Instant at = onLine(line.append(buffer, start, i - start).toString());
          first = first == null ? at : first;
          line.setLength(0);
          start = i + 1;
        }
      }
      line.append(buffer, start, count - start);
    }
    return Objects.requireNonNullElse(first, Instant.MAX);
  }

  /// Processes one line, and returns its time, or null if the line is damaged.
  @Nullable Instant onLine(String text) {
    try {
      JsonObject json = JsonObject.parse(text);
      Instant at = Instant.parse(json.text("at"));
      if (json.get(LineFormat.DISCARDED) instanceof String time) {
        Instant until = Instant.parse(time);
        if (until.isAfter(Objects.requireNonNullElse(discardedUntil, from))) {
          discardedUntil = until;
        }
      } else if (json.get(LineFormat.GAP) instanceof String reason) {
        onGap(at, reason);
      } else if (json.get(LineFormat.DROPPED) instanceof Number lines) {
        dropped += at.isBefore(from) ? 0 : lines.longValue();
      } else if (!at.isBefore(from) && !at.isAfter(to) && matches(line("", json))) {
        addMatch(new Match(at, number++, text));
      }
      return at;
    } catch (IOException | DateTimeException _) {
      dropped++;
      return null;
    }
  }

  private boolean matches(Line line) {
    String who = filter.who();
    String result = filter.result();
    byte[] namePrefix = prefix;
    return (who == null || who.equals(line.holder()))
        && (result == null
            || result.equalsIgnoreCase(line.result())
            || (result.equalsIgnoreCase(AuditApi.FAILED) && !line.result().equals(LineFormat.OK)))
        && (namePrefix == null
            || line.names().stream().anyMatch(name -> matchesPrefix(Name.parse(name), namePrefix)));
  }

  private boolean matchesPrefix(Name name, byte[] namePrefix) {
    return name.touches(namePrefix) || internalKeys.allows(Action.WRITE, name.from());
  }

  private void addMatch(Match match) {
    matches.add(match);
    chars += match.text().length();
    while (matches.size() > filter.lines() || chars > CHARS_MAX) {
      chars -= matches.remove().text().length();
      more = true;
    }
  }

  /// Builds the result. This removes the collected matches, so call it only once.
  Found found(List<Continuity.KnownMember> gone) {
    List<String> lines = new ArrayList<>();
    while (!matches.isEmpty()) {
      lines.add(matches.remove().text());
    }
    List<String> gapMessages = new ArrayList<>();
    gaps.forEach((reason, at) -> gapMessages.add(gap(at, reason)));
    return new Found(
        lines, more, dropped, Objects.toString(discardedUntil, null), gapMessages, gone);
  }

  static String gap(Instant until, String reason) {
    return "lines before " + until + " may be missing: " + reason;
  }

  /// Parses a line. Lines from release 0.3 or earlier have no fields after the status.
  static Line line(String agent, JsonObject json) throws IOException {
    String method = json.text("method");
    String path = json.text("path");
    int status = (int) json.number("status");
    String result = status < 400 ? LineFormat.OK : RequestRefused.codeOf(status).name();
    return new Line(
        agent,
        json.text("at"),
        Objects.toString(json.get("holder"), null),
        Objects.toString(json.get("role"), null),
        Objects.toString(json.get("client"), null),
        Objects.toString(json.get("via"), "http"),
        method,
        path,
        status,
        Objects.toString(json.get("operation"), method + " " + path),
        texts(json, "names"),
        json.get("omitted") instanceof Number omitted ? omitted.intValue() : 0,
        Objects.toString(json.get("result"), result),
        texts(json, "details"));
  }

  private static List<String> texts(JsonObject json, String field) {
    return json.get(field) instanceof List<?> list
        ? list.stream().map(String::valueOf).toList()
        : List.of();
  }
}
