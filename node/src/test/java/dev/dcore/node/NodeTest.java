package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.testing.ClosedPort;
import dev.dcore.node.internal.assembly.Parts;
import dev.dcore.node.internal.members.MembersApi.Verdict;
import dev.dcore.node.internal.members.NetworkApi.Place;
import dev.dcore.node.internal.members.NetworkApi.ReachabilityInfo;
import dev.dcore.node.internal.members.NetworkApi.RoundTripInfo;
import dev.dcore.node.internal.members.NetworkApi.TopologyInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class NodeTest {
  @TempDir private Path directory;
  @AutoClose private static ClosedPort nobody;

  @BeforeAll
  static void reservePort() throws IOException {
    nobody = new ClosedPort();
  }

  @Test
  void twoNodesSeeEachOtherWithTheirTags() throws Exception {
    try (Node first = builder("n1").tags(Map.of("zone", "a")).start();
        Node second = builder("n2").seeds(first.address().toString()).start()) {
      assertTrue(first.cluster().awaitMembers(2, PATIENCE));
      assertTrue(second.cluster().awaitMembers(2, PATIENCE));
      assertEquals(
          Map.of("zone", "a"), second.cluster().member("n1").orElseThrow().metadata().asMap());
    }
  }

  @Test
  void aNodeThatLeavesIsSeenAsLeftAndStops() throws Exception {
    try (Node first = builder("n1").start();
        Node second = builder("n2").seeds(first.address().toString()).start()) {
      assertTrue(first.cluster().awaitMembers(2, PATIENCE));
      assertTrue(second.cluster().awaitMembers(2, PATIENCE));

      second.leave().get(PATIENCE_SECONDS, TimeUnit.SECONDS);

      assertTrue(sees(first, "n2", MemberState.LEFT));
      assertEquals(Phase.DOWN, second.phase());
    }
  }

  @Test
  void aListenerHearsOfAJoinAfterItsFirstSnapshot() throws Exception {
    BlockingQueue<MemberChange> heard = new LinkedBlockingQueue<>();
    try (Node first = builder("n1").start();
        Subscription _ = first.subscribe(heard::add)) {
      assertInstanceOf(MemberChange.Resync.class, heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));

      try (Node _ = builder("n2").seeds(first.address().toString()).start()) {
        MemberChange change = heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);

        MemberChange.Changed changed = assertInstanceOf(MemberChange.Changed.class, change);
        assertEquals(MemberEvent.Kind.JOINED, changed.event().kind());
        assertEquals("n2", changed.event().member().name());
      }
    }
  }

  @Test
  void closingASubscriptionDiscardsItsQueuedChanges() throws Exception {
    BlockingQueue<Thread> calls = new LinkedBlockingQueue<>();
    Semaphore goOn = new Semaphore(0);
    try (Node node = builder("n1").start();
        Watch<MemberChange> witness = node.memberChanges()) {
      Subscription subscription =
          node.subscribe(
              _ -> {
                calls.add(Thread.currentThread());
                goOn.acquireUninterruptibly();
              });
      Thread listener = calls.take();
      assertInstanceOf(MemberChange.Resync.class, witness.poll(Duration.ofSeconds(20)));
      node.tags(Map.of("zone", "b"));
      assertInstanceOf(MemberChange.Changed.class, witness.poll(Duration.ofSeconds(20)));

      subscription.close();
      goOn.release(100);
      listener.join();

      assertEquals(List.of(), List.copyOf(calls));
    }
  }

  @Test
  void aListenerThatThrowsHearsTheNextChange() throws Exception {
    BlockingQueue<MemberChange> heard = new LinkedBlockingQueue<>();
    try (Node node = builder("n1").start();
        Subscription _ =
            node.subscribe(
                change -> {
                  heard.add(change);
                  throw new IllegalStateException("on purpose");
                })) {
      heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);

      node.tags(Map.of("zone", "b"));

      assertInstanceOf(MemberChange.Changed.class, heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
    }
  }

  @Test
  void aRestartHasAHigherBootNumberAndTheSameId() throws Exception {
    Node before = builder("n1").start();
    var self = before.members().getFirst();
    before.halt();

    try (Node after = builder("n1").start()) {
      var again = after.members().getFirst();
      assertEquals(self.id(), again.id());
      assertEquals(Incarnation.boot(self.incarnation()) + 1, Incarnation.boot(again.incarnation()));
    }
  }

  @Test
  void anUnknownMemberHasNoExplanation() throws Exception {
    try (Node node = builder("n1").start()) {
      assertTrue(
          Parts.members(node).explain("nobody").get(PATIENCE_SECONDS, TimeUnit.SECONDS).isEmpty());
    }
  }

  @Test
  void aNodeExplainsThatItHasNoEvidenceAboutItself() throws Exception {
    try (Node node = builder("n1").start()) {
      Verdict explanation =
          Parts.members(node).explain("n1").get(PATIENCE_SECONDS, TimeUnit.SECONDS).orElseThrow();
      assertEquals("alive", explanation.state());
      assertTrue(explanation.steps().isEmpty());
      assertNotNull(explanation.note());
    }
  }

  @Test
  void membersReportTopologyAndReachability() throws Exception {
    try (Node first = builder("n1").tags(Map.of("zone", "a")).start();
        Node second = builder("n2").seeds(first.address().toString()).start()) {
      assertTrue(first.cluster().awaitMembers(2, PATIENCE));
      assertTrue(second.cluster().awaitMembers(2, PATIENCE));

      TopologyInfo topology =
          Awaited.value(
              () ->
                  Parts.members(first)
                      .surveyor()
                      .topology()
                      .get(PATIENCE_SECONDS, TimeUnit.SECONDS),
              it -> !it.roundTrips().isEmpty());
      assertEquals(Arrays.asList(null, "a"), topology.members().stream().map(Place::zone).toList());
      assertEquals(1, topology.roundTrips().size());

      // After a late reply to a ping, a path counts as broken until the next ping.
      ReachabilityInfo reachability =
          Awaited.value(
              () ->
                  Parts.members(second)
                      .surveyor()
                      .reachability()
                      .get(PATIENCE_SECONDS, TimeUnit.SECONDS),
              it -> it.paths().size() == 2 && it.broken().isEmpty());
      assertEquals(List.of(), reachability.silent());
      assertEquals(2, reachability.paths().size());
      assertEquals(List.of(), reachability.broken());

      RoundTripInfo roundTrip =
          Awaited.value(
              () ->
                  Parts.members(first)
                      .surveyor()
                      .roundTrip("n2", "n1")
                      .get(PATIENCE_SECONDS, TimeUnit.SECONDS),
              it -> it.estimatedMillis() != null);
      assertTrue(
          roundTrip.estimatedMillis() != null && roundTrip.estimatedMillis() > 0,
          roundTrip::toString);
    }
  }

  @Test
  void anEventReachesEveryMemberOnce() throws Exception {
    try (Node first = builder("n1").start();
        Node second = builder("n2").seeds(first.address().toString()).start();
        ClusterEvents here = first.cluster().userEvents();
        ClusterEvents there = second.cluster().userEvents()) {
      assertTrue(first.cluster().awaitMembers(2, PATIENCE));
      assertTrue(second.cluster().awaitMembers(2, PATIENCE));

      // The event is sent before either watch is polled.
      first
          .cluster()
          .sendEvent("deploy", "v2".getBytes(UTF_8))
          .get(PATIENCE_SECONDS, TimeUnit.SECONDS);

      ClusterEvent sent = new ClusterEvent("deploy", "v2".getBytes(UTF_8), 1, "n1", false);
      assertEquals(sent, here.poll(PATIENCE));
      assertEquals(sent, there.poll(PATIENCE));

      second
          .cluster()
          .sendCoalesced("deploy", "v3".getBytes(UTF_8))
          .get(PATIENCE_SECONDS, TimeUnit.SECONDS);

      assertEquals(
          new ClusterEvent("deploy", "v3".getBytes(UTF_8), 2, "n2", true), here.poll(PATIENCE));
      assertFalse(here.lost());
    }
  }

  @Test
  void featuresContributeToAReportAndOneThatFailsHidesOnlyTheStore() throws Exception {
    try (Node node = builder("n1").start().awaitUp(PATIENCE)) {
      assertNull(report(node).store(), "a report does not create a store");
      var _ = node.queue("mails", String.class).put("hello").get();
      var _ = node.durableTopic("news", String.class).publish("hello").get();
      MemberReport.Store store = Objects.requireNonNull(report(node).store());
      assertEquals(List.of(1, 1L, 1), List.of(store.queues(), store.jobs(), store.topics()));

      Parts.reports(node)
          .contributeToStore(_ -> CompletableFuture.failedFuture(new IOException("broken")));
      MemberReport report = report(node);
      assertEquals("failed: broken", report.trouble());
      assertNull(report.store());
      assertEquals("n1", report.name());
    }
  }

  private static MemberReport report(Node node) {
    return node.cluster().overview().join().members().getFirst();
  }

  @Test
  void anEventThatIsTooLargeIsRefused() throws Exception {
    try (Node node = builder("n1").start()) {
      ExecutionException refused =
          assertThrows(
              ExecutionException.class,
              () ->
                  node.cluster()
                      .sendEvent("a", new byte[513])
                      .get(PATIENCE_SECONDS, TimeUnit.SECONDS));
      assertInstanceOf(EventRefused.class, refused.getCause());
    }
  }

  @Test
  void offLoopbackItJoinsOthersOnlyWithACertificate() {
    NodeFailed refused =
        assertThrows(
            NodeFailed.class,
            () ->
                builder("n1")
                    .bind("0.0.0.0:0")
                    .advertise("127.0.0.1:7101")
                    .seeds(nobody.endpoint())
                    .start());
    assertTrue(String.valueOf(refused.getMessage()).contains("join token"), refused::toString);
  }

  @Test
  void twoNodesDoNotShareADirectory() throws Exception {
    try (Node _ = builder("n1").start()) {
      NodeFailed refused = assertThrows(NodeFailed.class, () -> builder("n1").start());
      assertTrue(
          String.valueOf(refused.getMessage()).contains(directory.toString()), refused::toString);
    }
  }

  @Test
  void aNodeThatFindsNoSeedSaysSo() throws Exception {
    try (Node node = builder("n1").seeds(nobody.endpoint()).start()) {
      NodeFailed late = assertThrows(NodeFailed.class, () -> node.awaitUp(Duration.ofMillis(50)));
      assertTrue(String.valueOf(late.getMessage()).contains("no seed"), late::toString);
    }
  }

  @Test
  void aStoppedNodeKeepsItsLastMembersAndTakesNoTags() throws Exception {
    Node node = builder("n1").start();
    Node unasked = builder("n2").start();
    List<Member> last = node.members();
    node.halt();
    unasked.halt();

    assertEquals(last, node.members());
    assertEquals(List.of(), unasked.members());
    assertThrows(IllegalStateException.class, unasked::tags);
    assertThrows(
        IllegalStateException.class, () -> unasked.changeTags(Map.of("role", "db"), List.of()));
  }

  @Test
  void anInterruptedStartLeavesNoNodeRunning() throws Exception {
    Semaphore held = new Semaphore(0);
    CountDownLatch started = new CountDownLatch(1);
    Tracer tracer =
        (_, _) -> {
          started.countDown();
          held.acquireUninterruptibly();
        };
    AtomicReference<Throwable> thrown = new AtomicReference<>();
    Thread starter =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    builder("n1").tracer(tracer).start();
                  } catch (NodeFailed | InterruptedException e) {
                    thrown.set(e);
                  }
                });
    assertTrue(started.await(PATIENCE_SECONDS, TimeUnit.SECONDS));
    starter.interrupt();
    // Wait until the thread has seen the interrupt. Otherwise the start could validly succeed.
    boolean _ =
        Awaited.value(() -> starter.isAlive() && starter.isInterrupted(), unseen -> !unseen);
    held.release(Integer.MAX_VALUE / 2);
    assertTrue(starter.join(PATIENCE));

    assertInstanceOf(InterruptedException.class, thrown.get());
    builder("n1").start().halt();
  }

  @Test
  void anInterruptDuringFileAccessIsNotReportedAsAFailureOfTheDisk() throws Exception {
    Thread.currentThread().interrupt();

    assertThrows(InterruptedException.class, () -> builder("n1").start());
    builder("n1").start().halt();
  }

  private NodeBuilder builder(String name) {
    return Node.builder().name(name).dataDirectory(directory.resolve(name));
  }

  private static boolean sees(Node observer, String name, MemberState state) throws Exception {
    return observer
        .cluster()
        .await(
            members -> members.stream().anyMatch(m -> m.name().equals(name) && m.state() == state),
            PATIENCE);
  }
}
