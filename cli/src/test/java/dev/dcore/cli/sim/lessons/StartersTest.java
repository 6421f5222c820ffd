package dev.dcore.cli.sim.lessons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.source.ProtocolFile;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that the `sim new` protocols are correct and that their properties catch injected bugs.
@Tag("slow")
@Tag("soak")
final class StartersTest {
  private static final int SHORT_DEPTH = 4;

  static List<Starter> starters() {
    return Starter.ALL;
  }

  @ParameterizedTest
  @MethodSource("starters")
  void passesWhenSampledAndWhenSearched(Starter starter) throws CommandFailed {
    assertTrue(starter.source().lines().allMatch(line -> line.length() <= 100));
    ProtocolFile file = Searches.load("Mine", starter.source("Mine"));

    assertNull(Lessons.failure(file, Soak.size("dcore.starters.runs", 2, 500)));
    if (Soak.ON) {
      Searches.of(file, file.bounds()).assertPassed();
    } else {
      CheckResult result = Searches.of(file, file.bounds().withDepth(SHORT_DEPTH));
      assertInstanceOf(CheckResult.Verdict.Exhausted.class, result.verdict(), result::toString);
    }
  }

  /// Returns the bugs that are easy to trigger, or just one of them outside a soak run.
  static List<Mistake> mistakes() {
    List<Mistake> all =
        List.of(
            Mistake.IGNORES_NO,
            Mistake.IGNORES_ACCEPTED,
            Mistake.MINORITY_QUORUM,
            Mistake.HEAD_ANSWERS,
            Mistake.DELIVERS_AT_ONCE,
            Mistake.SUSPECTS_FOREVER);
    return Soak.ON ? all : List.of(Mistake.IGNORES_ACCEPTED);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void samplingAndSearchBothFind(Mistake mistake) throws CommandFailed {
    ProtocolFile file = mistake.planted();

    assertFinds(mistake, file, file.bounds().withCrashes(0));
    assertNotNull(Lessons.failure(file, 200));
  }

  /// The short form is [#samplingAndSearchBothFind].
  @Tag("soak-only")
  @ParameterizedTest
  @EnumSource(
      names = {"DECIDES_BEFORE_SAVE", "REPLIES_BEFORE_SAVE", "DISJOINT_QUORUMS", "NO_WRITE_BACK"})
  void theSearchFindsWhatNeedsRareTiming(Mistake mistake) throws CommandFailed {
    ProtocolFile file = mistake.planted();

    assertFinds(mistake, file, file.bounds().withOperations(3));
  }

  private static void assertFinds(Mistake mistake, ProtocolFile file, Bounds bounds)
      throws CommandFailed {
    String why = Searches.violation(file, bounds).why();
    assertTrue(why.contains(mistake.violates), why);
  }

  @Test
  void renamingSparesTheTitleOfThePaper() throws CommandFailed {
    String source = Starter.named("paxos").source("Mine");

    assertTrue(source.contains("\"Paxos made simple\"") && source.contains("class Mine "));
  }

  @Test
  void aNameThatTheProtocolUsesIsRefused() {
    CommandFailed refused =
        assertThrows(CommandFailed.class, () -> Starter.named("paxos").source("Ballot"));

    assertEquals(2, refused.exitCode());
  }
}
