package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.service.Question;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Three simulated members with replicas, for scripted tests.
final class Trio {
  static final ObjectId MAP = new ObjectId("map", Kind.MULTI_MAP);
  static final ObjectId COUNTER = new ObjectId("counter", Kind.COUNTER);
  static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /// Retires writers after 2 seconds, and may forget a member a minute after its departure.
  static final LeaderlessConfig HASTY =
      new LeaderlessConfig(
          1,
          64 << 20,
          Duration.ofMillis(500),
          Duration.ofMinutes(1),
          Duration.ofSeconds(2),
          Duration.ofMinutes(1),
          0,
          false);

  final LeaderlessConfig config;
  final SimulatedCluster cluster;
  final SimProcess n1;
  final SimProcess n2;
  final SimProcess n3;
  private VoterList voters = VoterList.NONE;

  Trio(LeaderlessConfig config) {
    this(config, 3);
  }

  /// For tests that need more than three members.
  Trio(LeaderlessConfig config, int members) {
    this(config, members, 1);
  }

  Trio(LeaderlessConfig config, int members, long seed) {
    this.config = config;
    cluster = SimulatedCluster.start(seed, members, host -> new Leaderless(host, config));
    n1 = cluster.nodes().get(0);
    n2 = cluster.nodes().get(1);
    n3 = cluster.nodes().get(2);
  }

  /// Returns a cluster whose members have all enrolled.
  static Trio enrolled(LeaderlessConfig config) {
    return enrolled(config, 3);
  }

  static Trio enrolled(LeaderlessConfig config, int members) {
    return new Trio(config, members).enrolAll();
  }

  Trio enrolAll() {
    put(n1, "first", "1");
    await("all enrol", () -> status(n1).roster().size() == cluster.nodes().size());
    settle();
    return this;
  }

  static Change put(String key, String value) {
    return new Change.Put(Bytes.utf8(key), Bytes.utf8(value));
  }

  static Change delete(String key) {
    return new Change.Delete(Bytes.utf8(key));
  }

  <A> A ask(SimProcess node, Question<A> question) {
    return cluster.ask(node, question).orElseThrow();
  }

  Refusal update(SimProcess node, ObjectId object, Consistency level, Change... changes) {
    return ask(node, new Questions.Update(object, List.of(changes), level, TIMEOUT_NANOS))
        .refusal();
  }

  void apply(SimProcess node, ObjectId object, Change... changes) {
    assertEquals(Refusal.NONE, update(node, object, Consistency.ONE, changes));
  }

  void put(SimProcess node, String key, String value) {
    apply(node, MAP, put(key, value));
  }

  /// Applies the changes for 0 up to `count`, exclusive.
  void applyAll(SimProcess node, int count, IntFunction<Change> change) {
    for (int from = 0; from < count; from += Limits.CHANGES_MAX) {
      List<Change> changes = new ArrayList<>();
      for (int i = from; i < Math.min(count, from + Limits.CHANGES_MAX); i++) {
        changes.add(change.apply(i));
      }
      apply(node, MAP, changes.toArray(Change[]::new));
    }
  }

  Answer<Entry> read(SimProcess node, ObjectId object, String key, Consistency level) {
    return ask(node, new Questions.Read(object, Bytes.utf8(key), level, TIMEOUT_NANOS));
  }

  List<String> values(SimProcess node, String key) {
    return values(read(node, MAP, key, Consistency.ONE).get());
  }

  static List<String> values(Entry entry) {
    return entry.siblings().stream()
        .map(sibling -> new String(sibling.value(), StandardCharsets.UTF_8))
        .sorted()
        .toList();
  }

  Status status(SimProcess node) {
    return ask(node, new Questions.AskStatus()).get();
  }

  void isolate(SimProcess node) {
    for (SimProcess other : cluster.nodes()) {
      if (!other.equals(node)) {
        cluster.simulation().network().cut(node.index(), other.index());
        cluster.simulation().network().cut(other.index(), node.index());
      }
    }
  }

  void heal() {
    cluster.simulation().network().healAll();
  }

  void restart(SimProcess node) {
    node.losePower();
    start(node);
  }

  /// Restarts a member so that it announces these protocol versions.
  void restartWith(SimProcess node, ProtocolRange protocol) {
    restartWith(node, node.config().settings().metadata(), protocol);
  }

  void restartWith(SimProcess node, Metadata tags) {
    restartWith(node, tags, node.config().settings().protocol());
  }

  private void restartWith(SimProcess node, Metadata tags, ProtocolRange protocol) {
    NodeConfig old = node.config();
    Swim.Settings it = old.settings();
    if (node.running()) {
      node.losePower();
    }
    node.configure(
        new NodeConfig(
            old.cluster(),
            old.swim(),
            new Swim.Settings(it.name(), it.address(), tags, it.seeds(), false, protocol)));
    start(node);
    cluster.runFor(Duration.ofSeconds(2));
  }

  /// Shuts members down gracefully and concurrently. Returns whether each delivered its updates.
  List<Boolean> stop(SimProcess... nodes) {
    List<Boolean> delivered = new ArrayList<>();
    for (SimProcess node : nodes) {
      node.ask(
          new Questions.HandOver(Duration.ofSeconds(15).toNanos()),
          answer -> {
            delivered.add(answer.get());
            cluster.simulation().queue().in(0, () -> node.leave(0));
          });
    }
    await("they stop", () -> Stream.of(nodes).noneMatch(SimProcess::running));
    return delivered;
  }

  void start(SimProcess node) {
    node.start();
    cluster.runFor(Duration.ofMillis(200));
    tellVoters(node);
  }

  /// Changes the voters as a store would, which members of release 0.7 do not notice.
  void vote(long store, SimProcess... members) {
    voters =
        new VoterList(
            store,
            voters.version() + 1,
            Stream.of(members).map(each -> new VoterList.Voter(id(each), each.name())).toList());
    cluster.nodes().forEach(this::tellVoters);
  }

  private void tellVoters(SimProcess node) {
    if (!voters.voters().isEmpty()
        && node.running()
        && node.config().settings().protocol().hasVersion3()) {
      node.ask(new Questions.UseVoters(voters), _ -> {});
    }
  }

  static NodeId id(SimProcess node) {
    return node.members().getFirst().id();
  }

  /// Waits until all running members have the same data and no residual.
  void settle() {
    await(
        "the replicas converge",
        () -> {
          List<Status> all =
              cluster.nodes().stream().filter(SimProcess::running).map(this::status).toList();
          return all.stream()
              .allMatch(
                  each -> each.digest() == all.getFirst().digest() && each.residualRows() == 0);
        });
  }

  /// Creates more old writers than there are members, which triggers a retirement.
  void addWriters() {
    for (int i = 0; i < 4; i++) {
      restart(n2);
      put(n2, "padding", "" + i);
    }
    cluster.runFor(Duration.ofSeconds(1));
  }

  /// Runs enough repair rounds that every member is able to fold counters.
  void pullFromAll() {
    cluster.runFor(HASTY.repairPeriod().multipliedBy(16));
  }

  void retireAllWriters() {
    settle();
    List<SimProcess> running = cluster.nodes().stream().filter(SimProcess::running).toList();
    n1.pause();
    addWriters();
    cluster.runFor(HASTY.writerAge());
    n1.resume();
    await(
        "all writers are retired",
        () -> running.stream().allMatch(node -> status(node).writers() == 0));
    settle();
  }

  void await(String goal, BooleanSupplier holds) {
    for (int looks = 0; !holds.getAsBoolean(); looks++) {
      if (looks == 480) {
        throw new AssertionError("not within two minutes: " + goal + "\n" + cluster.lately());
      }
      cluster.runFor(Duration.ofMillis(250));
    }
  }
}
