package dev.dcore.adapters.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.store.Guarantees;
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

/// Checks a store's guarantees on three real servers under faults. The leader is killed, frozen and
/// partitioned, connections are dropped, the history is compacted, and finally all servers are
/// killed. Meanwhile, clients read, write, increment a counter, watch, and contend for a lock.
@Tag("soak")
public abstract class FaultsContract {
  private static final int ROUNDS = Soak.size("dcore.faults.rounds", 1, 6);

  /// The pause between two operations of a client.
  private static final int PAUSE_MILLIS = Soak.size("dcore.faults.pause", 40, 10);

  private static final int PROGRAMS = 3;
  private static final int DROPS = Soak.size("dcore.faults.drops", 1, 3);

  /// Shorter than an outage, so that sessions expire during outages.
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

  /// The server's client port.
  protected abstract int port(int server);

  /// Whether the server claims to be the leader; false if it does not respond.
  protected abstract boolean leads(int server) throws Exception;

  protected abstract KvStore connect(List<String> endpoints) throws Exception;

  /// Discards the history before this revision, if the servers keep one.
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
    // Pin a reader to each server: other clients fail over and would miss its stale reads.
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

    // Partition a follower, whose data becomes stale before it notices.
    links.cutOff((leader(-1) + 1) % servers.size());
    awaitWork();
    links.heal();

    int frozen = leader(-1);
    servers.get(frozen).freeze();
    int _ = leader(frozen);
    servers.get(frozen).resume();
    awaitWork();

    int alone = leader(-1);
    links.cutOff(alone);
    int _ = leader(alone);
    awaitWork();
    links.heal();

    assertEquals(Guarantees.Durability.MAJORITY, own.guarantees().durability());
    for (ServerProcess each : servers) {
      each.kill();
    }
    for (ServerProcess each : servers) {
      each.start();
    }
    awaitWork();
  }

  /// Checks that a lock ends with its session, and that its holder is notified before the next one
  /// acquires it.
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

  /// Waits until exactly one server claims to be the leader, and returns its index.
  ///
  /// @param not the index of a server to skip, or -1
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

  /// Waits until the lock has changed hands and the counter has increased.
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
