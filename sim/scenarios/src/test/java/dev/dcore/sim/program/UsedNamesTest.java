package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Barrier;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.AskOccupancy;
import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Configuration;
import dev.dcore.node.Coordinators;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.Setting;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks that nothing remains of a name that a program has finished with.
@ExtendWith(InSimulator.class)
final class UsedNamesTest {
  private static final Duration SETTLE = Duration.ofSeconds(1);

  private LocalCluster cluster;
  private LinearizableStore one;
  private LinearizableStore two;

  @BeforeEach
  void start() throws Exception {
    cluster = LocalCluster.start(3);
    one = cluster.node(1).coordination(Coordinators.raft());
    two = cluster.node(2).coordination(Coordinators.raft());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aCounterAtZeroTakesNoSpace() throws Exception {
    for (String name : List.of("added", "set", "deleted", "reused")) {
      one.counter(name).add(1);
    }
    one.counter("added").add(-1);
    assertTrue(one.counter("set").compareAndSet(1, 0));
    one.counter("deleted").delete();
    one.counter("reused").add(-1);
    two.counter("reused").add(5);

    assertEquals(List.of("dcore/counter/reused"), keys("dcore/counter/"));
    assertEquals(5, one.counter("reused").get());
  }

  @Test
  void aBarrierIsNotDeletedUnderThoseThatWait() throws Exception {
    Barrier barrier = one.barrier("b", 2);
    Future<?> waiting = await(two.barrier("b", 2));
    Thread.sleep(SETTLE);
    assertEquals(
        ErrorCode.FAILED_PRECONDITION, assertThrows(KvStoreFailed.class, barrier::delete).code());

    barrier.await(SETTLE);
    barrier.delete();

    waiting.get();
    assertEquals(List.of(), keys("dcore/barrier/"));
  }

  @Test
  void aDeletionThatRacesWithAnArrivalDoesNotOpenTheBarrier() throws Exception {
    one.barrier("b", 1).await(SETTLE);
    one.barrier("b", 1).reset();
    Future<?> waiting = await(two.barrier("b", 2));
    Thread.sleep(SETTLE);

    // This is the write of a deletion that saw no party yet.
    cluster.node(1).keyValues().delete("dcore/barrier/b/open");
    Thread.sleep(SETTLE);

    assertFalse(waiting.isDone());
    one.barrier("b", 2).await(SETTLE);
    waiting.get();
  }

  @Test
  void aSubscriptionThatIsCancelledAtOnceLeavesNoWatch() throws Exception {
    Runnable cancel = one.group("kept").subscribe(_ -> {});
    long withOne = watches();
    cancel.run();
    for (int i = 0; i < 5; i++) {
      one.group("g" + i).subscribe(_ -> {}).run();
    }
    assertEquals(withOne - 1, watches());
  }

  @Test
  void onlyGroupsThatWereNotWithdrawnFromAreRejoinedInANewSession() throws Exception {
    for (String name : List.of("left", "rejoined")) {
      one.group(name).announce(Map.of());
      one.group(name).withdraw();
    }
    one.group("rejoined").announce(Map.of());
    var stored = StoreCalls.list(one.store(), Bytes.utf8("dcore/group/"));
    assertEquals(1, stored.size());

    cluster.node(2).keyValues().bytes().revokeLease(stored.getFirst().lease()).get();
    Thread.sleep(LinearizableStore.LEASE);

    assertEquals(List.of("dcore/group/rejoined/n1"), keys("dcore/group/"));
  }

  @Test
  void equalDeclarationsOfASettingShareOneValidatorUntilAllAreReleased() throws Exception {
    Configuration configuration = cluster.node(1).configuration();
    AtomicInteger sevens = new AtomicInteger();
    Function<Integer, String> validator =
        value -> {
          sevens.addAndGet(value == 7 ? 1 : 0);
          return value < 0 ? "negative" : "";
        };
    Setting<Integer> first = configuration.setting("k", Integer.class, 1, validator);
    first.set(7);
    int callsForOne = sevens.getAndSet(0);
    Setting<Integer> second = configuration.setting("k", Integer.class, 1, validator);
    second.set(7);
    assertEquals(callsForOne, sevens.get());

    first.release();
    first.release();
    assertThrows(ChangeRefused.class, () -> second.set(-1));
  }

  @Test
  void aReleasedSettingNoLongerVotesAndCanBePurged() throws Exception {
    Configuration other = cluster.node(2).configuration();
    for (int i = 0; i < 8; i++) {
      Setting<Integer> setting = cluster.node(1).configuration().setting("k", Integer.class, 1);
      assertTrue(setting.known());
      assertThrows(ChangeRefused.class, () -> other.set("k", Bytes.utf8("text")));
      setting.release();
      Thread.sleep(i); // The next declaration meets each stage of the resignation.
    }
    other.set("k", Bytes.utf8("text"));
    other.delete("k", "test");
    other.purge("k");

    assertEquals(List.of(), keys("dcore/config/"));
  }

  @Test
  void underGossipAReleasedSettingIsSilentAndCanBeDeclaredAgain() throws Exception {
    try (Node node = Node.builder().name("alone").coordinator(Coordinators.gossip()).start()) {
      List<Integer> heard = new CopyOnWriteArrayList<>();
      Setting<Integer> first = node.configuration().setting("k", Integer.class, 1);
      first.onChange(heard::add);
      first.set(2);
      Thread.sleep(SETTLE);
      first.release();

      Setting<Integer> second = node.configuration().setting("k", Integer.class, 1);
      assertEquals(2, second.get());
      second.set(3);
      Thread.sleep(SETTLE);
      assertEquals(List.of(1, 2), heard);
    }
  }

  private static Future<?> await(Barrier barrier) {
    var task =
        new FutureTask<>(
            () -> {
              barrier.await(Duration.ofSeconds(20));
              return true;
            });
    Thread.startVirtualThread(task);
    return task;
  }

  private long watches() throws Exception {
    Thread.sleep(SETTLE);
    return cluster.node(1).ask(new AskOccupancy()).get().stream()
        .filter(each -> each.table().equals("watches"))
        .findFirst()
        .orElseThrow()
        .used();
  }

  private List<String> keys(String prefix) throws Exception {
    Thread.sleep(SETTLE);
    return StoreCalls.list(two.store(), Bytes.utf8(prefix)).stream()
        .map(item -> new String(item.key(), StandardCharsets.UTF_8))
        .toList();
  }
}
