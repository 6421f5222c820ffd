package dev.dcore.sim.campaign.jupiter;

import static dev.dcore.sim.campaign.jupiter.SimulatorEngineTest.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.dcore.samples.Unannotated;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.Filter;
import org.junit.platform.launcher.TagFilter;

@Isolated // It sets system properties.
final class SuiteEngineTest {
  private final Properties original = (Properties) System.getProperties().clone();
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private @TempDir Path module;

  @BeforeEach
  void turnOn() {
    System.setProperty("dcore.simulate", "");
    System.setProperty("user.dir", module.toString());
    System.clearProperty("sun.java.command"); // It names the build's directory.
    List.of("dcore.seed", "dcore.seeds.times", "dcore.seeds.fresh").forEach(System::clearProperty);
    Unannotated.isPlain = true;
    Unannotated.CALLS.clear();
  }

  @AfterEach
  void turnOff() {
    System.setProperties(original);
  }

  private List<String> run(DiscoverySelector selector, Filter<?>... filters) {
    PrintStream err = System.err;
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      return SimulatorEngineTest.run(selector, filters);
    } finally {
      System.setErr(err);
    }
  }

  private String index() throws IOException {
    return Files.readString(module.resolve("target/dcore-reports/index.html"));
  }

  private static void assertHas(String text, String pattern) {
    assertTrue(Pattern.compile(pattern, Pattern.DOTALL).matcher(text).find(), text);
  }

  @Test
  void correctTestsKeepTheirPlainVerdicts() throws IOException {
    expect(
        run(selectClass(Unannotated.Correct.class)),
        "aHasOneThread.. SUCCESSFUL",
        "bNeedsTheEarlierTest.. SUCCESSFUL",
        "fails.. FAILED as it does without the property",
        "isAnnotated.. SUCCESSFUL",
        "isDisabled.. SKIPPED",
        "startsAProcess.. SUCCESSFUL",
        "throwsOnPurpose.. SUCCESSFUL",
        "usesAVirtualThread.. SUCCESSFUL",
        "usesTheCommonPool.. SUCCESSFUL");

    assertEquals(List.of("plain"), Unannotated.CALLS);
    assertHas(
        printed.toString(UTF_8),
        "7 tests: 1 has one thread and ran once; 3 ran 20 seeds; 1 passes only outside the"
            + " simulator; 1 ran only outside the simulator; 1 failed before the simulator ran\\R"
            + "dcore: 1 test failed in every simulated run.*: see .*index.html");
    assertHas(index(), "needs an earlier one.*bNeedsTheEarlierTest: expected: ");
    assertHas(index(), "startsAProcess: .*Unannotated.java:\\d+ starts");
  }

  @Test
  void aRaceFailsOnlyTheFirstTestThatShowsIt() throws IOException {
    expect(
        run(selectClass(Unannotated.Racy.class)),
        "a.. FAILED (?!.*(acceptRace|faults:))data race on \\S+hits[^\\n]*\\s+the thread .*called from .*together.*-Ddcore.simulate -Ddcore.seed=",
        "b.. SUCCESSFUL",
        "c.. FAILED (?!.*data race on \\S+hits).*data race on \\S+misses");

    assertHas(
        index(),
        "<h1>2 data races in test code.*hits</a></h3>\\s*<ul>(\\s*<li>\\S+Racy.[abc]</li>){3}");
    Matcher link = Pattern.compile("href=\"(.*?)\"").matcher(index());
    assertTrue(
        link.find() && Files.exists(module.resolve("target/dcore-reports/" + link.group(1))));
  }

  @Test
  void aRaceCountsEvenIfTheRestOfItsTestIsRefused() throws IOException {
    expect(run(selectClass(Unannotated.RacyThenRefused.class)), "races.. FAILED .*data race");

    assertHas(index(), "<h1>1 data race.*ran only outside the simulator");
  }

  @Test
  void aTestInTheSimulatorsLibrariesIsRefused() {
    var refusal = assertThrows(AssertionError.class, () -> run(selectClass(InsideALibrary.class)));

    assertHas(refusal.getMessage(), "could simulate none.*its package is that of a library");
  }

  /// Reports skip this package, as they do those of Netty and Logback.
  static class InsideALibrary {
    @Test
    void hasThreads() throws InterruptedException {
      Thread.ofPlatform().start(() -> {}).join();
    }
  }

  @Test
  void aRaceInTheTeardownIsFound() throws IOException {
    List<String> _ = run(selectClass(Unannotated.RacyTeardown.class));

    assertHas(index(), "<h1>1 data race.*RacyTeardown.hasOneThread");
  }

  @Test
  void workForTheCommonPoolCountsEvenIfItsWorkerIsLate() throws IOException {
    List<String> _ = run(selectClass(Unannotated.WarmPool.class));

    assertHas(index(), "30 tests: 30 ran");
  }

  @Test
  void aRetryFailsAgainAlthoughTheBudgetIsUsedUp() throws IOException {
    System.setProperty("dcore.simulate", "1ms");

    expect(run(selectMethod(Unannotated.Racy.class, "a")), "a.. FAILED .*data race");
    expect(run(selectMethod(Unannotated.Racy.class, "a")), "a.. FAILED .*data race");
    assertHas(index(), "<h1>1 data race");
  }

  @Test
  void theIndexListsTheLinesThatAcceptItsRaces() throws IOException {
    List<String> _ = run(selectClass(Unannotated.Racy.class));
    String names = index().replaceFirst("(?s).*<pre>(.*?)</pre>.*", "$1");
    Path file = module.resolve("dcore-accepted-races.txt");
    Files.writeString(file, ("\uFEFF# Old code\n\n" + names).replace("\n", " \r\n"));

    expect(run(selectClass(Unannotated.Racy.class)), "a.. SUCC", "b.. SUCC", "c.. SUCC");
    assertHas(index(), "<h1>nothing found");

    Files.writeString(file, "hits\nhits, misses");
    expect(run(selectClass(Unannotated.Racy.class)), ".* FAILED .*races.txt:2: expected a name");
  }

  @Test
  void aFailureInSomeSchedulesIsReportedAndReplays() throws IOException {
    List<String> results = run(selectClass(Unannotated.Buggy.class));

    expect(results, "deadlocks.. FAILED .*deadlock: ", "losesAnUpdate.. FAILED .*expected: <2>");
    assertHas(index(), "<h1>1 deadlock, 1 failure in some schedules</h1>.*&lt;b&gt;count");
    assertFalse(index().contains("<b>"));

    String seed = results.getLast().replaceFirst("(?s).*?-Ddcore.seed=(\\d+).*", "$1");
    System.setProperty("dcore.seed", seed);
    expect(
        run(selectMethod(Unannotated.Buggy.class, "losesAnUpdate")), ".* FAILED .*expected: <2>");
  }

  @Test
  void aReplayKeepsTheOtherFindingsOfItsTestAndTheirReports() throws IOException {
    System.setProperty("dcore.seeds.shrink", "0");
    DiscoverySelector test = selectClass(Unannotated.RacyAndDeadlocking.class);
    List<String> _ = run(test);

    for (MatchResult seed :
        Pattern.compile("dcore.seed=(\\d+)").matcher(index()).results().toList()) {
      System.setProperty("dcore.seed", seed.group(1));
      expect(run(test), "both.. FAILED ");

      assertHas(index(), "<h1>1 deadlock, 1 data race");
      for (String title : List.of("deadlock", "data race")) {
        String page = index().replaceFirst("(?s).*href=\"([^\"]*)html\">" + title + ".*", "$1txt");
        assertHas(Files.readString(module.resolve("target/dcore-reports/" + page)), "\n\n" + title);
      }
    }
    assertTrue(System.getProperties().containsKey("dcore.seed"));
  }

  @Test
  void aFailureCountsHoweverFewRunsPass() {
    System.setProperty("dcore.simulate", "2");
    System.setProperty("dcore.seeds.shrink", "0");

    expect(
        run(selectClass(Unannotated.OftenWrong.class)),
        "failsInEverySeed.. FAILED .*expected: <45000>",
        "failsOrIsRefused.. FAILED .*expected: <3000>",
        "failsWithoutPreemption.. FAILED .*expected: <2> but was: <1>",
        "isAlwaysDeadlocked.. FAILED .*deadlock: ");
  }

  @Test
  void aTestIsSimulatedEvenIfItsWorkForASharedThreadIsNotDue() throws IOException {
    System.setProperty("dcore.simulate", "1");

    List<String> _ = run(selectClass(Unannotated.SharedTimer.class));

    assertHas(index(), "<h1>nothing found</h1>.*4 tests: 4 ran 1 seed");
  }

  @Test
  void theFileAcceptsFlakyTestsAndLeavesOutOthers() throws IOException {
    Path file = module.resolve("dcore-accepted-races.txt");
    Files.writeString(file, "Flaky: Buggy#losesAnUpdate # rare\nflaky: deadlocks()\nskip:Racy");
    System.setProperty("dcore.seeds.shrink", "0");

    expect(run(selectClass(Unannotated.Racy.class)), "a.. SUCC", "b.. SUCC", "c.. SUCC");
    expect(run(selectClass(Unannotated.Buggy.class)), "deadlocks.. FAILED", "losesAnUpdate.. SUCC");
    assertHas(
        index(), "<h1>1 deadlock, 1 test failed as accepted</h1>.*1 is flaky; 3 are left out");

    Files.writeString(file, "skip: Racy.a[2]");
    expect(run(selectClass(Unannotated.Racy.class)), ".* FAILED .*races.txt:1: expected a name");
  }

  @Test
  void theNameOfARaceHasNoNumberOfAnAnonymousClass() throws IOException {
    DiscoverySelector test = selectClass(Unannotated.Anonymous.class);
    expect(run(test), "races.. FAILED .*add \"\\S+Anonymous.hits\" to");

    for (String name : List.of("Anonymous.hits", "Anonymous$1.hits")) {
      Files.writeString(module.resolve("dcore-accepted-races.txt"), name);
      expect(run(test), "races.. SUCCESSFUL");
    }
  }

  @Test
  void aFailureIsLocatedInTheProjectsOwnCode() throws IOException {
    System.setProperty("dcore.seeds.shrink", "0");

    List<String> _ = run(selectClass(Unannotated.InALibrary.class));

    assertHas(index(), ">lost \\(Unannotated.java:\\d+\\)<");
  }

  @Test
  void aMissingDockerExcusesOnlyATestWithAContainer() {
    expect(
        run(selectClass(Unannotated.WithoutDocker.class)),
        "aNeedsIt.. FAILED .*Docker",
        "bHasAMachineButNoContainer.. FAILED its own failure");
  }

  @Test
  void theInvocationsOfAMethodShareSeeds() throws IOException {
    expect(
        run(selectClass(Unannotated.Invocations.class)),
        "loses FAILED .*expected: <2>",
        "repetition 1 of 3 SUCCESSFUL",
        "repetition 2 of 3 SUCCESSFUL",
        "repetition 3 of 3 SUCCESSFUL");

    assertHas(index(), "4 tests: 4 ran 7 to 20 seeds");
  }

  @Test
  void anInterruptIsHarmlessAndAnUnfinishedSeedIsListed() throws IOException {
    expect(run(selectClass(Unannotated.Awkward.class)), ".* SUCCESSFUL", ".* SUCCESSFUL");

    assertHas(
        index(), "no verdict for 1 test; warnings in 1 test.*seed \\d+ is unfinished.*CallsOut");
  }

  @Test
  void aSwallowedAssertionIsListedOnceWithItsTests() throws IOException {
    expect(run(selectClass(Unannotated.Swallowed.class)), ".* SUCCESSFUL", ".* SUCCESSFUL");

    assertHas(
        index(),
        "<h1>no findings, but no verdict for 2 tests(?!.*of the JDK).*"
            + "was caught: Unannotated.java:\\d+</h3>\\s*<ul>(\\s*<li>\\S+</li>){2}");
  }

  @Test
  void aTestThatPollsForeverInSomeSchedulesFails() {
    expect(
        run(selectClass(Unannotated.Polling.class)),
        "waits.* FAILED \\S+ does not end in some.*if the test is at fault, add");
  }

  @Test
  void aFailedTeardownIsInTheIndexUntilItPasses() throws IOException {
    List<String> _ = run(selectClass(Unannotated.BrokenTeardown.class));
    assertHas(index(), "<h1>no findings in the tests that passed");

    Unannotated.isPlain = false;
    System.setProperty("dcore.simulate", "1"); // As in a new JVM, nothing is remembered.
    List<String> _ = run(selectClass(Unannotated.BrokenTeardown.class));
    assertHas(index(), "<h1>nothing found");
  }

  @Test
  void theBuildsFiltersApply() {
    expect(
        run(selectClass(Unannotated.Correct.class), TagFilter.includeTags("chosen")),
        "aHasOneThread.. SUCCESSFUL");
  }

  @ParameterizedTest
  @CsvSource({"' 3 ', 3 ran 3 seeds", "TRUE, 3 ran 20 seeds", "1ms, 3 ran 1 seed"})
  void theValueIsANumberOfSeedsOrABudget(String value, String summary) throws IOException {
    System.setProperty("dcore.simulate", value);

    List<String> _ = run(selectClass(Unannotated.Correct.class));

    assertHas(index(), summary);
  }

  @Test
  void withoutThePropertyNothingIsSimulated() {
    System.setProperty("dcore.simulate", "false");

    expect(run(selectClass(Unannotated.Buggy.class)), ".* SUCCESSFUL", ".* SUCCESSFUL");
    assertFalse(Files.exists(module.resolve("target")));
  }

  @Test
  void aShortTimeoutHoldsHereAndOnRequestUnderTheAnnotation() {
    System.setProperty("dcore.simulate", "100");
    System.setProperty("dcore.seeds.shrink", "0");
    expect(run(selectClass(Unannotated.Impatient.class)), "waits.. SUCCESSFUL");
    expect(
        run(selectClass(Unannotated.AnnotatedImpatient.class)),
        "waits.. FAILED .*no delay exceeds 1 ms.*add -Ddcore.seeds.delays=short");

    System.setProperty("dcore.seeds.delays", "Short");
    expect(run(selectClass(Unannotated.AnnotatedImpatient.class)), "waits.. SUCCESSFUL");
  }
}
