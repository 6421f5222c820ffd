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

/// The published figures are those of the saved results.
@Tag("static")
class BenchmarksPageTest {
  private static final Path ROOT = Path.of("..");

  /// `-Ddcore.golden=rewrite` writes the files first.
  @Test
  void thePageThePlotsAndTheReadmeShowTheResults() throws IOException {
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
  void aRatioIsTheQuotientOfThePrintedValues() {
    Value ours = Value.of(1_054.9, 1_001, 23_055.6);
    Value peer = Value.of(0.10049, 0.10049, 0.10049);

    assertEquals("1,050 (1,000–23,100)", ours.withRange());
    assertEquals("0.1", peer.withRange());
    // Unrounded, the quotient is below 10,500.
    assertEquals("11000", ours.against(peer, false));
    Value ranging = Value.of(0.10049, 0.09, 0.11);
    assertEquals("11000, better", ours.against(ranging, false));
    assertEquals("11000, worse", ours.against(ranging, true));
    assertEquals("0.53, ranges overlap", ours.against(Value.of(2_000, 1_900, 2_100), false));
  }

  @Test
  void aResultWithAnEmptyTurnOrALostStartGetsNoMark() throws IOException {
    assertTrue(beside("\"runs\": 3").endsWith("| 5 (4–6) | 0.1, better |\n"));
    assertTrue(beside("\"runs\": 2").endsWith("| 5 (4–6), 2 of 3 starts | 0.1 |\n"));
    assertTrue(
        beside("\"runs\": 3, \"emptyTurns\": 1").endsWith("| 5 (4–6), 1 empty turn | 0.1 |\n"));
  }

  /// The table of a failover beside a peer whose row has these fields.
  private static String beside(String fields) throws IOException {
    String json =
        """
        {"failover": {"rows": [
          {"figure": "jetcd, failover: ours", "value": 0.5, "min": 0.4, "max": 0.9},
          {"figure": "failover: etcd", "value": 5, "min": 4, "max": 6, "starts": 3, %s}]}}
        """
            .formatted(fields);
    return new Tables(Results.parse(json)).comparisons(List.of(Contents.HEADLINES.get(2)), false);
  }

  @Test
  void aFigureWithAnErrorIsNotPublished() throws IOException {
    Results results =
        Results.parse(
            """
            {"failover": {"rows": [
              {"figure": "jetcd, failover: ours", "value": 0.5, "min": 0.4, "max": 0.9},
              {"figure": "failover: etcd", "value": 9, "min": 9, "max": 9, "error": "it crashed"}]}}
            """);
    Tables tables = new Tables(results);

    String table = tables.comparisons(List.of(Contents.HEADLINES.get(2)), false);
    assertTrue(table.endsWith("| 0.5 (0.4–0.9) | etcd | not measured | - |\n"), table);
    assertTrue(tables.runs().endsWith("- it crashed\n"), tables.runs());
  }
}
