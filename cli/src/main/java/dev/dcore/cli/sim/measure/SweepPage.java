package dev.dcore.cli.sim.measure;

import static dev.dcore.sim.base.Html.escape;

import dev.dcore.sim.experiment.Load;
import dev.dcore.sim.experiment.Measurement;
import dev.dcore.sim.experiment.Measurement.Latency;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Renders the result of `dcore sim measure` as a self-contained HTML page with plots.
final class SweepPage {
  private static final String HEAD =
      """
      <!doctype html><html lang="en"><meta charset="utf-8">
      <meta name="viewport" content="width=device-width"><title>Simulated measurements</title>
      <style>body{font:14px system-ui,sans-serif;margin:24px;color:#1f2328}
      svg{max-width:100%;height:auto;margin:0 8px 8px 0}pre{white-space:pre-wrap}
      .failure{background:#f9d7d7;padding:12px}table{border-collapse:collapse}
      td,th{padding:3px 10px;border-bottom:1px solid #e4e8ec;text-align:right;white-space:nowrap}
      td:first-child,th:first-child{text-align:left}</style>
      <h1>Simulated measurements</h1>
      """;

  private final SweepReport report;
  private final Sweep sweep;

  /// Maps each curve's name to its points. The points of one curve differ only in their load.
  private final Map<String, List<Point>> curves = new LinkedHashMap<>();

  SweepPage(SweepReport report) {
    this.report = report;
    this.sweep = report.sweep();
    // The last variable is the load. The other variables distinguish the curves.
    List<String> varied =
        sweep.variables().subList(0, sweep.variables().size() - 1).stream()
            .filter(sweep::varies)
            .toList();
    Map<String, List<Point>> named = new LinkedHashMap<>();
    for (Point point : sweep.points()) {
      StringBuilder name = new StringBuilder(point.protocol());
      varied.forEach(it -> name.append(", " + it + "=" + point.variant().values().get(it)));
      named.computeIfAbsent(name.toString(), _ -> new ArrayList<>()).add(point);
    }
    named.forEach(
        (name, points) ->
            curves.put(
                points.stream().allMatch(Point::isLinearizable)
                    ? name
                    : name + " (not linearizable)",
                points));
  }

  /// Returns the whole page.
  ///
  /// @param command the command that produced these results
  String html(String command) {
    StringBuilder page = new StringBuilder(HEAD);
    page.append("<pre>").append(escape(command)).append("</pre>\n");
    if (!sweep.failures().isEmpty()) {
      page.append("<pre class=\"failure\">").append(escape(report.failures())).append("</pre>\n");
    }
    if (!sweep.points().isEmpty()) {
      page.append("<p>").append(escape(report.note())).append("</p>\n");
      plots().forEach(plot -> page.append(plot.svg(List.of())));
      table("All clients", report.overview(), page);
    }
    report.details().forEach((title, rows) -> table(title, rows, page));
    return page.append("</html>\n").toString();
  }

  /// Returns only the first plot, as an SVG image. Its captions give the percentages of failed
  /// operations and the network round-trip times.
  String picture() {
    List<String> captions = new ArrayList<>();
    String loadVariable = sweep.variables().getLast();
    for (var curve : curves.entrySet()) {
      for (Point point : curve.getValue()) {
        List<String> failureRates =
            point.regions().stream()
                .filter(it -> point.failed(it, 100).mean() > 0)
                .map(it -> it + " " + point.failed(it, 100).brief() + " %")
                .toList();
        if (!failureRates.isEmpty()) {
          String name =
              curve.getKey()
                  + ", "
                  + loadVariable
                  + "="
                  + point.variant().values().get(loadVariable);
          captions.add("failed operations of " + name + ": " + String.join("; ", failureRates));
        }
      }
    }
    captions.add(new RoundTrips(sweep).caption());
    return plots().getFirst().svg(captions);
  }

  /// Returns the plots, most informative first.
  private List<Chart> plots() {
    List<Chart> plots = new ArrayList<>();
    if (sweep.varies(sweep.variables().getLast())) {
      plots.add(latencyByThroughput("Mean latency in ms", Latency::mean));
      plots.add(latencyByThroughput("99th percentile of latency in ms", Latency::p99));
    }
    plots.add(byRegion("Mean latency in ms", Latency::mean));
    plots.add(byRegion("99th percentile of latency in ms", Latency::p99));
    return plots;
  }

  private Chart latencyByThroughput(String title, ToDoubleFunction<Latency> statistic) {
    Function<Point, Chart.Mark> mark =
        point ->
            new Chart.Mark(
                point.estimate(Measurement::throughput).mean(),
                point.estimate(run -> statistic.applyAsDouble(run.latency())),
                point.isSaturated());
    Comparator<Point> byLoad = Comparator.comparingDouble(SweepPage::load);
    return new Chart(
        title, series(points -> points.stream().sorted(byLoad).map(mark).toList()), List.of());
  }

  private static double load(Point point) {
    return switch (point.variant().setup().load().arrivals()) {
      case Load.Open(double rate) -> rate;
      case Load.Closed(int clients) -> clients;
    };
  }

  private Chart byRegion(String title, ToDoubleFunction<Latency> statistic) {
    List<String> regions =
        sweep.points().stream().flatMap(it -> it.regions().stream()).distinct().toList();
    String loadVariable = sweep.variables().getLast();
    Function<Point, List<Chart.Mark>> marks =
        point ->
            IntStream.range(0, regions.size())
                .mapToObj(
                    i ->
                        new Chart.Mark(
                            i, point.estimate(regions.get(i), statistic), point.isSaturated()))
                .toList();
    return new Chart(
        title
            + " by the clients' region, at "
            + loadVariable
            + "="
            + sweep.variants().getFirst().values().get(loadVariable),
        series(points -> marks.apply(points.getFirst())),
        regions);
  }

  private List<Chart.Series> series(Function<List<Point>, List<Chart.Mark>> marks) {
    return curves.entrySet().stream()
        .map(curve -> new Chart.Series(curve.getKey(), marks.apply(curve.getValue())))
        .toList();
  }

  private static void table(String title, List<List<String>> rows, StringBuilder page) {
    page.append("<h2>").append(title).append("</h2><table>\n");
    String tag = "<th>";
    for (List<String> row : rows) {
      page.append("<tr>");
      for (String cell : row) {
        page.append(tag).append(escape(cell));
      }
      page.append('\n');
      tag = "<td>";
    }
    page.append("</table>\n");
  }
}
