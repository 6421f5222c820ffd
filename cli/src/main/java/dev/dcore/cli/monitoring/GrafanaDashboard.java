package dev.dcore.cli.monitoring;

import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.metrics.Metric;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Generates a Grafana dashboard with one panel per [Metric] and one row per subsystem.
final class GrafanaDashboard {
  private static final int WIDTH = 24;
  private static final int PANELS_IN_A_LINE = 3;
  private static final int HEIGHT = 7;

  /// Maps our metric units to Grafana's names for them.
  private static final Map<String, String> UNITS =
      Map.of("seconds", "s", "bytes", "bytes", "ratio", "percentunit");

  private static final JsonObject SOURCE =
      new JsonObject().with("type", "prometheus").with("uid", "${source}");

  private final List<JsonObject> panels = new ArrayList<>();
  private int y;

  private GrafanaDashboard() {}

  /// Returns the dashboard as importable JSON.
  static String render() {
    GrafanaDashboard dashboard = new GrafanaDashboard();
    Map<String, List<Metric>> metricsBySubsystem =
        List.of(Metric.values()).stream()
            .collect(
                Collectors.groupingBy(
                    GrafanaDashboard::subsystem, LinkedHashMap::new, Collectors.toList()));
    metricsBySubsystem.forEach(dashboard::row);
    JsonObject source =
        new JsonObject()
            .with("name", "source")
            .with("label", "Prometheus")
            .with("type", "datasource")
            .with("query", "prometheus");
    return Output.prettyJson(
            new JsonObject()
                .with("uid", "dcore")
                .with("title", "dcore")
                .with("schemaVersion", 39)
                .with("refresh", "10s")
                .with("time", new JsonObject().with("from", "now-1h").with("to", "now"))
                .with("templating", new JsonObject().with("list", List.of(source)))
                .with("panels", dashboard.panels))
        + "\n";
  }

  /// Returns the metric's subsystem, which is the second word of its name, such as `store`. A
  /// metric that matches none of the listed subsystems is grouped under `members`.
  private static String subsystem(Metric metric) {
    return List.of(
            "network",
            "raft",
            "store",
            "queue",
            "crdt",
            "aggregate",
            "disk",
            "http",
            "table",
            "credential")
        .stream()
        .filter(subsystem -> metric.id().startsWith("dcore." + subsystem))
        .findFirst()
        .orElse("members");
  }

  private void row(String subsystem, List<Metric> metrics) {
    panels.add(panel("row", subsystem, WIDTH, 1, 0));
    y++;
    int width = WIDTH / PANELS_IN_A_LINE;
    for (int i = 0; i < metrics.size(); i++) {
      Metric metric = metrics.get(i);
      int column = i % PANELS_IN_A_LINE;
      panels.add(
          panel("timeseries", metric.id(), width, HEIGHT, column * width)
              .with("description", metric.meaning())
              .with("datasource", SOURCE)
              .with(
                  "fieldConfig",
                  new JsonObject()
                      .with(
                          "defaults",
                          new JsonObject()
                              .with("unit", UNITS.getOrDefault(metric.unit(), "short"))
                              .with("min", 0)))
              .with("targets", List.of(target(metric))));
      if (column == PANELS_IN_A_LINE - 1 || i == metrics.size() - 1) {
        y += HEIGHT;
      }
    }
  }

  private JsonObject panel(String type, String title, int width, int height, int x) {
    return new JsonObject()
        .with("id", panels.size() + 1)
        .with("type", type)
        .with("title", title)
        .with(
            "gridPos",
            new JsonObject().with("x", x).with("y", y).with("w", width).with("h", height));
  }

  /// Returns a panel's query. Counters are shown as rates, and timers as their 99th percentile.
  private static JsonObject target(Metric metric) {
    String labels = metric.labels().stream().map(each -> ", " + each).collect(Collectors.joining());
    String expression =
        switch (metric.type()) {
          case GAUGE -> metric.series();
          case COUNTER -> "rate(" + metric.series() + "[$__rate_interval])";
          case TIMER ->
              "histogram_quantile(0.99, sum by (le, instance"
                  + labels
                  + ") (rate("
                  + metric.series()
                  + "_bucket[$__rate_interval])))";
        };
    String legend =
        metric.labels().stream()
            .map(each -> " {{" + each + "}}")
            .collect(Collectors.joining("", "{{instance}}", ""));
    return new JsonObject()
        .with("refId", "A")
        .with("datasource", SOURCE)
        .with("expr", expression)
        .with("legendFormat", legend);
  }
}
