package dev.dcore.sim.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests script parsing and error messages.
final class ScriptTest {
  @Test
  void textSurvivesARoundTrip() {
    String text = "# why\nstart n1\n----\nok\n\nmembers n1\n----\n\n";

    Script script = Script.parse(text);

    assertEquals(text, script.text());
    assertEquals(List.of("# why"), script.blocks().getFirst().comments());
    assertEquals("start n1", script.blocks().getFirst().directive());
    assertEquals(List.of("ok"), script.blocks().getFirst().output());
  }

  @Test
  void directivesCanStandAloneUntilTheirOutputIsKnown() {
    Script script = Script.parse("start n1\nkill n1\n----\nok\n");

    assertEquals("start n1\n----\n\nkill n1\n----\nok\n\n", script.text());
  }

  @Test
  void fileIsReadAsEditorsSaveIt() {
    String text = "\r\n\tSTART\t n1 \r\n----  \r\nok  \r\n\r\n# the end\r\n";

    ScriptFile file = new ScriptFile(text);

    assertEquals(2, file.line(0));
    assertEquals(List.of("ok"), file.script().blocks().getFirst().output());
    String again = new String(file.with(file.script()), UTF_8);
    assertEquals("START\t n1\r\n----\r\nok\r\n\r\n# the end\r\n", again);
  }

  @Test
  void paragraphsOfCommentsStay() {
    String text = "# a title\n\n# why\nstart n1\n----\nok\n\n# the end\n\n";

    ScriptFile file = new ScriptFile(text);

    assertEquals(text, new String(file.with(file.script()), UTF_8));
  }

  @Test
  void directiveInAnOutputIsNotLost() {
    String text = "start n1\n----\nok\nkill n1\n----\nok\n";

    ScriptFailed failed = assertThrows(ScriptFailed.class, () -> new ScriptFile(text));

    assertEquals(4, failed.line());
    assertTrue(failed.getMessage().endsWith("leave a blank line before it"), failed.getMessage());
  }

  @Test
  void errorIsReportedWithItsLine() {
    ScriptFile file = new ScriptFile("start n1\n\n# why\nput n1 key\n");

    ScriptFailed failed;
    try (SimulatedWorld world = new SimulatedWorld(1)) {
      failed = assertThrows(ScriptFailed.class, () -> file.run(world, _ -> {}));
    }

    assertEquals(4, failed.line());
    assertEquals(
        "\"put n1 key\" is malformed; expected: put N KEY VALUE [lease NUMBER]",
        failed.getMessage());
  }

  /// Each directive's syntax, with sample values for its placeholders, must parse as that
  /// directive.
  @ParameterizedTest
  @EnumSource
  void formsAreRead(Directive directive) {
    String line =
        directive
            .form()
            .replaceAll("[\\[\\].]", "")
            .replaceAll("\\|\\S+", "")
            .replaceAll("COUNT|NUMBER", "3")
            .replace("STATE", "alive")
            .replace("TIME", "30s");

    assertEquals(directive, Directive.of(line));
  }

  @Test
  void unknownDirectiveIsNamed() {
    assertSays("unknown directive \"explode n1\"", "explode n1\n----\n");
  }

  @Test
  void timeoutReportsTheDirectiveAndTheCurrentViews() {
    String message =
        assertThrows(
                ScriptFailed.class,
                () -> run("start n1\n----\n\nawait n1 see 2 alive within 5s\n----\n"))
            .getMessage();

    assertTrue(message.startsWith("timed out: await n1 see 2 alive within 5s"), message);
    assertTrue(message.contains("n1 [n1 alive incarnation="), message);
  }

  @Test
  void nodeThatIsNotThereIsNamed() {
    assertSays("n7 was never started", "kill n7\n----\n");
  }

  @Test
  void networkFaultsNeedTheSimulator() {
    assertTrue(Directive.of("split n1").simulated());
    assertFalse(Directive.of("kill n1").simulated());
  }

  private static void assertSays(String sentence, String text) {
    assertEquals(sentence, assertThrows(ScriptFailed.class, () -> run(text)).getMessage());
  }

  private static void run(String text) {
    try (SimulatedWorld world = new SimulatedWorld(1)) {
      Script.parse(text).run(world);
    }
  }
}
