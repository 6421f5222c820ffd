package dev.dcore.sim.program;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.Counter;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.crdt.OrSet;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.node.CrdtCounter;
import dev.dcore.node.CrdtCustom;
import dev.dcore.node.CrdtListener;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.CrdtMultiMap;
import dev.dcore.node.Crdts;
import dev.dcore.node.Dcore;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Subscription;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the CRDT API of members and clients in virtual time.
@Tag("slow")
@ParameterizedClass
@ValueSource(booleans = {false, true})
@ExtendWith(InSimulator.class)
final class CrdtsTest {
  private static final Duration CONVERGENCE = Duration.ofMinutes(1);

  private final boolean asClient;
  private final List<Dcore> programs = new ArrayList<>();

  record Cart(List<String> items) {}

  record Tally(Counter votes, OrSet<String> voters) implements Crdt<Tally> {
    static final Tally NONE = new Tally(Counter.ZERO, OrSet.empty());

    @Override
    public Tally join(Tally other) {
      return new Tally(votes.join(other.votes), voters.join(other.voters));
    }
  }

  CrdtsTest(boolean asClient) {
    this.asClient = asClient;
  }

  private LocalCluster start(int nodes) throws Exception {
    LocalCluster cluster = LocalCluster.start(nodes, NodeBuilder::admin);
    for (Node node : cluster.nodes()) {
      programs.add(asClient ? DcoreClient.connect(node.dataDirectory()) : node);
    }
    return cluster;
  }

  private Crdts at(int node) {
    return programs.get(node - 1).crdts();
  }

  @Test
  void eachTypeResolvesTheWritesOfBothSidesOfAPartition() throws Exception {
    LocalCluster cluster = start(3);
    at(1).set("tags").addAll(List.of("kept", "gone"), ALL);
    at(1).flag("open").set(true, ALL);
    cluster.cutOff(3);

    at(3).set("tags").add("kept");
    at(3).flag("open").set(true);
    for (int node : new int[] {3, 1}) {
      assertEquals(node, at(node).counter("visits").add(node));
      at(node).register("last", Integer.class).set(node);
      at(node).multiRegister("all", Integer.class).set(node);
      at(node).map("last", Integer.class).put("k", node);
      at(node).multiMap("all", Integer.class).put("k", node);
      Tally _ = vote(at(node), "n" + node);
      Thread.sleep(1_000);
    }
    at(1).set("tags").clear();
    at(1).flag("open").set(false);
    cluster.heal();

    for (int node = 1; node <= 3; node++) {
      Crdts crdts = at(node);
      converges(4L, () -> crdts.counter("visits").get());
      converges(true, () -> crdts.flag("open").get());
      converges(Set.of("kept"), () -> crdts.set("tags").elements());
      converges(Optional.of(1), () -> crdts.register("last", Integer.class).get());
      converges(List.of(1, 3), () -> crdts.multiRegister("all", Integer.class).get());
      converges(Map.of("k", 1), () -> crdts.map("last", Integer.class).entries());
      converges(List.of(1, 3), () -> crdts.multiMap("all", Integer.class).get("k"));
      converges(2L, () -> tally(crdts).get().votes().value());
    }
    assertEquals(4, at(2).multiMap("all", Integer.class).update("k", CrdtsTest::sum, MAJORITY));
    assertEquals(List.of(4), at(3).multiMap("all", Integer.class).get("k", MAJORITY));
    assertEquals(
        Set.of(new Crdts.Summary("last", "map", 1), new Crdts.Summary("last", "register", 1)),
        Set.copyOf(at(2).list("l")));
  }

  @Test
  void entriesExpireUnlessRewrittenAndListenersAreNotified() throws Exception {
    LocalCluster _ = start(2);
    Duration ttl = Duration.ofSeconds(10);
    CrdtMap<Integer> sessions = at(1).map("sessions", Integer.class).expiringAfter(ttl);
    CrdtMultiMap<Integer> carts = at(1).multiMap("carts", Integer.class).expiringAfter(ttl);
    sessions.putAll(Map.of("idle", 1, "renewed", 1, "permanent", 1), ALL);
    at(1).set("online").expiringAfter(ttl).add("ann", ALL);
    assertEquals(0, carts.update("ann", CrdtsTest::sum));
    BlockingQueue<Boolean> heard = new LinkedBlockingQueue<>();
    Subscription _ = at(2).set("online").onChange((_, present) -> heard.add(present));

    Thread.sleep(6_000);
    assertEquals(3, sessions.size());
    sessions.put("renewed", 2);
    at(2).map("sessions", Integer.class).put("permanent", 2);
    Thread.sleep(6_000);

    assertEquals(Map.of("renewed", 2, "permanent", 2), sessions.entries());
    assertEquals(0, carts.size());
    assertEquals(List.of(true, false), List.copyOf(heard));
    converges(Map.of("permanent", 2), sessions::entries);
    assertThrows(IllegalArgumentException.class, () -> sessions.expiringAfter(Duration.ZERO));
  }

  @Test
  void aQuorumCountsAMemberThatIsGoneUntilItIsForgotten() throws Exception {
    LocalCluster cluster = start(4);
    CrdtCounter visits = at(1).within(Duration.ofSeconds(1)).counter("visits");
    assertEquals(1, visits.add(1, ALL));
    converges(4, () -> at(1).replicas().size());
    fails(ErrorCode.FAILED_PRECONDITION, "still running", () -> at(1).forget("n4"));
    cluster.kill(4);

    fails(ErrorCode.UNAVAILABLE, "needs 4 of 4 replicas", () -> visits.add(1, ALL));
    assertEquals(2, visits.add(1, MAJORITY));
    converges(false, () -> cluster.node(1).members().stream().allMatch(CrdtsTest::participates));
    Crdts.Replica gone = at(1).replicas().getLast();
    assertTrue(
        gone.member().equals("n4") && !gone.reachable() && gone.behind() > 0, gone::toString);

    assertTrue(at(1).forget("n4"));
    assertFalse(at(1).forget("n4"));
    assertEquals(3, at(1).replicas().size());
  }

  private static boolean participates(Member member) {
    return member.state().participates();
  }

  @Test
  void concurrentUpdatesOfOneKeyTakeTurns() throws Exception {
    var _ = start(1);
    int callers = 2_000;
    CrdtMultiMap<Integer> sums = at(1).multiMap("sums", Integer.class);
    Callable<Object> caller =
        () -> {
          int _ = sums.update("k", values -> sum(values) + 1);
          return vote(at(1), "ann");
        };

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<?> each : threads.invokeAll(Collections.nCopies(callers, caller))) {
        var _ = each.get();
      }
    }

    assertEquals(List.of(callers), sums.get("k"));
    assertEquals(callers, tally(at(1)).get().votes().value());
    assertThrows(ArithmeticException.class, () -> sums.update("k", _ -> Math.divideExact(1, 0)));
    assertEquals(List.of(callers), sums.get("k"));
  }

  @Test
  void updatesAtDifferentLevelsTakeTurns() throws Exception {
    var _ = start(1);
    CrdtMultiMap<Integer> sums = at(1).multiMap("sums", Integer.class);
    List<Callable<Integer>> callers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      callers.add(() -> sums.update("k", values -> sum(values) + 1));
      callers.add(() -> sums.update("k", values -> sum(values) + 1, MAJORITY));
    }

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<?> each : threads.invokeAll(callers)) {
        var _ = each.get();
      }
    }

    assertEquals(List.of(callers.size()), sums.get("k"));
  }

  @Test
  void aNodeAppliesTheCallsOfAThreadInOrderWhateverTheirLevels() throws Exception {
    CrdtMap<String> map = start(3).node(1).crdts().map("m", String.class);
    map.put("warm", "up", ALL);

    var _ = map.putAsync("removed", "v", MAJORITY);
    var _ = map.putAsync("kept", "v", ALL);
    var _ = map.removeAsync("removed", ONE);
    map.remove("warm");

    assertEquals(Map.of("kept", "v"), map.entries());
  }

  @Test
  void anUpdateKeepsAValueThatItsFunctionHasNotSeen() throws Exception {
    var _ = start(2);
    CrdtMultiMap<Integer> sums = at(1).multiMap("sums", Integer.class);
    sums.put("k", 1);

    int _ =
        sums.update(
            "k",
            seen -> {
              at(2).multiMap("sums", Integer.class).putAsync("k", 20, ALL).join();
              return sum(seen) + 1;
            });

    assertEquals(Set.of(2, 20), Set.copyOf(sums.get("k")));
  }

  @Test
  void elementsAreVisitedInTheOrderOfTheirUtf8Bytes() throws Exception {
    var _ = start(1);
    // In UTF-16, the last two elements sort in the opposite order.
    List<String> ordered = List.of("", "Z", "a", "ab", "b", "é", "€", "Ａ", "😀");
    at(1).set("s").addAll(ordered.reversed());
    List<String> visited = new ArrayList<>();

    at(1).set("s").forEach(visited::add);

    assertEquals(ordered, visited);
  }

  /// A concurrent update brings back the writer's old contribution. If the writer were reused, that
  /// would mask its new contribution, which restarts at 0.
  @Test
  void aWriterIsNotReusedOnAStateThatLacksItsUpdates() throws Exception {
    LocalCluster cluster = start(2);
    Tally _ = vote(at(1), "ann");
    assertEquals(1, tally(at(2)).get(ALL).votes().value());
    cluster.cutOff(2);
    Tally _ = vote(at(2), "bob");
    tally(at(1)).clear();
    Tally _ = vote(at(1), "eve");
    cluster.heal();

    converges(3L, () -> tally(at(1)).get().votes().value());
  }

  @Test
  void listenersThatThrowOrBlockDelayNobody() throws Exception {
    var _ = start(2);
    CrdtCounter visits = at(1).counter("visits");
    BlockingQueue<Long> seen = new LinkedBlockingQueue<>();
    Semaphore release = new Semaphore(0);
    BlockingQueue<Long> slow = new LinkedBlockingQueue<>();
    Subscription _ =
        visits.onChange(
            value -> {
              slow.add(value);
              release.acquireUninterruptibly();
            });
    Subscription throwing =
        visits.onChange(
            value -> {
              seen.add(value);
              throw new IllegalStateException("the listener fails");
            });
    assertEquals(0, slow.poll(1, TimeUnit.MINUTES));
    assertEquals(0, seen.poll(1, TimeUnit.MINUTES));

    for (long count = 1; count <= 2; count++) {
      assertEquals(count, at(2).counter("visits").add(1));
      assertEquals(count, seen.poll(1, TimeUnit.MINUTES));
    }
    throwing.close();
    assertEquals(3, visits.add(1));
    release.release(10);

    converges(true, () -> slow.contains(3L));
    assertEquals(List.of(), List.copyOf(seen));
  }

  @Test
  void aListenerThatFallsFarBehindStartsOverAndEndsWithTheSameEntries() throws Exception {
    var _ = start(1);
    CrdtMap<byte[]> blobs = at(1).map("blobs", byte[].class);
    blobs.put("removed", new byte[1]);
    Map<String, Integer> copy = new ConcurrentSkipListMap<>();
    AtomicInteger resyncs = new AtomicInteger();
    Semaphore blocked = new Semaphore(0);
    Subscription _ =
        blobs.onChange(
            new CrdtListener<>() {
              @Override
              public void changed(String key, Optional<byte[]> value) {
                copy.compute(key, (_, _) -> value.map(bytes -> bytes.length).orElse(null));
                blocked.acquireUninterruptibly();
              }

              @Override
              public void resync() {
                resyncs.incrementAndGet();
              }
            });
    converges(Map.of("removed", 1), () -> copy);

    Map<String, byte[]> many = new TreeMap<>();
    // A client's connection buffers more, so its listener just has to keep up with a few entries.
    for (int i = 0; i < (asClient ? 20 : 300); i++) {
      many.put("k" + i, new byte[Limits.VALUE_BYTES_MAX]);
    }
    blobs.remove("removed");
    blobs.putAll(many);
    blocked.release(Integer.MAX_VALUE);

    converges(many.keySet(), copy::keySet);
    assertEquals(asClient ? 1 : 2, resyncs.get());
    assertEquals(many.keySet(), blobs.entries().keySet());
  }

  @Test
  void dataSurvivesACrashAndAClientsListenerContinues() throws Exception {
    LocalCluster cluster = start(1);
    BlockingQueue<Long> seen = new LinkedBlockingQueue<>();
    assertEquals(5, at(1).counter("visits").add(5));
    Subscription _ = at(1).counter("visits").onChange(seen::add);
    assertEquals(5, seen.poll(1, TimeUnit.MINUTES));

    cluster.kill(1);

    assertEquals(6, cluster.restart(1).crdts().counter("visits").add(1));
    Thread.sleep(Duration.ofSeconds(10));
    assertEquals(asClient, seen.contains(6L));
  }

  @Test
  void largeCollectionsAreWrittenAndReadInPages() throws Exception {
    var _ = start(1);
    List<String> elements = new ArrayList<>(List.of("", "a&b=c d+%2F/?#", "\n\u001b", "é😀"));
    for (int i = 0; i < Limits.CHANGES_MAX; i++) {
      elements.add("e" + i);
    }
    // A page boundary falls among these elements, so the agent's cursor is a maximum-length key.
    for (int i = 100; i < 400; i++) {
      elements.add(i + "x".repeat(Limits.KEY_BYTES_MAX - 3));
    }

    at(1).set("a b&c").addAll(elements);

    assertEquals(Set.copyOf(elements), at(1).set("a b&c").elements());
    for (String each : elements.subList(0, 4)) {
      assertTrue(at(1).set("a b&c").contains(each), each);
    }
    at(1).set("a b&c").clear();
    assertEquals(0, at(1).set("a b&c").size());
    assertEquals(List.of(), at(1).list(""));
  }

  @Test
  void badInputIsRefusedAndChangesNothing() throws Exception {
    var _ = start(1);
    CrdtMap<byte[]> bytes = at(1).map("m", byte[].class);
    bytes.put("k", new byte[] {7});
    bytes.get("k").orElseThrow()[0] = 8;
    byte[] large = new byte[Limits.VALUE_BYTES_MAX + 1];

    for (String name : List.of("", "a\nb", "é".repeat(65), "\ud800")) {
      assertThrows(IllegalArgumentException.class, () -> at(1).counter(name));
    }
    assertThrows(IllegalArgumentException.class, () -> at(1).within(Duration.ZERO));
    fails(ErrorCode.LIMIT_EXCEEDED, "a key", () -> bytes.put("k".repeat(1_025), new byte[0]));
    fails(
        ErrorCode.LIMIT_EXCEEDED,
        "a value",
        () -> bytes.putAll(new TreeMap<>(Map.of("a", new byte[0], "b", large))));
    fails(
        ErrorCode.INVALID_ARGUMENT,
        "cannot be encoded",
        () -> at(1).map("m", Object.class).put("k", new Object()));
    fails(
        ErrorCode.FAILED_PRECONDITION,
        "the map \"m\" cannot be read as Cart",
        () -> at(1).map("m", Cart.class).get("k"));

    assertEquals(1, bytes.size());
    assertArrayEquals(new byte[] {7}, bytes.get("k").orElseThrow());
    programs.getFirst().close();
    assertThrows(IllegalStateException.class, () -> bytes.put("k", new byte[0]));
    assertThrows(IllegalStateException.class, () -> bytes.onChange((_, _) -> {}));
  }

  private static CrdtCustom<Tally> tally(Crdts crdts) {
    return crdts.custom("tally", Tally.class, Tally.NONE);
  }

  private static Tally vote(Crdts crdts, String voter) throws Exception {
    return tally(crdts)
        .update((now, me) -> new Tally(now.votes().adding(me, 1), now.voters().adding(me, voter)));
  }

  private static int sum(List<Integer> values) {
    return values.stream().mapToInt(each -> each).sum();
  }

  private static void converges(Object expected, Callable<?> look) throws Exception {
    for (int i = 0; i < CONVERGENCE.toSeconds() && !expected.equals(look.call()); i++) {
      Thread.sleep(1_000);
    }
    assertEquals(expected, look.call());
  }

  private static void fails(ErrorCode code, String said, Executable call) {
    DcoreException failure = assertThrows(DcoreException.class, call);
    assertEquals(code, failure.code(), failure::sentence);
    assertTrue(failure.sentence().contains(said), failure::sentence);
  }
}
