package dev.dcore.checks.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The verdicts of `./dcore check` and `soak`. The real scripts run on a project of two modules,
/// whose Maven only records its arguments and leaves the reports that a test has prepared.
class GateTest {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final String PROGRAMS =
      "kernel/src/test/resources/dev/dcore/kernel/testing/programs.txt";

  private static final String MAVEN =
      """
      #!/bin/sh
      echo "$*" >>calls
      part=$(echo "$*" | sed -n 's/.*-Ddcore.test.part=\\([a-z]*\\).*/\\1/p')
      if [ -n "$part" ] && [ "$part" != "${EMPTY:-}" ]; then
        cp -R prepared/. . 2>/dev/null
        echo '<property name="dcore.test.part" value="'$part'"/>' >kernel/target/surefire-reports/TEST-$part.xml
      fi
      case "$*" in *"${FAILS:-no step}"*) echo '[ERROR] Failed to execute goal: it broke' ;; esac
      """;

  /// Ends its parent, as Ctrl-C would, and reports whether it is then ended itself.
  private static final String WAITS_FOR_ITS_END =
      "trap 'echo ended; exit' TERM; sleep 1; kill $PPID; sleep 120; echo survived";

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
    for (String scripts : List.of("cli/src/build", "cli/src/dist/bin", "checks/src/gate")) {
      Path copy = Files.createDirectories(project.resolve(scripts));
      try (Stream<Path> files = Files.list(ROOT.resolve(scripts))) {
        for (Path file : files.toList()) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }
    }
    Files.copy(ROOT.resolve("dcore"), project.resolve("dcore"), StandardCopyOption.COPY_ATTRIBUTES);
    // There are no jars to train start-up caches on.
    write(
        "cli/src/build/build.sh",
        read("cli/src/build/build.sh") + "[[ $1 != caches ]] || exit 0\n");
    write("pom.xml", "<module>kernel</module>\n<module>io</module>\n<module>bom</module>\n");
    write(PROGRAMS, "# name\nsh sh dash\n");
    write("bin/mvn", MAVEN);
    Files.createDirectories(project.resolve("io/src/test"));
    Files.createDirectories(project.resolve("cli/target"));
    report("kernel.ATest", 1, PASSES);
  }

  @Test
  void aCommandCallsMavenOnlyAfterAnEditOrAnotherBuild() throws Exception {
    write("bin/mvn", MAVEN + "mkdir -p cli/target/lib; touch cli/target/lib/dcore-cli.jar\n");
    write(
        "cli/src/build/build.sh",
        read("cli/src/build/build.sh")
            + """
            mkdir -p .mvn {kernel,io,node,sim,adapters,etcd-server,cli}/src/main
            touch {kernel,io,node,sim,adapters,etcd-server,cli}/pom.xml
            ensure_built cli
            ensure_built cli
            echo edit >>calls
            touch -t 209901010000 io/src/main/Edited.java
            ensure_built cli
            touch -t 200001010000 io/src/main/Edited.java
            ensure_built cli
            echo maven >>calls
            touch -t 209901010000 cli/target/lib/dcore-cli.jar
            ensure_built cli
            exit
            """);

    dcore(Map.of(), "version").is(0);

    assertEquals(
        List.of("-Dquick", "edit", "-Dquick", "maven", "-Dquick"),
        read("calls").lines().map(call -> call.replaceAll(".*(-Dquick).*", "$1")).toList());
  }

  @Test
  void offLinuxTheGateNamesWhatToRunInstead() throws Exception {
    dcore(Map.of("OSTYPE", "darwin24"), "check").is(1, "check needs Linux", "mvn verify");
  }

  @Test
  void aRunInWhichAllPassEndsWithTheCounts() throws Exception {
    report("io.BTest", 1, PASSES);

    Ended ended = dcore(Map.of(), "check");

    ended.is(0, "check passed after");
    assertTrue(ended.said.endsWith("\n2 passed, 0 failed, 0 skipped\n"), ended.said);
  }

  @Test
  void whereLinuxSharesTheProcessorsBySessionEachPartHasItsOwn() throws Exception {
    assumeAutogroups();
    report("io.BTest", 1, PASSES);
    write("bin/mvn", MAVEN + "echo \"${part:-build} $(cat /proc/self/autogroup)\" >>sessions\n");

    dcore(Map.of(), "check").is(0);

    List<String> lines = read("sessions").lines().distinct().toList();
    assertEquals(7, lines.size(), lines::toString);
    assertEquals(7, lines.stream().map(line -> line.split(" ", 3)[1]).distinct().count());
  }

  @Test
  void aPartEndsWithTheProcessThatWaitsForIt() throws Exception {
    assumeAutogroups();
    Process waiter =
        new ProcessBuilder(
                "bash",
                "-c",
                "bash checks/src/gate/session.sh sh -c \"$0\" | cat",
                WAITS_FOR_ITS_END)
            .directory(project.toFile())
            .start();

    assertEquals("ended", waiter.inputReader().readLine());
    waiter.waitFor();
  }

  private static void assumeAutogroups() throws IOException {
    Path enabled = Path.of("/proc/sys/kernel/sched_autogroup_enabled");
    assumeTrue(Files.exists(enabled) && Files.readAllLines(enabled).contains("1"), "no autogroups");
  }

  @Test
  void aModuleWithoutReportsIsNamedAndFailsTheGate() throws Exception {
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
  void oneTurnOfTheLongScenariosRuns() throws Exception {
    report("io.BTest", 1, PASSES);

    Ended ended = dcore(Map.of(), "check");

    ended.is(0, "the scenarios of turn-");
    String turn = ended.said.replaceFirst("(?s).*the scenarios of (turn-.).*", "$1");
    String others =
        "soak-only,all-only,turn-1,turn-2,turn-3,turn-4,turn-5,turn-6,turn-7,turn-8 "
            .replace("," + turn, "");
    assertTrue(read("calls").contains("-Ddcore.test.excludedTags=" + others), read("calls"));
  }

  @Test
  void allRunsEveryTurnAndSaysWhatStaysSampled() throws Exception {
    report("io.BTest", 1, PASSES);

    dcore(Map.of(), "check", "--all").is(0, "of all turns", "samples mutants, seeds and pages");
    assertTrue(read("calls").contains("-Ddcore.test.excludedTags=soak-only "), read("calls"));
    assertFalse(read("calls").contains("--all "), read("calls"));
    assertTrue(Files.readString(ROOT.resolve(".ci/run")).contains("./dcore check --all"));
  }

  @ParameterizedTest
  @CsvSource({
    "a/consensus/Raft.java a/store/Kv.java a/etcd/Call.java, turn-5",
    "a/consensus/Raft.java a/etcd/Call.java a/etcd/Port.java, turn-6",
    "TaggedIT.java, turn-2"
  })
  void theTurnIsTheOneThatMostChangedFilesConcern(String files, String turn) throws Exception {
    report("io.BTest", 1, PASSES);
    write("TaggedIT.java", "@Tag(\"%s\")".formatted(turn));
    write("bin/git", "#!/bin/sh\n[ \"$3\" != diff ] || printf '%s\\n' " + files + "\n");

    dcore(Map.of(), "check").is(0, "the scenarios of " + turn, "only " + turn);
  }

  @Test
  void aPartThatFailsWithoutAReportFailsTheGateAndTheOthersStillRun() throws Exception {
    report("io.BTest", 1, PASSES);

    dcore(Map.of("FAILS", "part=simulated"), "check").is(1, "it broke", "check FAILED");
    assertTrue(read("calls").contains("part=product"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kernel", "node"})
  void aPartThatFailsDuringTheBuildFailsTheGateAndTheOthersStillRun(String part) throws Exception {
    report("io.BTest", 1, PASSES);

    dcore(Map.of("FAILS", "part=" + part), "check").is(1, "it broke", "check FAILED");
    assertTrue(read("calls").contains("part=product"));
  }

  @Test
  void noTestRunsWhenTheKernelDoesNotCompile() throws Exception {
    dcore(Map.of("FAILS", "package"), "check").is(1, "it broke", "check FAILED");
    assertFalse(read("calls").contains("test.part="));
  }

  @Test
  void nothingElseRunsAfterAStaticCheckHasFailed() throws Exception {
    dcore(Map.of("FAILS", "part=static"), "check").is(1, "check FAILED");
    assertFalse(read("calls").contains("part=product"));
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
  void aClassBelongsToTheFirstPartThatNamesIt() throws Exception {
    write("checks/src/gate/parts.txt", "soak one a/b/ a/OneIT\ncheck other c/\nsoak rest /\n");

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

  /// Any earlier phase would make Maven recompile all that the gate has built.
  @Test
  void unitTestsRunOnPackagedModules() throws Exception {
    dcore(Map.of(), "test", "-pl", "kernel").is(1, "test ran no test");

    assertTrue(read("calls").contains(" package "), read("calls"));
  }

  @Test
  void soakRunsOnlyThePartThatIsNamed() throws Exception {
    dcore(Map.of(), "soak", "Mutants", "-Ddcore.seed=7").is(0, "part mutants\n");

    assertEquals(1, read("calls").lines().filter(call -> call.contains("test.part=")).count());
    assertTrue(read("calls").contains("-Ddcore.seed=7"));
  }

  @Test
  void aPartWithoutTestsFailsAlsoBesideOneThatHasSome() throws Exception {
    dcore(Map.of("EMPTY", "history"), "soak", "mutants", "-o", "history")
        .is(1, "the part history has no test", "1 passed, 0 failed");
  }

  @Test
  void aRunInWhichAllTestsAreSkippedFails() throws Exception {
    report("kernel.ATest", 0, "<testcase name=\"a\" classname=\"%s\"><skipped/></testcase>");

    dcore(Map.of(), "soak", "mutants").is(1, "soak ran no test");
  }

  @Test
  void theHelpOfSoakAndItsRefusalNameTheSameParts() throws Exception {
    String page = Files.readString(ROOT.resolve("cli/src/build/help.md"));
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

  /// @param cases with `%s` for the name of the class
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
    List<String> command = new ArrayList<>(List.of("bash", "dcore"));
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
