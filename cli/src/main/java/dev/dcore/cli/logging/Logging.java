package dev.dcore.cli.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.TriggeringPolicyBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.internal.diagnostics.AgentLog;
import dev.dcore.node.internal.diagnostics.TraceLog;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures logging in code, because parsing an XML configuration takes longer than most
/// commands. Commands log warnings to stderr. An agent logs at its configured level, to stderr and
/// to a rotating file.
public final class Logging extends ContextAwareBase implements Configurator {
  /// The log file's name in an agent's data directory.
  public static final String FILE = AgentLog.FILE;

  /// The values of `--log-format`.
  public enum Format {
    TEXT,
    JSON;

    /// Returns the name as it is written on the command line.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The size at which the file rotates. One older file is kept, so the log takes about twice this.
  private static final long FILE_BYTES_MAX = 8 << 20;

  /// Maximum number of lines queued for the log file. Excess lines are dropped, because logging
  /// must not block the node's event loop. Lines below warning level are dropped first.
  private static final int QUEUE_LINES_MAX = 1_024;

  /// The logger that announces level changes, whatever the current level.
  private static final String LEVEL_CHANGE_LOGGER = Logging.class.getName();

  /// The non-blocking replacement for stderr. Null unless this process runs an agent.
  private static volatile @Nullable StandardError standardError;

  /// The format for text that is printed to [#standardError].
  private static volatile Supplier<Format> printedFormat = () -> Format.TEXT;

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    setLevels(context);
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console(context, Format.TEXT));
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /// Routes `System.err` through a queue, and formats its text like the log.
  ///
  /// @param format supplies the log format until [#toFile] sets it. It is called only if something,
  ///   such as a usage error, is printed that early
  public static void captureStandardError(Supplier<Format> format) {
    printedFormat = format;
    StandardError captured =
        new StandardError(
            System.err, text -> line(printedFormat.get(), TraceEvent.Level.WARNING, text));
    standardError = captured;
    System.setErr(captured.printer());
  }

  /// Prints a message and a stack trace to `System.err` in one call, so that they form one entry.
  public static void printTrace(String message, Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    System.err.print(message + "\n" + trace);
  }

  /// Formats text as a log line. This is for output that does not come from a logger.
  ///
  /// @param text the text, including its final line break
  public static String line(Format format, TraceEvent.Level level, String text) {
    return format == Format.TEXT
        ? text
        : Output.json(new AgentLog.Entry(Instant.now(), level, text.stripTrailing()).json()) + "\n";
  }

  /// Starts logging to a file in the given directory.
  ///
  /// @param level the level for trace events; other loggers stay at warnings
  /// @param quiet whether to log only to the file, and not to stderr
  public static void toFile(
      Path directory, org.slf4j.event.Level level, boolean quiet, Format format) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return; // Another SLF4J provider on the class path has its own configuration.
    }
    context.start(); // A closed context would otherwise lose its last lines.
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    setLevels(context); // Closing a context resets its levels.
    root.detachAndStopAllAppenders();
    root.addAppender(async(context, file(context, directory, format)));
    printedFormat = () -> format;
    if (!quiet) {
      root.addAppender(console(context, format));
    }
    context.getLogger(TraceLog.LOGGER).setLevel(Level.convertAnSLF4JLevel(level));
  }

  /// Changes the level of trace events while the agent runs, and logs the change.
  public static void change(LogLevel level) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.getLogger(TraceLog.LOGGER).setLevel(Level.convertAnSLF4JLevel(level.level()));
      context.getLogger(LEVEL_CHANGE_LOGGER).info("the log level is {}", level);
    }
  }

  private static void setLevels(LoggerContext context) {
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
    context.getLogger(LEVEL_CHANGE_LOGGER).setLevel(Level.INFO);
    // ZooKeeper's client repeatedly logs a warning with a stack trace for each unreachable server.
    context.getLogger("org.apache.zookeeper").setLevel(Level.ERROR);
  }

  /// Flushes the queued lines and stops logging.
  public static void close() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.stop();
    }
    flush();
  }

  /// Writes the queued output to stderr. Gives up if the process that reads stderr has stalled.
  public static void flush() {
    StandardError captured = standardError;
    if (captured != null) {
      captured.flush();
    }
  }

  /// An appender that opens its file on first use, so that an agent that fails immediately leaves
  /// no log file behind.
  private static final class LazyFileAppender extends RollingFileAppender<ILoggingEvent> {
    @Override
    public void start() {}

    /// Runs only on the thread of the asynchronous appender that wraps this one.
    @Override
    public void doAppend(ILoggingEvent event) {
      if (!isStarted()) {
        super.start();
      }
      super.doAppend(event);
    }

    @Override
    public void openFile(String name) throws IOException {
      PrivateFiles.open(Path.of(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
      super.openFile(name);
    }
  }

  /// Triggers rotation by size. Logback's own policy checks only once a minute, and in that time an
  /// agent that logs every step writes a gigabyte.
  private static final class SizeTrigger extends TriggeringPolicyBase<ILoggingEvent> {
    private static final int LINES_PER_CHECK = 64;
    private int lines;

    /// Runs only on the asynchronous appender's thread.
    @Override
    public boolean isTriggeringEvent(File active, ILoggingEvent event) {
      return lines++ % LINES_PER_CHECK == 0 && active.length() >= FILE_BYTES_MAX;
    }
  }

  /// An appender that queues events for the stderr thread. Formatting also happens on that thread.
  private static final class QueueAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final StandardError target;
    private final Layout<ILoggingEvent> layout;

    QueueAppender(StandardError target, Layout<ILoggingEvent> layout) {
      this.target = target;
      this.layout = layout;
    }

    @Override
    protected void append(ILoggingEvent event) {
      event.prepareForDeferredProcessing();
      target.add(() -> layout.doLayout(event));
    }
  }

  private static Appender<ILoggingEvent> console(LoggerContext context, Format format) {
    StandardError captured = standardError;
    if (captured != null) {
      QueueAppender queued = new QueueAppender(captured, layout(context, format));
      queued.setContext(context);
      queued.start();
      return queued;
    }
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setTarget("System.err");
    return startAppender(context, "console", appender, layout(context, format));
  }

  private static Appender<ILoggingEvent> file(
      LoggerContext context, Path directory, Format format) {
    RollingFileAppender<ILoggingEvent> appender = new LazyFileAppender();
    String file = directory.resolve(FILE).toString();
    appender.setFile(file);
    appender.setContext(context);
    FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
    window.setContext(context);
    window.setParent(appender);
    window.setFileNamePattern(file + ".%i");
    window.setMinIndex(1);
    window.setMaxIndex(1);
    window.start();
    SizeTrigger size = new SizeTrigger();
    size.setContext(context);
    size.start();
    appender.setRollingPolicy(window);
    appender.setTriggeringPolicy(size);
    return startAppender(context, "file", appender, layout(context, format));
  }

  private static Layout<ILoggingEvent> layout(LoggerContext context, Format format) {
    Layout<ILoggingEvent> layout = format == Format.JSON ? new JsonLayout() : new TextLayout();
    layout.setContext(context);
    layout.start();
    return layout;
  }

  private static Appender<ILoggingEvent> startAppender(
      LoggerContext context,
      String name,
      OutputStreamAppender<ILoggingEvent> appender,
      Layout<ILoggingEvent> layout) {
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.start();
    appender.setContext(context);
    appender.setName(name);
    appender.setEncoder(encoder);
    appender.start();
    return appender;
  }

  private static Appender<ILoggingEvent> async(
      LoggerContext context, Appender<ILoggingEvent> delegate) {
    AsyncAppender appender = new AsyncAppender();
    appender.setContext(context);
    appender.setName("async-" + delegate.getName());
    appender.setQueueSize(QUEUE_LINES_MAX);
    appender.setNeverBlock(true);
    appender.addAppender(delegate);
    appender.start();
    return appender;
  }
}
