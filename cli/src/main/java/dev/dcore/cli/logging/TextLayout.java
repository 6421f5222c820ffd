package dev.dcore.cli.logging;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import dev.dcore.kernel.internal.base.ShownText;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Formats log events as text:
///
/// ```text
/// 2026-01-31T12:00:00.000+01:00 INFO  raft-role role=leader term=2
/// ```
///
/// Line breaks in messages are escaped and stack traces are indented, so neither can be mistaken
/// for a separate log entry. Logback's `PatternLayout` is avoided because it loads over a hundred
/// classes.
final class TextLayout extends LayoutBase<ILoggingEvent> {
  private static final int LEVEL_WIDTH = 5;

  private final DateTimeFormatter time =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Override
  public String doLayout(ILoggingEvent event) {
    String level = event.getLevel().toString();
    return time.format(event.getInstant())
        + " "
        + level
        + " ".repeat(LEVEL_WIDTH + 1 - level.length())
        + ShownText.of(String.valueOf(event.getFormattedMessage()))
        + "\n"
        + (event.getThrowableProxy() == null ? "" : stackTrace(event));
  }

  private String stackTrace(ILoggingEvent event) {
    ThrowableProxyConverter converter = new ThrowableProxyConverter();
    converter.setContext(getContext());
    converter.start();
    return ShownText.lines(converter.convert(event)).replaceAll("\\n(?=[^\\t])", "\n  ");
  }
}
