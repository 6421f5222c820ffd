package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.manual.ManualPage.Block;
import java.io.IOException;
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
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the examples in the manual and checks that they print the documented output. [ManualPage]
/// describes how examples are marked, and [ShownOutput] how output is compared.
///
/// `check` runs all programs, and the commands of the README. `soak` runs all commands, including
/// the long-running ones. `-Ddcore.pages='store|log'` selects pages; add `-Ddcore.soak=true` to
/// include their long-running commands.
@Tag("real-time")
@Tag("soak")
class ManualIT {
  private static List<ManualPage> pages;
  private static PageExamples examples;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path scratch;

  @BeforeAll
  static void compileThePrograms() throws IOException {
    pages = PageExamples.chosen(ManualPage.all());
    examples = new PageExamples(ManualIT.class, pages, scratch);
  }

  @AfterAll
  static void unloadThePrograms() throws IOException {
    if (examples != null) {
      examples.close();
    }
  }

  @TestFactory
  List<DynamicTest> examplesPrintWhatTheirPagesShow() {
    List<DynamicTest> tests = new ArrayList<>();
    for (ManualPage page : pages) {
      tests.addAll(examples.commands(page));
      tests.addAll(examples.programs(page));
    }
    assertFalse(tests.isEmpty(), "no page with an example matches " + PageExamples.CHOSEN);
    return tests;
  }

  @Test
  void thePagesOfCheckHaveCommands() throws IOException {
    List<String> withCommands =
        ManualPage.all().stream().filter(PageExamples::hasCommands).map(ManualPage::name).toList();

    assertTrue(withCommands.containsAll(PageExamples.IN_CHECK), withCommands::toString);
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

    String why = failure(() -> examples.runCommands(ManualPage.parse("wrong", page), directory));

    assertTrue(why.contains("line 10 shows:\n43\n\nbut the example printed:\n42"), why);
    assertFalse(why.contains("line 1 shows"), why);
  }

  @Test
  void commandsFailWhenOneOfThemFails(@TempDir Path directory) {
    ManualPage page = ManualPage.parse("wrong", "```sh\nfalse\ntrue\n```\n");

    String why = failure(() -> examples.runCommands(page, directory));

    assertTrue(why.contains("failed: false"), why);
  }

  private static String failure(Executable example) {
    return assertThrows(AssertionError.class, example).getMessage();
  }
}
