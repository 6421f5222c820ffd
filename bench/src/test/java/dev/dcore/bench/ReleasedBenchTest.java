package dev.dcore.bench;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.cli.Main;
import dev.dcore.cli.released.CommandFacts;
import dev.dcore.cli.released.JsonFields;
import dev.dcore.kernel.released.Promises;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that `dcore bench` keeps its released options and JSON fields, which scripts rely on.
@Tag("static")
class ReleasedBenchTest {
  private static final String FILE = "bench.txt";

  @Test
  void everyReleasedOptionAndFieldIsKept() throws IOException {
    Promises today = CommandFacts.of(Main.commandLine().getSubcommands().get("bench"));
    BenchCommand.NAMES.forEach(name -> today.add("dcore bench", "parameter 0 can be " + name));
    today.addAll("dcore bench --json", JsonFields.of(Row.json(rows())));
    CommandFacts.assertKept(FILE, today);
  }

  /// A row in which no field is null.
  private static List<Row> rows() {
    Samples samples = Samples.of(1).withErrors("one run failed");
    return List.of(Row.of(Figure.atMost("start", "s", 2), samples, Statistic.MEDIAN, "peer", 2.0));
  }
}
