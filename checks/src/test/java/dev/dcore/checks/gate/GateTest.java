package dev.dcore.checks.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when `./dcore` rebuilds, and the verdicts of `test`, `check` and `soak`. The real scripts
/// run on a two-module project with a fake Maven, which only records its arguments and copies the
/// reports that the test has prepared.
@Tag("static")
class GateTest {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final String PROGRAMS =
      "kernel/src/test/resources/dev/dcore/kernel/testing/programs.txt";

  /// The fake Maven. A test step copies the prepared reports, and adds an empty one named after
  /// itself.
  private static final String MAVEN =
      """
      #!/bin/sh
      echo "$*" >>calls
      step=$(echo "$*" | sed -n 's/.*reportNameSuffix=\\([a-z-]*\\).*/\\1/p; s/.*fail-at-end verify.*/quick/p')
      if [ -n "$step" ] && [ "${step%-real-time}" != "${EMPTY:-}" ]; then
        cp -R prepared/. . 2>/dev/null
        : >kernel/target/surefire-reports/TEST-Any-$step.xml
      fi
      [ -z "$step" ] || [ -z "${SAYS:-}" ] || echo "$SAYS"
      case "$*" in *"${FAILS:-no step}"*) echo '[ERROR] Failed to execute goal: it broke -> [Help 1]' ;; esac
      """;

  /// Notes the priority instead of lowering it, which would starve the test on a busy machine.
  private static final String SETSID =
      """
      #!/bin/sh
      while [ "$1" != idle ]; do shift; done
      shift
      echo "$*" >>idle
      case $1 in */java) ;; *) exec "$@" ;; esac
      """;

  private static final Pattern REAL_LIMIT = Pattern.compile("\\b(NewJvm|RunLimit|TestCampaign)\\b");

  private static final String PASSES = "<testcase name=\"holds\" classname=\"dev.dcore.%s\"/>";

  @TempDir private Path project;

  private record Ended(int exitCode, String said) {
    void is(int expected, String... parts) {
      assertEquals(expected, exitCode, said);
      for (String part : parts) {
        assertTrue(said.contains(part), () -> "no \"" + part + "\" in:\n" + said);
      }
    }
  }

  @BeforeEach
  void makeProject() throws IOException {
    for (String scripts : List.of("scripts", "cli/src/dist/bin")) {
      Path copy = Files.createDirectories(project.resolve(scripts));
      try (Stream<Path> files = Files.list(ROOT.resolve(scripts))) {
        for (Path file : files.toList()) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }
    }
    Files.copy(ROOT.resolve("dcore"), project.resolve("dcore"), StandardCopyOption.COPY_ATTRIBUTES);
    write("pom.xml", "<module>kernel</module>\n<module>io</module>\n<module>bom</module>\n");
    write(PROGRAMS, "# name\nsh sh dash\n");
    write("bin/mvn", MAVEN);
    write("bin/setsid", SETSID);
    Files.createDirectories(project.resolve("io/src/test"));
    report("kernel.ATest", 1, PASSES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "touch -t 209901010000 io/src/main/Edited.java",
        "touch -t 209901010000 cli/target/lib/dcore-cli.jar",
        "rm cli/target/lib/library.jar",
        "rm cli/target/lib/dcore-cli.jar",
        "(export FAILS=1; build verify) || true",
        "(export KILLED=1; build verify) || true",
        "touch io/src/main/Edited.java; build verify -rf :dcore-cli",
        // This build skips the CLI, so the CLI still lacks the edit.
        "touch io/src/main/Edited.java; (export PARTIAL=1; build install)"
      })
  void aCommandCallsMavenOnlyAfterItsBuildHasBeenOutdatedOrDamaged(String event) throws Exception {
    inLauncher(
        """
        ensure_built cli
        ensure_built cli
        echo event >>calls
        age
        %s
        ensure_built cli
        """
            .formatted(event));

    assertEquals(
        List.of("package", "event", "package"),
        read("calls")
            .lines()
            .map(call -> call.replaceAll(".*(package).*", "$1"))
            .filter(call -> call.matches("package|event"))
            .toList());
  }

  @Test
  void testsGetHugePagesWhereTheSystemGivesThemOnRequest() throws Exception {
    Path mode = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    inLauncher("ensure_built cli\n");

    assertEquals(
        Files.exists(mode) && Files.readAllLines(mode).getFirst().contains("[madvise]"),
        read("calls").contains("-Ddcore.test.hugePages=-XX:+UseTransparentHugePages"));
  }

  @Test
  void theModulesThatAKilledBuildWroteToAreBuiltAgain() throws Exception {
    inLauncher(
        """
        mkdir -p {kernel,io}/target/classes
        touch kernel/target/classes/Whole.class io/target/classes/Old.class
        age
        (export KILLED=1; build verify) || true
        touch -t 209901010000 io/target/dcore-io.jar
        ensure_built cli
        """);

    assertTrue(Files.exists(project.resolve("kernel/target/classes/Whole.class")));
    assertFalse(Files.exists(project.resolve("io/target/classes")));
    assertFalse(Files.exists(project.resolve("io/target/dcore-io.jar")));
  }

  /// Runs launcher functions with a fake Maven that packages the CLI. `age` backdates all files, so
  /// that the test does not depend on timestamp resolution.
  private void inLauncher(String script) throws Exception {
    write(
        "bin/mvn",
        """
        #!/bin/sh
        echo "$*" >>calls
        [ -z "$PARTIAL" ] || exit 0
        rm -rf cli/target/lib; mkdir -p cli/target/lib; touch cli/target/lib/dcore-cli.jar
        [ -z "$FAILS" ] || exit 1
        [ -z "$KILLED" ] || kill -KILL $$
        touch cli/target/lib/library.jar
        """);
    write(
        "scripts/build.sh",
        read("scripts/build.sh")
            + """
            age() { find . -exec touch -t 200001010000 {} +; }
            mkdir -p target .mvn {kernel,io,node,sim/{engine,scenarios},adapters,etcd-server,integrations/postgres,cli}/src/main
            touch {kernel,io,node,sim/{engine,scenarios},adapters,etcd-server,integrations/postgres,cli}/pom.xml
            """
            + script
            + "exit\n");
    dcore(Map.of(), "version").is(0);
  }

  @ParameterizedTest
  @CsvSource({
    "help bench all, bench",
    "bench all --help, bench",
    "help soak year, soak",
    "help help check quick, check"
  })
  void theHelpOfACheckoutsCommandNeedsNoBuiltCommand(String line, String command) throws Exception {
    write("cli/target/lib/dcore-cli.jar", "");

    dcore(Map.of("DCORE_NO_BUILD", "1"), line.split(" ", -1)).is(0, "Usage: dcore " + command);
  }

  @Test
  void offLinuxTheGateNamesWhatToRunInstead() throws Exception {
    dcore(Map.of("OSTYPE", "darwin24"), "check").is(1, "check needs Linux", "./dcore test");
  }

  @Test
  void aRunInWhichAllPassEndsWithTheCounts() throws Exception {
    report("io.BTest", 1, PASSES);

    Ended ended = dcore(Map.of(), "check");

    ended.is(0, "check passed after");
    assertTrue(ended.said.endsWith("\n2 passed, 0 failed, 0 skipped\n"), ended.said);
  }

  @Test
  void thePhasesRunInTheirOrderAndOnlyWorkAtIdlePriorityOverlapsThem() throws Exception {
    report("io.BTest", 1, PASSES);
    write("bin/mvn", MAVEN + "echo \"end $step\" >>calls\n");

    dcore(Map.of(), "check", "--all").is(0);

    String events = String.join(", ", events("calls"));
    assertEquals(
        "quick, end quick, static, end static, computing, end computing, real-time, end real-time",
        events.replaceAll(", (lint|idle|end idle)", ""));
    assertTrue(events.matches(".*end computing.*lint.*end idle.*"), events);
    assertEquals(List.of("true", "releases", "lint", "idle"), events("idle"));
  }

  private List<String> events(String file) throws IOException {
    return read(file)
        .lines()
        .map(call -> call.replaceFirst(".*reportNameSuffix=([a-z-]+).*", "$1"))
        .map(call -> call.replaceFirst(".*fail-at-end verify.*", "quick"))
        .map(call -> call.replaceFirst(".*-Plint.*", "lint"))
        .map(call -> call.replaceFirst(".*released.Release .*", "releases"))
        .filter(event -> event.matches("(end )?[a-z-]+"))
        .toList();
  }

  @Test
  void whatComputingLeavesOutRunsInIdleTimeAndCanWait() throws Exception {
    dcore(Map.of(), "check", "computing", "real-time").is(0);

    String classes = read("idle").replaceFirst("(?s).*surefire.includes=(\\S+).*", "$1");
    assertTrue(read("calls").contains("surefire.excludes=**/*$*," + classes + " "), classes);
    String regex = classes.substring("%regex[".length(), classes.length() - 1);
    for (String module : List.of("sim/engine", "sim/scenarios")) {
      Path sources = ROOT.resolve(module + "/src/test/java");
      try (Stream<Path> files = Files.walk(sources)) {
        for (Path file : files.toList()) {
          if (sources.relativize(file).toString().replace(".java", ".class").matches(regex)) {
            String source = Files.readString(file);
            assertFalse(
                source.contains("Tag(\"slow\")") && REAL_LIMIT.matcher(source).find(),
                file + " could time out at idle priority: move it out of this package");
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"static computing", "static computing real-time"})
  void withoutIdleTimeOrThatPriorityEachPhaseDoesItsOwnWork(String phases) throws Exception {
    if (phases.endsWith("real-time")) {
      write("bin/setsid", "#!/bin/sh\nexit 1\n");
    }

    dcore(Map.of(), ("check " + phases).split(" ", -1)).is(0);

    assertTrue(read("calls").matches("(?s).*-Plint.*Suffix=computing.*"), read("calls"));
    assertFalse(read("calls").contains("surefire.excludes"), read("calls"));
  }

  @ParameterizedTest
  @CsvSource({
    "-Plint, static",
    "-Plint, static real-time",
    "Suffix=idle, computing real-time",
    "Suffix=real-time, computing real-time"
  })
  void eitherOfTwoConcurrentStepsFailsTheGate(String step, String phases) throws Exception {
    dcore(Map.of("FAILS", step), ("check " + phases).split(" ", -1))
        .is(1, "it broke", "check FAILED");
  }

  @Test
  void ciRunsTheReadmesCommandAndThenEveryOtherPhase() throws Exception {
    report("io.BTest", 1, PASSES);
    dcore(Map.of(), "check", "--all").is(0);
    List<String> ofCheck = read("calls").lines().sorted().toList();
    Files.delete(project.resolve("calls"));
    write(".ci/run", Files.readString(ROOT.resolve(".ci/run")));

    run(Map.of(), ".ci/run").is(0, "test passed", "check passed");

    assertEquals(ofCheck, read("calls").lines().sorted().toList());
    assertTrue(Files.readString(ROOT.resolve("README.md")).contains("\n./dcore test "));
  }

  @Test
  void theLinterSkipsFilesOnlyIfTheHistoryShowsThemUnchanged() throws Exception {
    write(
        "bin/git",
        """
        #!/bin/sh
        case "$*" in
          *diff*) [ -z "$SHALLOW" ] && printf 'io/Edited.java\\nREADME.md\\n' ;;
          *others*) echo io/Twin.java ;;
          *) printf 'kernel/%s.java\\n' Edited Twin Old Older ;;
        esac
        """);

    dcore(Map.of(), "check", "static").is(0);
    assertTrue(read("calls").contains("-DspotlessFiles=.*/(Edited|Twin)[.]java"));
    dcore(Map.of(), "check", "static", "--all").is(0);
    dcore(Map.of("SHALLOW", "yes"), "check", "static").is(0);

    assertEquals(
        List.of(".*/(Old|Older)[.]java", "none", "none"),
        read("calls")
            .lines()
            .filter(call -> call.contains("-Plint"))
            .map(call -> call.replaceFirst(".*lint.skipped=(\\S*).*", "$1"))
            .toList());
  }

  @Test
  void onlySoakDrawsFreshSeeds() throws Exception {
    report("io.BTest", 1, PASSES);

    dcore(Map.of(), "check").is(0);
    assertFalse(read("calls").contains("dcore.seeds"), read("calls"));

    dcore(Map.of(), "soak", "mutants").is(0);
    assertTrue(read("calls").contains("-Ddcore.seeds.fresh="), read("calls"));
  }

  @Test
  void checkRunsOnlyThePhaseThatIsNamedAndRealClocksGetOneClassAtATime() throws Exception {
    dcore(Map.of(), "check", "Real-Time").is(0, "phase real-time\n");

    List<String> tests = read("calls").lines().filter(call -> call.contains("-Dgroups")).toList();
    assertEquals(1, tests.size(), tests::toString);
    assertTrue(tests.getFirst().contains("-Ddcore.test.classes=same_thread"), tests::toString);
    assertFalse(tests.getFirst().contains("--threads"), tests::toString);
    dcore(Map.of(), "check", "fast").is(2, "check has no phase 'fast'; its phases are quick, ");
  }

  @Test
  void aModuleWithoutReportsIsNamedAndFailsTheGate() throws Exception {
    dcore(Map.of(), "test").is(1, "modules whose tests did not run: io\n");
    dcore(Map.of(), "check").is(1, "modules whose tests did not run: io\n");
  }

  @Test
  void aFailedTestIsNamedWithItsMessage() throws Exception {
    report(
        "io.BTest",
        1,
        """
        <testcase name="breaks" classname="dev.dcore.%s"><failure message="&lt;1&gt; is not 2"/>
        <system-out><![CDATA[<error message="only printed"/>]]></system-out></testcase>\
        """);

    dcore(Map.of(), "check").is(1, "io.BTest.breaks: <1> is not 2\n", "1 passed, 1 failed,");
  }

  @Test
  void aFailedCommandIsNamedWithItsErrorAndNotOnlyWithItsProgress() throws Exception {
    report(
        "io.BTest",
        1,
        """
        <testcase name="up" classname="dev.dcore.%s">\
        <failure message="exit code 1: starting&#10;waiting&#10;dcore: too late&#10;"/></testcase>\
        """);

    dcore(Map.of(), "check").is(1, "io.BTest.up: exit code 1: starting dcore: too late\n");
  }

  @Test
  void aPhaseThatFailsWithoutAReportFailsTheGateAndTheNextStillRuns() throws Exception {
    report("io.BTest", 1, PASSES);

    dcore(Map.of("FAILS", "Suffix=computing"), "check").is(1, "it broke", "check FAILED");
    assertTrue(read("calls").contains("Suffix=real-time"));
  }

  @Test
  void aPhaseWithoutTestsFailsTheGate() throws Exception {
    report("io.BTest", 1, PASSES);

    dcore(Map.of("EMPTY", "computing"), "check").is(1, "computing has no test", "check FAILED");
    dcore(Map.of("EMPTY", "idle"), "check").is(1, "idle has no test", "check FAILED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"at-end verify", "package", "spotless:check", "Suffix=static"})
  void theLongPhasesDoNotRunAfterABuildOrAQuickCheckHasFailed(String step) throws Exception {
    report("io.BTest", 1, PASSES);

    dcore(Map.of("FAILS", step), "check").is(1, "it broke", "check FAILED");
    assertFalse(read("calls").contains("Suffix=computing"));
  }

  @Test
  void theTenSlowestClassesAreListed() throws Exception {
    for (int seconds = 2; seconds <= 12; seconds++) {
      report("io.Of" + seconds + "Test", seconds, PASSES);
    }

    Ended ended = dcore(Map.of(), "check");

    ended.is(0, "12 s  io.Of12Test\n    11 s  io.Of11Test\n", "3 s  io.Of3Test\n");
    assertFalse(ended.said.contains("Of2Test"), ended.said);
  }

  @Test
  void aMissingProgramIsNamedFirstAndItsTestsAreListed() throws Exception {
    write(PROGRAMS, "sh sh dash\nabsent no-such-program its-package\n");
    write("bin/apt-get", "#!/bin/sh\nexit 1\n");
    report(
        "io.BTest",
        0,
        "<testcase name=\"a\" classname=\"dev.dcore.%s\"><skipped message=\"no"
            + " absent\"/></testcase>");

    Ended ended = dcore(Map.of(), "check");

    ended.is(0, "apt-get install its-package\n", "no absent:\n    io.BTest (1)\n", "1 skipped");
    assertTrue(ended.said.startsWith("not installed, so their tests are left out: absent\n"));
  }

  @Test
  void inCiAMissingProgramFailsBeforeAnythingIsBuilt() throws Exception {
    write(PROGRAMS, "absent no-such-program its-package\n");

    dcore(Map.of("CI", "true"), "check").is(1, "not installed: absent", "its-package");
    assertFalse(Files.exists(project.resolve("calls")));
  }

  @Test
  void installInstallsWhatIsMissingAndThenLeavesNothingOut() throws Exception {
    write(PROGRAMS, "sh sh dash\nabsent no-such-program its-package\n");
    write("bin/sudo", "#!/bin/sh\nexec \"$@\"\n");
    write("bin/apt-get", "#!/bin/sh\necho \"$*\" >>installed\n");

    dcore(Map.of(), "check", "--install").is(1, "may leave nothing out");
    assertTrue(read("installed").endsWith("recommends its-package\n"));

    report("io.BTest", 1, PASSES);
    write("bin/apt-get", "#!/bin/sh\ncp bin/sudo bin/no-such-program\n");
    dcore(Map.of(), "check", "--install").is(0, "installing its-package\n");
  }

  @Test
  void checkDoesNotInstallWhatOnlySoakNeeds() throws Exception {
    write(PROGRAMS, "absent no-such-program its-package soak\n");
    write("bin/apt-get", "#!/bin/sh\nexit 1\n");
    report("io.BTest", 1, PASSES);

    dcore(Map.of(), "check", "--install").is(0, "check passed");
    dcore(Map.of("CI", "true"), "soak").is(1, "not installed: absent");
  }

  @Test
  void aProgramFromCondaForgeIsLeftOutUntilMicromambaInstallsIt() throws Exception {
    write(PROGRAMS, "absent no-such-program conda-forge::its-package soak\n");
    write("bin/micromamba", "#!/bin/sh\nmkdir -p $4/bin; cp $0 $4/bin/no-such-program\n");

    dcore(Map.of("CI", "true"), "soak", "mutants").is(0, "left out: absent", "forge: its-package");

    Ended ended = dcore(Map.of(), "soak", "--install", "mutants");
    ended.is(0, "installing its-package from conda-forge\n");
    assertFalse(ended.said.contains("not installed"), ended.said);
  }

  @Test
  void aPinnedPackageIsOnThePathOnlyWithItsVersion() throws Exception {
    write(
        PROGRAMS,
        "pinned absent-1.2 conda-forge::its=1.2 soak\nplain absent conda-forge::its=1.2 soak\n");
    write("bin/micromamba", "#!/bin/sh\nmkdir -p $4/bin; cp $0 $4/bin/absent\n");

    dcore(Map.of(), "soak", "--install", "mutants").is(0, "left out: plain\n");
  }

  @Test
  void aClassBelongsToTheFirstPartThatNamesIt() throws Exception {
    write("scripts/soak-parts.txt", "# a/ comment\none a/b/ a/OneIT\nrest /\n");

    dcore(Map.of(), "soak").is(0, "part one\n", "part rest\n");

    String calls = read("calls");
    for (String selection :
        List.of(
            "-Dtest=dev/dcore/a/b/**/*Test -Dit.test=dev/dcore/a/b/**/*IT,dev/dcore/a/OneIT ",
            "-Dtest=dev/dcore/**/*Test,!dev/dcore/a/b/**/*Test ",
            "-Dit.test=dev/dcore/**/*IT,!dev/dcore/a/b/**/*IT,!dev/dcore/a/OneIT ")) {
      assertTrue(calls.contains(selection), calls);
    }
  }

  @Test
  void testIsOneRunOfMavenWithoutLintersOrBenchmarks() throws Exception {
    report("io.BTest", 1, PASSES);

    Ended ended = dcore(Map.of(), "test");

    assertEquals(1, read("calls").lines().count(), read("calls"));
    assertFalse(read("calls").contains(" -P"), read("calls"));
    ended.is(0, "test passed after");
    assertTrue(ended.said.endsWith("\n2 passed, 0 failed, 0 skipped\n"), ended.said);
  }

  @Test
  void aModuleThatIsNamedIsBuiltWithWhatItNeeds() throws Exception {
    dcore(Map.of(), "test", "-pl", "bench").is(0);

    assertTrue(read("calls").contains("--also-make -Pbench -pl bench"), read("calls"));
  }

  @Test
  void soakRunsOnlyThePartThatIsNamed() throws Exception {
    dcore(Map.of(), "soak", "Mutants", "-Ddcore.seed=7").is(0, "part mutants\n");

    assertEquals(
        List.of("mutants", "mutants-real-time"),
        Pattern.compile("Suffix=(\\S+)")
            .matcher(read("calls"))
            .results()
            .map(suffix -> suffix.group(1))
            .toList());
    assertTrue(read("calls").contains("-Ddcore.seed=7"));
  }

  @Test
  void aPartWithoutTestsFailsEvenIfAnotherHasTests() throws Exception {
    dcore(Map.of("EMPTY", "history"), "soak", "mutants", "-o", "history")
        .is(1, "history has no test", "1 passed, 0 failed");
  }

  @Test
  void aRunFailsIfOneOfItsClassesNeverEnds() throws Exception {
    String began = "[INFO] Running dev.dcore.ATest";
    String ended = "[INFO] Tests run: 1, Time elapsed: 1 s -- in dev.dcore.ATest";

    dcore(Map.of("SAYS", began + "\n" + ended), "soak", "mutants").is(0);
    dcore(Map.of("SAYS", began), "soak", "mutants").is(1, "ATest began, but has no result");
    dcore(Map.of("SAYS", began), "test").is(1, "ATest began, but has no result");
    dcore(Map.of("SAYS", began), "check", "computing").is(1, "ATest began, but has no result");
  }

  @Test
  void aRunInWhichAllTestsAreSkippedFails() throws Exception {
    report("kernel.ATest", 0, "<testcase name=\"a\" classname=\"%s\"><skipped/></testcase>");

    dcore(Map.of(), "soak", "mutants").is(1, "soak ran no test");
  }

  @Test
  void theHelpOfSoakAndItsRefusalNameTheSameParts() throws Exception {
    String page = Files.readString(ROOT.resolve("scripts/help.md"));
    int from = page.indexOf("Parts:\n", page.indexOf("Usage: dcore soak"));
    List<String> parts =
        page.substring(from, page.indexOf("```", from))
            .lines()
            .skip(1)
            .map(line -> line.strip().split(" ", 2)[0])
            .toList();

    dcore(Map.of(), "soak", "all")
        .is(2, "dcore: soak has no part 'all'; its parts are " + String.join(", ", parts) + "\n");
  }

  /// @param cases the `testcase` elements, with `%s` in place of the class name
  private void report(String name, int seconds, String cases) throws IOException {
    write(
        "prepared/%s/target/surefire-reports/TEST-%s.xml".formatted(name.split("\\.", 2)[0], name),
        "<testsuite name=\"dev.dcore.%s\" time=\"%d\">%s</testsuite>"
            .formatted(name, seconds, cases.replace("%s", name)));
  }

  private void write(String name, String text) throws IOException {
    Path file = project.resolve(name);
    Files.createDirectories(file.getParent());
    assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
  }

  private String read(String name) throws IOException {
    return Files.readString(project.resolve(name));
  }

  private Ended dcore(Map<String, String> environment, String... arguments) throws Exception {
    return run(environment, "dcore", arguments);
  }

  private Ended run(Map<String, String> environment, String script, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("bash", script));
    command.addAll(List.of(arguments));
    Path said = project.resolve("said");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", project.resolve("bin") + ":" + System.getenv("PATH"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    return new Ended(builder.start().waitFor(), Files.readString(said));
  }
}
