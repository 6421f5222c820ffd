package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertAll;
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
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.opentest4j.TestAbortedException;

/// Turns the examples of a manual's pages into tests.
final class PageExamples implements AutoCloseable {
  /// A pattern for the names of the pages to run, or null to leave the choice to the test.
  static final String CHOSEN = System.getProperty("dcore.pages");

  /// The pages whose commands `check` runs. When a page fails in `soak`, add it here.
  static final List<String> IN_CHECK = List.of("README");

  private final Class<?> test;
  private final Path scratch;
  private final PagePrograms programs;

  /// Compiles the programs of the pages.
  ///
  /// @param test the class that a failure tells the reader to run again
  PageExamples(Class<?> test, List<ManualPage> pages, Path scratch) throws IOException {
    // The first simulation patches the JVM. Do that now, so it cannot pause a real cluster later.
    Simulated.run(1, () -> {});
    this.test = test;
    this.scratch = scratch;
    List<Block> java = pages.stream().flatMap(page -> page.blocks(Kind.JAVA).stream()).toList();
    programs = new PagePrograms(java, Files.createDirectory(scratch.resolve("classes")));
  }

  static List<ManualPage> chosen(List<ManualPage> pages) {
    return pages.stream().filter(page -> CHOSEN == null || page.name().matches(CHOSEN)).toList();
  }

  /// Returns a test of the page's commands, unless it has none or `check` leaves them to `soak`.
  List<DynamicTest> commands(ManualPage page) {
    return hasCommands(page) && (Soak.ON || CHOSEN != null || IN_CHECK.contains(page.name()))
        ? List.of(example(page, "the commands", directory -> runCommands(page, directory)))
        : List.of();
  }

  /// Returns a test for each program that runs without the page's commands.
  List<DynamicTest> programs(ManualPage page) {
    List<DynamicTest> tests = new ArrayList<>();
    for (Block program : page.blocks(Kind.JAVA)) {
      if (!PagePrograms.needsAgents(program)
          && (PagePrograms.isTest(program) || PagePrograms.simulatedAs(program, page).isEmpty())) {
        String what = "the program at line " + program.line();
        tests.add(example(page, what, directory -> programs.run(program, directory)));
      }
    }
    return tests;
  }

  static boolean hasCommands(ManualPage page) {
    return page.blocks().stream().anyMatch(PageExamples::runs);
  }

  private static boolean runs(Block block) {
    return PageShell.runs(block) && (Soak.ON || block.kind() != Kind.LONG);
  }

  void runCommands(ManualPage page, Path directory) throws Exception {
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
  private DynamicTest example(ManualPage page, String what, ThrowingConsumer<Path> example) {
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
                "%s: %s failed; run %s again with %s%n%s"
                    .formatted(page.name(), what, test.getSimpleName(), again, e.getMessage()),
                e);
          }
        });
  }

  @Override
  public void close() throws IOException {
    programs.close();
  }
}
