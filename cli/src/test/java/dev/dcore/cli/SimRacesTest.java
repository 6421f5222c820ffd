package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that `dcore sim run` finds classic concurrency bugs.
@Tag("slow")
final class SimRacesTest {
  private static final Path SOURCES = Path.of("src/test/resources/races");

  /// @param wrong the source text that is replaced by `right` to fix the bug
  record Mistake(String file, String preempt, String why, String wrong, String right) {}

  @TempDir private Path directory;

  static List<Mistake> mistakes() {
    return List.of(
        new Mistake(
            "DataRace.java",
            "fields",
            "an increment is lost",
            "void increment",
            "synchronized void increment"),
        new Mistake(
            "CheckThenAct.java",
            "synchronization",
            "a seat is sold twice",
            "!seats.containsKey(\"1A\")",
            "seats.putIfAbsent(\"1A\", guest) == null"),
        new Mistake(
            "LockOrder.java",
            "Synchronization",
            "deadlock: two threads of main wait for each other (LockOrder.java:15, LockOrder.java:15)",
            "outer = from;",
            "outer = from.number < to.number ? from : to;"),
        new Mistake(
            "MissedNotification.java",
            "synchronization",
            "waits forever",
            "void await",
            "synchronized void await"));
  }

  private static Ended run(Path file, String... options) {
    return sim(
        Stream.concat(Stream.of("run", file.toString(), "--faults=none"), Stream.of(options))
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aMistakeIsFoundAndShrunkToAFewSwitches(Mistake mistake) throws IOException {
    Ended ended =
        run(SOURCES.resolve(mistake.file), "--preempt=" + mistake.preempt, "--shrink", "--json");

    assertEquals(1, ended.exitCode(), ended.out() + ended.err());
    JsonObject shrunk = JsonObject.parse(ended.out()).object("shrunk");
    assertTrue(shrunk.text("violation").contains(mistake.why), ended.out());
    assertTrue(shrunk.list("failsWith").size() <= 3, ended.out());
    String[] replay = shrunk.text("replay").split(" ", -1);
    String again = sim(Arrays.copyOfRange(replay, 2, replay.length)).out();
    assertTrue(again.contains(mistake.why), again);
    assertTrue(again.matches("(?s).* main preempts \"\\w+\" at " + mistake.file + ":\\d.*"), again);
  }

  @Test
  void aFailureIsShrunkToItsSpuriousWakeUp() throws IOException {
    String source =
        """
        void main() {
          long start = System.nanoTime();
          LockSupport.parkNanos(2_000_000_000);
          assert System.nanoTime() - start >= 2_000_000_000 : "too early";
        }
        """;
    Path file = Files.writeString(directory.resolve("Nap.java"), source);

    String out = run(file, "--runs=40", "--shrink", "--json").out();

    List<?> causes = JsonObject.parse(out).object("shrunk").list("failsWith");
    assertEquals(1, causes.size(), out);
    assertTrue(causes.toString().contains("spuriously at Nap.java:3"), out);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void itsMendedFormPasses(Mistake mistake) throws IOException {
    String wrong = Files.readString(SOURCES.resolve(mistake.file));
    String right = wrong.replace(mistake.wrong, mistake.right);
    assertNotEquals(wrong, right);

    Ended ended =
        run(Files.writeString(directory.resolve(mistake.file), right), "--preempt=fields");

    assertEquals(0, ended.exitCode(), ended.out() + ended.err());
  }

  /// Release 0.5 printed these options and this event. The seed alone now has another strategy.
  @Test
  void aSavedRunOfAnEarlierReleaseKeepsItsSchedule() {
    String out =
        run(
                SOURCES.resolve("LockOrder.java"),
                "--seed=14",
                "--only=world/main/preemption/2763680012")
            .out();

    assertTrue(out.contains("deadlock: two threads"), out);
    assertTrue(out.contains("preempts \"first\" at LockOrder.java:15 for 9.17 ms"), out);
  }

  @Test
  void onlyTheExemptionsThatRunsMetAreListed() throws IOException {
    String source =
        """
        package shaded.com.google.common.cache;

        class LocalCache {
          volatile int hits;

          void main() {
            hits++;
          }
        }
        """;
    Path file = directory.resolve("LocalCache.java");

    String copy = run(Files.writeString(file, source), "--runs=2").out();
    String own =
        run(Files.writeString(file, source.replace("google", "example")), "--runs=2").out();

    assertTrue(copy.contains("; races inside shaded.com.google.common.cache.LocalCache\n"), copy);
    assertTrue(own.contains("not explored") && !own.contains("races inside"), own);
  }

  @Test
  void aSpinLockThatIsNeverReleasedFails() throws IOException {
    String source =
        """
        void main() {
          var locked = new AtomicBoolean(true);
          do {} while (!locked.compareAndSet(false, true));
        }
        """;

    String out = run(Files.writeString(directory.resolve("Spin.java"), source), "--runs=4").out();

    assertTrue(out.contains("4 of 4 runs fail") && out.contains("Spin.java:3 spins forever"), out);
  }

  @Test
  void withoutPreemptionThreadsSwitchOnlyWhereTheyBlock() {
    Ended ended = run(SOURCES.resolve("LockOrder.java"), "--preempt=none");

    assertEquals(0, ended.exitCode(), ended.out() + ended.err());
  }
}
