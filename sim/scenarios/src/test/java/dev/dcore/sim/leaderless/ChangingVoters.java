package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.sim.leaderless.Trio.MAP;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;

/// One random run in which the voters change arbitrarily often, and members hear of it late, out of
/// order or never. Meanwhile the network splits, and members crash, stop and lose their disks.
///
/// Every majority read must see the writes that were acknowledged before it began, and every member
/// must have a majority again once the faults end.
public final class ChangingVoters {
  private static final int MEMBERS = 7;
  private static final int STEPS = 120;

  private final Trio trio;
  private final Choice random;
  private final List<SimProcess> nodes;
  private final TreeMap<Integer, NodeId> ids = new TreeMap<>();
  private final List<VoterList> lists = new ArrayList<>();
  private final List<String> acknowledged = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int keys;
  private int reads;

  public ChangingVoters(long seed) {
    trio = new Trio(Trio.HASTY.withReplicasMin(3).withVoters(3), MEMBERS, seed);
    random = trio.cluster.simulation().choices("operator").choice("step");
    nodes = trio.cluster.nodes();
    nodes.forEach(node -> ids.put(node.index(), Trio.id(node)));
  }

  /// Returns the violations.
  public List<String> run() {
    trio.enrolAll();
    changeVoters();
    for (int round = 0; round < 2; round++) {
      for (int step = 0; step < STEPS && violations.isEmpty(); step++) {
        step();
        trio.cluster.runFor(Duration.ofMillis(random.chance(0.8) ? random.below(30) : 600));
      }
      if (!violations.isEmpty()) {
        return violations;
      }
      recover();
      // A disk is lost only now, when all members have the data.
      SimProcess victim = pick();
      victim.losePower();
      victim.disk().wipe();
      trio.start(victim);
      trio.await("it has an id", () -> !victim.members().isEmpty());
      ids.put(victim.index(), Trio.id(victim));
      inheritVote(victim);
      recover();
    }
    if (violations.isEmpty() && (acknowledged.size() < 10 || reads < 10)) {
      violations.add("hardly any call succeeded");
    }
    return violations;
  }

  private void step() {
    SimProcess node = pick();
    switch (random.below(12)) {
      case 0, 1 -> changeVoters();
      case 2, 3 -> split();
      case 4 -> trio.heal();
      case 5 -> stop(node);
      case 6 -> nodes.stream().filter(each -> !each.running()).forEach(SimProcess::start);
      default -> tell(node, lists.get(Math.max(0, lists.size() - 1 - random.below(3))));
    }
    for (SimProcess each : nodes) {
      write(each);
      for (int age = 0; age < 3 && !acknowledged.isEmpty(); age++) {
        int back = random.below(Math.min(acknowledged.size(), 1 << (3 * age)));
        read(each, acknowledged.get(acknowledged.size() - 1 - back));
      }
    }
  }

  /// One change in five is a takeover, which changes the store's number.
  private void changeVoters() {
    List<SimProcess> rest = new ArrayList<>(nodes);
    List<VoterList.Voter> voters = new ArrayList<>();
    for (int left = 1 + random.below(3); left > 0; left--) {
      SimProcess node = rest.remove(random.below(rest.size()));
      voters.add(new VoterList.Voter(ids.get(node.index()), node.name()));
    }
    long store =
        lists.isEmpty() || random.chance(0.2) ? random.below(1 << 30) : lists.getLast().store();
    lists.add(new VoterList(store, lists.size(), voters));
    nodes.stream().filter(_ -> random.chance(0.6)).forEach(node -> tell(node, lists.getLast()));
  }

  private void inheritVote(SimProcess node) {
    VoterList old = lists.getLast();
    VoterList.Voter heir = new VoterList.Voter(ids.get(node.index()), node.name());
    List<VoterList.Voter> voters =
        old.voters().stream().map(it -> it.name().equals(heir.name()) ? heir : it).toList();
    VoterList next = new VoterList(old.store(), lists.size(), voters);
    lists.replaceAll(_ -> next);
    lists.add(next);
    nodes.forEach(each -> tell(each, next));
  }

  private void split() {
    BitSet side = new BitSet();
    nodes.forEach(node -> side.set(node.index(), random.chance(0.5)));
    trio.heal();
    trio.cluster.simulation().network().split(side);
  }

  private void stop(SimProcess node) {
    if (!node.running()) {
      return;
    }
    int run = node.starts();
    Runnable end =
        () -> {
          if (node.running() && node.starts() == run) {
            node.losePower();
          }
        };
    if (random.chance(0.5)) {
      end.run();
    } else {
      node.ask(
          new Questions.HandOver(Trio.TIMEOUT_NANOS),
          _ -> trio.cluster.simulation().queue().in(0, end));
    }
  }

  private void recover() {
    trio.heal();
    trio.cluster.runFor(Duration.ofSeconds(3));
    nodes.stream().filter(each -> !each.running()).forEach(trio::start);
    nodes.forEach(node -> tell(node, lists.getLast()));
    List<String> names =
        lists.getLast().voters().stream().map(VoterList.Voter::name).sorted().toList();
    for (SimProcess node : nodes) {
      trio.await(
          node + " counts " + names,
          () ->
              trio.status(node).voters().equals(names)
                  && trio.read(node, MAP, "first", MAJORITY).ok());
    }
    trio.settle();
  }

  private void write(SimProcess node) {
    String key = "k" + keys++;
    if (node.running()) {
      node.ask(
          new Questions.Update(MAP, List.of(Trio.put(key, "v")), MAJORITY, Trio.TIMEOUT_NANOS),
          answer -> {
            if (answer.ok()) {
              acknowledged.add(key);
            }
          });
    }
  }

  private void read(SimProcess node, String key) {
    if (node.running()) {
      node.ask(
          new Questions.Read(MAP, Bytes.utf8(key), MAJORITY, Trio.TIMEOUT_NANOS),
          answer -> {
            reads += answer.ok() ? 1 : 0;
            if (answer.ok() && answer.get().siblings().isEmpty()) {
              violations.add(node + " misses " + key);
            }
          });
    }
  }

  private static void tell(SimProcess node, VoterList list) {
    if (node.running()) {
      node.ask(new Questions.UseVoters(list), _ -> {});
    }
  }

  private SimProcess pick() {
    return nodes.get(random.below(MEMBERS));
  }
}
