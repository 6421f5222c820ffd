package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.sim.script.Directive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore sim script` with a user's script file.
@Tag("real-time")
final class SimScriptTest {
  private static final String STORY =
      """
      # A value outlives the leader.
      voters n1 n2 n3
      start n1 n2 n3
      await leader within 30s
      put n1 greeting hello
      kill @leader
      get @awake greeting
      """;

  @TempDir private Path directory;
  private String file;

  @BeforeEach
  void begin() throws IOException {
    file = directory.resolve("story.txt").toString();
    Files.writeString(Path.of(file), STORY);
  }

  @Test
  void whatHappenedIsWrittenAndThenCompared() throws IOException {
    assertEquals(0, sim("script", file, "--write").exitCode());
    String written = Files.readString(Path.of(file));
    assertTrue(written.startsWith("# A value outlives the leader.\nvoters n1 n2 n3\n----\nok\n"));

    Ended same = sim("script", file);
    assertEquals(0, same.exitCode(), same.err());
    assertEquals(written, same.out());

    Files.writeString(Path.of(file), written.replace("\nhello\n", "\nhallo\n"));
    Ended other = sim("script", file);
    assertEquals(1, other.exitCode());
    assertTrue(other.out().contains("\n- hallo\n+ hello\n"), other.out());
    assertEquals(1, sim("script", file, "--seed=2").exitCode(), "the answer is another one still");
  }

  @Test
  void aLineInAnOldEncodingAndAnEndlessTimeAreRefused() throws IOException {
    Files.writeString(Path.of(file), STORY + "put n1 k caf\u00e9\n", StandardCharsets.ISO_8859_1);
    String said = sim("script", file).err();
    assertTrue(said.contains("story.txt: line 8 is not UTF-8 text"), said);

    Files.writeString(Path.of(file), STORY + "pass 9999999999h\n");
    said = sim("script", file).err();
    assertTrue(said.contains("story.txt:8: a duration must be less than 10000 days"), said);
  }

  @Test
  void aWordThatCannotBeANameIsRefusedWithItsLine() throws IOException {
    for (String line : List.of("start n1, n2", "voters n1;", "start-alone a/b", "tag n1 a,b=c")) {
      Files.writeString(Path.of(file), "# A story\n" + line + "\n");
      Ended ended = sim("script", file);
      assertEquals(2, ended.exitCode(), ended.err());
      assertTrue(ended.err().contains("story.txt:2: "), ended.err());
    }
  }

  @Test
  void realNodesGiveTheAnswersOfTheSimulatedOnes() {
    assertEquals(0, sim("script", file, "--write").exitCode());

    Ended real = sim("script", file, "--real");

    assertEquals(0, real.exitCode(), real.out() + real.err());
    assertTrue(real.out().contains("\nhello\n"), real.out());
  }

  @Test
  void mistakesAreToldWithTheirLineBeforeAnythingRuns() throws IOException {
    Files.writeString(Path.of(file), STORY + "hael\n");
    Ended unknown = sim("script", file);
    assertEquals("", unknown.out());
    String expected = "story.txt:8: unknown directive \"hael\", did you mean heal?";
    assertTrue(unknown.err().contains(expected), unknown.err());

    Files.writeString(Path.of(file), STORY + "heal\n");
    Ended real = sim("script", file, "--real");
    assertEquals("", real.out());
    assertTrue(real.err().contains("story.txt:8: \"heal\" can only be done in the simulator"));
  }

  @Test
  void theListHasAllDirectives() {
    String list = sim("script", "list").out().replaceAll(" +", " ");
    for (Directive each : Directive.values()) {
      String row = each.form() + " " + each.does();
      assertTrue(list.contains(row), row);
    }
  }

  @Test
  void shippedScriptsRunByTheirName() {
    Ended ended = sim("script", "split-and-heal");

    assertEquals(0, ended.exitCode(), ended.err());
  }
}
