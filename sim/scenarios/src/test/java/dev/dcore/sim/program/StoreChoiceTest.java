package dev.dcore.sim.program;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.base.metrics.Health;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that no member gets a store of its own by accident.
class StoreChoiceTest {
  private static final Duration SOON = ofMinutes(1);

  private static void simulate(Simulated.Program program) {
    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          program.run();
        });
  }

  private static NodeBuilder member(String name, Node... seeds) {
    NodeBuilder builder = Node.builder().name(name).dataDirectory(Path.of(name));
    List.of(seeds).forEach(seed -> builder.seeds(seed.address().toString()));
    return builder;
  }

  private static NodeBuilder gossiping(String name, Node... seeds) {
    return member(name, seeds).coordinator(Coordinators.gossip());
  }

  private static Node up(NodeBuilder builder) throws Exception {
    return builder.start().awaitUp(SOON);
  }

  private static Optional<String> seat(Node node) throws Exception {
    return node.keyValues().get("seat");
  }

  private static void assertRefused(Executable call, String... phrases) {
    String message = String.valueOf(assertThrows(Exception.class, call).getMessage());
    List.of(phrases).forEach(phrase -> assertTrue(message.contains(phrase), message));
  }

  @Test
  void aMemberWithOnlySeedsIsALearnerAcrossRestarts() {
    simulate(
        () -> {
          Node voter = up(member("voter").expect(1));
          voter.keyValues().put("seat", "ann");
          for (int start = 0; start < 2; start++) {
            try (Node app = member("app", voter).start()) {
              assertEquals(Optional.of("ann"), seat(app));
              assertFalse(app.keyValues().putIfAbsent("seat", "bob").set());
              Simulated.await("the learner is not ready", SOON, () -> Health.ready(app).ok());
              var raft = Dcore.await(app.group().orElseThrow().status()).raft();
              assertEquals(
                  List.of(voter.members().getFirst().id()),
                  List.copyOf(raft.configuration().all()));
            }
          }
        });
  }

  @Test
  void aStateMachineDoesNotMakeAMemberWithSeedsItsOwnVoter() {
    simulate(
        () -> {
          Node voter =
              up(member("voter").expect(1).stateMachine("own", new KvMachine(StoreLimits.DEFAULT)));
          voter.keyValues().put("seat", "ann");
          Node app =
              up(member("app", voter).stateMachine("own", new KvMachine(StoreLimits.DEFAULT)));
          assertEquals(Optional.of("ann"), seat(app));
        });
  }

  @Test
  void callsFailUntilTheClusterHasAStore() {
    simulate(
        () -> {
          Node first = up(member("first"));
          Node app = up(member("app", first));
          assertRefused(() -> seat(app), "--voters", "--coordinator gossip");
          assertRefused(() -> seat(first), "--voters", "--coordinator gossip");

          up(member("voter", app).expect(1)).keyValues().put("seat", "ann");
          assertEquals(Optional.of("ann"), seat(app));
        });
  }

  @Test
  void aLoneNodeKeepsItsStoreUntilItsClusterHasAReplicatedOne() {
    simulate(
        () -> {
          Node first = up(member("first"));
          first.keyValues().put("seat", "ann");
          Node app = up(member("app", first));
          assertRefused(() -> seat(app), "has not begun");
          assertEquals(Optional.of("ann"), seat(first));

          up(member("voter", first).expect(1)).keyValues().put("seat", "bob");
          Thread.sleep(ofSeconds(10));
          assertRefused(() -> seat(first), "--shared-keys=false");
          assertRefused(() -> first.services().healthy("web"), "--shared-keys=false");
          assertRefused(() -> first.configuration().set("k", new byte[1]), "--shared-keys=false");
          first.close();
          assertEquals(Optional.of("ann"), seat(up(member("first").sharedKeys(false))));
        });
  }

  @Test
  void gossipSharesKeysAndNamesBothWaysOut() {
    simulate(
        () -> {
          Node first = up(gossiping("first"));
          Node second = up(gossiping("second", first));
          first.keyValues().put("seat", "ann");
          Simulated.await("the key is not shared", SOON, () -> seat(second).isPresent());

          for (Executable call :
              List.<Executable>of(
                  () -> second.keyValues().putIfAbsent("free", "bob"),
                  () -> Dcore.await(second.queue("mails", String.class).put("hello")),
                  () -> Dcore.await(second.durableTopic("news", String.class).publish("hello")))) {
            assertRefused(call, "coordinator raft", "--shared-keys=false");
          }
        });
  }

  @Test
  void aWorkerFinishesItsMembersJobsAndIsThenToldThatNoneCanArrive() {
    simulate(
        () -> {
          Node first = up(member("first").coordinator(Coordinators.memory()));
          var mails = first.queue("mails", String.class);
          Dcore.await(mails.put("hello"));
          Node second = up(member("second", first).coordinator(Coordinators.memory()));

          Dcore.await(Dcore.await(mails.take(1, SOON, SOON)).getFirst().ack());
          for (Node each : List.of(first, second)) {
            var queue = each.queue("mails", String.class);
            assertRefused(() -> Dcore.await(queue.take(1, SOON, SOON)), "--expect");
          }
        });
  }

  @Test
  void sharedKeysDoNotHideARestoredStandaloneStore() {
    simulate(
        () -> {
          Path home = Files.createTempDirectory("restored");
          Path backup = home.resolve("backup");
          try (Node node =
              up(gossiping("old").dataDirectory(home.resolve("old")).sharedKeys(false))) {
            node.keyValues().put("seat", "ann");
          }
          var _ = Group.backupOffline(home.resolve("old"), backup);
          Path shared = home.resolve("new");
          up(gossiping("new").dataDirectory(shared)).close();
          Group.restore(backup, List.of(shared), List.of());

          assertEquals(Optional.of("ann"), seat(up(gossiping("new").dataDirectory(shared))));
        });
  }

  @Test
  void sharedKeysStaySharedAfterTheStandaloneStoreWasOpened() {
    simulate(
        () -> {
          try (Node node = up(gossiping("n1"))) {
            node.keyValues().put("seat", "ann");
            Dcore.await(node.queue("mails", String.class).put("hello"));
          }
          assertEquals(Optional.of("ann"), seat(up(gossiping("n1"))));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theStandaloneStoreOfAnEarlierReleaseStaysInUse(boolean namesGossip) {
    simulate(
        () -> {
          Node seed = up(gossiping("seed").sharedKeys(false));
          try (Node old = up(member("old", seed).sharedKeys(false))) {
            old.keyValues().put("seat", "ann");
          }
          Files.delete(Path.of("old", "shared-keys"));

          Node upgraded = up(namesGossip ? gossiping("old", seed) : member("old", seed));
          assertEquals(Optional.of("ann"), seat(upgraded));
          Dcore.await(upgraded.queue("mails", String.class).put("hello"));
        });
  }

  @Test
  void aMemberThatGossipedByDefaultKeepsItsServices() {
    simulate(
        () -> {
          Node seed = up(gossiping("seed").sharedKeys(false));
          var _ = seed.services().register("web", 80, () -> true);
          try (Node _ = up(member("old", seed).sharedKeys(false))) {
            Thread.sleep(ofSeconds(10));
          }
          Files.delete(Path.of("old", "shared-keys"));

          Node upgraded = up(member("old", seed));
          Simulated.await("no service", SOON, () -> !upgraded.services().healthy("web").isEmpty());
          assertRefused(() -> seat(upgraded), "--shared-keys=false");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "restarted", "restarted without seeds", "through a plain seed"})
  void aMemberWithAnotherCoordinatorStops(String how) {
    simulate(
        () -> {
          Node plain = up(member("plain"));
          Node voter = up(member("voter", plain).expect(1));
          if (how.startsWith("restarted")) {
            Node before = up(member("other", voter));
            Thread.sleep(ofSeconds(10));
            before.halt();
          }
          NodeBuilder other =
              switch (how) {
                case "restarted without seeds" -> member("other");
                case "through a plain seed" -> member("other", plain);
                default -> member("other", voter);
              };
          assertRefused(
              () -> up(other.coordinator(Coordinators.memory())),
              "uses the coordinator memory, but the cluster uses raft");

          voter.keyValues().put("seat", "ann");
          assertEquals(Optional.of("ann"), seat(up(member("next", plain))));
          Thread.sleep(SOON);
          assertEquals(3, voter.members().stream().filter(Member::alive).count());
        });
  }

  @Test
  void aSeedWithAnotherCoordinatorStopsNobodyWhoHasABetterOne() {
    simulate(
        () -> {
          Node stray = up(gossiping("stray"));
          Node voter = up(member("voter").expect(1));
          Node app = up(member("app", stray, voter));
          Thread.sleep(SOON);
          assertEquals(Phase.UP, app.phase());
          assertEquals(1, stray.members().size());
        });
  }
}
