package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Catalogue;
import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Configuration;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Setting;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.junit.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests keys, settings and services with the `gossip` coordinator.
@Tag("soak")
@Tag("slow")
class GossipTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  /// Longer than a session's lease plus the time to detect a failure.
  private static final Duration LEASES_OVER = Duration.ofSeconds(25);

  private static final Duration TWO_SWEEPS = Duration.ofSeconds(65);

  /// One seed with shared keys, and one without.
  @Seeds(2)
  void wrongAnswersAreBoundedAndEverythingConverges(long seed) {
    Simulated.run(seed, GossipScenario.of(seed));
  }

  /// Roll calls query only a sample of such a cluster. A run takes minutes, so there are only two.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Tag("soak")
  @Tag("soak-only")
  void wrongAnswersAreBoundedWith24Members(int offset) {
    long seed = Soak.FRESH_SEED + offset;
    Simulated.run(seed, GossipScenario.of(seed, 24));
  }

  @Test
  @ExtendWith(InSimulator.class)
  void onlyTheLargerSideGivesUpOnTheOtherSidesServices() throws Exception {
    try (LocalCluster cluster = GossipScenario.start(_ -> {})) {
      Catalogue large = cluster.node(2).services();
      Catalogue small = cluster.node(3).services();
      var _ = cluster.node(1).services().register("web", 80, () -> true);
      var _ = small.register("db", 81, () -> true);
      await(() -> small.healthy("web").size() == 1 && large.healthy("db").size() == 1);

      cluster.cutOff(3);
      await(() -> large.healthy("db").isEmpty());
      await(() -> cluster.node(3).cluster().alive().size() == 1);
      Thread.sleep(LEASES_OVER);
      assertEquals(1, small.healthy("web").size());

      cluster.heal();
      await(() -> large.healthy("db").size() == 1);
      cluster.kill(1);
      await(() -> small.healthy("web").isEmpty() && large.healthy("web").isEmpty());
    }
  }

  @Test
  @ExtendWith(InSimulator.class)
  void aClientHasTheSameHandlesAndItsRegistrationSurvivesItsAgent() throws Exception {
    try (LocalCluster cluster = GossipScenario.start(NodeBuilder::admin);
        DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory().getParent())) {
      Setting<Integer> limit = client.configuration().setting("limit", Integer.class, 1);
      var _ = client.services().register("web", 80, () -> true);
      client.keyValues().put("a", "1");
      var _ = cluster.node(2).configuration().set("limit", utf8("2"));
      await(() -> limit.get() == 2 && cluster.node(3).keyValues().get("a").isPresent());

      for (Dcore each : List.of(client, cluster.node(3))) {
        TextKeyValues keys = each.keyValues();
        for (Executable call :
            List.<Executable>of(
                () -> keys.compareAndSet("a", "1", "2"),
                () -> keys.compareAndSet("a", "other", "2"),
                () -> keys.putIfAbsent("b", "1"))) {
          assertEquals(ErrorCode.UNSUPPORTED, assertThrows(GroupFailed.class, call).code());
        }
        assertThrows(IllegalStateException.class, each::locks);
        assertThrows(
            IllegalArgumentException.class, () -> each.crdts().map("dcore/keys", String.class));
      }

      for (int number = 1; number <= 3; number++) {
        Catalogue other = cluster.node(number % 3 + 1).services();
        cluster.kill(number);
        Thread.sleep(LEASES_OVER);
        assertEquals(1, other.healthy("web").size(), "without n" + number);
        var _ = cluster.restart(number);
      }
    }
  }

  @Test
  @ExtendWith(InSimulator.class)
  void concurrentSettingsStayInTheHistoryAndOnlyTheirAuthorCanRefuseThem() throws Exception {
    try (LocalCluster cluster = GossipScenario.start(_ -> {})) {
      Configuration one = cluster.node(1).configuration();
      Configuration three = cluster.node(3).configuration();
      Setting<Integer> limit = one.setting("a/b", Integer.class, 1, it -> it > 0 ? "" : "too low");
      assertThrows(ChangeRefused.class, () -> limit.set(0));

      cluster.cutOff(3);
      limit.set(2);
      Thread.sleep(Duration.ofSeconds(5));
      var _ = three.set("a/b", utf8("3"));
      cluster.heal();
      await(() -> limit.get() == 3 && three.history("a/b").size() == 2);

      var _ = three.set("a/b", utf8("-1"));
      await(() -> limit.problem().equals("too low"));
      assertEquals(3, limit.get());
      var _ = three.rollback("a/b", 0, "test");
      await(() -> limit.problem().isEmpty());

      for (int value = 1; value <= 25; value++) {
        limit.set(value);
      }
      assertEquals(20, one.history("a/b").size());
      assertEquals(List.of("a/b"), one.list().stream().map(Configuration.Version::key).toList());
      var _ = one.delete("a/b", "test");
      assertEquals(1, limit.get());
    }
  }

  @Test
  @ExtendWith(InSimulator.class)
  void theLeasedKeysOfAMemberAreDeletedOnlyOnceItIsForgotten() throws Exception {
    try (LocalCluster cluster = GossipScenario.start(_ -> {})) {
      TextKeyValues keys = cluster.node(1).keyValues();
      cluster.node(3).keyValues().put("lasting", "1");
      KeyValues owner = cluster.node(3).keyValues().bytes();
      long lease = owner.grantLease(Duration.ofSeconds(20)).get().lease();
      var _ = owner.put(utf8("leased"), utf8("1"), lease).get();
      await(() -> keys.get("leased").isPresent());
      cluster.kill(3);
      Callable<Long> entries =
          () -> cluster.node(1).ask(new Questions.AskStatus()).get().get().entries();
      long before = entries.call();
      Thread.sleep(TWO_SWEEPS);
      assertEquals(Optional.empty(), keys.get("leased"));
      assertEquals(before, entries.call());

      var _ = cluster.node(1).crdts().forget("n3");
      Thread.sleep(TWO_SWEEPS);
      assertEquals(before - 1, entries.call());
      assertEquals(Optional.of("1"), keys.get("lasting"));
    }
  }

  @Test
  @ExtendWith(InSimulator.class)
  void aWatchThatResumesAtAnotherMemberGetsAResync() throws Exception {
    try (LocalCluster cluster = GossipScenario.start(_ -> {})) {
      long revision =
          cluster.node(1).keyValues().bytes().put(utf8("a"), utf8("1")).get().revision();
      KvStore other = cluster.node(2).keyValues().bytes().store();
      KvStore.Notices notices = other.watch(new KvWatch(KeyRange.ALL, revision + 1)).get();
      assertInstanceOf(WatchNotice.Resync.class, notices.next().get().getFirst());
    }
  }

  @Test
  @ExtendWith(InSimulator.class)
  void aRegistrationFollowsItsClientAwayFromAnAgentThatStillRuns() throws Exception {
    try (LocalCluster cluster = GossipScenario.start(NodeBuilder::admin);
        DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory().getParent())) {
      var _ = client.services().register("web", 80, () -> true);
      TextKeyValues hurried = client.within(Duration.ofMillis(500)).keyValues();
      cluster.begin("disk n1 --slow 2s");
      assertThrows(GroupFailed.class, () -> hurried.put("a", "1"));
      cluster.heal();

      Thread.sleep(LEASES_OVER);
      assertEquals(1, cluster.node(3).services().healthy("web").size());
      assertEquals(1, client.services().healthy("web").size());
    }
  }

  @Test
  @ExtendWith(InSimulator.class)
  void membersThatDiedEarlierDoNotProlongAPartition() throws Exception {
    GossipCluster cluster = new GossipCluster(3, false);
    cluster.start("n1");
    cluster.start("n2");
    for (int i = 0; i < 6; i++) {
      cluster.start("old-" + i);
      cluster.crash("old-" + i);
    }
    var members = cluster.node("n1").cluster();
    await(() -> members.alive().size() == 2);
    Thread.sleep(LEASES_OVER);

    for (int i = 0; i < 2; i++) {
      cluster.cutOff("n2");
      Thread.sleep(SOON);
      assertEquals(1, members.alive().size());
      cluster.reconnect();
      assertTrue(Awaited.within(Duration.ofSeconds(12), () -> members.alive().size() == 2));
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    assertTrue(Awaited.within(SOON, condition));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
