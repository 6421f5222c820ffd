package dev.dcore.cli.sim.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.cli.Main;
import dev.dcore.cli.sim.lessons.Lessons;
import dev.dcore.cli.sim.lessons.Starter;
import dev.dcore.cli.sim.source.ProtocolFile;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The manual's simulated comparisons and plots match the product's output.
@Tag("slow")
@Tag("soak")
final class MeasuringPageTest {
  private static final Path PROTOCOLS = Path.of("../docs/simulator/measuring.md");
  private static final Path SIZING = Path.of("../docs/operation/sizing.md");
  private static final Pattern PLOT =
      Pattern.compile("(?m)^\\./dcore (sim measure .* --report) (measuring-\\w+\\.svg)$");

  @TempDir private Path directory;

  /// fantoch's plot shows 157 ms and 240 ms. With so few clients, round trips dominate the latency.
  @Test
  void flexiblePaxosHasThePublishedLatencies() throws Exception {
    String command =
        "sim measure MultiPaxos.java --regions ireland,california,singapore,canada,sao-paulo"
            + " --clients 2 --operations 400 --reads 0 --vary quorum=2,3 --runs 1 --csv";

    List<String> rows =
        new Dcore(directory).run(command.split(" ")).succeeded().out().lines().toList();

    int column = List.of(rows.getFirst().split(",")).indexOf("latencyMillis.average");
    assertEquals(157, number(rows.get(1), column), 0.05 * 157);
    assertEquals(240, number(rows.get(2), column), 0.05 * 240);
  }

  @Test
  void theComparisonOfDetectorsIsCurrent() throws Exception {
    ProtocolFile file =
        (ProtocolFile) Lessons.load("PhiAccrual.java", Starter.named("phi-accrual").source());
    Class<?> type = file.simulate().getDeclaringClass();
    Method compare = type.getDeclaredMethod("compare", int.class);
    Method plot = type.getDeclaredMethod("plot", List.class);
    Method.setAccessible(new Method[] {compare, plot}, true);

    List<?> scores = (List<?>) compare.invoke(null, 20);

    int detectors = scores.size() / 2;
    StringBuilder table = new StringBuilder();
    for (int i = 0; i < detectors; i++) {
      List<String> loss = List.of(scores.get(i).toString().split(","));
      List<String> pause = List.of(scores.get(detectors + i).toString().split(","));
      table.append(
          "| %s | %s | %s | %s | %s |\n"
              .formatted(loss.get(1), loss.get(2), loss.get(3), pause.get(2), pause.get(3)));
    }
    Path golden = Path.of("../docs/images/detectors.svg");
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.writeString(golden, (String) plot.invoke(null, scores));
    }
    String page = Files.readString(Path.of("../docs/simulator/replace-a-part.md"));
    assertTrue(page.contains(table), "the page should have\n" + table);
    assertEquals(Files.readString(golden), plot.invoke(null, scores), "use -Ddcore.golden=rewrite");
  }

  /// The short form is [#flexiblePaxosHasThePublishedLatencies].
  @Tag("soak-only")
  @Test
  void thePlotsAreWhatTheirCommandsDraw() throws IOException {
    List<MatchResult> plots =
        PLOT.matcher(Files.readString(PROTOCOLS) + Files.readString(SIZING)).results().toList();

    assertFalse(plots.isEmpty());
    for (MatchResult plot : plots) {
      Path golden = Path.of("../docs/images").resolve(plot.group(2));
      boolean rewrites = "rewrite".equals(System.getProperty("dcore.golden"));
      Path drawn = rewrites ? golden : directory.resolve(plot.group(2));
      String[] arguments = (plot.group(1) + " FILE").split(" ");
      arguments[arguments.length - 1] = drawn.toString();
      // Avoids Dcore, whose timeout is too short for a whole sweep.
      assertEquals(0, Main.commandLine().execute(arguments), plot.group());
      assertEquals(
          Files.readString(golden),
          Files.readString(drawn),
          "to redraw, run this test with -Ddcore.golden=rewrite; then update the page's figures");
    }
  }

  private static double number(String row, int column) {
    return Double.parseDouble(List.of(row.split(",")).get(column));
  }
}
