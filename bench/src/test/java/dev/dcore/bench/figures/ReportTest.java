package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.testbed.process.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the results table, which is updated one benchmark part at a time.
@Tag("static")
class ReportTest {
  @TempDir private Path directory;

  private static final Benchmark BENCHMARK =
      new Benchmark(
          "membership",
          "membership-bench",
          "# Measured\n",
          Table.of("figure|runs|value=ours|baselineValue=SWIM|ratio=÷|unit|target|met"),
          List.of(new Benchmark.Part("life", List::of), new Benchmark.Part("split", List::of)),
          List::of,
          List.of());

  private static Row row(String figure, double value, @Nullable String error) {
    return Row.of(
        Figure.atMost(figure, "s", 60),
        Samples.of(value).withErrors(error),
        Statistic.MAX,
        "plain SWIM",
        2 * value);
  }

  private void put(String part, Row row) throws CommandFailed {
    Report.in(directory, BENCHMARK).put(part, List.of(row), 12.3, "abc1234", "a machine");
  }

  private List<String> lines(String beginning) throws IOException {
    return Files.readString(directory.resolve("membership-bench.md"))
        .lines()
        .filter(line -> line.startsWith(beginning))
        .toList();
  }

  @Test
  void partsAreListedInDeclarationOrder() throws Exception {
    put("split", row("until healed", 10, null));
    put("life", row("until known", 61, null));
    put("split", row("until healed", 11, null));

    assertEquals(
        List.of(
            "| until known | 1 | 61 | 122 | 0.5 | s |", "| until healed | 1 | 11 | 22 | 0.5 | s |"),
        lines("| until "));
    assertEquals(2, lines("| `./dcore bench membership --part ").size());
  }

  @Test
  void aPartRecordsTheCommitAtItsStart() throws Exception {
    put("life", row("until known", 1, null));

    String from = lines("| `./dcore bench membership --part ").getFirst();
    assertTrue(from.contains(" | `abc1234` | "), from);
  }

  @Test
  void aFailedMeasurementIsReported() throws Exception {
    put("life", row("until known", 1, "it never was"));

    assertEquals(List.of("- until known: **it never was**"), lines("- until "));
  }

  @Test
  void aBenchmarkWithoutAHeadIsSavedAsJsonOnly() throws Exception {
    Benchmark all =
        new Benchmark("all", "all-bench", "", BENCHMARK.table(), List.of(), List::of, List.of());

    Report.in(directory, all).put("log", List.of(row("appends", 1, null)), 1, "abc1234", "a");

    String json = Files.readString(directory.resolve("all-bench.json"));
    assertTrue(json.contains("appends") && json.contains(Machine.hardware()), json);
    assertFalse(Files.exists(directory.resolve("all-bench.md")));
  }

  @Test
  void anUnrelatedFileIsNotOverwritten() throws Exception {
    Path file = Files.writeString(directory.resolve("membership-bench.json"), "[");

    assertThrows(CommandFailed.class, () -> Report.in(directory, BENCHMARK));
    assertEquals("[", Files.readString(file));
  }
}
