package dev.dcore.checks.manual;

import static dev.dcore.checks.manual.ManualPage.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.manual.ManualPage.Block;
import dev.dcore.checks.manual.ManualPage.Kind;
import dev.dcore.checks.released.Javac;
import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the manual, the help and the examples of the latest release work with this build.
///
/// It compiles all programs, but runs only the pages whose examples differ from today's, because
/// [ManualIT] runs the others. As there, `check` leaves most commands to `soak`. A page that
/// `-Ddcore.pages` selects runs even if it is unchanged.
@Tag("real-time")
@Tag("soak")
@Needs("git")
class ReleasedManualIT {
  /// A deliberate break, and the edit by which a reader of the old page follows the changelog.
  ///
  /// @param instruction words of the step, from the changelog's "What you must do"
  private record Step(String page, String instruction, String before, String after) {
    ManualPage applyTo(ManualPage old) {
      assertTrue(old.text().contains(before), () -> page + " never said: " + before);
      return ManualPage.parse(page, old.text().replace(before, after));
    }
  }

  private static final List<Step> STEPS =
      List.of(
          new Step(
              "spring",
              "set `spring.application.name`",
              "dcore.seeds=127.0.0.1:7000",
              "spring.application.name=shop\ndcore.seeds=127.0.0.1:7000"),
          new Step(
              "install", "the role `administer`", "grant backup read", "grant backup administer"),
          new Step(
              "reconcile",
              "add `--shared-keys=false`",
              "--coordinator gossip",
              "--coordinator gossip --shared-keys=false"),
          new Step(
              "examples/orders",
              "Replace `./dcore example orders`",
              "example orders",
              "example webhooks"));

  /// Options that are gone on purpose, from all commands or from the named one. The changelog says
  /// what to do instead.
  private static final List<String> REMOVED_OPTIONS =
      List.of("--guided", "--forks", "bench --curve", "bench --peer", "bench --real");

  private static final Pattern COMMAND =
      Pattern.compile("(?ms)^#+ dcore ([a-z -]+)\n+```text\n(.*?)^```");
  private static final Pattern OPTION =
      Pattern.compile("(?m)^ {2,6}(?:-\\w, )?(--[a-z\\[][^= \n]*)");

  private static Path released;
  private static List<ManualPage> pages;
  private static PageExamples examples;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path scratch;

  @BeforeAll
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // It first builds the release.
  static void compileThePrograms() throws Exception {
    released = Release.latest().root();
    pages =
        PageExamples.chosen(ManualPage.all(released)).stream()
            .map(ReleasedManualIT::upgraded)
            .toList();
    examples = new PageExamples(ReleasedManualIT.class, pages, scratch);
  }

  @AfterAll
  static void unloadThePrograms() throws IOException {
    if (examples != null) {
      examples.close();
    }
  }

  private static ManualPage upgraded(ManualPage old) {
    ManualPage page = old;
    for (Step step : STEPS) {
      page = step.page().equals(old.name()) ? step.applyTo(page) : page;
    }
    return page;
  }

  @TestFactory
  List<DynamicTest> examplesPrintWhatTheReleasedPagesShow() throws IOException {
    List<ManualPage> today = PageExamples.CHOSEN == null ? ManualPage.all() : List.of();
    List<DynamicTest> tests = new ArrayList<>();
    for (ManualPage page : pages) {
      if (isMissing(page, today, block -> block.kind() != Kind.HOSTS)) {
        tests.addAll(examples.commands(page));
      }
      if (isMissing(page, today, block -> block.kind() == Kind.JAVA)) {
        tests.addAll(examples.programs(page));
      }
    }
    return tests;
  }

  /// Whether none of the other pages has exactly these examples, with the same output.
  private static boolean isMissing(
      ManualPage page, List<ManualPage> others, Predicate<Block> compared) {
    List<?> wanted = contents(page, compared);
    return others.stream().noneMatch(other -> contents(other, compared).equals(wanted));
  }

  private static List<?> contents(ManualPage page, Predicate<Block> compared) {
    return page.blocks().stream()
        .filter(compared)
        .map(block -> List.of(block.kind(), block.code(), block.shown()))
        .toList();
  }

  @Test
  void onlyAPageWithTheSameExamplesAndOutputIsSkipped() {
    String text = "```sh\necho 1\n```\n```text output\n1\n```\n";
    List<ManualPage> today = List.of(ManualPage.parse("today", text));

    assertFalse(isMissing(ManualPage.parse("old", "Other prose.\n\n" + text), today, _ -> true));
    assertTrue(isMissing(ManualPage.parse("old", text.replace("echo", "expr")), today, _ -> true));
    assertTrue(isMissing(ManualPage.parse("old", text.replace("\n1", "\n2")), today, _ -> true));
  }

  @Test
  void theChangelogHasEveryStep() throws IOException {
    List<String> names = ManualPage.all(released).stream().map(ManualPage::name).toList();
    String changelog = Files.readString(ROOT.resolve("CHANGELOG.md"));
    String steps = changelog.split("\n### ", 3)[1];

    assertTrue(steps.startsWith("What you must do"), steps);
    for (Step step : STEPS) {
      assertTrue(names.contains(step.page()), step::toString);
      assertTrue(steps.contains(step.instruction()), step::toString);
    }
    REMOVED_OPTIONS.forEach(option -> assertTrue(steps.contains("`" + option + "`"), option));
  }

  @Test
  void aStepThatChangesNothingIsRefused() {
    Step step = new Step("old", "", "--expect", "--voters");

    assertThrows(AssertionError.class, () -> step.applyTo(ManualPage.parse("old", "prose")));
  }

  @Test
  void everyCommandAndOptionOfTheHelpExists() throws IOException {
    String help = Files.readString(released.resolve("scripts/help.md"));
    List<String> lines = new ArrayList<>();
    for (MatchResult command : COMMAND.matcher(help).results().toList()) {
      for (MatchResult option : OPTION.matcher(command.group(2)).results().toList()) {
        for (String negation : List.of("", "no-")) {
          String name = option.group(1).replace("[no-]", negation).replace("[", "");
          if (!REMOVED_OPTIONS.contains(name)
              && !REMOVED_OPTIONS.contains(command.group(1) + " " + name)) {
            lines.add("./dcore " + command.group(1) + " " + name);
          }
        }
      }
    }

    assertEquals(List.of(), ManualCommandsTest.complaints(String.join("\n", lines)));
    assertTrue(lines.contains("./dcore kv put --ttl"), "the help was not understood");
  }

  @Test
  void theExamplesCompile(@TempDir Path classes) throws IOException {
    try (Stream<Path> folders = Files.list(released.resolve("examples"))) {
      Javac.compile(folders.filter(Files::isDirectory).toList(), classes, List.of());
    }

    assertTrue(Files.exists(classes.resolve("Chat.class")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop", "ledger"})
  @Tag("soak-only")
  void theSpringExamplesBuild(String name, @TempDir Path directory) throws Exception {
    Path example = released.resolve("examples").resolve(name);
    OutsideProject project = OutsideProject.in(directory);
    project.write(
        "pom.xml",
        Files.readString(example.resolve("pom.xml")).replace(version(released), version(ROOT)));
    try (Stream<Path> sources = Files.walk(example.resolve("src"))) {
      for (Path file : sources.filter(Files::isRegularFile).toList()) {
        project.write(example.relativize(file).toString(), Files.readString(file));
      }
    }

    project.maven("package");

    assertTrue(Files.exists(project.directory().resolve("target/" + name + ".jar")));
  }

  /// Returns the version of the artifacts, with the brackets of its XML element.
  private static String version(Path checkout) throws IOException {
    return Files.readString(checkout.resolve("pom.xml"))
        .replaceFirst("(?s).*?<version(>.+?<).*", "$1");
  }
}
