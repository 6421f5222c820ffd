package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the map of features in ARCHITECTURE.md with the source tree.
@Tag("static")
class FeatureMapTest {
  private static final String HEADING = "## Where each feature lives";
  private static final Pattern NAME = Pattern.compile("`([^`]+)`");

  @ParameterizedTest
  @ValueSource(strings = {"kernel", "io", "node", "cli"})
  void theMapNamesEveryTopLevelPackageAndNoOther(String module) {
    assertEquals(packagesOf(module), mapped(module), "correct ARCHITECTURE.md, below " + HEADING);
  }

  private static Set<String> packagesOf(String module) {
    Path root = Project.sourceRoots(module).getFirst().resolve("dev/dcore").resolve(module);
    Set<String> packages = new TreeSet<>();
    Project.files(root, ".java").stream()
        .map(root::relativize)
        .filter(file -> file.getNameCount() > 1)
        .forEach(file -> packages.add(file.getName(0).toString()));
    return packages;
  }

  /// The names in all columns that have the module as their heading.
  private static Set<String> mapped(String module) {
    String page = Project.text(Project.ROOT.resolve("ARCHITECTURE.md"));
    int start = page.indexOf(HEADING);
    Set<String> names = new TreeSet<>();
    for (String block : page.substring(start, page.indexOf("\n## ", start)).split("\n\n", -1)) {
      List<List<String>> rows = block.lines().map(row -> List.of(row.split("\\|", -1))).toList();
      int column = rows.getFirst().indexOf(" `" + module + "` ");
      if (column >= 0) {
        rows.stream()
            .skip(1)
            .flatMap(row -> NAME.matcher(row.get(column)).results())
            .forEach(name -> names.add(name.group(1)));
      }
    }
    return names;
  }
}
