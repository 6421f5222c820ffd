package dev.dcore.bench.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the published figures match the saved results.
@Tag("static")
class BenchmarksPageTest {
  private static final Path ROOT = Path.of("..");

  /// `-Ddcore.golden=rewrite` regenerates the files first.
  @Test
  void thePageAndTheReadmeShowTheResults() throws IOException {
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      BenchmarkPages.write(ROOT);
    }
    for (Map.Entry<Path, String> file : BenchmarkPages.files(ROOT).entrySet()) {
      assertEquals(
          file.getValue(),
          Files.readString(file.getKey()),
          file.getKey()
              + " differs from the results; to rewrite it:"
              + " ./dcore test -pl bench -Dtest=BenchmarksPageTest -Ddcore.golden=rewrite");
    }
  }

  @Test
  void anUnpairedRatioIsTheQuotientOfThePrintedValues() {
    Value ours = Value.of(1_054.9, 1_001, 23_055.6);
    Value peer = Value.of(0.10049, 0.10049, 0.10049);

    assertEquals("1,050 (1,000–23,100)", ours.withRange());
    assertEquals("0.1", peer.withRange());
    // Unrounded, the quotient is below 10,500.
    assertEquals("11000", ours.dividedBy(peer));
  }

  @Test
  void aPairedRatioShowsItsIntervalAndItsGaps() throws IOException {
    String ratio = "'value': 0.12, 'low': 0.1, 'high': 0.149, ";
    assertEquals("0.12 (0.10–0.15)", printed(ratio + "'runs': 3"));
    assertEquals("0.12 (0.10–0.15), 2 of 3 starts", printed(ratio + "'runs': 2"));
    assertEquals("0.12 (0.10–0.15), 1 empty turn", printed(ratio + "'runs': 3, 'emptyTurns': 1"));
  }

  @Test
  void theReadmeShowsTheWorstStartUnderOverload() throws IOException {
    Results results =
        Results.parse(
            """
            {"overload": {"rows": [
              {"figure": "jetcd, overload, successes: ours", "value": 80, "min": 6, "max": 90},
              {"figure": "jetcd, overload, successes: etcd", "value": 4, "min": 2, "max": 5}]}}
            """);

    String table = new Tables(results).comparisons(Contents.HEADLINES, Value::brief);
    assertTrue(table.contains("worst start (% of it) | 6 | etcd | 2 | 3 |"), table);
  }

  @Test
  void theTableOfFeaturesTellsAMissingFeatureFromAFailedOne() throws IOException {
    Results results =
        Results.parse(
            """
            {"features": {"rows": [
              {"figure": "lock: client, 1", "row": "lock", "column": "client, 1",
               "needs": "2 puts", "value": 1.26, "min": 1, "max": 2},
              {"figure": "watch: client, 1", "row": "watch", "column": "client, 1",
               "needs": "put", "value": 1, "error": "a message was not delivered"},
              {"figure": "watch: http, 1", "row": "watch", "column": "http, 1",
               "needs": "put", "value": 14.2, "min": 9, "max": 15}]}}
            """);

    assertEquals(
        """
        | Feature | Needs | client, 1 | http, 1 |
        | --- | --- | --- | --- |
        | lock | 2 puts | 1.3 |  |
        | watch | put | not measured | 14 |
        """,
        new Tables(results).features());
  }

  @Test
  void aColdRowGetsNoRatio() throws IOException {
    assertEquals("cold", printed("'value': null, 'runs': 0, 'cold': true"));
  }

  /// Renders the table for a ratio row with these fields, and returns its last cell.
  private static String printed(String fields) throws IOException {
    String json =
        """
        {"failover": {"rows": [
          {"figure": "jetcd, failover: ours", "value": 0.5, "min": 0.4, "max": 0.9},
          {"figure": "jetcd, failover: etcd", "value": 5, "min": 4, "max": 6},
          {"figure": "ours ÷ etcd: jetcd, failover", "starts": 3, %s}]}}
        """
            .formatted(fields.replace('\'', '"'));
    String table =
        new Tables(Results.parse(json)).comparisons(List.of(Contents.FAILOVER), Value::brief);
    return table.substring(table.lastIndexOf(" | ") + 3, table.lastIndexOf(" |"));
  }

  @Test
  void aFigureWithAnErrorIsNotPublished() throws IOException {
    Results results =
        Results.parse(
            """
            {"failover": {"rows": [
              {"figure": "jetcd, failover: ours", "value": 0.5, "min": 0.4, "max": 0.9},
              {"figure": "jetcd, failover: etcd", "value": 9, "error": "it crashed"}]}}
            """);
    Tables tables = new Tables(results);

    String table = tables.comparisons(List.of(Contents.FAILOVER), Value::withRange);
    assertTrue(table.endsWith("| 0.5 (0.4–0.9) | etcd | not measured | - |\n"), table);
    assertTrue(tables.runs().endsWith("- it crashed\n"), tables.runs());
  }
}
