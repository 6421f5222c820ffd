package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Configuration;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyChange;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.Setting;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/// Makes every member write keys, settings and services under gossip while faults are injected.
/// Afterwards all members, their watches and their settings must agree and reflect every
/// acknowledged write.
final class GossipWrites {
  private static final Duration WORK = Duration.ofSeconds(30);
  private static final Duration RECOVERY = Duration.ofSeconds(90);
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(1);

  /// Whether each single-writer key or service must exist at the end of the run.
  private final Map<String, Boolean> keys = new ConcurrentSkipListMap<>();

  private final Map<String, Boolean> services = new ConcurrentSkipListMap<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  /// The watch and the setting that a program observes on one incarnation of a member.
  private record Follower(
      Node node, Watch<KeyChange> watch, SortedMap<String, String> watched, Setting<String> mode) {
    static Follower of(Node node) throws Exception {
      return new Follower(
          node,
          node.keyValues().watch("key/"),
          new TreeMap<>(),
          node.configuration().setting("mode", String.class, "none"));
    }

    void catchUp() throws InterruptedException {
      for (KeyChange change = watch.poll(POLL); change != null; change = watch.poll(POLL)) {
        switch (change) {
          case KeyChange.Snapshot snapshot -> {
            watched.clear();
            watched.putAll(snapshot.keys());
          }
          case KeyChange.Put put -> watched.put(put.key(), put.value());
          case KeyChange.Deleted deleted -> watched.remove(deleted.key());
        }
      }
    }
  }

  private final Map<String, Follower> followers = new ConcurrentSkipListMap<>();

  private final GossipCluster cluster;

  GossipWrites(GossipCluster cluster) {
    this.cluster = cluster;
  }

  /// Returns when the faults have ended, and all members can write again.
  void runUnderFaults() throws Exception {
    Platform.current().beginFaults();
    long end = Simulated.nanos() + WORK.toNanos();
    List<Thread> writers = new ArrayList<>();
    for (String member : cluster.agents) {
      writers.add(Thread.startVirtualThread(() -> work(member, end)));
    }
    for (Thread writer : writers) {
      writer.join();
    }
    Simulated.heal();
    for (String member : cluster.agents) {
      assertTrue(
          Awaited.within(Duration.ofSeconds(15), () -> acceptsWrites(member)),
          member + " does not recover from its disk's errors");
    }
  }

  private boolean acceptsWrites(String member) throws InterruptedException {
    try {
      cluster.node(member).keyValues().put("probe", "");
      cluster.node(member).crdts().map("probe", String.class).put(member, "");
      return true;
    } catch (DcoreException _) {
      return false;
    }
  }

  void checkConvergence() throws Exception {
    assertEquals(List.of(), violations);
    assertTrue(keys.containsValue(true), "no write was acknowledged");
    long deadline = Simulated.nanos() + RECOVERY.toNanos();
    while (!difference().isEmpty() && Simulated.nanos() < deadline) {
      Thread.sleep(Duration.ofSeconds(1));
    }
    assertEquals("", difference());
    List<Node> nodes = cluster.agents.stream().map(cluster::node).toList();
    for (Node writer : nodes) {
      writer.keyValues().put("key/last", writer.name());
      for (Node reader : cluster.sharedKeys ? nodes : List.of(writer)) {
        Optional<String> wanted = Optional.of(writer.name());
        assertEquals(
            wanted, Awaited.value(() -> reader.keyValues().get("key/last"), wanted::equals));
      }
    }
  }

  private Follower follower(String member) throws Exception {
    Node node = cluster.node(member);
    Follower follower = followers.get(member);
    if (follower == null || !follower.node.equals(node)) {
      follower = Follower.of(node);
      followers.put(member, follower);
    }
    follower.catchUp();
    return follower;
  }

  private void work(String member, long end) {
    Random random = new Random(ThreadLocalRandom.current().nextLong());
    for (int step = 0; Simulated.nanos() < end; step++) {
      try {
        Thread.sleep(random.nextLong(100, 900));
        write(follower(member), member + "-" + step, random);
      } catch (DcoreException | IllegalStateException _) {
        // The member is down or its disk is failing, so the write's outcome is unknown.
      } catch (Exception e) {
        violations.add(e.toString());
      }
    }
  }

  private void write(Follower follower, String name, Random random) throws Exception {
    TextKeyValues store = follower.node.keyValues();
    String own = "key/" + name;
    String contended = "key/contended-" + random.nextInt(3);
    boolean stays = random.nextBoolean();
    switch (random.nextInt(6)) {
      case 0 -> store.put(contended, name);
      case 1 -> store.delete(contended);
      case 2 -> follower.mode.set(name);
      case 3 -> {
        keys.put(own, false);
        byte[] key = own.getBytes(StandardCharsets.UTF_8);
        KeyValues bytes = store.bytes();
        Dcore.await(
            random.nextBoolean()
                ? bytes.put(key, key, TTL)
                : bytes.put(key, key, Dcore.await(bytes.grantLease(TTL)).lease()));
      }
      case 4 -> {
        store.put(own, name);
        if (!store.get(own).equals(Optional.of(name)) || (!stays && !store.delete(own))) {
          violations.add("a member does not read its own write of " + own);
        }
        keys.put(own, stays);
      }
      default -> {
        Catalogue catalogue = follower.node.services();
        var _ = catalogue.register(name, 80, List.of(), "", Duration.ofSeconds(5));
        services.put(name, stays || !catalogue.remove(name));
      }
    }
  }

  /// Returns the first discrepancy that may still converge, or an empty string if there is none.
  private String difference() throws Exception {
    Set<Object> states = new LinkedHashSet<>();
    for (String member : cluster.agents) {
      Follower follower = follower(member);
      Node node = follower.node;
      SortedMap<String, String> listed = node.keyValues().list("key/");
      Catalogue catalogue = node.services();
      for (var each : keys.entrySet()) {
        boolean visible = cluster.sharedKeys || each.getKey().startsWith("key/" + member + "-");
        if (visible && listed.containsKey(each.getKey()) != each.getValue()) {
          return node.name() + (each.getValue() ? " lacks " : " still has ") + each.getKey();
        }
      }
      for (var each : services.entrySet()) {
        int wanted = each.getValue() ? 1 : 0;
        if (catalogue.healthy(each.getKey()).size() != wanted
            || catalogue.instances(each.getKey()).size() != wanted) {
          return node.name()
              + " lists "
              + each.getKey()
              + " as "
              + catalogue.instances(each.getKey());
        }
      }
      if (!listed.equals(follower.watched)) {
        return node.name() + " has " + listed + ", but its watch has " + follower.watched;
      }
      Optional<Configuration.Version> mode = node.configuration().get("mode");
      String stored = mode.map(it -> new String(it.value(), StandardCharsets.UTF_8)).orElse("none");
      if (!stored.equals(follower.mode.get())) {
        return node.name() + " has the setting " + stored + ", but uses " + follower.mode.get();
      }
      states.add(List.of(cluster.sharedKeys ? listed : "", catalogue.services(), stored));
    }
    return states.size() == 1 ? "" : "the members differ: " + states;
  }
}
