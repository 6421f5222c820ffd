package dev.dcore.bench.page;

import dev.dcore.bench.page.Measurement.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The generated parts of the pages, in Markdown.
record Tables(Results results) {
  private static final String MISSING = "not measured";

  /// One row for each peer of each measurement.
  String comparisons(List<Measurement> measurements, boolean withNotes) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Measurement", Contents.OURS, "Peer", "Peer's result", "Ratio", "Note"));
    for (Measurement each : measurements) {
      each.peers().forEach(peer -> rows.add(row(each, each.ours().getFirst(), peer)));
    }
    boolean notes = withNotes && rows.stream().skip(1).anyMatch(row -> !row.getLast().isEmpty());
    return table(rows.stream().map(row -> notes ? row : row.subList(0, row.size() - 1)).toList());
  }

  private List<String> row(Measurement measurement, Subject ours, Subject peer) {
    return List.of(
        measurement.label() + " (" + measurement.unit() + ")",
        result(ours),
        title(peer),
        result(peer),
        ratio(measurement, ours, peer).orElse("-"),
        peer.note());
  }

  /// A column for each system, which all measurements must share. A peer's cell also has the ratio
  /// of the first of ours to that peer.
  String bySystem(List<Measurement> measurements) {
    List<String> titles = new ArrayList<>(List.of("Measurement"));
    measurements.getFirst().ours().forEach(each -> titles.add(each.title()));
    measurements.getFirst().peers().forEach(each -> titles.add(title(each)));
    List<List<String>> rows = new ArrayList<>(List.of(titles));
    for (Measurement each : measurements) {
      List<String> cells = new ArrayList<>(List.of(each.label() + " (" + each.unit() + ")"));
      each.ours().forEach(ours -> cells.add(result(ours)));
      for (Subject peer : each.peers()) {
        Optional<String> ratio = ratio(each, each.ours().getFirst(), peer);
        cells.add(result(peer) + ratio.map(it -> "<br>**" + it + "**").orElse(""));
      }
      rows.add(cells);
    }
    return table(rows);
  }

  private String title(Subject peer) {
    return results.version(peer.figure()).orElse(peer.title());
  }

  private String result(Subject subject) {
    return results.value(subject.figure()).map(Value::withRange).orElse(MISSING);
  }

  private Optional<String> ratio(Measurement measurement, Subject ours, Subject peer) {
    Optional<Value> other = results.value(peer.figure());
    return results
        .value(ours.figure())
        .flatMap(one -> other.map(two -> one.against(two, measurement.lowerIsBetter())));
  }

  String headlines() {
    return "Medians and their ranges, with all processes on one machine with %s. The ratio is our result divided by the peer's.\n\n"
            .formatted(results.of("store", "machine").split(",", 2)[0])
        + comparisons(Contents.HEADLINES, false);
  }

  String simulator() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("`./dcore sim …`", "Speed", "Unit"));
    for (Contents.Speed each : Contents.SIMULATOR) {
      String speed = results.value(each.figure()).map(Value::withRange).orElse(MISSING);
      rows.add(List.of(each.label(), speed, each.unit()));
    }
    return table(rows);
  }

  String scale(Contents.Scale scale) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(Stream.concat(Stream.of("Measurement"), scale.columns().stream()).toList());
    for (Contents.Line line : scale.lines()) {
      List<String> cells = new ArrayList<>(List.of(line.label()));
      for (String column : scale.columns()) {
        String figure = column.replace(",", "") + ", " + line.figure();
        cells.add(results.value(figure).map(Value::withRange).orElse(MISSING));
      }
      rows.add(cells);
    }
    return table(rows);
  }

  /// How often, when, where and on what the parts ran: a row for those that agree in all of it.
  String runs() {
    Map<List<String>, List<String>> partsByRun = new LinkedHashMap<>();
    for (String part : results.parts().keySet()) {
      String machine = results.of(part, "machine").replaceFirst(", load .* begins", "");
      List<String> run =
          List.of(
              String.valueOf(results.starts(part)),
              "`" + results.of(part, "commit") + "`",
              results.of(part, "date"),
              machine + ", " + results.of(part, "hardware"));
      partsByRun.computeIfAbsent(run, _ -> new ArrayList<>()).add("`" + part + "`");
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Parts", "Starts", "Commit", "Date", "Machine"));
    partsByRun.forEach(
        (run, parts) ->
            rows.add(Stream.concat(Stream.of(String.join(", ", parts)), run.stream()).toList()));
    StringBuilder text = new StringBuilder(table(rows));
    if (!results.errors().isEmpty()) {
      text.append("\nThese errors left figures unmeasured, or with fewer starts:\n\n")
          .append(list(results.errors()));
    }
    return text.toString();
  }

  String peers() {
    return list(results.peers());
  }

  private static String list(List<String> items) {
    StringBuilder text = new StringBuilder();
    items.forEach(item -> text.append("- ").append(item.replace('\n', ' ')).append('\n'));
    return text.toString();
  }

  /// @param rows the titles first
  private static String table(List<List<String>> rows) {
    List<List<String>> lines = new ArrayList<>(rows);
    lines.add(1, Collections.nCopies(rows.getFirst().size(), "---"));
    StringBuilder text = new StringBuilder();
    lines.forEach(cells -> text.append("| ").append(String.join(" | ", cells)).append(" |\n"));
    return text.toString();
  }
}
