package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.manual.ManualPage.Block;
import dev.dcore.checks.manual.ManualPage.Kind;
import dev.dcore.testbed.maven.ManualSection;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how examples and their expected output are parsed and matched.
@Tag("static")
class ManualPageTest {
  private static boolean matches(String shown, String printed) {
    return new ShownOutput(shown).matches(printed);
  }

  @Test
  void allPagesHaveValidFences() throws IOException {
    assertTrue(ManualPage.all().size() > 1);
    assertTrue(ManualPage.readme().blocks(Kind.SHELL).getFirst().shown().isPresent());
  }

  @Test
  void theReadmesSnippetsAreExcerptsOfTheManual() throws IOException {
    String program =
        ManualPage.named("tutorial").blocks(Kind.JAVA).getFirst().code()
            + ManualPage.named("test-your-service").text();
    List<String> snippets = new ManualSection(ManualPage.readme().text()).blocks("Java");

    assertFalse(snippets.isEmpty());
    for (String snippet : snippets) {
      assertTrue(
          withoutCommentsAndLayout(program).contains(withoutCommentsAndLayout(snippet)), snippet);
    }
  }

  private static String withoutCommentsAndLayout(String code) {
    return code.replaceAll("//.*", "").replaceAll("\\s+", " ");
  }

  @Test
  void anOutputIsComparedWholeAndInOrder() {
    assertTrue(matches("a  b\n\nc", " a b\nc\n"));
    assertFalse(matches("a\nb", "b\na"));
    assertFalse(matches("a", "a\nb"));
    assertFalse(matches("a\nb", "a"));
    assertFalse(matches("a", "ab"));
    assertFalse(matches("a.", "ab"));
    assertFalse(matches("", "a"));
  }

  @Test
  void anEllipsisWithinALineIsOneValue() {
    assertTrue(matches("n1 127.0.0.1:… alive", "n1 127.0.0.1:7000 alive"));
    assertFalse(matches("n1 127.0.0.1:… alive", "n1 127.0.0.1:7000 not alive"));
    assertFalse(matches("n1 127.0.0.1:… alive", "n1 127.0.0.1: alive"));
    assertTrue(matches("… states", "1,217,663 states"));
    assertFalse(matches("voters […]", "voters [1,2]"));
    assertFalse(matches("{\"a\":…}", "{\"a\":1,\"b\":2}"));
  }

  @Test
  void anEllipsisAtTheEndIsTheRestOfOneLine() {
    assertTrue(matches("faults …", "faults crash 3, pause 1"));
    assertFalse(matches("faults …", "faults"));
    assertFalse(matches("faults …", "faults crash 3\npause 1"));
  }

  @Test
  void anEllipsisByItselfIsAnyLines() {
    assertTrue(matches("a\n…\nd", "a\nb\nc\nd"));
    assertTrue(matches("…\na\n…", "a"));
    assertFalse(matches("…\nb\n…\na\n…", "a\nb"));
  }

  @Test
  void anOutputThatWouldMatchAnythingIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> new ShownOutput("…\n… …\n"));
  }

  @Test
  void anOutputBelongsToTheLastExampleBeforeIt() {
    List<Block> blocks =
        ManualPage.parse("page", "```sh\na\n```\n```sh\nb\n```\nText.\n```text output\nc\n```\n")
            .blocks();

    assertTrue(blocks.get(0).shown().isEmpty());
    assertEquals("c\n", blocks.get(1).shown().orElseThrow().text());
  }

  @Test
  void anOutputThatWouldNotBeComparedIsRefused() {
    for (String page :
        List.of(
            "```sh\na\n```\n\n```text\nb\n```\n",
            "```text output\nb\n```\n",
            "```sh hosts\na\n```\n```text output\nb\n```\n",
            "```sh\na\n```\n```text output\nb\n```\n```text output\nc\n```\n")) {
      assertThrows(IllegalArgumentException.class, () -> ManualPage.parse("page", page), page);
    }
  }
}
