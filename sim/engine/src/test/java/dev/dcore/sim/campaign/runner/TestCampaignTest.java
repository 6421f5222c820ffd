package dev.dcore.sim.campaign.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.samples.Cruncher;
import dev.dcore.samples.Stock;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestCampaignTest {
  private static final Simulated.Program RACE = () -> Simulated.launch(Stock.class.getName());

  private final Properties properties = new Properties();
  @TempDir private Path project;

  private Optional<String> run(int seeds, Simulated.Program program) {
    properties.setProperty("user.dir", project.toString());
    Target target = new ProgramTarget("StockTest.sells", (_, _, _) -> program);
    return new TestCampaign("shop.StockTest", "sells", target, properties)
        .run(1, seeds, FaultChoice.DRAWN, Preemption.SYNCHRONIZATION);
  }

  private String failure() {
    return assertThrows(AssertionError.class, () -> run(40, RACE)).getMessage();
  }

  @Test
  void aFailureIsShrunkAndItsCommandReplaysIt() {
    String failure = failure();
    Matcher replay =
        Pattern.compile(
                "again, shrunk: mvn test -Dtest=StockTest#sells -Ddcore.seed=(\\d+) -Ddcore.seeds.only=(\\S+)")
            .matcher(failure);
    assertTrue(replay.find(), failure);
    assertFalse(failure.contains(" --"), failure);

    properties.setProperty("dcore.seed", replay.group(1));
    properties.setProperty("dcore.seeds.only", replay.group(2));
    assertTrue(failure().contains("a sale is lost"));
    properties.setProperty("dcore.seeds.only", "none");
    assertEquals(Optional.empty(), run(40, RACE));
  }

  @ParameterizedTest
  @CsvSource({"pom.xml, target", "build.gradle, build"})
  void theReportStaysInTheBuildDirectoryUntilTheTestPasses(String script, String directory)
      throws IOException {
    Files.createFile(project.resolve(script));
    Path report = project.resolve(directory, "dcore-reports", "shop.StockTest.sells.html");

    assertTrue(failure().endsWith("report: " + report));
    assertTrue(Files.readString(report).contains("<canvas"));
    run(2, () -> {});
    assertFalse(Files.exists(report));
  }

  @Test
  void aReportThatCannotBeWrittenLeavesTheVerdict() throws IOException {
    Files.createFile(project.resolve("target"));

    assertTrue(failure().matches("(?s).*a sale is lost.*the report cannot be written.*"));
  }

  @Test
  void shrinkingKeepsToItsBudget() {
    properties.setProperty("dcore.seeds.shrink", "0");

    assertFalse(failure().contains("surprises"));
  }

  @Test
  void aTimeBudgetEndsTheSeeds() {
    properties.setProperty("dcore.seeds.for", "1ms");

    assertEquals(Optional.empty(), run(Integer.MAX_VALUE, () -> {}));
  }

  @Test
  void aTestWithoutAFinishedSeedIsSkipped() {
    assertTrue(
        run(2, () -> assumeTrue(false, "no database")).orElseThrow().endsWith("no database"));
    properties.setProperty("dcore.seeds.shard", "3/4");
    assertEquals(Optional.of("other shards run all seeds of this test"), run(2, RACE));
    properties.setProperty("dcore.seeds.times", "0");
    assertEquals(Optional.of("dcore.seeds.times is 0"), run(2, RACE));
  }

  @Test
  void anEndlessLoopThatMainLeavesBehindIsStopped() {
    assertEquals(Optional.empty(), run(5, () -> Simulated.launch(Cruncher.class.getName())));
  }

  @Test
  void aMissedSituationFailsTheTestButNotAShardOrAReplay() {
    Simulated.Program program = () -> Simulated.sometimes("a retry", false);
    String report = assertThrows(AssertionError.class, () -> run(4, program)).getMessage();
    assertTrue(report.contains("never reached: a retry"), report);
    properties.setProperty("dcore.seeds.shard", "1/2");
    assertEquals(Optional.empty(), run(4, program));
    properties.setProperty("dcore.seed", "2");
    assertEquals(Optional.empty(), run(4, program));
  }

  @Test
  void anUnknownPropertyIsAnError() {
    properties.setProperty("dcore.seeds.count", "5");

    assertThrows(IllegalArgumentException.class, () -> run(2, () -> {}));
  }
}
