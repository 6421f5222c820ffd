package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.testbed.maven.Manual;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the pages, code and tests that `promises.txt` refers to exist.
@Tag("static")
class PromisesTest {
  private static final Map<String, Path> PAGES = Manual.pages();

  private static final Path TABLE =
      Project.ROOT.resolve("checks/src/test/resources/architecture/promises.txt");

  private final Map<String, List<Path>> sources =
      DocumentationTest.projectFiles(".java").stream()
          .collect(Collectors.groupingBy(file -> file.getFileName().toString()));

  @Test
  void everyPromiseHasItsPlacesAndItsTests() {
    List<String> broken =
        Project.lines(TABLE).stream()
            .filter(row -> !row.isBlank() && !row.startsWith("#"))
            .flatMap(row -> missing(row).stream().map(what -> what + " is missing in: " + row))
            .toList();

    assertEquals("", String.join("\n", broken), "correct these rows of " + Project.relative(TABLE));
  }

  @Test
  void missingReferencesAreFound() {
    assertEquals(List.of("a column"), missing("log.md | a promise without a test"));
    assertEquals(
        List.of("none.md", "log.md#none", "Nowhere", "Node#none", "Node#close", "PromisesTest"),
        missing("none.md log.md#none Nowhere Node#none | a promise | Node#close PromisesTest"));
  }

  private List<String> missing(String row) {
    String[] columns = row.split(" +\\| +", -1);
    if (columns.length != 3) {
      return List.of("a column");
    }
    List<String> missing = new ArrayList<>();
    words(columns[0]).stream().filter(place -> !isPlace(place)).forEach(missing::add);
    words(columns[2]).stream().filter(test -> !isTest(test)).forEach(missing::add);
    return missing;
  }

  private static List<String> words(String column) {
    return List.of(column.strip().split(" +", -1));
  }

  private boolean isPlace(String place) {
    String[] parts = place.split("#", 2);
    if (!parts[0].endsWith(".md")) {
      return isFound("/src/main/", parts[0], parts.length == 1 ? "" : "\\b" + parts[1] + "\\(");
    }
    Path page = PAGES.get(parts[0].replace(".md", ""));
    return page != null
        && (parts.length == 1 || DocumentationTest.anchors(Project.text(page)).contains(parts[1]));
  }

  private boolean isTest(String test) {
    String[] parts = test.split("#", 2);
    return parts.length == 2 && isFound("/src/test/", parts[0], "void " + parts[1] + "\\(");
  }

  private boolean isFound(String directory, String type, String regex) {
    return sources.getOrDefault(type + ".java", List.of()).stream()
        .filter(file -> Project.relative(file).contains(directory))
        .anyMatch(file -> Pattern.compile(regex).matcher(Project.text(file)).find());
  }
}
