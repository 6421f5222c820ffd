package dev.dcore.checks.architecture;

import static dev.dcore.checks.architecture.ArchitectureTest.assertNone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the API is documented and separate from the internals. Each rule is also tested on a
/// fixture that violates it.
@Tag("static")
class ApiMarksTest {
  private static final List<String> LIBRARIES =
      List.of(
          "kernel",
          "io",
          "node",
          "sim",
          "adapters",
          "etcd",
          "jackson",
          "postgres",
          "spring",
          "vertx");

  private static final Pattern JAVA_BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```");
  private static final MarkedApi API = new MarkedApi(exportedSources());

  private static final MarkedApi OFFENDERS =
      new MarkedApi(
          Map.of(
              "Bare.java",
              "package dev.dcore.x; public class Bare {}",
              "Gear.java",
              """
              package dev.dcore.x;
              import dev.dcore.kernel.annotations.*;
              @Api @Internal public class Gear { public void turn() {} }
              """,
              "Clock.java",
              """
              package dev.dcore.x;
              import dev.dcore.kernel.annotations.*;
              /// Documented.
              @Api public interface Clock {
                long bare();
                /// Documented.
                java.util.List<Gear> gears();
                /// @hidden
                @Internal void fit(Gear gear);
                @Internal interface Spring {}
                /// Documented.
                record Case(Spring spring) { public Case {} }
              }
              """));

  @Test
  void everyExportedTypeHasOneMark() {
    assertNone(API.unmarked());
    assertOffenders(OFFENDERS.unmarked(), "dev.dcore.x.Bare", "dev.dcore.x.Gear");
  }

  @Test
  void internalMembersAreHiddenFromTheJavadoc() {
    assertNone(API.wronglyHidden());
    assertOffenders(OFFENDERS.wronglyHidden(), "x.Clock.Spring");
  }

  @Test
  void everyPartOfTheApiIsDocumented() {
    assertNone(API.undocumented());
    assertOffenders(OFFENDERS.undocumented(), "x.Bare", "x.Bare.<init>", "x.Clock.bare");
  }

  @Test
  void noNewSignatureNamesAnInternalType() {
    Path known = Project.ROOT.resolve("checks/src/test/resources/architecture/leaks.txt");
    List<String> leaks = new ArrayList<>(API.leaks());
    leaks.removeAll(Project.lines(known));
    assertNone(leaks);
    assertOffenders(
        OFFENDERS.leaks(), "x.Clock.gears", "x.Clock.Case.<init>", "x.Clock.Case.spring");
  }

  @Test
  void theManualAndTheExamplesUseNoInternalType() {
    List<String> broken = new ArrayList<>();
    int programs = 0;
    for (Path file : filesForUsers()) {
      for (String program : programsIn(file)) {
        programs++;
        API.internalsUsedBy(program)
            .forEach(type -> broken.add(Project.relative(file) + " uses the internal " + type));
      }
    }
    assertNone(broken);
    assertTrue(programs > 50, "only " + programs + " programs were found");
  }

  @Test
  void anInternalTypeIsFoundHoweverItIsImported() {
    for (String program :
        List.of("import dev.dcore.x.Gear;", "import dev.dcore.x.*; Clock clock; Gear gear;")) {
      assertEquals(List.of("dev.dcore.x.Gear"), OFFENDERS.internalsUsedBy(program));
    }
    assertEquals(
        List.of("dev.dcore.x.unexported.Wheel", "dev.dcore.x.Clock.Spring"),
        OFFENDERS.internalsUsedBy(
            "import dev.dcore.x.*; dev.dcore.x.unexported.Wheel wheel; Clock.Spring spring;"));
  }

  private static void assertOffenders(List<String> sentences, String... names) {
    assertEquals(
        Stream.of(names).sorted().toList(),
        sentences.stream().map(each -> each.substring(0, each.indexOf(' '))).sorted().toList());
  }

  /// The manual, the examples, and the templates and lessons that the CLI generates.
  private static List<Path> filesForUsers() {
    return Stream.concat(
            Stream.of(Project.ROOT.resolve("README.md")),
            Stream.of("docs", "examples", "cli/src/main/resources")
                .flatMap(folder -> Project.files(Project.ROOT.resolve(folder), "").stream()))
        .filter(file -> Project.relative(file).matches("(?!.*/target/).*\\.(md|java|java\\.txt)"))
        .toList();
  }

  private static List<String> programsIn(Path file) {
    String text = Project.text(file);
    return file.toString().endsWith(".md")
        ? JAVA_BLOCK.matcher(text).results().map((MatchResult block) -> block.group(1)).toList()
        : List.of(text);
  }

  /// A module without a descriptor exports all its packages.
  private static Map<String, String> exportedSources() {
    Map<String, String> sources = new TreeMap<>();
    for (Path root : LIBRARIES.stream().map(Project::sourceRoots).flatMap(List::stream).toList()) {
      Path descriptor = root.resolve("module-info.java");
      String exports = Files.exists(descriptor) ? Project.text(descriptor) : "";
      for (Path file : Project.files(root, ".java")) {
        String name = root.relativize(file.getParent()).toString().replace('/', '.');
        String text = Project.text(file);
        if ((exports.isEmpty() || exports.contains("exports " + name + ";"))
            && text.contains("\npublic ")) {
          sources.put(Project.relative(file), text);
        }
      }
    }
    return sources;
  }
}
