package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.searched.KernelSearch;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants of the kernel's protocols that the exhaustive searches must detect. A search that misses
/// its mutant proves nothing about the real code.
@Tag("slow")
@Tag("soak")
final class SearchedMutantsTest {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/";

  /// @param property a substring of the violation that the search must report
  record Planted(KernelSearch search, Mutant mutant, String property) {
    @Override
    public String toString() {
      return mutant.name();
    }
  }

  static List<Planted> all() {
    return Stream.of(raft(), others()).flatMap(List::stream).toList();
  }

  private static List<Planted> raft() {
    String elected = "no node can be elected without";
    return List.of(
        new Planted(KernelSearch.TWO_CANDIDATES, ofTheZoo("second-vote-in-a-term"), "one leader"),
        new Planted(
            KernelSearch.DEPOSED_LEADER,
            ofTheZoo("read-index-without-a-round-of-heartbeats"),
            "a read sees"),
        new Planted(
            KernelSearch.OLD_TERM,
            ofTheZoo("entry-of-an-old-term-is-committed-by-counting"),
            elected),
        new Planted(
            KernelSearch.SLOW_DISKS, ofTheZoo("leader-counts-itself-before-the-sync"), elected),
        new Planted(
            KernelSearch.LOST_ENTRY, ofTheZoo("voter-with-a-lost-end-votes-as-before"), elected),
        new Planted(
            KernelSearch.SHRINKING_VOTERS,
            mutant(
                "new-voters-commit-alone",
                "internal/raft/Configuration.java",
                "return joint() ? Math.min(value, quorumValue(incoming, valueOf)) : value;",
                "return joint() ? quorumValue(incoming, valueOf) : value;"),
            elected),
        new Planted(
            KernelSearch.RESTARTED_READER,
            mutant(
                "every-life-numbers-its-reads-from-one",
                "internal/raft/Reads.java",
                "this.lastId = choices.choice(\"read-ids\").between(0, RaftMessage.NUMBERS_END / 2);",
                ";"),
            "a read sees"));
  }

  private static List<Planted> others() {
    return List.of(
        new Planted(
            KernelSearch.TWO_PROPOSERS,
            mutant(
                "proposer-ignores-an-accepted-cut",
                "internal/membership/stable/Proposal.java",
                "proposed = adoptedCut == null ? ownCut : adoptedCut;",
                "proposed = ownCut;"),
            "are equal"),
        new Planted(
            KernelSearch.RESTARTED_VOTER,
            mutant(
                "restarted-process-votes-again",
                "internal/membership/stable/HeldView.java",
                "index = found >= 0 && next.members().get(found).boot() == self().boot() ? found : -1;",
                "index = found;"),
            "are equal"),
        new Planted(
            KernelSearch.TWO_FOUNDERS,
            mutant(
                "founder-ignores-a-store-that-has-begun",
                "internal/replica/bootstrap/Founding.java",
                "List<NodeId> chosen = binding.isEmpty() ? voters : newest(binding).voters();",
                "List<NodeId> chosen = voters;"),
            "the same voters"),
        new Planted(
            KernelSearch.CRASH_IN_BOOTSTRAP,
            mutant(
                "acceptor-answers-before-it-has-saved",
                "internal/replica/bootstrap/Founding.java",
                "state = next;",
                "state = next; saved = next; then.run();"),
            "a majority"));
  }

  static List<Planted> tried() {
    return all().stream().filter(planted -> Zoo.isTried(planted.mutant())).toList();
  }

  @ParameterizedTest
  @MethodSource("all")
  void hasItsLineInTheCode(Planted planted) {
    assertNotEquals("", MutantCompiler.mutatedSource(planted.mutant()));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Planted planted) throws ReflectiveOperationException {
    MutantLoader loader = new MutantLoader(MutantCompiler.compile(planted.mutant()));
    Object search =
        loader.loadClass(KernelSearch.class.getName()).getField(planted.search().name()).get(null);

    String violation = (String) ((Supplier<?>) search).get();

    System.out.println(planted + ": " + violation);
    assertTrue(
        violation.lines().limit(1).anyMatch(why -> why.contains(planted.property())),
        planted + " is not found by its property\n" + violation);
    assertTrue(FixedMutants.kills(planted.mutant(), violation), violation);
  }

  private static Mutant ofTheZoo(String name) {
    return ConsensusMutants.ALL.stream()
        .filter(it -> it.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private static Mutant mutant(String name, String file, String line, String replacement) {
    return new Mutant(name, KERNEL + file, line, replacement, 0);
  }
}
