package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.dcore.testbed.maven.Manual;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the documentation matches the repository.
@Tag("static")
class DocumentationTest {
  private static final Pattern LINK = Pattern.compile("\\[([^\\]]*)\\]\\(([^)\\s]+)\\)");

  private static final Pattern CODE_BLOCK =
      Pattern.compile("^(```+).*?^\\1$", Pattern.DOTALL | Pattern.MULTILINE);
  private static final Pattern HEADING = Pattern.compile("^#+ +(.*\\S)", Pattern.MULTILINE);
  private static final Pattern JVM_FLAG = Pattern.compile("(?<=[` ])(-XX:|-D|--)[^` ]+");

  private static final Pattern PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");

  /// The text files whose messages and comments send users to the manual.
  private static final Pattern SHIPPED =
      Pattern.compile(
          "dcore|(scripts|deploy|dist|cli/src/dist)/[^.].*|.*/src/main/.*\\.(java|js|html|md|txt)");

  /// Matches machine-specific directories. The literal is split because this file is scanned too.
  private static final Pattern MACHINE_PATH =
      Pattern.compile("(?<![\\w.}\\])*-])/(wo" + "rk|ho" + "me|ro" + "ot|Us" + "ers)/\\w");

  private static final List<String> TEXT =
      List.of(".java", ".md", ".xml", ".txt", ".sh", ".config", ".html", ".properties", ".json");

  @Test
  void linksLeadToFilesAndHeadings() {
    List<String> broken = new ArrayList<>();
    for (Path document : projectFiles(".md")) {
      for (String link : links(Project.text(document))) {
        if (!resolves(document, link)) {
          broken.add(Project.relative(document) + " links to " + link + ", which does not exist");
        }
      }
    }
    assertEquals("", String.join("\n", broken));
  }

  @Test
  void pagesNamedInCodeScriptsAndDeploymentFilesExist() {
    List<String> broken = new ArrayList<>();
    int mentions = 0;
    for (Path file : projectFiles("")) {
      if (SHIPPED.matcher(Project.relative(file)).matches()) {
        for (Matcher page = PAGE.matcher(Project.text(file)); page.find(); mentions++) {
          if (!resolves(Project.ROOT.resolve("README.md"), page.group())) {
            broken.add(
                Project.relative(file) + " names " + page.group() + ", which does not exist");
          }
        }
      }
    }
    assertEquals("", String.join("\n", broken));
    assertNotEquals(0, mentions);
  }

  /// [Manual#pages] also fails if two pages have the same name.
  @Test
  void theIndexLinksToEveryPage() {
    assertEquals(
        List.of(),
        unlinked(Manual.pages().values().stream(), List.of(Manual.index())),
        "link to each from docs/README.md");
  }

  @Test
  void agentsUseTheJvmFlagsRecommendedForEmbeddedNodes() {
    String page = Project.text(Project.ROOT.resolve("docs/reference/java-library.md"));
    String section = page.split("## JVM flags", 2)[1].split("\n## ", 2)[0];
    Set<String> flags = new TreeSet<>();
    JVM_FLAG.matcher(section).results().forEach(flag -> flags.add(flag.group()));
    assertFalse(flags.isEmpty());

    Path files = Project.ROOT.resolve("cli/src/main/resources/dev/dcore/cli");
    flags.removeAll(Project.lines(files.resolve("jvm-always.flags")));
    flags.removeAll(Project.lines(files.resolve("jvm-agent.flags")));

    assertEquals(Set.of(), flags, "update these in docs/reference/java-library.md");
  }

  @Test
  void everyImageIsUsed() throws IOException {
    try (Stream<Path> images = Files.list(Project.ROOT.resolve("docs/images"))) {
      assertEquals(List.of(), unlinked(images, projectFiles(".md")), "show each, or delete it");
    }
  }

  @Test
  void linksAreFound() {
    assertEquals(
        List.of("docs/a.md#part", "b.png", "#e"),
        links(
            """
            [a](docs/a.md#part), ![b](b.png), [c](https://example.org), [d](#e)
            ```java
            handlers[0](request)
            ```
            """));
  }

  @Test
  void anchorsAreThoseOfGitHub() {
    assertEquals(
        Set.of("limits", "limits-1", "a-clients-get-v1kv", "start-up--max_size", "zähler"),
        anchors(
            """
            # Limits
            ## A client's `GET /v1/kv`
            ```sh
            # a comment
            ```
            ## Start-up & max_size
            ### [Zähler](counters.md)
            ## Limits
            """));
  }

  @Test
  void everyPackageStatesAnInvariant() {
    TreeSet<Path> packages = new TreeSet<>();
    Project.mainSources().stream()
        .filter(file -> !file.endsWith("module-info.java"))
        .forEach(file -> packages.add(file.getParent()));
    List<String> broken = new ArrayList<>();
    for (Path each : packages) {
      Path info = each.resolve("package-info.java");
      if (!Files.exists(info) || !Project.text(info).contains("Invariant:")) {
        broken.add(
            Project.relative(info)
                + " lacks its sentence \"Invariant: this package never …\": say what readers can"
                + " rely on");
      }
    }
    assertEquals("", String.join("\n", broken));
  }

  @Test
  void noFileNamesAPathOfOneMachine() {
    List<String> broken = new ArrayList<>();
    for (String suffix : TEXT) {
      for (Path file : projectFiles(suffix)) {
        Matcher matcher = MACHINE_PATH.matcher(Project.text(file));
        if (matcher.find()) {
          broken.add(
              Project.relative(file) + " names " + matcher.group() + "…: use a relative path");
        }
      }
    }
    assertEquals("", String.join("\n", broken));
  }

  @Test
  void machinePathsAreFoundAndOthersAreNot() {
    String path = "/ho" + "me/me/x";
    assertEquals(true, MACHINE_PATH.matcher("see " + path).find());
    assertEquals(false, MACHINE_PATH.matcher("$HOME" + path + " a/wo" + "rk/b").find());
  }

  /// The targets of the links within the project.
  private static List<String> links(String text) {
    return LINK.matcher(prose(text))
        .results()
        .map(link -> link.group(2))
        .filter(target -> !target.contains(":"))
        .toList();
  }

  /// Whether the link's file exists, and has the heading that the link names.
  private static boolean resolves(Path document, String link) {
    Path file = target(document, link);
    String anchor = link.replaceFirst("^[^#]*#?", "");
    return Files.exists(file)
        && (anchor.isEmpty()
            || !file.toString().endsWith(".md")
            || anchors(Project.text(file)).contains(anchor));
  }

  private static Path target(Path document, String link) {
    String file = link.replaceFirst("#.*", "");
    return (file.isEmpty() ? document : document.resolveSibling(file)).normalize();
  }

  /// Follows GitHub: lowercase, no punctuation, hyphens for spaces, and a numeric suffix on
  /// duplicates.
  static Set<String> anchors(String text) {
    Set<String> anchors = new TreeSet<>();
    for (Matcher heading = HEADING.matcher(prose(text)); heading.find(); ) {
      String words = LINK.matcher(heading.group(1)).replaceAll("$1").toLowerCase(Locale.ROOT);
      String anchor = words.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-');
      String unique = anchor;
      for (int repeat = 1; !anchors.add(unique); repeat++) {
        unique = anchor + "-" + repeat;
      }
    }
    return anchors;
  }

  private static String prose(String text) {
    return CODE_BLOCK.matcher(text).replaceAll("");
  }

  /// The files that no document links to.
  private static List<String> unlinked(Stream<Path> files, List<Path> documents) {
    Set<Path> linked = new TreeSet<>();
    for (Path document : documents) {
      links(Project.text(document)).forEach(link -> linked.add(target(document, link)));
    }
    return files
        .filter(file -> Files.isRegularFile(file) && !linked.contains(file.normalize()))
        .map(Project::relative)
        .filter(name -> !name.contains("/."))
        .sorted()
        .toList();
  }

  /// All project files with this suffix, excluding build output and most hidden directories.
  static List<Path> projectFiles(String suffix) {
    List<Path> files = new ArrayList<>();
    SimpleFileVisitor<Path> visitor =
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = directory.getFileName().toString();
            boolean hidden = name.startsWith(".") && !name.equals(".ci") && !name.equals(".mvn");
            boolean ours = directory.equals(Project.ROOT) || !(hidden || name.equals("target"));
            return ours ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(suffix)) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        };
    try {
      Files.walkFileTree(Project.ROOT, visitor);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }
}
