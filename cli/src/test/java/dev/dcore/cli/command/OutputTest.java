package dev.dcore.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.StandardStreams;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.internal.base.Words;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class OutputTest {
  @Test
  void aWordIsQuotedForTheShellOfItsSystem() {
    assertEquals("bin/dcore", Words.quoted("bin/dcore", false));
    assertEquals("'my apps/dcore'", Words.quoted("my apps/dcore", false));
    assertEquals("bin\\dcore.cmd", Words.quoted("bin\\dcore.cmd", true));
    assertEquals("\"C:\\my apps\\dcore\"", Words.quoted("C:\\my apps\\dcore", true));
    assertEquals("\"C:\\my apps\\\\\"", Words.quoted("C:\\my apps\\", true));
  }

  /// A second JSON document would break a program that parses a single document or a stream of
  /// lines.
  @Test
  void aFailureAddsNoJsonToAnAnswerThatTheCommandPrintsItself() {
    Output output = CommandLine.populateCommand(new Output(), "--json");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (StandardStreams _ =
        StandardStreams.redirect(InputStream.nullInputStream(), out, new ByteArrayOutputStream())) {
      System.out.print(output.json() ? "{}" : "done");
      output.failure(ErrorCode.UNAVAILABLE, "the agent is gone");
    }

    assertEquals("{}", out.toString(StandardCharsets.UTF_8));
  }

  @Test
  void columnsAreAsWideAsTheirWidestCell() {
    assertEquals(
        """
        NAME  STATE
        n1    alive
        node  -
        """,
        Output.table(
            List.of(List.of("NAME", "STATE"), List.of("n1", "alive"), List.of("node", "-"))));
  }

  @Test
  void aHugeCellDoesNotPadTheOtherRows() {
    String huge = "k".repeat(1000);

    assertEquals(
        "KEY  VERSION\n" + huge + "  1\na    2\n",
        Output.table(List.of(List.of("KEY", "VERSION"), List.of(huge, "1"), List.of("a", "2"))));
  }

  @Test
  void aMissingValueIsShownAsADash() {
    assertEquals("-", Output.orDash(null));
    assertEquals("-", Output.orDash(""));
  }

  @Test
  void namesAreInTheOrderOfTheirNumbers() {
    assertEquals(
        List.of("a", "n1", "n2", "n10", "n10b"),
        Stream.of("n10", "n10b", "n2", "a", "n1").sorted(NaturalOrder.BY_NAME).toList());
  }
}
