package dev.dcore.node.internal.diagnostics;

import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventAware;
import org.slf4j.spi.LoggingEventBuilder;

/// Writes trace events to the SLF4J logger `dev.dcore.trace`. It runs on the node's event loop, so
/// use a non-blocking appender.
public final class TraceLog implements Tracer {
  /// The name of the logger, for use in the logging configuration.
  public static final String LOGGER = "dev.dcore.trace";

  /// The SLF4J key under which the event object is attached to each log entry, so that appenders
  /// can read the event's fields.
  public static final String EVENT = "event";

  private final Logger logger;

  public TraceLog() {
    this(LoggerFactory.getLogger(LOGGER));
  }

  TraceLog(Logger logger) {
    this.logger = logger;
  }

  @Override
  public void trace(long nowNanos, TraceEvent event) {
    Level level = level(event.level());
    if (logger.isEnabledForLevel(level)) {
      LoggingEventBuilder line = logger.atLevel(level);
      // Attach the event object only if the logger supports structured events. Any other logger
      // would print the key-value pair, and so repeat the message.
      if (logger instanceof LoggingEventAware) {
        line = line.addKeyValue(EVENT, event);
      }
      line.log(TraceText.of(event));
    }
  }

  @Override
  public boolean wants(TraceEvent.Level level) {
    return logger.isEnabledForLevel(level(level));
  }

  private static Level level(TraceEvent.Level level) {
    return switch (level) {
      case STEP -> Level.TRACE;
      case DETAIL -> Level.DEBUG;
      case NOTABLE -> Level.INFO;
      case WARNING -> Level.WARN;
    };
  }
}
