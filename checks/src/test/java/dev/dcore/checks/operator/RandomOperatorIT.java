package dev.dcore.checks.operator;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.operator.Judge.Failure;
import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// This build passes random plans. A failure is shrunk, and prints the options that replay it with
/// the members' events. `-Ddcore.operator.seeds=N` sets the number of plans.
@Tag("slow")
@Tag("soak")
@Needs("git")
class RandomOperatorIT {
  private static final int SEEDS = Soak.size("dcore.operator.seeds", 15, 500);

  /// The oldest release that this build must match.
  private static final String OLDEST = "0.5";

  @Test
  void plansPass() throws Exception {
    List<String> earlier =
        Release.versions().reversed().stream().filter(each -> each.compareTo(OLDEST) >= 0).toList();
    try (Judge judge = new Judge(Stage.THIS_BUILD, earlier)) {
      String replayed = System.getProperty("dcore.operator.plan");
      Optional<Failure> failure =
          replayed == null
              ? firstFailure(judge)
              : judge.failure(
                  Plan.parse(replayed), Long.getLong("dcore.operator.schedule", 1), true);

      assertEquals(Optional.empty(), failure);
    }
  }

  @Test
  void embeddedServersRollJustAfterARestart() throws Exception {
    Plan plan =
        Plan.parse(
            "expect=3 kind=server agents=false seeds=1 election=500; stop s3; stop s1 s2; start s3;"
                + " start s2; wait 2; start s1; check; stop s2; delete s2;"
                + " add s4 server embedded b 2; check; stop s1; delete s1; check");
    try (Judge judge = new Judge(Stage.THIS_BUILD, List.of())) {
      assertEquals(Optional.empty(), judge.failure(plan, 1_547_464_786, false));
    }
  }

  /// The successor stops before the leader's next round, and a second old disk is then deleted.
  @Test
  void aLastingSuccessorTakesItsVoteEvenWhileItStops() throws Exception {
    try (Judge judge = new Judge(Stage.THIS_BUILD, List.of())) {
      for (String absence : List.of("", "wait 400; ")) {
        for (String stops :
            List.of(
                "stop s1; stop s2; delete s2; start s1", "stop s1 s2 s3; delete s2; start s1 s3")) {
          Plan plan =
              Plan.parse(
                  "expect=3 kind=lasting seeds=3; stop s1; delete s1; "
                      + absence
                      + "add s1 lasting agent a 1; check; "
                      + stops
                      + "; check");
          for (long schedule = 1; schedule <= 3; schedule++) {
            assertEquals(Optional.empty(), judge.failure(plan, schedule, false));
          }
        }
      }
    }
  }

  /// Its request to leave may make the leader promote the other successor first.
  @Test
  void eachOfTwoSuccessorsTakesAVoteWhileOneStops() throws Exception {
    try (Judge judge = new Judge(Stage.THIS_BUILD, List.of())) {
      Plan plan =
          Plan.parse(
              "expect=5 kind=lasting seeds=5; stop s1 s2; delete s1; delete s2;"
                  + " add s1 lasting agent a 1; add s2 lasting agent a 2; check; stop s2;"
                  + " stop s3 s4; delete s3; delete s4; start s2; check");
      for (long schedule = 1; schedule <= 6; schedule++) {
        assertEquals(Optional.empty(), judge.failure(plan, schedule, false));
      }
    }
  }

  /// The seed of m8 is gone, so only the restarted servers can find it again.
  @Test
  void aMemberAtTheAddressOfADepartedOneIsRemembered() throws Exception {
    Plan plan =
        Plan.parse(
            "expect=1 kind=server agents=false seeds=1 zones=false election=500 grace=3600;"
                + " add m8 temporary embedded b 4; stop m8; delete m8;"
                + " add m8 temporary embedded b 4; add s16 lasting embedded c 16;"
                + " add s17 lasting embedded b 17; check; stop s1; backup; restore; check");
    try (Judge judge = new Judge(Stage.THIS_BUILD, List.of())) {
      assertEquals(Optional.empty(), judge.failure(plan, 135_400_807, false));
    }
  }

  @Test
  void anEmptyReplicaFollowsASecondTakeover() throws Exception {
    try (Stage stage = new Stage(Stage.THIS_BUILD)) {
      var kinds =
          stage.rehearse(Planner.plan(52006).first(21), 52006, false).stream()
              .map(Complaint::kind)
              .toList();

      assertTrue(
          kinds.contains(Complaint.Kind.NEEDS_TAKE_OVER)
              && !kinds.contains(Complaint.Kind.LEFT_OUT),
          kinds::toString);
    }
  }

  /// An added voter stops, or crashes, while the majority has no spare; a night interrupts a
  /// rolling replacement; a lone founder and its added servers stop for a restore.
  @Test
  void addedVotersNeverCostUnmarkedServersTheirStore() throws Exception {
    try (Stage stage = new Stage(Stage.THIS_BUILD)) {
      for (var each :
          List.of(entry(1315, 53), entry(1191, 28), entry(1046, 31), entry(31103, 28))) {
        Plan plan = Planner.plan(each.getKey()).first(each.getValue());

        // Without marks, replicated data may have been on the deleted disks alone.
        assertEquals(
            List.of(),
            stage.rehearse(plan, each.getKey(), false).stream()
                .filter(it -> it.certain() || it.kind() != Complaint.Kind.LOST_UPDATE)
                .toList());
      }
    }
  }

  private static Optional<Failure> firstFailure(Judge judge) throws Exception {
    for (long seed = Soak.FRESH_SEED; seed < Soak.FRESH_SEED + SEEDS; seed++) {
      Optional<Failure> failure = judge.failure(Planner.plan(seed), seed, false);
      if (failure.isPresent()) {
        IO.println("seed " + seed + " fails with " + failure.get());
        return Optional.of(Shrinker.shrink(judge, failure.get()));
      }
    }
    IO.println(
        SEEDS + " plans pass; no earlier release avoids their " + judge.excused() + " complaints");
    return Optional.empty();
  }
}
