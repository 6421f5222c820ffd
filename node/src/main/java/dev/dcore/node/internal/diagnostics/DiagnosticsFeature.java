package dev.dcore.node.internal.diagnostics;

import dev.dcore.io.http.Answer;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi.LogLine;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi.ReadLog;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Serves the agent's log, its process dump and the checks of `dcore doctor`. Metrics and health
/// concern the whole node, so the admin server serves those itself.
public final class DiagnosticsFeature implements Feature, Served {
  private final NodeContext context;

  public DiagnosticsFeature(NodeContext context) {
    this.context = context;
  }

  @Override
  public void serve(Server server) {
    server.serve(DiagnosticsApi.LOG, request -> past(request));
    server.stream(
        DiagnosticsApi.FOLLOW_LOG,
        this::open,
        DiagnosticsFeature::firstLines,
        (AgentLog.Entry entry) -> new LogLine(null, entry));
    server.respond(DiagnosticsApi.PROCESS, (_, _) -> process());
    server.serve(DiagnosticsApi.DOCTOR, _ -> findings());
  }

  /// Runs the checks of `dcore doctor`. The method is synchronized, so that concurrent checks
  /// neither overload the disk nor distort each other's timings.
  private synchronized List<Finding> findings() throws InterruptedException {
    List<Finding> findings = new ArrayList<>(MachineChecks.run(context.scheduler()));
    findings.addAll(DiskChecks.run(context.dataDirectory(), context.scheduler()));
    return findings;
  }

  private List<AgentLog.Entry> past(ReadLog request) throws IOException {
    try (AgentLog log = open(request)) {
      return log.past();
    }
  }

  private AgentLog open(ReadLog request) {
    Duration age = request.since();
    Instant since = age == null ? Instant.EPOCH : context.scheduler().now().minus(age);
    return new AgentLog(
        context.dataDirectory(), new AgentLog.Wanted(request.lines(), request.level(), since));
  }

  /// Returns the start of a log stream: the number of past entries, followed by those entries. The
  /// count lets a client merge the past entries of several agents before it follows new ones.
  private static List<LogLine> firstLines(AgentLog log) {
    try {
      List<AgentLog.Entry> past = log.past();
      List<LogLine> lines = new ArrayList<>();
      lines.add(new LogLine(past.size(), null));
      past.forEach(entry -> lines.add(new LogLine(null, entry)));
      return lines;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Answer process() {
    String text = new ProcessDump(context.dataDirectory()).text();
    return Answer.of(200, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
  }
}
