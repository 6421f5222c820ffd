package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The page of headline figures says what the reports say, rounded.
class FiguresTest {
  private static final Pattern NUMBER = Pattern.compile("\\d[\\d,]*(\\.\\d+)?");

  /// Two digits are shown at least.
  private static final double ROUNDING = 0.05;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          writes, one at a time                       | kv-bench         | writes, 1 under way: ours
          writes, 256 under way                       | kv-bench         | writes, 256 under way: ours
          writes, 1,000 under way                     | kv-bench         | writes, 1000 under way: ours
          linearizable reads, 256 under way           | kv-bench         | linearizable reads, 256 under way: ours
          writes go on after `kill -9` of the leader  | kv-bench         | writes go on after kill -9 of the leader, p50
          1,000 nodes start through one seed          | membership-bench | bootstrap through one seed, 1000 nodes
          a crash, until all know it, 99th percentile | membership-bench | crash until all know
          an idle node sends                          | membership-bench | idle, sent by a node, 1000 nodes
          10,000 nodes start                          | membership-bench | simulator, bootstrap of 10000 nodes
          a killed agent is seen dead by all          | membership-real  | real, a killed one is seen dead by all, 64 nodes
          processor time of an idle agent             | membership-real  | real, idle processor, 16 nodes
          requests, 64 under way                      | messaging-bench  | requests, 64 in flight: ours
          encrypted requests, 64 under way            | messaging-bench  | requests, 64 in flight: ours, encrypted
          messages without an answer                  | messaging-bench  | messages without an answer: ours
          messages that survive crashes               | messaging-bench  | messages without an answer: ours, reliable
          `GET`                                       | redis-bench      | GET, 256 clients
          `SET`                                       | redis-bench      | SET, 256 clients
          appends, one at a time                      | wal-bench        | appends, 1 under way
          appends, 256 under way                      | wal-bench        | appends, 256 under way
          appends, 1,000 under way                    | wal-bench        | appends, 1000 under way
          """)
  void theRowIsThatOfTheReport(String beginning, String report, String figure) throws IOException {
    String[] cells = row(beginning);
    Map<?, ?> measured = measured(report, figure);

    assertRounded(measured.get("value"), NUMBER.matcher(cells[2]), beginning);
    if (cells.length > 4 && cells[3].contains("–")) {
      Matcher spread = NUMBER.matcher(cells[3]);
      assertRounded(measured.get("min"), spread, beginning);
      assertRounded(measured.get("max"), spread, beginning);
    }
  }

  private static void assertRounded(Object measured, Matcher shown, String row) {
    double expected = ((Number) measured).doubleValue();
    assertEquals(true, shown.find(), row);
    assertEquals(
        expected,
        Double.parseDouble(shown.group().replace(",", "")),
        ROUNDING * expected,
        () -> "measured again? Write the whole row of docs/figures.md anew: " + row);
  }

  private static String[] row(String beginning) throws IOException {
    return Files.readAllLines(Path.of("../docs/figures.md")).stream()
        .filter(line -> line.startsWith("| " + beginning))
        .findFirst()
        .orElseThrow(() -> new AssertionError("docs/figures.md has no row " + beginning))
        .split("\\|", -1);
  }

  private static Map<?, ?> measured(String report, String figure) throws IOException {
    String json = Files.readString(Path.of("../docs", report + ".json"));
    for (Object part : JSON.std.mapFrom(json).values()) {
      for (Object row : (List<?>) ((Map<?, ?>) part).get("rows")) {
        if (row instanceof Map<?, ?> fields && figure.equals(fields.get("figure"))) {
          return fields;
        }
      }
    }
    throw new AssertionError(report + " has no figure " + figure);
  }
}
