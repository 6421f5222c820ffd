package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Catalogue;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Setting;
import dev.dcore.sim.program.AnswerChecker.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Agents under gossip and their clients go through the simulator's faults, and through faults that
/// outlast every timeout. The [AnswerChecker] judges their answers throughout.
///
/// Each member and client has an instance of a service with its own name. Each excuse states a rule
/// of `docs/guides/gossip.md`.
public final class GossipScenario {
  private static final Duration TTL = Duration.ofSeconds(5);

  /// The usual number of agents. In a larger cluster, only this many have a client.
  private static final int FEW = 3;

  private final long seed;
  private final GossipCluster cluster;
  private final AnswerChecker checker;
  private final Random random;
  private final IdentityHashMap<Dcore, Setting<String>> settings = new IdentityHashMap<>();

  /// Shuffled before each fault, which strikes the first ones.
  private final List<String> agents;

  /// Makes names and values unique.
  private int serial;

  private GossipScenario(long seed, int size) throws IOException {
    this.seed = seed;
    cluster = new GossipCluster(size, seed % 2 != 0);
    checker = new AnswerChecker(cluster.agents);
    agents = new ArrayList<>(cluster.agents);
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  /// The agents share their keys if the seed is odd. Each pair of seeds begins with the next fault,
  /// whatever the schedule, so a mutant's recorded seed keeps finding it early.
  public static Simulated.Program of(long seed) {
    return of(seed, FEW);
  }

  static Simulated.Program of(long seed, int size) {
    return () -> new GossipScenario(seed, size).run();
  }

  static LocalCluster start(Consumer<NodeBuilder> more) throws Exception {
    return LocalCluster.start(
        FEW, node -> more.accept(node.coordinator(Coordinators.gossip()).sharedKeys(true)));
  }

  private void run() throws Exception {
    setUp();
    List<Simulated.Program> faults =
        Arrays.asList(
            this::loseAgent,
            this::drawFaults,
            this::loseMajority,
            this::partition,
            this::fillDisk,
            this::loseNewMembers);
    Collections.rotate(faults, -Math.floorMod(seed / 2, faults.size()));
    Collections.shuffle(faults.subList(1, faults.size()), random);
    for (Simulated.Program fault : faults) {
      Collections.shuffle(agents, random);
      fault.run();
      checker.awaitRightAnswers();
    }
  }

  private void setUp() throws Exception {
    Simulated.heal();
    for (String name : cluster.agents) {
      cluster.start(name);
    }
    for (String agent : agents.subList(FEW, agents.size())) {
      admit(agent);
    }
    for (String agent : agents.subList(0, FEW)) {
      admit(agent);
      String name = "client-of-" + agent;
      Dcore client = cluster.connect(agent).withName(name);
      var _ = client.services().register(name, 80, () -> true);
      expectHealth(Kind.LIVE, name, name);
      checker.follow(name, () -> client);
    }
    Node first = cluster.node("n1");
    var _ = first.configuration().set("database", "production".getBytes(UTF_8));
    checker.expect(Kind.STORED, "setting", "n1", it -> database(it).equals("production"));
    checker.expect(Kind.STORED, "service", "n1", it -> !it.services().instances("n1").isEmpty());
    if (cluster.sharedKeys) {
      first.keyValues().put("colour", "red");
      checker.expect(Kind.STORED, "key", "n1", it -> it.keyValues().get("colour").isPresent());
    }
    checker.awaitRightAnswers();
  }

  // ----------------------------------------------------------------------------------- the faults

  private void loseAgent() throws Exception {
    String victim = agents.getFirst();
    Runnable failCheck = registerChecked(agents.getLast());
    if (cluster.sharedKeys) {
      KeyValues store = cluster.node(victim).keyValues().bytes();
      byte[] key = "leased".getBytes(UTF_8);
      Dcore.await(store.put(key, key, Dcore.await(store.grantLease(TTL)).lease()));
    }
    boolean orderly = random.nextBoolean();
    checker.during(victim + (orderly ? " is stopped" : " is dead"));
    if (orderly) {
      cluster.node(victim).close();
    }
    crash(victim);
    failCheck.run();
    outlastBound();
    restart(victim);
    // A lease restarts with its agent.
    Thread.sleep(TTL);
    if (cluster.sharedKeys) {
      checker.expect(Kind.EXPIRED, "leased", victim, it -> it.keyValues().get("leased").isEmpty());
    }
  }

  private void drawFaults() throws Exception {
    GossipWrites writes = new GossipWrites(cluster);
    checker.during("the simulator's faults strike");
    checker.excuse((_, _) -> true); // Any agent may be cut off or taken for dead.
    writes.runUnderFaults();
    checker.during("the simulator's faults have ended");
    writes.checkConvergence();
  }

  private void loseMajority() throws Exception {
    List<String> victims = List.copyOf(agents.subList(0, agents.size() / 2 + 1));
    boolean atOnce = random.nextBoolean();
    checker.during(String.join(" and ", victims) + (atOnce ? " die at once" : " die in turn"));
    if (atOnce) {
      // The survivors believe themselves cut off, and keep the last known health.
      checker.excuse((_, fact) -> fact.kind == Kind.DEAD && victims.contains(fact.owner));
    }
    for (String victim : victims) {
      crash(victim);
      if (!atOnce && !victim.equals(victims.getLast())) {
        awaitDeclaredDead(victim);
        checker.awaitRightAnswers();
      }
    }
    outlastBound();
    for (String victim : victims.reversed()) {
      restart(victim);
    }
  }

  private void partition() throws Exception {
    loseNewMember(); // It must stay dead on both sides.
    String victim = agents.getFirst();
    Runnable failCheck = registerChecked(agents.getLast());
    checker.during(victim + " is cut off");
    // No news crosses a partition, and the larger side drops the smaller side's instances. A client
    // may be on either side.
    List<String> larger = List.copyOf(agents.subList(1, agents.size()));
    checker.excuse(
        (reader, fact) ->
            fact.kind == Kind.LIVE
                ? !larger.contains(fact.owner) && !reader.equals(fact.owner)
                : fact.kind != Kind.STORED && !larger.contains(reader));
    cluster.cutOff(victim);
    failCheck.run();
    outlastBound();
    assertNotEquals(cluster.agents.size(), cluster.node(victim).cluster().alive().size());
    cluster.reconnect();
    checker.during(victim + " is reconnected");
  }

  private void fillDisk() throws Exception {
    String victim = agents.getFirst();
    Runnable failCheck = registerChecked(victim);
    checker.during("the disk of " + victim + " is full");
    // An agent that cannot write refuses reads, and vouches for no instance.
    checker.excuseRefusals((reader, _) -> reader.equals(victim));
    checker.excuse(
        (reader, fact) ->
            fact.kind == Kind.LIVE && (fact.owner.equals(victim) || reader.equals(victim)));
    cluster.fillDisk(victim);
    failCheck.run();
    outlastBound();
    cluster.crash(victim);
    cluster.freeDisk(victim);
    restart(victim);
  }

  /// With the one that dies before the partition, the dead outnumber a small cluster.
  private void loseNewMembers() throws Exception {
    for (int i = 0; i < FEW; i++) {
      loseNewMember();
    }
    outlastBound();
  }

  private void loseNewMember() throws Exception {
    String name = "new-" + ++serial;
    checker.during(name + " joins");
    cluster.start(name);
    admit(name);
    Runnable expire = putExpiring(name);
    long expiryNanos = Simulated.nanos() + TTL.toNanos();
    checker.awaitRightAnswers();
    checker.during(name + " is dead");
    crash(name);
    awaitDeclaredDead(name);
    Thread.sleep(Duration.ofNanos(expiryNanos - Simulated.nanos()));
    expire.run();
    checker.awaitRightAnswers();
    if (random.nextBoolean()) {
      cluster.node(agents.getLast()).crdts().forget(name);
    }
  }

  private void awaitDeclaredDead(String name) throws Exception {
    var members = cluster.node(agents.getLast()).cluster();
    assertTrue(
        Awaited.within(
            AnswerChecker.BOUND, () -> !members.member(name).orElseThrow().state().participates()));
  }

  // ------------------------------------------------------------------------------------ the facts

  /// Writes at an agent that the fault has spared, and keeps the fault until all must know that.
  private void outlastBound() throws Exception {
    String writer = agents.getLast();
    String value = "value-" + ++serial;
    checker.withdraw("the setting");
    var _ = cluster.node(writer).configuration().set("latest", value.getBytes(UTF_8));
    checker.expect(
        Kind.CURRENT,
        "the setting",
        writer,
        it ->
            it.configuration()
                .get("latest")
                .filter(version -> new String(version.value(), UTF_8).equals(value))
                .isPresent());
    if (cluster.sharedKeys) {
      checker.withdraw("the key");
      cluster.node(writer).keyValues().put("latest", value);
      checker.expect(
          Kind.CURRENT,
          "the key",
          writer,
          it -> it.keyValues().get("latest").equals(Optional.of(value)));
    }
    Runnable expire = putExpiring(writer);
    Thread.sleep(TTL);
    expire.run();
    Thread.sleep(AnswerChecker.BOUND.minus(TTL).plusMillis(random.nextLong(2_000, 7_000)));
    checker.awaitRightAnswers();
  }

  private void admit(String name) throws Exception {
    checker.follow(name, () -> cluster.node(name));
    var _ = cluster.node(name).services().register(name, 80, List.of(), "", Catalogue.INTERVAL);
    expectHealth(Kind.LIVE, name, name);
    if (cluster.sharedKeys) {
      String key = "unexpired-" + name;
      byte[] bytes = key.getBytes(UTF_8);
      Dcore.await(cluster.node(name).keyValues().bytes().put(bytes, bytes, Duration.ofDays(1)));
      checker.expect(Kind.STORED, key, name, it -> it.keyValues().get(key).isPresent());
    }
  }

  private void crash(String name) {
    cluster.crash(name);
    expectHealth(Kind.DEAD, name, name);
  }

  private void restart(String name) throws Exception {
    checker.during(name + " returns");
    expectHealth(Kind.LIVE, name, name);
    cluster.start(name);
  }

  /// @return makes the instance's health check fail for good
  private Runnable registerChecked(String owner) throws Exception {
    String service = "checked-" + ++serial;
    AtomicBoolean healthy = new AtomicBoolean(true);
    var _ = cluster.node(owner).services().register(service, 80, healthy::get);
    expectHealth(Kind.LIVE, service, owner);
    checker.awaitRightAnswers();
    return () -> {
      healthy.set(false);
      expectHealth(Kind.DEAD, service, owner);
    };
  }

  /// @return to be called once the time to live has passed
  private Runnable putExpiring(String owner) throws Exception {
    if (!cluster.sharedKeys) {
      return () -> {};
    }
    String key = "key-" + ++serial;
    byte[] bytes = key.getBytes(UTF_8);
    Dcore.await(cluster.node(owner).keyValues().bytes().put(bytes, bytes, TTL));
    return () -> checker.expect(Kind.EXPIRED, key, owner, it -> it.keyValues().get(key).isEmpty());
  }

  private void expectHealth(Kind kind, String service, String owner) {
    int healthy = kind == Kind.LIVE ? 1 : 0;
    checker.expect(kind, service, owner, it -> it.services().healthy(service).size() == healthy);
  }

  /// Reads a setting that each run of a program declares once.
  private String database(Dcore reader) throws Exception {
    Setting<String> setting = settings.get(reader);
    if (setting == null) {
      setting = reader.configuration().setting("database", String.class, "localhost");
      settings.put(reader, setting);
    }
    if (!setting.known()) {
      throw new IllegalStateException("the setting is not known yet");
    }
    return setting.get();
  }
}
