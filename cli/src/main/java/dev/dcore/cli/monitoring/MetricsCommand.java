package dev.dcore.cli.monitoring;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Terminal;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.None;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore metrics`.
@Command(
    name = "metrics",
    description = {
      "Shows agent metrics, such as traffic, lag and latency.",
      "Covers all agents unless --agent selects one. docs/reference/metrics.md describes each metric."
    })
public final class MetricsCommand extends AskingCommand {
  private static final Duration PERIOD = Duration.ofSeconds(2);

  /// The request timeout. The metrics include the agent's readiness, which takes up to half an
  /// election timeout to determine while there is no leader.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Matches the unit and type suffixes that Prometheus appends to a metric's name.
  private static final String SUFFIXES =
      "(_seconds|_bytes|_entries|_ratio)?(_total|_bucket|_count|_sum|_max)?";

  /// The ANSI escape sequence that clears the terminal.
  private static final String CLEAR = "\033[H\033[2J";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "PATTERN",
      description = {
        "Only metrics whose names match, such as `raft*` (default: all dcore metrics).",
        "`jvm*`, `process*` and `system*` describe the process and its machine."
      })
  private String pattern = MetricsTable.PREFIX + "*";

  @Option(names = "--watch", description = "Refreshes every two seconds until Ctrl-C.")
  private boolean watch;

  @ArgGroup private OutputMode mode = new OutputMode();

  /// The mutually exclusive options that print something other than the default table.
  private static final class OutputMode {
    @Option(names = "--csv", description = "Prints CSV with time, agent, metric, labels and value.")
    private boolean csv;

    @Option(
        names = "--rules",
        description = "Prints Prometheus alerting rules for a job named dcore.")
    private boolean rules;

    @Option(names = "--grafana", description = "Prints a dashboard to import into Grafana.")
    private boolean grafana;
  }

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (mode.rules || mode.grafana) {
      System.out.print(mode.rules ? PrometheusRules.render() : GrafanaDashboard.render());
      return 0;
    }
    if (mode.csv) {
      Output.next("time,agent,metric,labels,value");
    }
    while (true) {
      show(read());
      if (!watch) {
        return 0;
      }
      Thread.sleep(PERIOD);
    }
  }

  /// Reads the matching metrics from the agents that the command targets. Skips unresponsive agents
  /// with a warning.
  private Map<String, List<Sample>> read() throws CommandFailed {
    Map<String, List<Sample>> samplesByAgent = new LinkedHashMap<>();
    String failure = "no agent is running: start some with `dcore up --detach`";
    for (AdminClient agent : agents.targets()) {
      try {
        samplesByAgent.put(agent.name(), samples(agent.within(TIMEOUT)));
      } catch (IOException e) {
        failure = agent.name() + " did not return its metrics: " + e.getMessage();
        System.err.println(failure);
      }
    }
    if (samplesByAgent.isEmpty()) {
      throw new CommandFailed(failure);
    }
    Pattern wanted = pattern(pattern);
    samplesByAgent.replaceAll(
        (_, samples) ->
            samples.stream().filter(each -> wanted.matcher(each.series()).matches()).toList());
    if (samplesByAgent.values().stream().allMatch(List::isEmpty)) {
      throw new CommandFailed("no metric matches " + pattern);
    }
    return samplesByAgent;
  }

  /// Scrapes an agent's metrics.
  public static List<Sample> samples(AdminClient agent) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    Caller.of(agent).copy(DiagnosticsApi.METRICS, None.NONE, text);
    return Sample.parse(text.toString(StandardCharsets.UTF_8));
  }

  /// Converts the user's glob to a regular expression. The user may omit the common prefix of
  /// dcore's metrics and the suffixes that Prometheus appends.
  static Pattern pattern(String glob) {
    String name =
        List.of(glob.replace('.', '_').split("\\*", -1)).stream()
            .map(Pattern::quote)
            .collect(Collectors.joining(".*"));
    return Pattern.compile("(" + MetricsTable.PREFIX + ")?" + name + SUFFIXES);
  }

  private void show(Map<String, List<Sample>> samplesByAgent) throws CommandFailed {
    String now = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
    if (mode.csv || output.json()) {
      List<JsonObject> rows = new ArrayList<>();
      samplesByAgent.forEach(
          (agent, samples) -> samples.forEach(each -> rows.add(row(now, agent, each))));
      if (output.json()) {
        Output.next(watch ? Output.json(rows) : Output.prettyJson(rows));
      } else {
        for (JsonObject each : rows) {
          Output.next(Output.csv(each.values()));
        }
      }
      return;
    }
    MetricsTable table = new MetricsTable();
    samplesByAgent.forEach(table::add);
    // With --watch, clear the screen if the output is a terminal. Otherwise print a timestamp.
    String clear = !watch ? "" : Terminal.OUTPUT.isOne() ? CLEAR : "\n" + now + "\n";
    Output.next(clear + table.render().stripTrailing());
  }

  private static JsonObject row(String now, String agent, Sample sample) {
    double value = sample.value();
    return new JsonObject()
        .with("at", now)
        .with("agent", agent)
        .with("metric", sample.series())
        .with("labels", sample.labels())
        .with("value", Double.isFinite(value) ? value : null);
  }
}
