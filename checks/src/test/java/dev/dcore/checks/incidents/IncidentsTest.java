package dev.dcore.checks.incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.sim.source.SourceFile;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.campaign.runner.RunLimit;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.testbed.maven.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.Driver;

/// Runs each [Incident] with the defaults of `sim run`. `-Ddcore.incidents=REGEX` selects some.
@Tag("slow")
@Tag("soak")
class IncidentsTest {
  /// The default, and nine arbitrary numbers.
  private static final List<Integer> FIRST_SEEDS =
      List.of(
          1,
          7_342,
          58_119,
          260_876,
          913_405,
          4_471_230,
          18_650_947,
          73_208_564,
          305_917_781,
          846_033_098);

  static List<Incident> incidents() throws IOException {
    Pattern wanted = Pattern.compile(System.getProperty("dcore.incidents", ""));
    return Incident.all().stream().filter(each -> wanted.matcher(each.name()).find()).toList();
  }

  @ParameterizedTest
  @MethodSource("incidents")
  void campaignsFindTheMistakeAsOftenAsPublished(Incident incident) throws Exception {
    TargetPlan plan = plan(incident.source());

    List<OptionalInt> campaigns =
        FIRST_SEEDS.stream()
            .limit(Soak.size("dcore.incidents.campaigns", 1, FIRST_SEEDS.size()))
            .map(first -> seedsToFailure(incident, plan, first))
            .toList();

    List<Integer> found = campaigns.stream().flatMapToInt(OptionalInt::stream).boxed().toList();
    String result =
        "%s: %d of %d campaigns fail, after %s seeds"
            .formatted(incident, found.size(), campaigns.size(), found);
    IO.println(result);
    assertTrue(10 * found.size() >= incident.foundOfTen() * campaigns.size(), result);
    assertTrue(incident.foundOfTen() > 0 || found.isEmpty(), "no longer a miss: " + result);
  }

  @ParameterizedTest
  @MethodSource("incidents")
  void theCorrectedServicePassesUnderFaults(Incident incident, @TempDir Path directory)
      throws Exception {
    TargetPlan plan = plan(incident.writeCorrected(directory));
    boolean struck = false;

    for (int seed = 1; seed <= Soak.size("dcore.incidents.seeds", 4, 100); seed++) {
      RunResult run = run(plan, seed);
      assertTrue(run.passed(), () -> describe(incident, run));
      assertEquals("", run.details(), "a run is skipped");
      struck |= run.faults().values().stream().anyMatch(count -> count > 0);
    }

    assertTrue(struck, "no fault had an effect");
  }

  @Test
  void theManualListsEachIncident() throws IOException {
    String page = Files.readString(Manual.page("incidents"));

    for (Incident each : Incident.all()) {
      String row = "| %s | [%s](%s) |".formatted(each, each.field("mistake"), each.field("report"));
      assertTrue(page.contains(row), "incidents.md lacks " + row);
    }
  }

  private static OptionalInt seedsToFailure(Incident incident, TargetPlan plan, long first) {
    Pattern symptom = Pattern.compile(incident.field("symptom"), Pattern.DOTALL);
    for (int i = 0; i < Incident.SEEDS_PER_CAMPAIGN; i++) {
      RunResult run = run(plan, first + i);
      if (!run.passed()) {
        String failure = describe(incident, run);
        assertTrue(symptom.matcher(failure).find(), () -> "another symptom in " + failure);
        return OptionalInt.of(i + 1);
      }
    }
    return OptionalInt.empty();
  }

  private static TargetPlan plan(Path source) throws Exception {
    if (Files.readString(source).contains("SimulatedPostgres")) {
      List.of("postgresql", "gcc", "libc6-dev").forEach(Programs::assume);
    }
    Path driver = Path.of(Driver.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    return SourceFile.load(source, List.of(driver), null).defaultPlan();
  }

  private static RunResult run(TargetPlan plan, long seed) {
    try (RunLimit limit = new RunLimit(plan, Duration.ofMinutes(5))) {
      return limit.run(plan.trial(seed));
    }
  }

  private static String describe(Incident incident, RunResult run) {
    return incident + ", seed " + run.seed() + ": " + run.failure() + "\n" + run.details();
  }
}
