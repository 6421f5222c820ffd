package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.BallotSlots;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.persistence.DiskDamage;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

/// Restarts a replica with one corrupted byte in its files, or without its ballot. No acknowledged
/// write is lost, the other replicas stay available, and the replica soon catches up.
@Tag("soak")
final class DamagedReplicaTest {
  private static final int SEEDS = 6;
  private static final int DAMAGES = 10;
  private static final int KEYS = 100;
  private static final LogConfig LOG =
      new LogConfig("wal", 32 << 10, 4 << 10, 8 << 10, SyncPolicy.EVERY_APPEND);

  /// The interval at which nodes retry a dead member. The first node is the only seed, so if it
  /// loses its member list, it has to wait for the other nodes to contact it.
  private static final long RECONNECT_NANOS = SwimConfig.DEFAULT.reconnectNanos();

  @Seeds(SEEDS)
  void damagedReplicaRecovers(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    SimulatedGroup group =
        new SimulatedGroup(
            seed,
            3,
            3,
            _ -> new KvMachine(StoreLimits.DEFAULT),
            voters -> GroupConfig.of(voters).withLog(LOG).withCheckpointBytes(20 << 10));
    Map<String, String> written = new TreeMap<>();
    group.startAll();
    group.runFor(5);
    write(group, group.node(1), written, random, KEYS);
    for (int run = 0; run < DAMAGES; run++) {
      SimProcess damaged = group.node(1 + run % 3);
      SimProcess other = group.node(1 + (run + 1) % 3);
      damaged.losePower();
      String what = damage(damaged, random);
      write(group, other, written, random, random.nextInt(20));
      damaged.start();
      write(group, other, written, random, 3);
      if (damaged == group.node(1) && what.startsWith("members.")) {
        group.simulation.runFor(RECONNECT_NANOS);
      }
      group.runFor(5);

      GroupAnswer.Status status = group.status(damaged);
      assertEquals("", status.stopped(), what);
      assertFalse(status.notes().contains("does not vote"), () -> what + ": " + status.notes());
      written.forEach(
          (key, value) -> assertEquals(value, group.get(damaged, key, ReadLevel.LOCAL), what));
    }
  }

  /// Its remaining files say that it is the only voter. It must not elect itself on that basis.
  @Seeds(SEEDS)
  void firstVoterOfAGroupThatHasGrownGetsItsDataFromTheOthers(long seed) {
    SimulatedGroup group = new SimulatedGroup(seed, 3, 1);
    SimProcess first = group.node(1);
    group.startAll();
    group.runFor(5);
    group.put(first, "key", "needle");
    if (seed % 3 == 0) {
      group.request(first, new GroupRequest.Checkpoint(1));
    }
    List<NodeId> all = List.of(SimulatedGroup.id(1), SimulatedGroup.id(2), SimulatedGroup.id(3));
    group.request(first, new GroupRequest.Reconfigure(all));
    group.put(first, "key", "later");
    group.runFor(1);
    group.simulation.processes().forEach(SimProcess::kill);
    Map<String, byte[]> files = first.disk().image();
    if (seed % 2 == 0) {
      assertTrue(files.keySet().removeIf(name -> name.startsWith("wal/")));
    } else {
      files.values().forEach(DamagedReplicaTest::damageNeedle);
    }
    first.disk().load(files);
    first.start();
    group.runFor(10);
    assertEquals("", group.status(first).stopped());
    assertNull(group.status(first).raft().leader());

    group.startAll();
    group.runFor(15);
    assertEquals("later", group.get(first, "key", ReadLevel.LOCAL));
    assertFalse(group.status(first).notes().contains("does not vote"));
  }

  private static void damageNeedle(byte[] file) {
    int at = new String(file, StandardCharsets.ISO_8859_1).indexOf("needle");
    if (at >= 0) {
      file[at] = 'N';
    }
  }

  @Seeds(SEEDS)
  void onlySeedThatHasLostItsMembersIsFoundAndCatchesUp(long seed) {
    SimulatedGroup group = new SimulatedGroup(seed, 3, 3);
    group.startAll();
    group.runFor(5);
    SimProcess forgetful = group.node(1);
    forgetful.losePower();
    Map<String, byte[]> files = forgetful.disk().image();
    assertTrue(files.keySet().removeIf(name -> name.startsWith("members.")));
    forgetful.disk().load(files);
    // Wait until the other nodes declare it dead and stop probing it.
    group.runFor(10);
    group.put(group.node(2), "key", "value");

    forgetful.start();
    group.simulation.runFor(RECONNECT_NANOS);
    group.runFor(5);
    assertEquals("value", group.get(forgetful, "key", ReadLevel.LOCAL));
  }

  @Seeds(SEEDS)
  void replicaThatHasLostItsBallotVotesAgain(long seed) {
    boolean damaged = seed % 2 == 0;
    int voters = seed % 3 == 0 ? 2 : 3;
    SimulatedGroup group = new SimulatedGroup(seed, voters, voters);
    group.startAll();
    group.runFor(5);
    SimProcess other = group.node(1);
    SimProcess forgetful = group.node(2);
    group.put(other, "key", "before");
    forgetful.losePower();
    loseBallot(forgetful, damaged);
    forgetful.start();
    group.runFor(5);

    group.put(forgetful, "key", "after");
    group.runFor(1);
    assertEquals("after", group.get(forgetful, "key", ReadLevel.LOCAL));
    String notes = group.status(forgetful).notes();
    assertTrue(notes.contains("ballot.0 and ballot.1"), notes);
    assertFalse(notes.contains("does not vote"), notes);
    // From here on, every quorum needs this replica's vote.
    group.voters().stream().skip(2).forEach(SimProcess::kill);
    List.of(other, forgetful).forEach(SimProcess::kill);
    List.of(other, forgetful).forEach(SimProcess::start);
    group.runFor(5);
    group.put(other, "key", "last");
  }

  /// The replica votes for a leader that crashes immediately, and then loses its ballot. The third
  /// replica missed that election, so it could campaign in the same term.
  @Seeds(SEEDS)
  void replicaThatHasLostItsBallotElectsNoSecondLeaderInATerm(long seed) {
    SimulatedGroup group = new SimulatedGroup(seed, 3, 3);
    group.startAll();
    group.runFor(5);
    group.put(group.leader(), "key", "value");
    SimProcess first = group.leader();
    List<SimProcess> others = new ArrayList<>(group.voters());
    others.remove(first);
    SimProcess third = others.get(1);
    Map<Long, SimProcess> leaders = new TreeMap<>();
    List<SimProcess> gone = new ArrayList<>();
    BitSet away = new BitSet();
    away.set(third.index());
    group.simulation.network().split(away);
    first.losePower();
    group.simulation.observe(
        Observer.both(
            group,
            new Observer() {
              @Override
              public void traced(SimProcess process, TraceEvent event) {
                if (event instanceof RaftTrace.RoleChanged(Role role, long term, var _)
                    && role == Role.LEADER) {
                  assertNull(leaders.put(term, process), "two leaders in term " + term);
                  if (gone.isEmpty()) {
                    gone.add(process);
                    group.simulation.queue().in(0, () -> gone.forEach(SimProcess::losePower));
                    SimProcess voter = process == first ? others.getFirst() : first;
                    group.simulation.queue().in(0, voter::losePower);
                  }
                }
              }
            }));
    first.start();
    group.runFor(5);
    SimProcess voter = gone.getFirst() == first ? others.getFirst() : first;
    assertFalse(voter.running());
    loseBallot(voter, seed % 2 == 0);
    group.simulation.network().rejoin(away);
    voter.start();
    group.runFor(10);
    assertEquals(1, leaders.size(), "a leader was elected by a forgotten vote");

    group.startAll();
    group.runFor(5);
    group.put(voter, "key", "after");
    assertEquals("after", group.get(third, "key", ReadLevel.LINEARIZABLE));
  }

  private static void loseBallot(SimProcess process, boolean damaged) {
    Map<String, byte[]> files = process.disk().image();
    BallotSlots.NAMES.forEach(
        name -> files.computeIfPresent(name, (_, was) -> damaged ? new byte[was.length] : null));
    process.disk().load(files);
  }

  private static void write(
      SimulatedGroup group,
      SimProcess at,
      Map<String, String> written,
      SplittableRandom random,
      int keys) {
    for (int i = 0; i < keys; i++) {
      String key = "key" + random.nextInt(KEYS);
      String value = random.nextLong() + "-".repeat(random.nextInt(400));
      group.put(at, key, value);
      written.put(key, value);
    }
  }

  /// @return the file and offset of the corrupted byte
  private static String damage(SimProcess process, SplittableRandom random) {
    DiskDamage.Place at = process.disk().damage().somewhere(random::nextInt);
    process.disk().damage().flip(at.file(), at.offset(), 1 + random.nextInt(255));
    return at.file() + " at byte " + at.offset();
  }
}
