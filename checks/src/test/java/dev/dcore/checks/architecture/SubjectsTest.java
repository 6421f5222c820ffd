package dev.dcore.checks.architecture;

import static dev.dcore.checks.architecture.ArchitectureTest.assertNone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the internal packages of a module with its column in ARCHITECTURE.md, which lists their
/// subjects from the lowest layer to the highest.
@Tag("static")
class SubjectsTest {
  @ParameterizedTest
  @ValueSource(strings = {"kernel", "io", "node"})
  void thePageListsEverySubjectAndNoOther(String module) {
    TreeSet<String> found = new TreeSet<>();
    Project.classesOf(module).forEach(each -> subject(module, each.name()).ifPresent(found::add));
    assertEquals(found, new TreeSet<>(listed(module)), "correct the table in ARCHITECTURE.md");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kernel", "io", "node"})
  void aSubjectUsesOnlyThoseBeforeIt(String module) {
    assertNone(upwardUses(module, listed(module)));
    assertFalse(upwardUses(module, listed(module).reversed()).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"kernel", "io", "node"})
  void noInternalPackageIsExportedToUsers(String module) {
    String descriptor =
        Project.text(Project.sourceRoots(module).getFirst().resolve("module-info.java"));
    assertNone(
        descriptor.lines().filter(line -> line.matches(" *exports \\S+\\.internal\\S*;")).toList());
  }

  private static List<String> upwardUses(String module, List<String> layers) {
    List<String> broken = new ArrayList<>();
    for (ClassFacts each : Project.classesOf(module)) {
      int own = subject(module, each.name()).map(layers::indexOf).orElse(layers.size());
      for (String type : each.types()) {
        if (subject(module, type).filter(used -> layers.indexOf(used) > own).isPresent()) {
          broken.add(each.name() + " uses " + type + ", which is in a higher layer");
        }
      }
    }
    return broken;
  }

  private static Optional<String> subject(String module, String type) {
    String prefix = "dev.dcore." + module + ".internal.";
    return type.startsWith(prefix)
        ? Optional.of(type.substring(prefix.length(), type.indexOf('.', prefix.length())))
        : Optional.empty();
  }

  /// The subjects that the page's table links to, in their order.
  private static List<String> listed(String module) {
    return Pattern.compile("\\(" + module + "/src/main/java/[a-z/]+/internal/([a-z]+)\\)")
        .matcher(Project.text(Project.ROOT.resolve("ARCHITECTURE.md")))
        .results()
        .map(link -> link.group(1))
        .toList();
  }
}
