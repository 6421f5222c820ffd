package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.identity.ClusterIds;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/// Tests when two clusters with the same label merge.
@Tag("soak")
final class MergeTest {
  private static final int FORMING_SECONDS = 610;

  private static final class TwoClusters {
    final World world;
    final SimProcess shop;
    final SimProcess staging;

    TwoClusters(long seed, int seconds) {
      world = new World(seed);
      shop = start("shop", "shop");
      staging = start("staging", "staging");
      world.pass(seconds);
    }

    SimProcess start(String name, String place, String... seeds) {
      var settings =
          new Swim.Settings(
              name,
              Simulation.address(place),
              Metadata.EMPTY,
              Stream.of(seeds).map(Simulation::address).toList());
      SimProcess node = world.simulation.add(new NodeConfig("dcore", SwimConfig.DEFAULT, settings));
      node.start();
      world.pass(3);
      return node;
    }

    void assertAlive(SimProcess at, String... names) {
      world.pass(90);
      assertEquals(List.of(names), world.aliveAt(at));
    }
  }

  @Seeds(3)
  void aStrangerAtAMembersAddressIsNotJoined(long seed) {
    TwoClusters two = new TwoClusters(seed, 0);
    SimProcess old = two.start("old", "reused", "shop");
    two.start("new", "new", "shop", "reused");
    old.kill();

    two.start("stranger", "reused", "staging");

    two.assertAlive(two.shop, "new", "shop");
  }

  @Seeds(3)
  void aStaleSeedDoesNotMergeEstablishedClustersAfterARestart(long seed) {
    TwoClusters two = new TwoClusters(seed, FORMING_SECONDS);
    two.world.simulation.processes().forEach(SimProcess::losePower);
    two.world.startAll(1);
    two.world.pass(3);

    two.start("new", "new", "shop", "staging");

    two.assertAlive(two.shop, "new", "shop");
    assertEquals(List.of("staging"), two.world.listedAt(two.staging));
  }

  @Seeds(3)
  void aNodeThatTwoEstablishedClustersWelcomeStaysInTheFirst(long seed) {
    TwoClusters two = new TwoClusters(seed, FORMING_SECONDS);
    two.staging.pause();
    two.start("new", "new", "staging", "shop");

    two.staging.resume();

    two.assertAlive(two.shop, "new", "shop");
    assertTrue(two.world.happened.contains("staging joined new"));
    assertEquals(List.of("staging"), two.world.aliveAt(two.staging));
  }

  @Seeds(3)
  void anOperatorMergesEstablishedClusters(long seed) {
    TwoClusters two = new TwoClusters(seed, FORMING_SECONDS);
    SimProcess asked = two.start("new", "new", "shop", "staging");
    two.world.pass(30);

    asked.command(new Command.Join(two.staging.address()));

    two.assertAlive(two.shop, "new", "shop", "staging");
  }

  @Seeds(3)
  void aSeedThatStartsLateJoinsAnEstablishedCluster(long seed) {
    TwoClusters two = new TwoClusters(seed, FORMING_SECONDS);
    two.start("new", "new", "shop", "late");
    two.world.pass(60);

    two.start("late", "late");

    two.assertAlive(two.shop, "late", "new", "shop");
  }

  @Seeds(3)
  void aSeedThatLostItsDirectoryIsJoinedAgain(long seed) {
    TwoClusters two = new TwoClusters(seed, 0);
    SimProcess member = two.start("new", "new", "shop");
    two.shop.kill();
    two.shop.disk().wipe();

    two.shop.start();

    two.assertAlive(member, "new", "shop");
  }

  @Seeds(3)
  void aStrangerWithOtherSeedsIsNotTakenForARecreatedSeed(long seed) {
    TwoClusters two = new TwoClusters(seed, 0);
    SimProcess member = two.start("new", "new", "shop");
    two.world.pass(FORMING_SECONDS);
    two.shop.kill();
    two.start("young", "young");

    two.start("stranger", "shop", "young");

    two.assertAlive(member, "new");
  }

  @Seeds(1)
  void aMemberThatWasDownReturnsAfterAnyNumberOfJoins(long seed) {
    TwoClusters two = new TwoClusters(seed, 0);
    SimProcess witness = two.start("witness", "witness", "shop");
    SimProcess absent = two.start("absent", "absent", "shop");
    absent.kill();
    for (int i = 0; i < 2 * ClusterIds.IDS_MAX; i++) {
      SimProcess added = two.start("m" + i, "m" + i);
      two.shop.command(new Command.Join(added.address()));
      two.world.passUntil("witness joined m" + i);
      added.command(new Command.Leave());
    }

    absent.start();

    two.assertAlive(witness, "absent", "shop", "witness");
  }

  @Seeds(3)
  void twoMembersAddMachinesAtTheSameTime(long seed) {
    TwoClusters two = new TwoClusters(seed, 0);
    SimProcess second = two.start("second", "second", "shop");
    SimProcess added = two.start("added", "added");
    two.world.pass(FORMING_SECONDS);

    two.shop.command(new Command.Join(added.address()));
    second.command(new Command.Join(two.staging.address()));

    two.assertAlive(added, "added", "second", "shop", "staging");
  }
}
