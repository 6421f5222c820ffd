package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The limits of a campaign, its shards, and `sim merge`.
@Tag("slow")
final class SimCampaignTest {
  @TempDir private static Path directory;

  @BeforeAll
  static void runShards() throws IOException {
    Files.writeString(
        directory.resolve("Late.java"),
        """
        class Late {
          @dev.dcore.sim.junit.Seeds(1)
          void run(long seed) throws Exception {
            Thread.sleep(100 - seed);
            assert seed < 7 : "too late";
          }
        }
        """);
    String one = run("--runs=6 --shard=1/2").out();
    String two = run("--runs=6 --shard=2/2").out();
    Files.writeString(directory.resolve("one"), one);
    Files.writeString(directory.resolve("two"), "\uFEFF" + two.replace("\n", "\r\n"));
    Files.writeString(directory.resolve("both"), two + one);
    Files.writeString(directory.resolve("cut"), two.substring(0, two.length() / 2));
    Files.writeString(directory.resolve("empty"), "");
    Files.writeString(directory.resolve("plain"), "{}");
    Files.writeString(directory.resolve("refused"), run("--jobs=0 --shard=0/2").out());
    Files.writeString(directory.resolve("other"), run("--runs=10 --shard=0/2").out());
  }

  private static Ended run(String options) {
    Stream<String> fixed = Stream.of("run", path("Late.java"), "--faults=none", "--json");
    return sim(Stream.concat(fixed, Stream.of(options.split(" "))).toArray(String[]::new));
  }

  private static String path(String name) {
    return directory.resolve(name).toString();
  }

  @Test
  void failFastStartsNoSeedAfterAFailure() throws IOException {
    Ended ended = run("--for=1h --seed=3 --jobs=1 --fail-fast");

    ended.says(1, "seed 7 fails: ");
    assertEquals(5, JsonObject.parse(ended.out()).number("runs"));
  }

  @Test
  void noSeedStartsAfterTheTime() throws IOException {
    Ended ended = sim("raft", "--nodes=3", "--fault-seconds=1", "--for=1ms", "--jobs=1", "--json");

    assertEquals(1, JsonObject.parse(ended.succeeded().out()).number("runs"));
  }

  @Test
  void aDuplicateShardCountsOnce() throws IOException {
    Files.copy(directory.resolve("one"), directory.resolve("copy"));

    Ended ended = sim("merge", path("one"), path("two"), path("copy"));

    ended.is(0, "shard 1/2 is given twice");
    assertTrue(ended.out().contains("seeds 1 to 6: all 6 runs pass"), ended.out());
  }

  @Test
  void aShardMayHaveNoSeed() throws IOException {
    for (String index : List.of("0", "1")) {
      Files.writeString(
          directory.resolve(index),
          run("--runs=1 --seed=-3 --shard=" + index + "/2").succeeded().out());
    }

    assertTrue(sim("merge", path("0"), path("1")).succeeded().out().contains("seed -3: pass"));
  }

  @ParameterizedTest
  @CsvSource({
    "one, these are missing: 0 (or 2)",
    "absent, there is no such file",
    "cut, the text is not complete JSON",
    "both, the text is not complete JSON",
    "empty, it is empty",
    "plain, it is not a result of",
    "refused, its shard ended with an error: --jobs takes 1 to",
    "other, is from another campaign"
  })
  void aBadShardFailsTheCampaignAndHidesNoOther(String file, String problem) {
    Ended ended = sim("merge", path("one"), path(file));

    assertEquals(1, ended.exitCode());
    assertTrue(ended.out().contains(problem) && ended.out().contains("all 3 runs"), ended.out());
  }

  @Test
  void theShortestRunReplaysAndWarnsOfAnotherOrigin() throws IOException {
    JsonObject merged = JsonObject.parse(sim("merge", path("other"), "--json").out());
    String replay = merged.list("shortest").getFirst().text("replay");
    String options = replay.substring(replay.indexOf("--seed 10 --origin "));

    Ended same = run(options);
    assertTrue(same.out().contains("too late"), same.out());
    assertFalse(same.err().contains("was found with"), same.err());
    Ended other = run("--seed 10 --origin 24.0.1+9:00000000");
    other.says(1, "was found with JDK 24.0.1+9, not ");
    other.says(1, "was found with another class path");
  }

  @ParameterizedTest
  @CsvSource({
    "--shard=3/2, such as 3/20",
    "--shard=0/0, such as 3/20",
    "--shard=/2, such as 3/20",
    "--jobs=0, --jobs takes 1 to",
    "--origin=25, an origin must look like"
  })
  void aBadOptionIsRefused(String option, String sentence) {
    run(option).is(2, sentence);
  }
}
