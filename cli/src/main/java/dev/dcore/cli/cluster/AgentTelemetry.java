package dev.dcore.cli.cluster;

import dev.dcore.adapters.telemetry.LogLine;
import dev.dcore.adapters.telemetry.Span;
import dev.dcore.adapters.telemetry.Telemetry;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.node.Subscription;
import dev.dcore.node.WriteTrace;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.diagnostics.AgentLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports an agent's metrics, log and sampled write traces to an OpenTelemetry collector.
final class AgentTelemetry implements AutoCloseable {
  private static final Duration METRICS_PERIOD = Duration.ofSeconds(10);
  private static final Duration LOG_PERIOD = Duration.ofSeconds(1);

  /// How often spans are sent. OpenTelemetry's own exporters use the same interval. Spans are
  /// batched because a request costs far more than an additional span in it.
  private static final Duration TRACES_PERIOD = Duration.ofSeconds(5);

  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

  /// The maximum number of log lines per request.
  private static final int LINES_MAX = 1_000;

  /// Number of buffered spans at which the batch is sent early. Such a request is a few hundred
  /// kilobytes.
  private static final int SPANS_MAX = 4_096;

  private static final Logger LOG = LoggerFactory.getLogger(AgentTelemetry.class);

  private final Agent agent;
  private final Telemetry telemetry;
  private final AgentLog log;
  private final Subscription traces;
  private final CountDownLatch shutdownSignal = new CountDownLatch(1);
  private final List<Thread> threads;

  /// The spans that have not been sent yet. Guarded by this.
  private final List<Span> spans = new ArrayList<>();

  AgentTelemetry(Agent agent, Path directory, Telemetry telemetry, double samplingRate) {
    this.agent = agent;
    this.telemetry = telemetry;
    this.log =
        new AgentLog(
            directory,
            new AgentLog.Wanted(AgentLog.Wanted.PAST_MAX, Level.STEP, agent.facts().startedAt()));
    this.traces = agent.node().writeTraces().subscribe(samplingRate, this::onTrace);
    this.threads =
        List.of(
            Thread.ofVirtual().name("dcore-metrics").start(this::sendMetrics),
            Thread.ofVirtual().name("dcore-traces").start(this::sendTraces),
            Thread.ofVirtual().name("dcore-log").start(this::sendLog));
  }

  private synchronized void onTrace(WriteTrace trace) {
    spans.addAll(spans(trace));
    if (spans.size() >= SPANS_MAX) {
      sendSpans();
    }
  }

  private synchronized void sendSpans() {
    if (!spans.isEmpty()) {
      telemetry.spans(spans);
      spans.clear();
    }
  }

  private void sendTraces() {
    try {
      while (!shutdownSignal.await(TRACES_PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
        sendSpans();
      }
      sendSpans();
    } catch (InterruptedException _) {
      // The agent is shutting down.
    }
  }

  private void sendMetrics() {
    try {
      do {
        agent.metrics().refresh();
        telemetry.metrics(agent.metrics().registry());
      } while (!shutdownSignal.await(METRICS_PERIOD.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException _) {
      // The agent is shutting down.
    }
  }

  /// Exports the log until shutdown, and then once more for the last lines.
  private void sendLog() {
    try (log) {
      List<AgentLog.Entry> entries = new ArrayList<>(log.past());
      boolean closed = false;
      while (true) {
        AgentLog.Entry next = entries.size() < LINES_MAX ? log.poll(Duration.ZERO) : null;
        if (next != null) {
          entries.add(next);
          continue;
        }
        if (!entries.isEmpty()) {
          telemetry.logs(entries.stream().map(AgentTelemetry::line).toList());
          entries.clear();
        } else if (closed) {
          return;
        } else {
          closed = shutdownSignal.await(LOG_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Stopped exporting the log to the collector, because the log cannot be read", e);
    } catch (InterruptedException _) {
      // The agent is shutting down.
    }
  }

  private static LogLine line(AgentLog.Entry entry) {
    LogLine.Severity severity =
        switch (entry.level()) {
          case STEP -> LogLine.Severity.TRACE;
          case DETAIL -> LogLine.Severity.DEBUG;
          case NOTABLE -> LogLine.Severity.INFO;
          case WARNING -> LogLine.Severity.WARN;
        };
    return new LogLine(entry.at(), severity, entry.text());
  }

  /// Returns a span for the whole write, and a child span for each stage of the work on the leader
  /// or a follower.
  static List<Span> spans(WriteTrace trace) {
    List<Span> spans = new ArrayList<>();
    String rootSpanId = newId();
    String revision = Long.toString(trace.revision());
    spans.add(
        new Span(
            trace.traceId(),
            rootSpanId,
            trace.parentId(),
            "write",
            trace.at(),
            trace.took(),
            Map.of(
                "dcore.node",
                trace.node(),
                "dcore.revision",
                revision,
                "dcore.position",
                revision)));
    for (WriteTrace.Part part : trace.parts()) {
      spans.add(
          new Span(
              trace.traceId(),
              newId(),
              rootSpanId,
              part.work(),
              trace.at().plus(part.from()),
              part.took(),
              Map.of(
                  "dcore.node", part.node(), "dcore.role", part.leads() ? "leader" : "follower")));
    }
    return spans;
  }

  /// Returns a random span id. Zero is excluded, because it means "no span".
  private static String newId() {
    return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
  }

  /// Flushes the remaining data, waiting a few seconds at most.
  @Override
  public void close() {
    traces.close();
    shutdownSignal.countDown();
    for (Thread each : threads) {
      boolean _ = Uninterruptibly.await(() -> each.join(FLUSH_TIMEOUT));
    }
    telemetry.close();
  }
}
