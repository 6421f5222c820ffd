package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongFunction;

/// Five voters in two zones run a store whose quorum policy requires both zones. Clients write
/// while nodes lose power and restart. Then one zone is lost permanently, possibly the one with the
/// majority. Every acknowledged write must be on a disk in the other zone.
public final class ZoneLossRun implements LongFunction<List<String>> {
  private static final int ROUNDS = 6;
  private static final int WRITES = 8;
  private static final int IN_ZONE_A = 3;
  private static final int NODES = 5;

  private static final KvMachine READER = new KvMachine(StoreLimits.DEFAULT);

  /// Public so that the mutant loader can call it.
  public ZoneLossRun() {}

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    SimulatedGroup group = new SimulatedGroup(seed, NODES, NODES);
    Choice choice = group.simulation.choices("world").choice("zones");
    group.startAll();
    group.runFor(5);
    tag(group);
    group.runFor(3);
    GroupAnswer set =
        group.request(
            group.leader(), new GroupRequest.SetPolicy(QuorumPolicy.parse("zones=2"), false));
    if (!(set instanceof GroupAnswer.Done)) {
      return List.of("the policy was refused: " + set);
    }
    Map<String, Long> writes = new LinkedHashMap<>();
    for (int round = 0; round < ROUNDS; round++) {
      List<SimProcess> zone = zone(group, choice.below(2));
      zone.stream().limit(2).forEach(SimProcess::losePower);
      write(group, choice, "round " + round, writes);
      if (round < ROUNDS - 1) {
        group.startAll();
        tag(group);
        group.runFor(choice.below(4));
      }
    }
    List<String> acknowledged =
        writes.keySet().stream().filter(key -> group.succeeded(writes.get(key))).toList();
    List<SimProcess> lost = zone(group, choice.below(2));
    lost.stream().filter(SimProcess::running).forEach(SimProcess::losePower);
    List<SimProcess> left =
        group.simulation.processes().stream().filter(each -> !lost.contains(each)).toList();
    left.stream().filter(each -> !each.running()).forEach(SimProcess::start);
    group.runFor(2);
    TreeSet<String> missing = new TreeSet<>(acknowledged);
    left.forEach(each -> missing.removeIf(key -> has(group, each, key)));
    return acknowledged.isEmpty()
        ? List.of("no write was acknowledged")
        : missing.stream().map(key -> "an acknowledged write is lost: " + key).toList();
  }

  private static List<SimProcess> zone(SimulatedGroup group, int number) {
    List<SimProcess> all = group.simulation.processes();
    return number == 0 ? all.subList(0, IN_ZONE_A) : all.subList(IN_ZONE_A, NODES);
  }

  private static void tag(SimulatedGroup group) {
    for (int zone = 0; zone < 2; zone++) {
      Metadata tags = Metadata.of(Map.of("zone", zone == 0 ? "a" : "b"));
      zone(group, zone).forEach(each -> each.command(new Command.SetMetadata(tags)));
    }
  }

  private static void write(
      SimulatedGroup group, Choice choice, String round, Map<String, Long> writes) {
    List<SimProcess> running =
        group.simulation.processes().stream().filter(SimProcess::running).toList();
    for (int i = 0; i < WRITES; i++) {
      String key = round + ", write " + i;
      SimProcess at = running.get(choice.below(running.size()));
      writes.put(key, group.begin(at, new KvOp.Put(bytes(key), new byte[9])));
      group.simulation.runFor(choice.between(0, Duration.ofMillis(800).toNanos()));
    }
  }

  private static boolean has(SimulatedGroup group, SimProcess replica, String key) {
    try (StateView state =
        ((GroupAnswer.Snapshot) group.request(replica, new GroupRequest.TakeAll(false))).view()) {
      byte[] query = KvMessages.QUERIES.encode(new KvQuery.Get(bytes(key), 0));
      KvAnswer found = KvMessages.ANSWERS.decode(READER.query(query, new StateHistory(state)));
      return !((KvAnswer.Found) found).items().isEmpty();
    } catch (UnknownQuery | MalformedFrame e) {
      throw new AssertionError(e);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
