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

  /// One row for each pair of ours and a peer.
  String comparisons(List<Measurement> measurements, boolean withNotes) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Measurement", Contents.OURS, "Peer", "Peer's result", "Ratio", "Note"));
    for (Measurement each : measurements) {
      for (Subject ours : each.ours()) {
        boolean first = ours.equals(each.ours().getFirst());
        for (Subject peer : first ? each.peers() : each.peers().subList(0, 1)) {
          rows.add(row(each, ours, peer));
        }
      }
    }
    boolean notes = withNotes && rows.stream().skip(1).anyMatch(row -> !row.getLast().isEmpty());
    return table(rows.stream().map(row -> notes ? row : row.subList(0, row.size() - 1)).toList());
  }

  private List<String> row(Measurement measurement, Subject ours, Subject peer) {
    Optional<Value> own = results.value(ours.figure());
    Optional<Value> other = results.value(peer.figure());
    String through = measurement.ours().size() > 1 ? ", " + ours.title() : "";
    return List.of(
        measurement.label() + through + " (" + measurement.unit() + ")",
        own.map(Value::withRange).orElse(MISSING),
        results.version(peer.figure()).orElse(peer.title()),
        other.map(Value::withRange).orElse(MISSING),
        own.flatMap(one -> other.map(two -> one.against(two, measurement.lowerIsBetter())))
            .orElse("-"),
        peer.note());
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

  /// When, where and on what the parts ran: one line, unless they differ.
  String runs() {
    Map<String, List<String>> partsByRun = new LinkedHashMap<>();
    for (String part : results.parts().keySet()) {
      String run =
          "commit `%s` on %s, with %s, %s."
              .formatted(
                  results.of(part, "commit"),
                  results.of(part, "date"),
                  results.of(part, "machine").replaceFirst(", load .* begins", ""),
                  results.of(part, "hardware"));
      partsByRun.computeIfAbsent(run, _ -> new ArrayList<>()).add("`" + part + "`");
    }
    StringBuilder text = new StringBuilder();
    partsByRun.forEach(
        (run, parts) ->
            text.append(
                partsByRun.size() == 1
                    ? "Measured at " + run + "\n"
                    : "- " + String.join(", ", parts) + ": measured at " + run + "\n"));
    if (!results.errors().isEmpty()) {
      text.append("\nThese errors left figures unmeasured:\n\n").append(list(results.errors()));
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
