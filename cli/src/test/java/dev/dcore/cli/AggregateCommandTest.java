package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore aggregate` and its routes on agents without a shared store.
@Tag("real-time")
class AggregateCommandTest {
  @TempDir private static Path directory;
  private static Dcore dcore;
  private static LocalAgents agents;

  @BeforeAll
  static void start() throws Exception {
    dcore = new Dcore(directory);
    agents = LocalAgents.up(dcore, 2, "gossip");
  }

  @AfterAll
  static void stop() {
    agents.close();
  }

  private static Dcore.Ended run(String line) throws Exception {
    return dcore.run(("aggregate " + line).split(" "));
  }

  private static String out(String line) throws Exception {
    return run(line).succeeded().out();
  }

  private static String await(String line, Predicate<String> wanted) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    for (String out = run(line).out(); ; out = run(line).out()) {
      if (wanted.test(out)) {
        return out;
      }
      assertTrue(System.nanoTime() - deadline < 0, out);
      Thread.sleep(Duration.ofMillis(200));
    }
  }

  @Test
  void whatAgentsPublishIsShownByTagUntilItIsWithdrawnOrExpires() throws Exception {
    dcore.run("tags", "--set=zone=a", "--agent=n1").succeeded();
    assertEquals("n1 publishes jobs\n", out("jobs --publish 12345 --agent=n1"));
    assertEquals("n2 publishes jobs\n", out("jobs --publish -0.25 --agent=n2"));
    String table = await("jobs --by zone --agent=n2", out -> out.contains("6172"));
    assertEquals(
        """
        ZONE MEMBERS COUNT SUM MIN MEAN P50 P90 P99 MAX AGE
        a 1 1 12345 12345 12345 12345 12345 12345 12345
        (all) 2 2 12345 -0.25 6172 -0.25 12345 12345 12345
        1 member without the tag zone; `dcore tags --set zone=VALUE` sets it
        """,
        table.replaceAll(" +[\\d.]+ s\n", "\n").replaceAll(" +", " "));

    assertEquals("n1 withdrew jobs\n", out("jobs --withdraw --agent=n1"));
    assertEquals("n1 does not publish jobs\n", out("jobs --withdraw --agent=n1"));
    assertEquals("n2 publishes jobs\n", out("jobs --publish 1 --ttl 1ms --agent=n2"));
    await("--agent=n2", "no member publishes a value\n"::equals);
  }

  @Test
  void aMistakeIsNamed() throws Exception {
    assertMistake(2, "the value must be a number", "x --publish 1,5 --agent=n1");
    assertMistake(2, "the value must be a number", "x --publish NaN --agent=n1");
    assertMistake(2, "name the aggregate", "--by zone");
    assertMistake(2, "a tag's key", "x --by zone=a");
    assertMistake(1, "no member publishes x", "x");
  }

  private static void assertMistake(int exit, String cause, String line) throws Exception {
    Dcore.Ended ended = run(line);
    assertEquals(exit, ended.exitCode(), ended.err());
    assertTrue(ended.err().contains(cause), ended.err());
  }
}
