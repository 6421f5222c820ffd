package dev.dcore.vertx;

import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;
import static dev.dcore.vertx.Heard.added;
import static dev.dcore.vertx.Heard.left;
import static dev.dcore.vertx.Instances.awaitEquals;
import static dev.dcore.vertx.Instances.consumers;
import static dev.dcore.vertx.Instances.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.junit.DcoreCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks Vert.x instances whose nodes are killed or partitioned. The victim runs on a follower and
/// has a short lease. The other instances' leases outlast any test.
@Tag("real-time")
@DcoreCluster(nodes = 3)
class FaultsTest {
  private static final Duration SHORT = Duration.ofSeconds(4);
  private static final Duration LONG = Duration.ofMinutes(10);

  @RegisterExtension final Instances instances = new Instances();

  public static class Greeter extends VerticleBase {
    @Override
    public Future<?> start() {
      return vertx.eventBus().consumer("greet", message -> message.reply("hello")).completion();
    }
  }

  private static int follower(LocalCluster nodes) throws Exception {
    return nodes.leader() % 3 + 1;
  }

  @Test
  void aKilledInstanceLeavesNothingAndItsVerticleMoves(LocalCluster nodes) throws Exception {
    int victim = follower(nodes);
    var dying = new DcoreClusterManager(nodes.node(victim), "killed", SHORT);
    var heir = new DcoreClusterManager(nodes.node(nodes.leader()), "killed", LONG);
    var witness = new DcoreClusterManager(nodes.node(victim % 3 + 1), "killed", LONG);
    Vertx first = instances.start(dying, new VertxOptions().setHAEnabled(true));
    Vertx second = instances.start(heir, new VertxOptions().setHAEnabled(true));
    Vertx third = instances.start(witness);
    Heard heard = Heard.by(witness);
    first.deployVerticle(Greeter.class.getName(), new DeploymentOptions().setHa(true)).await();
    first.eventBus().consumer("mortal", message -> message.reply("alive")).completion().await();
    DcoreLock held = (DcoreLock) first.sharedData().getLock("report").await();
    Future<Lock> next = third.sharedData().getLockWithTimeout("report", PATIENCE_MILLIS);
    assertEquals("alive", third.eventBus().request("mortal", "").await().body());

    nodes.kill(victim);

    assertTrue(((DcoreLock) next.await()).fencingToken() > held.fencingToken());
    awaitEquals(List.of(left(dying, heir, witness)), heard::events);
    awaitEquals(Heard.ids(heir), () -> consumers(witness, "greet"));
    assertEquals(1, second.deploymentIDs().size());
    assertEquals("hello", third.eventBus().request("greet", "").await().body());
    Throwable unanswered = failure(third.eventBus().request("mortal", ""));
    assertEquals(
        ReplyFailure.NO_HANDLERS, assertInstanceOf(ReplyException.class, unanswered).failureType());
    Promise<NodeInfo> info = Promise.promise();
    witness.getNodeInfo(dying.getNodeId(), info);
    assertEquals(ErrorCode.NOT_FOUND, ErrorCode.of(failure(info.future())));
    // The addresses of the two surviving instances, plus the consumer that failed over.
    var store = nodes.running().getFirst().keyValues();
    awaitEquals(3, () -> store.list("dcore/vertx/killed/live/record/").size());
    // The victim's Vert.x has outlived its node, and undeploys the verticle that failed over.
    awaitEquals(0, () -> first.deploymentIDs().size());
  }

  @Test
  void anInstanceThatWasCutOffLosesItsLockAndReturnsWithItsConsumers(LocalCluster nodes)
      throws Exception {
    int victim = follower(nodes);
    var one = new DcoreClusterManager(nodes.node(nodes.leader()), "cut", LONG);
    var two = new DcoreClusterManager(nodes.node(nodes.leader()), "cut", LONG);
    var cut = new DcoreClusterManager(nodes.node(victim), "cut", SHORT);
    Vertx other = instances.start(one);
    Vertx _ = instances.start(two);
    awaitEquals(Heard.ids(one, two), one::getNodes);
    List<Heard> heard = List.of(Heard.by(one), Heard.by(two));
    Heard own = Heard.by(cut);
    Vertx isolated = instances.start(cut);
    isolated.eventBus().consumer("kept", message -> message.reply("kept")).completion().await();
    MessageConsumer<Object> dropped = isolated.eventBus().consumer("dropped", _ -> {});
    dropped.completion().await();
    DcoreLock held = (DcoreLock) isolated.sharedData().getLock("report").await();
    Future<Boolean> overlap =
        other.sharedData().getLockWithTimeout("report", PATIENCE_MILLIS).map(_ -> held.held());

    nodes.cutOff(victim);

    held.lost().await();
    assertFalse(overlap.await());
    awaitEquals(List.of(added(cut, one, two, cut), left(cut)), own::events);
    awaitEquals(List.of(), () -> consumers(one, "kept"));
    assertEquals("kept", isolated.eventBus().request("kept", "").await().body());
    dropped.unregister().await();
    Throwable late = failure(isolated.eventBus().consumer("late", _ -> {}).completion());
    assertTrue(assertInstanceOf(DcoreException.class, late).indeterminate());

    nodes.heal();

    awaitEquals(Heard.ids(cut), () -> consumers(one, "late"));
    assertEquals("kept", other.eventBus().request("kept", "").await().body());
    assertEquals(List.of(), consumers(one, "dropped"));
    Heard.Event arrival = added(cut, one, two, cut);
    for (Heard each : heard) {
      awaitEquals(List.of(arrival, left(cut, one, two), arrival), each::events);
    }
    awaitEquals(List.of(arrival, left(cut), arrival), own::events);
    held.release();
    Throwable taken = failure(isolated.sharedData().getLockWithTimeout("report", 0));
    assertEquals(ErrorCode.TIMEOUT, ErrorCode.of(taken));
  }

  /// Vert.x reads its sync map while handling each event, and stops its HA verticles only when it
  /// receives the next event.
  @Test
  void aListenerThatWaitsForTheStoreHearsOfItsOwnDepartureInTime(LocalCluster nodes)
      throws Exception {
    int victim = follower(nodes);
    var cut = new DcoreClusterManager(nodes.node(victim), "busy", SHORT);
    CompletableFuture<Void> isolated = new CompletableFuture<>();
    CompletableFuture<VertxException> failed = new CompletableFuture<>();
    Heard own =
        new Heard(
            () -> {
              isolated.join();
              failed.complete(assertThrows(VertxException.class, cut.getSyncMap("ha")::size));
              return cut.getNodes();
            });
    cut.nodeListener(own);
    Vertx _ = instances.start(cut);

    nodes.cutOff(victim);
    isolated.complete(null);

    awaitEquals(List.of(added(cut, cut), left(cut)), own::events);
    assertTrue(failed.get().getMessage().contains("is not a member"), failed.get()::toString);
    nodes.heal();
  }

  @Test
  void anOutageOfTheWholeStoreMakesNoInstanceLeaveForTheOthers(LocalCluster nodes)
      throws Exception {
    var witness = new DcoreClusterManager(nodes.node(1), "outage", LONG);
    var lapsing = new DcoreClusterManager(nodes.node(2), "outage", SHORT);
    Vertx sender = instances.start(witness);
    Heard heard = Heard.by(witness);
    Heard own = Heard.by(lapsing);
    Vertx receiver = instances.start(lapsing);
    receiver.eventBus().consumer("echo", message -> message.reply("echo")).completion().await();
    awaitEquals(Heard.ids(lapsing), () -> consumers(witness, "echo"));

    nodes.begin("partition n1 / n2 / n3");
    Heard.Event arrival = added(lapsing, witness, lapsing);
    awaitEquals(List.of(arrival, left(lapsing)), own::events);
    assertEquals("echo", sender.eventBus().request("echo", "").await().body());
    nodes.heal();

    awaitEquals(List.of(arrival, left(lapsing), arrival), own::events);
    receiver.close().await();
    awaitEquals(List.of(arrival, left(lapsing, witness)), heard::events);
  }

  @Test
  void aJoinWithoutAMajorityFailsAndLeavesNothing(LocalCluster nodes) throws Exception {
    int victim = follower(nodes);
    var manager = new DcoreClusterManager(nodes.node(victim), "failed", Duration.ofSeconds(1));
    nodes.cutOff(victim);

    Throwable failed = failure(Vertx.builder().withClusterManager(manager).buildClustered());

    assertTrue(
        assertInstanceOf(DcoreException.class, failed).sentence().contains("cannot join"),
        failed::toString);
    assertFalse(manager.isActive());
    nodes.heal();
    nodes.awaitHealthy();
    assertEquals(0, nodes.node(victim).keyValues().list("dcore/vertx/failed/").size());
  }
}
