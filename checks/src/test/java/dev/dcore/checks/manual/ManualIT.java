package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.dcore.checks.manual.ManualPage.Block;
import dev.dcore.checks.manual.ManualPage.Kind;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/// Runs the examples in the manual and checks that they print the documented output. [ManualPage]
/// describes how examples are marked, and [ShownOutput] how output is compared.
///
/// `check` runs all programs, and the commands of the README. `soak` runs all commands, including
/// the long-running ones. `-Ddcore.pages='store|log'` selects pages; add `-Ddcore.soak=true` to
/// include their long-running commands.
@Tag("real-time")
@Tag("soak")
class ManualIT {
  private static final String CHOSEN = System.getProperty("dcore.pages");

  /// The pages whose commands `check` runs. When a page fails in `soak`, add it here.
  private static final List<String> IN_CHECK = List.of("README");

  private static List<ManualPage> pages;
  private static PagePrograms programs;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path scratch;

  @BeforeAll
  static void compileThePrograms() throws IOException {
    // The first simulation patches the JVM. Do that now, so it cannot pause a real cluster later.
    Simulated.run(1, () -> {});
    pages =
        ManualPage.all().stream()
            .filter(page -> CHOSEN == null || page.name().matches(CHOSEN))
            .toList();
    List<Block> java = pages.stream().flatMap(page -> page.blocks(Kind.JAVA).stream()).toList();
    programs = new PagePrograms(java, Files.createDirectory(scratch.resolve("classes")));
  }

  @AfterAll
  static void unloadThePrograms() throws IOException {
    if (programs != null) {
      programs.close();
    }
  }

  @TestFactory
  List<DynamicTest> examplesPrintWhatTheirPagesShow() {
    List<DynamicTest> examples = new ArrayList<>();
    for (ManualPage page : pages) {
      if (commandsRun(page)) {
        examples.add(example(page, "the commands", directory -> runCommands(page, directory)));
      }
      for (Block program : page.blocks(Kind.JAVA)) {
        if (!PagePrograms.needsAgents(program)
            && (PagePrograms.isTest(program)
                || PagePrograms.simulatedAs(program, page).isEmpty())) {
          String what = "the program at line " + program.line();
          examples.add(example(page, what, directory -> programs.run(program, directory)));
        }
      }
    }
    assertFalse(examples.isEmpty(), "no page with an example matches " + CHOSEN);
    return examples;
  }

  @Test
  void thePagesOfCheckHaveCommands() throws IOException {
    List<String> withCommands =
        ManualPage.all().stream().filter(ManualIT::hasCommands).map(ManualPage::name).toList();

    assertTrue(withCommands.containsAll(IN_CHECK), withCommands::toString);
  }

  private static boolean commandsRun(ManualPage page) {
    return hasCommands(page) && (Soak.ON || CHOSEN != null || IN_CHECK.contains(page.name()));
  }

  private static boolean hasCommands(ManualPage page) {
    return page.blocks().stream().anyMatch(ManualIT::runs);
  }

  private static boolean runs(Block block) {
    return PageShell.runs(block) && (Soak.ON || block.kind() != Kind.LONG);
  }

  private static void runCommands(ManualPage page, Path directory) throws Exception {
    List<Executable> comparisons = new ArrayList<>();
    PagePrograms.saveSimulated(page, directory);
    try (PageShell shell = PageShell.inEmptyDirectory(page, directory)) {
      for (Block block : page.blocks()) {
        if (runs(block)) {
          String printed = shell.run(block);
          comparisons.add(() -> block.compare(printed));
        } else if (block.kind() == Kind.JAVA && PagePrograms.sharesFiles(block)) {
          programs.run(block, directory);
        }
      }
    }
    assertAll(comparisons);
  }

  /// @param example is called with an empty directory
  private static DynamicTest example(ManualPage page, String what, ThrowingConsumer<Path> example) {
    return dynamicTest(
        page.name() + ": " + what,
        () -> {
          try {
            example.accept(Files.createTempDirectory(scratch, page.name().replace('/', '-')));
          } catch (TestAbortedException missingProgram) {
            throw missingProgram;
          } catch (Exception | AssertionError e) {
            String again = "-Ddcore.pages=" + page.name() + (Soak.ON ? " -Ddcore.soak=true" : "");
            throw new AssertionError(
                "%s: %s failed; run ManualIT again with %s%n%s"
                    .formatted(page.name(), what, again, e.getMessage()),
                e);
          }
        });
  }

  @Test
  void aProgramFailsWhenItsPageShowsAnotherOutput(@TempDir Path directory) throws Exception {
    String page =
        """
        ```java
        void main() {
          IO.println(6 * 7); // 42
        }
        ```
        ```java
        void main() {
          IO.println(6 * 7); // 43
        }
        ```
        ```java
        void main() {
          IO.println(6 * 7);
        }
        ```
        """;
    List<Block> blocks = ManualPage.parse("wrong", page).blocks();

    try (PagePrograms wrong = new PagePrograms(blocks, directory)) {
      wrong.run(blocks.get(0), directory);
      assertTrue(failure(() -> wrong.run(blocks.get(1), directory)).contains("line 6 shows:\n43"));
      assertTrue(failure(() -> wrong.run(blocks.get(2), directory)).contains("printed:\n42"));
    }
  }

  @Test
  void commandsFailWhenTheirPageShowsAnotherOutput(@TempDir Path directory) {
    String page =
        """
        ```sh
        answer=42
        printf one
        printf two
        ```
        ```text output
        one
        two
        ```
        ```sh
        echo $answer
        ```
        ```text output
        43
        ```
        """;

    String why = failure(() -> runCommands(ManualPage.parse("wrong", page), directory));

    assertTrue(why.contains("line 10 shows:\n43\n\nbut the example printed:\n42"), why);
    assertFalse(why.contains("line 1 shows"), why);
  }

  @Test
  void commandsFailWhenOneOfThemFails(@TempDir Path directory) {
    ManualPage page = ManualPage.parse("wrong", "```sh\nfalse\ntrue\n```\n");

    String why = failure(() -> runCommands(page, directory));

    assertTrue(why.contains("failed: false"), why);
  }

  private static String failure(Executable example) {
    return assertThrows(AssertionError.class, example).getMessage();
  }
}
