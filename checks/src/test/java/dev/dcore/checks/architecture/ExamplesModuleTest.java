package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that an IDE that imports the root `pom.xml` sees the examples' sources.
@Tag("static")
class ExamplesModuleTest {
  private static final Path EXAMPLES = Project.ROOT.resolve("examples");

  @Test
  void everyFolderOfSourcesIsASourceRoot() {
    List<String> folders =
        Project.files(EXAMPLES, ".java").stream()
            .map(file -> EXAMPLES.relativize(file.getParent()))
            .filter(folder -> folder.getNameCount() == 1)
            .map(Path::toString)
            .distinct()
            .toList();
    List<String> roots =
        Pattern.compile("<source>(.+?)</source>")
            .matcher(Project.text(EXAMPLES.resolve("pom.xml")))
            .results()
            .map(each -> each.group(1))
            .toList();

    assertEquals(folders, roots, "list them in examples/pom.xml");
  }
}
