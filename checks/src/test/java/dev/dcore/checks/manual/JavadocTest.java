package dev.dcore.checks.manual;

import static dev.dcore.checks.manual.ManualPage.ROOT;
import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.testbed.maven.ApiDocs;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds the Javadoc as `./dcore javadoc` does, without the modules for Jackson, Spring and
/// Vert.x, which are not on this class path. A bad reference or bad syntax fails the build.
@Tag("slow")
class JavadocTest {
  private static final List<String> MODULES = List.of("kernel", "io", "node", "sim", "etcd-server");
  private static final Pattern LOCAL_LINK =
      Pattern.compile("href=\"([^\":#]+\\.html)?(#[^\"]+)?\"");

  @TempDir static Path site;

  private static final Map<Path, String> PAGES = new TreeMap<>();

  @BeforeAll
  static void build() throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" 2>&1", "sh"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(ApiDocs.class.getName(), site.toString()));
    MODULES.forEach(module -> command.add(ROOT.resolve(module).toString()));
    assertEquals("", Child.run(BUILD_PATIENCE, command, 1, "").out());
    try (Stream<Path> files = Files.walk(site)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".html")).toList()) {
        PAGES.put(file, Files.readString(file));
      }
    }
  }

  @Test
  void itOpensWithWhereToStart() throws IOException {
    String overview = Files.readString(site.resolve("index.html"));

    assertTrue(overview.contains("Where to start"));
    assertTrue(overview.contains("href=\"dev/dcore/node/Node.html#builder()\""));
  }

  @Test
  void internalTypesAndMembersAreLeftOut() throws IOException {
    String index = Files.readString(site.resolve("index-all.html"));

    assertTrue(index.contains("/KvOp.Put.html"));
    assertFalse(index.contains("/KvMachine.html"), "an internal type");
    assertFalse(index.contains("/KvMutation.ExpireLease.html"), "an internal nested type");
    assertFalse(index.contains("/KvOp.html#checkKey"), "an internal method");
    assertFalse(index.contains("/Trial.html#%3Cinit%3E"), "an internal constructor");
  }

  @Test
  void everyLinkWithinTheSiteResolves() {
    TreeSet<String> broken = new TreeSet<>();
    PAGES.forEach(
        (page, html) ->
            LOCAL_LINK
                .matcher(html)
                .results()
                .filter(link -> !resolves(page, link))
                .forEach(link -> broken.add(site.relativize(page) + ": " + link.group())));
    assertEquals("", String.join("\n", broken));
  }

  /// Doclint accepts a link to a package that has no page, and the doclet then prints an error box.
  @Test
  void noPageShowsAnInvalidReference() {
    assertEquals(
        List.of(),
        PAGES.keySet().stream().filter(page -> PAGES.get(page).contains("invalid-tag")).toList());
  }

  /// Markdown mistakes unescaped array brackets for the end of a link.
  @Test
  void noPageShowsTheSourceOfALink() {
    Pattern source = Pattern.compile("\\[[\\w.]*#\\w+\\(");
    assertEquals(
        List.of(),
        PAGES.keySet().stream().filter(page -> source.matcher(PAGES.get(page)).find()).toList());
  }

  private static boolean resolves(Path page, MatchResult link) {
    String target =
        PAGES.get(link.group(1) == null ? page : page.resolveSibling(link.group(1)).normalize());
    if (target == null || link.group(2) == null) {
      return target != null;
    }
    String anchor = URLDecoder.decode(link.group(2).substring(1), StandardCharsets.UTF_8);
    return target.contains("id=\"" + anchor.replace("<", "&lt;").replace(">", "&gt;") + "\"");
  }
}
