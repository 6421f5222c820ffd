package dev.dcore.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.diagnostics.AgentLog;
import dev.dcore.node.internal.diagnostics.TraceLog;
import org.slf4j.event.KeyValuePair;

/// Formats each log event as one line of JSON, which [AgentLog] can read back:
///
/// ```text
/// {"at":"…","level":"notable","text":"raft-role role=leader term=2",
///  "event":"raft-role","fields":{"role":"leader","term":2}}
/// ```
///
/// Only trace events have `event` and `fields`.
final class JsonLayout extends LayoutBase<ILoggingEvent> {
  @Override
  public String doLayout(ILoggingEvent event) {
    String text = event.getFormattedMessage();
    if (event.getThrowableProxy() != null) {
      text += "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy()).stripTrailing();
    }
    TraceEvent.Level level =
        switch (event.getLevel().toInt()) {
          case ch.qos.logback.classic.Level.TRACE_INT -> TraceEvent.Level.STEP;
          case ch.qos.logback.classic.Level.DEBUG_INT -> TraceEvent.Level.DETAIL;
          case ch.qos.logback.classic.Level.INFO_INT -> TraceEvent.Level.NOTABLE;
          default -> TraceEvent.Level.WARNING;
        };
    JsonObject line = new AgentLog.Entry(event.getInstant(), level, text).json();
    if (event.getKeyValuePairs() != null) {
      for (KeyValuePair each : event.getKeyValuePairs()) {
        if (each.key.equals(TraceLog.EVENT) && each.value instanceof TraceEvent traced) {
          Fields fields = new Fields();
          traced.describe(fields);
          line.with(TraceLog.EVENT, traced.name()).with("fields", fields.json);
        }
      }
    }
    return Output.json(line) + "\n";
  }

  private static final class Fields implements TraceFields {
    private final JsonObject json = new JsonObject();

    @Override
    public TraceFields field(String key, long value) {
      json.with(key, value);
      return this;
    }

    @Override
    public TraceFields field(String key, String value) {
      json.with(key, value);
      return this;
    }

    @Override
    public TraceFields nanos(String key, long nanos) {
      return field(key + "-nanos", nanos);
    }
  }
}
