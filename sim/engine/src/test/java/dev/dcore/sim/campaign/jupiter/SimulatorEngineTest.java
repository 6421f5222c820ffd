package dev.dcore.sim.campaign.jupiter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import dev.dcore.samples.Samples;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@Isolated // It sets system properties.
final class SimulatorEngineTest {
  @AfterEach
  void nothingHasRunInTheRealJvm() {
    System.clearProperty(Samples.PROPERTY);
    List<String> calls = List.copyOf(Samples.CALLS);
    Samples.CALLS.clear();
    assertEquals(List.of(), calls);
  }

  @Test
  void findsARaceInAnOrdinaryTest() {
    expect(
        run(selectClass(Samples.Race.class)),
        "withdraws.. FAILED (?!.*is caught).*overdrawn.*-Ddcore.seed=.*report: ");
  }

  @Test
  void eachSeedHasTheWholeLifecycle() {
    expect(
        run(selectClass(Samples.Lifecycle.class)),
        "inner.. FAILED .*4 of 4.* extension all extension inner.. body after\\.");
  }

  @Test
  void aSeedChangesNothingForOtherSeedsOrTheBuild() {
    System.setProperty(Samples.PROPERTY, "build");
    expect(run(selectClass(Samples.Isolated.class)), "\\S+ SUCCESSFUL");
    assertEquals("build", System.getProperty(Samples.PROPERTY));
    assertFalse(Files.exists(Path.of(Samples.FILE)));
  }

  @Test
  void theOtherMethodsOfAClassStayOrdinary() {
    expect(run(selectClass(Samples.Mixed.class)), "real.. SUCCESSFUL", "simulated.. SUCCESSFUL");
    assertEquals("real", Samples.CALLS.removeFirst());
  }

  @Test
  void whatATestPublishesIsReportedOnce() {
    List<Map<String, String>> entries = new ArrayList<>();
    TestExecutionListener listener =
        new TestExecutionListener() {
          @Override
          public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
            entries.add(entry.getKeyValuePairs());
          }
        };
    var request =
        LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Samples.Reporting.class));

    LauncherFactory.create().execute(request.build(), listener);

    assertEquals(List.of(Map.of("orders", "7")), entries);
  }

  @Test
  void aCancelledBuildStartsNoFurtherTest() {
    CancellationToken token = CancellationToken.create();
    List<String> ended = new ArrayList<>();
    TestExecutionListener listener =
        new TestExecutionListener() {
          @Override
          public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (test.isTest()) {
              ended.add(test.getDisplayName());
              token.cancel();
            }
          }
        };
    var request =
        LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Samples.ErrorPaths.class));

    LauncherFactory.create()
        .execute(request.forExecution().listeners(listener).cancellationToken(token).build());

    assertEquals(1, ended.size(), ended::toString);
  }

  @Test
  void aStaticNestedClassNeedsItsOwnAnnotation() {
    expect(
        run(selectClass(Samples.Outer.Static.class)),
        "annotated.. SUCCESSFUL",
        "forgotten.. FAILED .*Outer.Static does not inherit @SimulatedTest");
  }

  @Test
  void tagsAndIdsSelectTests() {
    expect(
        run(selectClass(Samples.Mixed.class), TagFilter.includeTags("chosen")),
        "simulated.. SUCCESSFUL");
    String id =
        "[engine:dcore-simulator]/[class:"
            + Samples.Mixed.class.getName()
            + "]/[method:simulated()]";
    expect(run(selectUniqueId(id)), "simulated.. SUCCESSFUL");
  }

  @Test
  void withoutTheEngineATestFails() {
    expect(
        run(selectClass(Samples.Lifecycle.class), EngineFilter.includeEngines(Engines.JUPITER)),
        "\\S+ FAILED .*@SimulatedTest needs the JUnit engine dcore-simulator");
  }

  @Test
  void eachInvocationHasItsOwnSeedsAndVerdict() {
    expect(
        run(selectClass(Samples.Invocations.class)),
        "argument 1 FAILED .*not equal",
        "argument 2 SUCCESSFUL",
        "dynamic 1 FAILED .*not equal",
        "dynamic 2 SUCCESSFUL");
    expect(run(selectClass(Samples.OfClass.class)), "test.. FAILED", "test.. SUCCESSFUL");
  }

  @Test
  void aSkippedTestDoesNotPass() {
    expect(
        run(selectClass(Samples.Skipped.class)),
        "assumes.. ABORTED .*no licence",
        "conditional.. ABORTED .*sample.absent",
        "disabled.. SKIPPED broken");
  }

  @ParameterizedTest
  @CsvSource({
    "timesOut, timed out after 3600 seconds .Samples.java",
    "isSlow, exceeded timeout of 3600000 ms",
    "isCutShort, timed out after 3600000 ms",
    "hangs, Samples.java:\\d+ waits forever",
    "losesAThread, NoSuchElementException",
    "hasABugInAPool, NullPointerException",
    "assertsInAFuture, expected: <2> but was: <1>",
    "exits, the test exits with status 0",
    "hasNoSeeds, needs at least one seed"
  })
  void aFailureNamesItsCause(String method, String cause) {
    expect(run(selectMethod(Samples.Failing.class, method)), "\\S+ FAILED .*" + cause);
  }

  @Test
  void testsOfErrorPathsKeepTheirPlainVerdict() {
    expect(
        run(selectClass(Samples.ErrorPaths.class)),
        "catchesAnAssertion.. SUCCESSFUL",
        "findsAPortClosed.. SUCCESSFUL",
        "losesATask.. SUCCESSFUL");
  }

  @Test
  void argumentsThatDependOnTheSeedCauseAWarning() {
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      expect(run(selectClass(Samples.Listed.class)), ".* SUCCESSFUL");
    } finally {
      System.setErr(original);
    }
    assertTrue(printed.toString(UTF_8).contains("the arguments of this test differ between seeds"));
  }

  @Test
  @Tag("slow")
  void aTestStartsMachines() {
    expect(run(selectClass(Samples.Distributed.class)), "\\S+ SUCCESSFUL");
  }

  static void expect(List<String> results, String... beginnings) {
    assertLinesMatch(
        Stream.of(beginnings).map(it -> "(?s)" + it + ".*").toList(), results, results::toString);
  }

  /// Returns the result of each test and of each failed container, sorted by name.
  static List<String> run(DiscoverySelector selector, Filter<?>... filters) {
    List<String> results = new ArrayList<>();
    TestExecutionListener listener =
        new TestExecutionListener() {
          @Override
          public void executionSkipped(TestIdentifier test, String reason) {
            results.add(test.getDisplayName() + " SKIPPED " + reason);
          }

          @Override
          public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (test.isTest() || result.getThrowable().isPresent()) {
              String message = result.getThrowable().map(Throwable::getMessage).orElse("");
              results.add(test.getDisplayName() + " " + result.getStatus() + " " + message);
            }
          }
        };
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selector).filters(filters);
    LauncherFactory.create().execute(request.build(), listener);
    return results.stream().sorted().toList();
  }
}
