package dev.dcore.sim.founding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.sim.junit.Seeds;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// However an operator runs a restore, the result is either one store or an error that gives the
/// remedy.
final class RestoreTest {
  private static final List<String> ALL = List.of("a", "b", "c");

  private interface Steps {
    void run(RestoredMachines machines) throws Exception;
  }

  private static void afterABackup(Steps steps) {
    assertEquals(
        "", SeparateRestores.attempt(1, () -> steps.run(new RestoredMachines().afterABackup())));
  }

  @Seeds(4)
  void separateRestoresGiveOneStoreThroughCrashesAndPartitions(long seed) {
    assertEquals(List.of(), new SeparateRestores().apply(seed));
  }

  @Test
  @Tag("soak")
  @Tag("slow")
  void differentBackupsAndDifferentMembersBeginNothing() {
    afterABackup(
        machines -> {
          Path other = machines.directory("other.dcb");
          machines.start("a", "b", "c");
          machines.awaitStore("a");
          machines.backUp(other);
          machines.stop("a", "b", "c");
          machines.restore(machines.backup, 0, ALL, "a", "b");
          machines.restore(other, 0, ALL, "c");
          machines.start("a", "b", "c");
          machines.assertWait("restored from different backups", "a", "b", "c");

          machines.stop("c");
          machines.restore(machines.backup, 0, List.of("a", "c", "d"), "c");
          machines.start("c");
          machines.assertWait("with different members", "a", "b", "c");

          machines.stop("c");
          machines.restore(machines.backup, 0, ALL, "c");
          machines.start("c");
          machines.assertOneStore(3, "a", "b", "c");
        });
  }

  @Test
  @Tag("soak")
  @Tag("slow")
  void aNamedMemberThatWasNotRestoredIsWaitedFor() {
    afterABackup(
        machines -> {
          machines.restore(machines.backup, 0, ALL, "a");
          machines.start("a", "b", "c");
          machines.assertWait("another store runs on b, c", "a");

          machines.stop("b");
          machines.restore(machines.backup, 0, ALL, "b");
          machines.start("b");
          machines.assertWait("there was no restore on c", "a", "b");

          machines.stop("c");
          machines.wipe("c");
          machines.start("c");
          machines.assertWait("there was no restore on c", "a", "b");
          machines.assertWait("being restored from a backup on a, b", "c");

          machines.stop("c");
          machines.restore(machines.backup, 0, ALL, "c");
          machines.start("c");
          machines.assertOneStore(3, "a", "b", "c");
        });
  }

  @Test
  void aVoterThatIsRestoredAgainDoesNotRejoinUntilAllAre() {
    afterABackup(
        machines -> {
          machines.restore("a", "b", "c");
          machines.start("a", "b", "c");
          machines.assertOneStore(3, "a", "b", "c");

          machines.stop("c");
          machines.restore("c");
          machines.start("c");
          machines.assertWait("another store runs on a, b", "c");

          machines.stop("a", "b");
          machines.restore("a");
          machines.restore("b");
          machines.start("a", "b");
          machines.assertOneStore(3, "a", "b", "c");
        });
  }

  @Test
  @Tag("soak")
  @Tag("slow")
  void overlappingAndDisjointSubsetsGiveOneStore() {
    afterABackup(
        machines -> {
          machines.restore("a", "b");
          machines.restore("b", "c");
          machines.restore("d", "e");
          machines.start("a", "b", "c", "d", "e");
          machines.assertOneStore(3, "a", "b", "c", "d", "e");
        });
  }

  /// An empty list of voters makes a node the sole voter.
  @Test
  @Tag("soak")
  @Tag("slow")
  void programsThatFindNoVotersInTheirRestoredDirectoriesBeginNoStoresOfTheirOwn() {
    afterABackup(
        machines -> {
          for (String name : ALL) {
            machines.restore(name);
            assertEquals(List.of(), Node.findVoters(machines.directory(name)));
          }
          machines.settings = node -> node.voters();
          machines.start("a", "b", "c");
          machines.assertWait("with different members", "a", "b", "c");

          machines.stop("a", "b", "c");
          for (String name : ALL) {
            machines.restore(machines.backup, 0, ALL, name);
          }
          machines.start("a", "b", "c");
          machines.assertOneStore(3, "a", "b", "c");
        });
  }

  /// The three empty nodes would be enough to bootstrap an empty store.
  @Test
  @Tag("soak")
  @Tag("slow")
  void emptyNodesJoinTheStoreOfOneRestoredNode() {
    afterABackup(
        machines -> {
          machines.wipe("b", "c");
          machines.restore("a");
          machines.start("a", "b", "c", "d");
          machines.assertOneStore(1, "a", "b", "c", "d");
        });
  }

  @Test
  @Tag("soak")
  @Tag("slow")
  void oneOfThreeBeginsAloneOnlyIfItIsToldTo() {
    afterABackup(
        machines -> {
          machines.forget("a", "b", "c");
          machines.restore(machines.backup, 0, List.of("a"), "a");
          String why = assertThrows(NodeFailed.class, () -> machines.start("a")).getMessage();
          assertTrue(String.valueOf(why).contains("--expect 1"), why);

          machines.restore("a");
          machines.settings = _ -> {};
          machines.start("a");
          machines.assertWait("the former member", "a");

          machines.stop("a");
          machines.settings = node -> node.expect(1);
          machines.start("a");
          machines.assertOneStore(1, "a");
        });
  }

  @Test
  @Tag("soak")
  @Tag("slow")
  void nodesThatEachExpectOneShareAStore() {
    afterABackup(
        machines -> {
          for (String name : ALL) {
            machines.restore(name);
          }
          machines.settings = node -> node.expect(1);
          machines.start("a", "b", "c");
          machines.assertOneStore(1, "a", "b", "c");
        });
  }

  @Test
  @Tag("soak")
  @Tag("slow")
  void aProgramRestoresEachMachineForAListOfVotersThatStandsBesideExpect() {
    afterABackup(
        machines -> {
          for (String name : ALL) {
            Group.restore(
                machines.backup, List.of(machines.directory(name)), machines.ids("a", "b", "c"));
            Thread.sleep(1_000);
          }
          machines.useVoters("a", "b", "c");
          machines.settings = machines.settings.andThen(node -> node.expect(3));
          machines.start("a", "b", "c");
          machines.assertOneStore(3, "a", "b", "c");
        });
  }
}
