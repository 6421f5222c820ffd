package dev.dcore.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.operations.doctor.AlertChecks;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that `doctor` and the Prometheus rules raise the same alerts for the same samples.
@Tag("slow")
class AlertChecksTest {
  private static final Pattern CONDITION = Pattern.compile("(\\S+)(?: / (\\w+))? ([<>]) (\\S+)");

  /// Longer than any alert stays pending before it fires.
  private static final int MINUTES = 70;

  @TempDir private Path directory;

  @Test
  void anAgentThatIsCutOffIsAnError() {
    assertEquals(
        List.of(Finding.Level.WRONG), levels(Alert.GOSSIP_CUT_OFF, "dcore_gossip_cut_off 1\n"));
  }

  @Test
  void doctorNamesEachTableThatFills() {
    AlertChecks checks = new AlertChecks();
    String table = "dcore_table_used{table=\"%1$s\"} %2$s\ndcore_table_limit{table=\"%1$s\"} 100\n";
    checks.evaluate(
        "a",
        "a",
        Sample.parse(
            table.formatted("grants", 80)
                + table.formatted("quotas", 10)
                + table.formatted("members", 90)));

    assertEquals(
        List.of("the table members", "the table grants"),
        checks.findings(Set.of(), List.of()).stream()
            .map(each -> each.sentence().split(" of a ", -1)[0])
            .toList());
  }

  @Test
  void doctorReportsEachAlertWithItsSeverity() {
    for (Alert alert : Alert.values()) {
      Finding.Level level =
          alert.severity() == Alert.Severity.CRITICAL ? Finding.Level.WRONG : Finding.Level.NOTE;

      assertEquals(List.of(level), levels(alert, samples(alert, true)), alert.title());
      assertEquals(List.of(), levels(alert, samples(alert, false)), alert.title());
    }
  }

  @Test
  @Needs("promtool")
  void prometheusFiresEachAlertForTheSameSamples() throws Exception {
    StringBuilder cases = new StringBuilder();
    for (Alert alert : Alert.values()) {
      cases.append(promtoolCase(alert.title(), samples(alert, true), 1));
      cases.append(promtoolCase(alert.title(), samples(alert, false), 0));
    }
    assertPromtoolPasses(cases.toString());
  }

  @Test
  @Needs("promtool")
  void bothReportMixedVersions() throws Exception {
    String build = "dcore_build_info{job=\"j\",instance=\"%s\",version=\"%s\"} 1\n";
    String one = build.formatted("a", "0.4.0");
    String alert = "DcoreMixedVersions";

    assertPromtoolPasses(
        promtoolCase(alert, one, 0)
            + promtoolCase(alert, one + build.formatted("b", "0.4.0"), 0)
            + promtoolCase(alert, one + build.formatted("b", "0.5.0"), 1));
    assertEquals(Optional.empty(), AlertChecks.versions(Map.of("a", "0.4.0", "b", "0.4.0")));
    String said = AlertChecks.versions(Map.of("a", "0.4.0", "b", "0.2.0")).orElseThrow().sentence();
    assertTrue(said.contains("0.2.0 on b; 0.4.0 on a"), said);
  }

  /// Returns metrics just past the alert's threshold if `beyond`, and otherwise exactly at it.
  private static String samples(Alert alert, boolean beyond) {
    Matcher condition = CONDITION.matcher(alert.expression());
    assertTrue(condition.matches(), alert::expression);
    double step = condition.group(3).equals(">") ? 0.01 : -0.01;
    double value = Double.parseDouble(condition.group(4)) + (beyond ? step : 0);
    String divisor = condition.group(2) == null ? "" : condition.group(2) + " 1\n";
    return condition.group(1) + " " + value + "\n" + divisor;
  }

  private static List<Finding.Level> levels(Alert alert, String metrics) {
    AlertChecks checks = new AlertChecks();
    checks.evaluate("a", "a", Sample.parse(metrics));
    String start = alert.problem("a", "\n").lines().findFirst().orElseThrow();
    return checks.findings(Set.of(), List.of()).stream()
        .filter(each -> each.sentence().startsWith(start))
        .map(Finding::level)
        .toList();
  }

  private static String promtoolCase(String alert, String metrics, int firing) {
    String series =
        metrics
            .lines()
            .map(line -> line.split(" ", -1))
            .map(it -> "{series: '%s', values: '%s+0x%d'}".formatted(it[0], it[1], MINUTES))
            .collect(Collectors.joining(", "));
    return """
      - interval: 1m
        input_series: [%s]
        promql_expr_test:
          - expr: 'count(ALERTS{alertname="%s",alertstate="firing"}) or vector(0)'
            eval_time: %dm
            exp_samples: [{value: %d}]
    """
        .formatted(series, alert, MINUTES, firing);
  }

  private void assertPromtoolPasses(String cases) throws Exception {
    String rules = new Dcore(directory).run("metrics", "--rules").succeeded().out();
    Files.writeString(directory.resolve("rules.yml"), rules);
    Files.writeString(
        directory.resolve("cases.yml"),
        "rule_files: [rules.yml]\nevaluation_interval: 5m\ntests:\n" + cases);
    Process test =
        new ProcessBuilder(Programs.path("promtool").toString(), "test", "rules", "cases.yml")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, test.waitFor(), said);
  }
}
