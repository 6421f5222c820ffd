package dev.dcore.sim.mutants;

import dev.dcore.sim.leaderless.ChangingVoters;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants of leaderless replication. A run under faults must detect each one.
@Tag("slow")
@Tag("soak")
class CrdtMutantsTest {
  private static final String PACKAGE =
      "kernel/src/main/java/dev/dcore/kernel/internal/protocols/crdt/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "takes-back-a-deleted-value",
              PACKAGE + "Replica.java",
              "dot -> hasSeen(seen, local, dot, remote),",
              "dot -> !local.siblings().isEmpty() && hasSeen(seen, local, dot, remote),",
              1),
          new Mutant(
              "forgets-a-deletion-that-overtakes-its-value",
              PACKAGE + "Replica.java",
              "if (!same || (withContext && !local.residual().covers(residual))) {",
              "if (!same) {",
              9),
          new Mutant(
              "acknowledges-before-it-has-saved",
              PACKAGE + "Operations.java",
              "return () -> storage.whenSaved(() -> answer.accept(Answer.of(value)));",
              "return () -> answer.accept(Answer.of(value));",
              1),
          new Mutant(
              "resumes-its-dots-from-the-disk",
              PACKAGE + "LocalWriter.java",
              "writer = new Writer(lineage, epoch, newUniqueId());",
              "writer = new Writer(lineage, Math.max(epochMin, 1), self.id().low());",
              14),
          new Mutant(
              "advances-its-vector-over-a-lost-delta",
              PACKAGE + "Deltas.java",
              "if (replica.seen().counter(writer) >= interval.after() || replica.seen().retired(writer)) {",
              "if (true) {",
              2),
          new Mutant(
              "omits-deleted-dots-from-a-delta",
              PACKAGE + "HeldDots.java",
              "onDropped(sibling.dot());",
              "if (!after.siblings().isEmpty()) { onDropped(sibling.dot()); }",
              24),
          new Mutant(
              "names-a-keyframe-that-it-does-not-cover",
              PACKAGE + "Keyframes.java",
              ".filter(each -> seen.covers(each.vector()))",
              ".filter(each -> true)",
              31),
          new Mutant(
              "merges-a-delta-without-its-keyframe",
              PACKAGE + "Deltas.java",
              "return keyframe.isEmpty() || onDelta(keyframe.get().join(rest), relative.delta());",
              "replica.merge(keyframe.orElse(VersionVector.EMPTY).join(rest), relative.delta().rows(), true); return keyframe.isEmpty() || onDelta(keyframe.get().join(rest), relative.delta());",
              5),
          new Mutant(
              "advances-its-vector-before-a-repair-is-complete",
              PACKAGE + "Repair.java",
              "askNext();",
              "askNext(); replica.merge(theirs, rows, false); replica.advance(start);",
              1),
          new Mutant(
              "retires-writers-by-their-age-alone",
              PACKAGE + "Retirement.java",
              "if (pause > 0) {",
              "if (isWorthRetiring(host.wallMillis() - ageMillis)) { replica.seen().floors().forEach("
                  + "each -> replica.retire(each.lineage(), host.wallMillis() - ageMillis));"
                  + " } else if (pause > 0) {",
              1),
          new Mutant(
              "counts-a-concurrent-fold-twice",
              PACKAGE + "Shares.java",
              "folds.merge(lineage(each), each, (a, b) -> floor(a) >= floor(b) ? a : b);",
              "folds.put(folds.containsKey(lineage(each)) ? -lineage(each) : lineage(each), each);",
              1),
          new Mutant(
              "keeps-what-a-fold-replaces",
              PACKAGE + "LocalWriter.java",
              "siblings.removeIf(sibling -> Shares.below(floor, sibling));",
              "siblings.removeIf(each -> Shares.below(floor, each) && each.value().length == 8);",
              9),
          new Mutant(
              "discards-a-late-write-and-what-it-replaced",
              PACKAGE + "Replica.java",
              "return !Ancestors.neverSeen(sibling, row.siblings(), each -> covers(vector, row, each));",
              "return true;",
              105),
          new Mutant(
              "takes-a-fold-for-a-new-update",
              PACKAGE + "Replica.java",
              "return covers(vector, row, dot) || (!ahead && Shares.foldsNone(sibling, row.siblings()));",
              "return covers(vector, row, dot);",
              2),
          new Mutant(
              "loses-the-writes-of-a-member-that-was-once-forgotten",
              PACKAGE + "LocalWriter.java",
              """
              private @Nullable Writer writer;
              this.run = newUniqueId();
              List<Sibling> siblings = List.copyOf(after);""",
              """
              private @Nullable Writer writer; private boolean warned; private boolean listed;
              this.run = newUniqueId(); replica.observe((old, row) -> { \
              if (row.key().equals(Roster.key(name))) { \
              listed = row.siblings().stream().anyMatch(each -> each.value().length > 0); \
              warned |= !listed && old.stream().anyMatch(each -> !row.entry().dots().contains(each.dot())); } });
              List<Sibling> siblings = warned && listed && key.name().equals("map") && before.isEmpty() \
              && replica.seen().floor(replica.lineage()) > 1 \
              ? List.of() : List.copyOf(after);""",
              17),
          new Mutant(
              "counts-only-the-living-in-a-quorum",
              PACKAGE + "Quorums.java",
              "return Quorums.this.shortage(census, level, respondents(), needsMajorityOfAll());\n"
                  + "return shortage(census(), level, running(), false);",
              "return respondents().size() >= level.required(running().size()) ? null : new Shortage(0, 0, 0, Shortage.REPLICAS);\n"
                  + "return null;",
              4),
          new Mutant(
              "reads-a-quorum-without-repairing-it",
              PACKAGE + "Operations.java",
              "fetched -> fetched.repair(successCallback(answer, agreed(key, fetched)), failed),",
              "fetched -> successCallback(answer, agreed(key, fetched)).run(),",
              41),
          new Mutant(
              "expires-a-concurrent-write-too",
              PACKAGE + "Expiry.java",
              "rest.removeIf(sibling -> sibling.dot().equals(due.dot()));",
              "rest.clear();",
              10),
          new Mutant(
              "restarts-a-time-to-live-at-each-copy",
              PACKAGE + "Expiry.java",
              "replica.setAges(this);",
              "",
              121),
          new Mutant(
              "keeps-the-rows-of-deleted-keys",
              PACKAGE + "Residuals.java",
              "if (seen.covers(residual.context)) {",
              "if (seen.covers(residual.context) && residual.emptyRows.isEmpty()) {",
              1));

  private static final List<Mutant> OF_VOTER_CHANGES =
      List.of(
          new Mutant(
              "counts-a-new-voter-that-has-not-copied",
              PACKAGE + "VoterChange.java",
              "} else if (hasEnoughCopies(newest)) {",
              "} else if (true) {",
              1),
          new Mutant(
              "ignores-new-voters-while-they-copy",
              PACKAGE + "VoterSets.java",
              "List<VoterSet> needed = sets;",
              "List<VoterSet> needed = complete == null ? sets : List.of(complete);",
              7),
          new Mutant(
              "ignores-old-voters-while-the-new-ones-copy",
              PACKAGE + "VoterSets.java",
              "List<VoterSet> needed = sets;",
              "List<VoterSet> needed = complete == null ? sets : List.of(sets.getLast());",
              1));

  /// One run in which the voters change.
  public static final class VoterChangeRun implements LongFunction<List<String>> {
    @Override
    public List<String> apply(long seed) {
      return new ChangingVoters(seed).run();
    }
  }

  static List<Mutant> triedOfVoterChanges() {
    return Zoo.tried(OF_VOTER_CHANGES);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("triedOfVoterChanges")
  void isFoundWhileTheVotersChange(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, VoterChangeRun.class));
  }

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, CrdtRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
    OF_VOTER_CHANGES.forEach(MutantCompiler::mutatedSource);
  }
}
