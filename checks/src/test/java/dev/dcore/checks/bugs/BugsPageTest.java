package dev.dcore.checks.bugs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.bugs.Replay.Kind;
import dev.dcore.testbed.maven.Manual;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The manual lists what `soak` replays, and nothing else.
class BugsPageTest {
  private static final Path ROOT = OutsideProject.checkout();

  @Test
  void theTableOfPublishedBugsAgreesWithTheHeaders() throws IOException {
    assertFalse(Replay.all(Kind.ISSUE).isEmpty());
    assertEquals(
        headers(
            Kind.ISSUE,
            bug -> List.of(bug, bug.version("release"), bug.version("fixed"), bug.number("seed"))),
        table("Published bugs", "issue", "faulty", "fixed", "seeds"));
  }

  @Test
  void theTableOfFindingsAgreesWithTheHeaders() throws IOException {
    assertEquals(
        headers(
            Kind.FINDING,
            bug ->
                List.of(bug, bug.version("release"), bug.words("real").isEmpty() ? "no" : "yes")),
        table("In recent releases", "finding", "release", "real JVM"));
  }

  @Test
  void theSummariesAgreeWithTheTableOfFindings() throws IOException {
    List<String> reports = table("In recent releases", "report");
    long unreported = reports.stream().filter("[none found]"::equals).count();

    for (String page : List.of("bugs.md", "../../README.md")) {
      for (String words : List.of(reports.size() + " bugs", "For " + unreported + " of them")) {
        assertTrue(read(page).contains(words), page + " should say: " + words);
      }
    }
  }

  @Test
  void theTableOfPassingWorkloadsAgreesWithTheHeaders() throws IOException {
    assertEquals(
        headers(Kind.PASSES, workload -> List.of(workload, workload.version("release"))),
        table("Nothing found", "workload", "release"));
  }

  @Test
  void theSystemsPageReplaysEachFindingAsItsHeaderDoes() throws IOException {
    for (Replay bug : Replay.all(Kind.FINDING)) {
      Path source = ROOT.relativize(bug.source());
      String page =
          "../../checks/src/test/resources/bugs/"
              + source.getName(source.getNameCount() - 2)
              + "/README.md";
      String arguments =
          "`%s %s --seed %d`"
              .formatted(source.getFileName(), bug.text("options"), bug.number("seed"));

      assertTrue(
          read("bugs.md").contains("[" + bug + "](" + page + "#"),
          bug + " needs a link into " + page);
      assertTrue(read(page).contains(arguments), page + " lacks " + arguments);
      for (String word : bug.words("real")) {
        if (word.endsWith(".java")) {
          String link = "](" + word + ")";
          assertTrue(read(page).contains(link), page + " lacks the link " + link);
        }
      }
    }
  }

  @Test
  void anEntryInheritsTheDefaultsButNothingFromOtherEntries() {
    String header = "// options: a\n//\n// finding: x-1\n// options: b\n//\n// passes: 3\n";

    assertEquals(
        List.of("x-1 b", "Load a"),
        Replay.parse(Path.of("Load.java"), header).stream()
            .map(replay -> replay + " " + replay.text("options"))
            .toList());
  }

  @Test
  void aMisspeltFieldIsRefused() {
    assertThrows(AssertionError.class, () -> Replay.parse(Path.of("Load.java"), "// option: a"));
  }

  private static List<String> headers(Kind kind, Function<Replay, List<?>> facts)
      throws IOException {
    return Replay.all(kind).stream().map(facts).map(List::toString).sorted().toList();
  }

  /// Some columns of the table below a heading, without the targets of links.
  private static List<String> table(String heading, String... columns) throws IOException {
    List<List<String>> rows =
        read("bugs.md")
            .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
            .lines()
            .dropWhile(line -> !line.endsWith("# " + heading))
            .dropWhile(line -> !line.startsWith("|"))
            .takeWhile(line -> line.startsWith("|"))
            .map(line -> List.of(line.replace(",", "").split(" *\\| *", -1)))
            .toList();
    List<Integer> indexes = Stream.of(columns).map(rows.getFirst()::indexOf).toList();
    return rows.stream()
        .skip(2)
        .map(row -> indexes.stream().map(row::get).toList().toString())
        .sorted()
        .toList();
  }

  private static String read(String page) throws IOException {
    return Files.readString(Manual.page("bugs").resolveSibling(page));
  }
}
