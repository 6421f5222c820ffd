package dev.dcore.adapters.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Promises of a store on three real servers whose leader is killed, frozen and cut off, whose
/// connections break and whose history is compacted, and which are all killed in the end. Meanwhile
/// programs read and write, count, watch, and take turns with a lock.
@Tag("soak")
public abstract class FaultsContract {
  private static final int ROUNDS = Soak.size("dcore.faults.rounds", 1, 6);

  /// Between two operations of a program.
  private static final int PAUSE_MILLIS = Soak.size("dcore.faults.pause", 40, 10);

  private static final int PROGRAMS = 3;
  private static final int DROPS = Soak.size("dcore.faults.drops", 1, 3);

  /// Servers wait seconds for a silent leader. So the short form either freezes it or cuts it off,
  /// and the long form does both.
  private static final long SHARE = Soak.FRESH_SEED % 2;

  /// Shorter than an outage, so that sessions end in them.
  private static final Duration LEASE = Duration.ofSeconds(3);

  protected final Links links = new Links();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<KvStore> stores = new ArrayList<>();
  private final List<Future<?>> loads = new ArrayList<>();
  private final LockTurns turns = new LockTurns();
  private List<? extends ServerProcess> servers = List.of();
  private KvStore own;
  private Counting counting;
  private volatile boolean over;

  /// Starts three servers that reach each other through the [#links].
  protected abstract List<? extends ServerProcess> start(Path directory) throws Exception;

  /// Its port for programs.
  protected abstract int port(int server);

  /// What it says of itself; false when it does not answer.
  protected abstract boolean leads(int server) throws Exception;

  protected abstract KvStore connect(List<String> endpoints) throws Exception;

  /// Has the servers forget what was before this revision, if they keep such a history.
  protected void compact(long revision) throws Exception {}

  @AfterEach
  void stop() throws Exception {
    over = true;
    threads.shutdownNow();
    links.close();
    stores.forEach(KvStore::close);
    for (ServerProcess each : servers) {
      each.kill();
    }
  }

  @Test
  void answersLocksAndWatchesHoldThroughFaults(@TempDir Path directory) {
    assertAll("with -Ddcore.seeds.fresh=" + Soak.FRESH_SEED, () -> runThroughFaults(directory));
  }

  private void runThroughFaults(Path directory) throws Exception {
    servers = start(directory);
    own = open("own");
    counting = new Counting(own);
    Future<?> watcher = threads.submit(counting::watch);
    List<RecordingClient> clients = new ArrayList<>();
    for (int i = 0; i < PROGRAMS; i++) {
      String name = "program" + i;
      KvStore store = open(name);
      RecordingClient client = new RecordingClient(i, new Connection(store, "history/"));
      clients.add(client);
      repeat(client::attempt);
      repeat(() -> counting.step(store));
      loads.add(threads.submit(() -> contend(store, name)));
    }
    // The others leave a server that is in trouble, and so would not get its old answers.
    for (int i = 0; i < servers.size(); i++) {
      KvStore store = open(List.of(links.ofProgram("reader", port(i))));
      RecordingClient reader = new RecordingClient(PROGRAMS + i, new Connection(store, "history/"));
      clients.add(reader);
      repeat(reader::attemptRead);
    }

    for (int round = 0; round < ROUNDS; round++) {
      hurt();
    }
    over = true;
    for (Future<?> each : loads) {
      each.get();
    }

    counting.assertWhole(watcher);
    turns.assertOneAfterAnother();
    List<Operation<Input, Output>> history = new ArrayList<>();
    clients.forEach(each -> history.addAll(each.history()));
    RecordingClient.assertLinearizable(history);
  }

  private KvStore open(String program) throws Exception {
    List<String> endpoints = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      endpoints.add(links.ofProgram(program, port(i)));
    }
    return open(endpoints);
  }

  private KvStore open(List<String> endpoints) throws Exception {
    KvStore store = connect(endpoints);
    stores.add(store);
    return store;
  }

  private void repeat(Callable<?> step) {
    loads.add(
        threads.submit(
            () -> {
              while (!over) {
                var _ = step.call();
                Thread.sleep(PAUSE_MILLIS);
              }
              return null;
            }));
  }

  private Void contend(KvStore store, String name) throws Exception {
    try (LinearizableStore program = new LinearizableStore(store, name, LEASE)) {
      while (!over) {
        turns.take(program);
      }
    }
    return null;
  }

  private void hurt() throws Exception {
    awaitWork();
    ServerProcess killed = servers.get(leader(-1));
    killed.kill();
    awaitWork();
    killed.start();

    for (int i = 0; i < DROPS; i++) {
      links.drop();
      awaitWork();
    }
    compact(counting.watched());
    cutOffAHolder();

    // It has old answers, and does not know yet.
    links.cutOff((leader(-1) + 1) % servers.size());
    awaitWork();
    links.heal();

    if (Soak.ON || SHARE == 0) {
      int frozen = leader(-1);
      servers.get(frozen).freeze();
      int _ = leader(frozen);
      servers.get(frozen).resume();
      awaitWork();
    }
    if (Soak.ON || SHARE == 1) {
      int alone = leader(-1);
      links.cutOff(alone);
      int _ = leader(alone);
      awaitWork();
      links.heal();
    }

    assertEquals(Guarantees.Durability.MAJORITY, own.guarantees().durability());
    for (ServerProcess each : servers) {
      each.kill();
    }
    for (ServerProcess each : servers) {
      each.start();
    }
    awaitWork();
  }

  /// No lock outlives its session, and its holder knows first.
  private void cutOffAHolder() throws Exception {
    Duration lease = LEASE.multipliedBy(2);
    try (LinearizableStore holder = new LinearizableStore(open("holder"), "holder", lease);
        LinearizableStore next = new LinearizableStore(own, "next", lease)) {
      Grant grant = holder.lock("cut").acquire(PATIENCE);
      CountDownLatch told = new CountDownLatch(1);
      grant.onLoss(told::countDown);
      links.cutOff("holder");

      try (Grant after = next.lock("cut").acquire(PATIENCE)) {
        assertFalse(grant.held());
        assertTrue(told.await(0, TimeUnit.SECONDS), "it was told before");
        assertTrue(after.fencingToken() > grant.fencingToken());
      } finally {
        links.heal();
      }
    }
  }

  /// Waits until one server says that it leads, and no other.
  ///
  /// @param not one that is not asked, or -1
  private int leader(int not) throws Exception {
    return Recovery.await("one server leads", () -> leaders(not), all -> all.size() == 1)
        .getFirst();
  }

  private List<Integer> leaders(int not) throws Exception {
    List<Integer> all = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      if (i != not && leads(i)) {
        all.add(i);
      }
    }
    return all;
  }

  /// Waits until the lock has changed hands, and the counter has risen.
  private void awaitWork() throws Exception {
    var _ = Recovery.awaitWrite(own, new KvOp.Put(new byte[] {1}, new byte[0]));
    int steps = counting.steps();
    int taken = turns.taken();
    boolean _ =
        Recovery.await(
            "programs get on",
            () -> {
              for (Future<?> each : loads) {
                if (each.isDone()) {
                  each.get(); // Says why.
                }
              }
              return counting.steps() > steps + 10 && turns.taken() > taken + 5;
            },
            Boolean::booleanValue);
  }
}
