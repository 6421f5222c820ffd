package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.dcore.kernel.testing.ProjectRoot;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.mutants.SearchRun.Cost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The hardest mistakes in consensus, under guided search and under independent seeds.
/// `-Ddcore.guided.seconds=N` gives each side N processor seconds for each mistake, and rewrites
/// the page with the comparison.
@Tag("soak")
final class GuidedZooTest {
  private static final Path PAGE = ProjectRoot.find().resolve("sim/mutants/guided.md");
  private static final String SECONDS = "dcore.guided.seconds";

  /// The time to one find varies as much as its mean, so each side starts again after a find.
  private static final int FINDS_MAX = 3;

  /// The searches of one side share no seed.
  private static final long SEEDS_APART = 1_000_000;

  /// Runs that load and compile the mutant's classes, and count for neither side.
  private static final int WARM_UP_RUNS = 10;

  /// Several times what the rarest of [#found] was seen to take.
  private static final int RUNS_MAX = 4_000;

  /// @param nodes of the cluster; some mistakes are harmless among three
  record Case(String name, int nodes) {
    Mutant mutant() {
      return Stream.concat(ConsensusMutants.ALL.stream(), ConsensusMutants.RARE.stream())
          .filter(each -> each.name().equals(name))
          .findFirst()
          .orElseThrow();
    }
  }

  private static final List<Case> HARDEST =
      List.of(
          new Case("voters-outlive-their-truncated-entry", 3),
          new Case("read-is-confirmed-by-an-earlier-round", 5),
          new Case("state-replaces-a-log-that-goes-beyond-it", 5),
          new Case("change-of-voters-ends-before-it-is-committed", 5),
          new Case("new-voters-commit-alone", 5),
          new Case("state-brings-voters-that-came-after-it", 3),
          new Case("entry-of-an-old-term-is-committed-by-counting", 3),
          new Case("read-index-without-a-round-of-heartbeats", 3),
          new Case("vote-of-an-earlier-term-counts", 3),
          new Case("vote-for-a-longer-log-of-an-older-term", 3));

  static List<Mutant> rare() {
    return ConsensusMutants.RARE;
  }

  /// The rare mistakes that a search is known to find.
  static Stream<Case> found() {
    return Stream.of(HARDEST.get(0), HARDEST.get(3), HARDEST.get(4))
        .filter(hard -> Zoo.isTried(hard.mutant()));
  }

  static List<Mutant> foundByASwarm() {
    return Zoo.tried(List.of(HARDEST.get(2).mutant()));
  }

  @ParameterizedTest
  @MethodSource("rare")
  void hasItsLineInTheCode(Mutant mutant) {
    String source = MutantCompiler.read(ProjectRoot.find().resolve(mutant.source()));

    assertNotEquals(source.strip(), MutantCompiler.mutate(mutant, source).strip());
  }

  /// It takes a lost acknowledgement and a snapshot, which plain runs do not bring together.
  @Tag("slow")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("foundByASwarm")
  void aSnapshotThatReplacesALongerLogIsFoundByASwarm(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, ConsensusRun.Swarm.class));
  }

  /// Its short form is `GuidedSearchTest`.
  @Tag("slow")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("found")
  void isFoundByGuidedSearch(Case hard) {
    MutantLoader loader = new MutantLoader(MutantCompiler.compile(hard.mutant()));
    SearchRun search = new SearchRun(true, hard.nodes, RUNS_MAX, Long.MAX_VALUE);

    assertEquals(1, search.on(loader, hard.mutant().seed()).failures());
  }

  /// Else forks would be what kills. Its short form is in `SimGuidedTest`.
  @Tag("slow")
  @Tag("soak-only")
  @Test
  void codeWithoutAMistakePassesAGuidedSearch() {
    SearchRun search = new SearchRun(true, 5, RUNS_MAX / 8, Long.MAX_VALUE);

    assertEquals(0, search.apply(Soak.FRESH_SEED).getFirst(), "from seed " + Soak.FRESH_SEED);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // The option sets how long a comparison takes.
  void thePageTellsOfAll() throws IOException {
    Integer seconds = Integer.getInteger(SECONDS);
    if (seconds != null) {
      StringBuilder page = new StringBuilder(head(seconds));
      for (Case hard : HARDEST) {
        // Row by row, since it can take hours.
        Files.writeString(PAGE, page.append(row(hard, Duration.ofSeconds(seconds))));
      }
    }

    List<String> told =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("| `"))
            .map(line -> line.substring(3, line.indexOf('`', 3)))
            .toList();
    assertEquals(HARDEST.stream().map(hard -> hard.mutant().name()).toList(), told);
  }

  private static String head(int seconds) {
    return """
      # Mutants: guided search

      How much processor time [guided search](../../docs/simulator.md#guided-search) and independent seeds need to find the ten hardest bugs of the [consensus zoo](consensus.md). Both use swarm testing and one thread. Each side starts afresh after a find, until it has %d finds or has spent %d s on that bug. So few finds give a mean only to within a factor of two or three.

      Written by `./dcore test -Ddcore.guided.seconds=%d -pl kernel,sim -Dtest=GuidedZooTest`; not to be edited.

      | mistake | nodes | guided: finds | runs | seconds | random: finds | runs | seconds |
      |---|---|---|---|---|---|---|---|
      """
        .formatted(FINDS_MAX, seconds, seconds);
  }

  private static String row(Case hard, Duration budget) {
    MutantLoader loader = new MutantLoader(MutantCompiler.compile(hard.mutant()));
    Cost _ = new SearchRun(true, hard.nodes, WARM_UP_RUNS, Long.MAX_VALUE).on(loader, -SEEDS_APART);
    return "| `%s` | %d | %s | %s |\n"
        .formatted(
            hard.name,
            hard.nodes,
            cells(loader, true, hard.nodes, budget),
            cells(loader, false, hard.nodes, budget));
  }

  private static String cells(MutantLoader loader, boolean guided, int nodes, Duration budget) {
    Cost all = Cost.NONE;
    while (all.failures() < FINDS_MAX && all.nanos() < budget.toNanos()) {
      SearchRun search =
          new SearchRun(guided, nodes, Long.MAX_VALUE, budget.toNanos() - all.nanos());
      all = all.plus(search.on(loader, 1 + all.failures() * SEEDS_APART));
    }
    return String.format(
        Locale.ROOT, "%d | %,d | %.1f", all.failures(), all.runs(), all.nanos() / 1e9);
  }
}
