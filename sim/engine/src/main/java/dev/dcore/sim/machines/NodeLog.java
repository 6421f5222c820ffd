package dev.dcore.sim.machines;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A console log entry of a simulated node. Log output depends on the JVM's logging configuration,
/// so these entries are excluded from the trace hash, which must be the same in every replay of a
/// run.
///
/// @param name the log message, followed by the first line of its exception if it has one
public record NodeLog(String name, Level level) implements TraceEvent {
  /// Matches the start of a log line, up to and including its level. Removing the match strips the
  /// timestamp and thread name.
  private static final Pattern LEVEL =
      Pattern.compile("^.*?\\b(?:(WARN|ERROR)|INFO|DEBUG|TRACE)\\b\\s*");

  /// Parses the text that the log appender wrote for one entry, including any stack trace.
  static NodeLog of(String entry) {
    Matcher level = LEVEL.matcher(entry);
    boolean warns = level.find() && level.group(1) != null;
    String message =
        level
            .replaceFirst("")
            .lines()
            .limit(2)
            .map(String::strip)
            .collect(Collectors.joining(": "));
    return new NodeLog(ShownText.of(message), warns ? Level.WARNING : Level.DETAIL);
  }

  @Override
  public void describe(TraceFields fields) {
    // The event has no fields besides its name.
  }
}
