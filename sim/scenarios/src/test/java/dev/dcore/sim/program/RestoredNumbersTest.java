package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.recipes.resources.ResourceTransactions;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.Configuration;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Checks that resources' fencing tokens and configuration change numbers, which are stored in
/// keys, keep increasing across a restore.
@ExtendWith(InSimulator.class)
class RestoredNumbersTest {
  @TempDir private Path directory;

  private final BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();

  private Node start(NodeId voter) throws Exception {
    Node node =
        Node.builder()
            .name("n1")
            .dataDirectory(directory.resolve("n1"))
            .transport(TransportKind.IN_PROCESS)
            .voters(voter.toString())
            .start();
    return node.awaitUp(Duration.ofSeconds(60));
  }

  private void run(Node node) {
    node.resources().type("t", (resource, _) -> tokens.add(resource.fencingToken()));
  }

  private static long change(Node node) throws Exception {
    return node.configuration().set("k", new byte[] {1}).number();
  }

  private static void backUp(Node node, Path file) throws Exception {
    try (OutputStream out = Files.newOutputStream(file)) {
      node.group().orElseThrow().backup(out);
    }
  }

  /// The second restore advances the revision only by the time elapsed since the first restore.
  @Test
  void aSecondRestoreReusesNoChangeNumber() throws Exception {
    Path backup = directory.resolve("backup");
    NodeId voter = Node.identity(directory.resolve("n1"));
    long kept = 0;
    long absent = 0;
    for (int restores = 0; restores <= 2; restores++) {
      if (restores > 0) {
        Group.restore(backup, List.of(directory.resolve("n1")), List.of(voter));
      }
      try (Node node = start(voter)) {
        kept = above(kept, change(node));
        backUp(node, backup);
        kept = above(kept, change(node));
        absent = above(absent, node.configuration().set("in no backup", new byte[1]).number());
      }
    }
  }

  @Test
  void aRestoredStoreWritesAtOnceAndGrantsALockOnlyAfterALease() throws Exception {
    Path backup = directory.resolve("backup");
    NodeId voter = Node.identity(directory.resolve("n1"));
    try (Node node = start(voter)) {
      backUp(node, backup);
    }
    Group.restore(backup, List.of(directory.resolve("n1")), List.of(voter));
    long restoredNanos = Simulated.nanos();

    try (Node node = start(voter)) {
      node.keyValues().put("k", "written at once");
      assertTrue(Simulated.nanos() - restoredNanos < LinearizableStore.LEASE.toNanos() / 2);
      node.locks().lock("l").acquire(Duration.ofSeconds(15)).close();
      assertTrue(Simulated.nanos() - restoredNanos >= LinearizableStore.LEASE.toNanos());
    }
  }

  @Test
  void aHolderFromTheBackupIsListedWithItsToken() throws Exception {
    Path backup = directory.resolve("backup");
    NodeId voter = Node.identity(directory.resolve("n1"));
    long token;
    try (Node node = start(voter);
        Grant grant = node.locks().lock("l").acquire(Duration.ofMinutes(1))) {
      token = grant.fencingToken();
      backUp(node, backup);
    }
    Group.restore(backup, List.of(directory.resolve("n1")), List.of(voter));

    try (Node node = start(voter)) {
      Lock lock = node.locks().lock("l");
      assertEquals(token, lock.contenders().getFirst().fencingToken());
      long next = lock.acquire(Duration.ofMinutes(1)).fencingToken();
      assertEquals(next, lock.contenders().getFirst().fencingToken());
    }
  }

  /// Each loss of the disk follows either a new store or a restored one.
  @Test
  void aNewStoresTokensExceedThoseOfALostOne() throws Exception {
    Path data = directory.resolve("n1");
    Path backup = directory.resolve("backup");
    long highest = 0;
    for (boolean restores : List.of(false, false, true, false)) {
      NodeId voter = Node.identity(data);
      if (restores) {
        Group.restore(backup, List.of(data), List.of(voter));
      }
      try (Node node = start(voter)) {
        long lost = highest;
        for (long token : tokensOfEveryKind(node)) {
          highest = Math.max(highest, above(lost, token));
        }
        backUp(node, backup);
      }
      Files.move(data, directory.resolve("lost-" + highest));
    }
  }

  @Test
  void aNewStoresTokensStartFromTheClockWhileAVoterHasNeverRun() throws Exception {
    List<String> voters = new ArrayList<>();
    for (String name : List.of("n1", "n2", "n3")) {
      voters.add(Node.identity(directory.resolve(name)).toString());
    }
    long lost;
    try (Node alone =
        Node.builder().name("lost").dataDirectory(directory.resolve("lost")).expect(1).start()) {
      lost = Collections.max(tokensOfEveryKind(alone));
    }

    try (Node first = startOneOf(voters, 1);
        var _ = startOneOf(voters, 2)) {
      tokensOfEveryKind(first).forEach(token -> above(lost, token));
    }
  }

  private Node startOneOf(List<String> voters, int number) throws Exception {
    return Node.builder()
        .name("n" + number)
        .dataDirectory(directory.resolve("n" + number))
        .bind("127.0.0.1:" + (20_000 + number))
        .seeds("127.0.0.1:20001")
        .voters(voters.toArray(String[]::new))
        .start();
  }

  private List<Long> tokensOfEveryKind(Node node) throws Exception {
    Lock lock = node.locks().lock("l");
    try (Grant grant = lock.acquire(Duration.ofMinutes(1))) {
      run(node);
      node.resources().create("r", ResourceSpec.of("t"));
      long ofResource = tokens.take();
      node.resources().delete("r");
      assertEquals(grant.fencingToken(), lock.contenders().getFirst().fencingToken());
      var queue = node.queue("jobs", String.class);
      queue.put("job").get();
      BlockingQueue<Long> ofJobs = new LinkedBlockingQueue<>();
      try (var _ = queue.work((_, job) -> ofJobs.add(job.fencingToken()))) {
        return List.of(grant.fencingToken(), ofResource, ofJobs.take());
      }
    }
  }

  @Test
  void aStoreThatHasGrantedALockListsNoKeyForItsTokens() throws Exception {
    try (Node node = start(Node.identity(directory.resolve("n1")))) {
      node.locks().lock("l").acquire(Duration.ofMinutes(1)).close();

      assertEquals(List.of(), StoreCalls.list(node.locks().store(), new byte[0]));
    }
  }

  private static long above(long before, long number) {
    assertTrue(number > before, number + " after " + before);
    return number;
  }

  @Test
  void tokensAndNumbersOfChangesRiseThroughARestore() throws Exception {
    Path backup = directory.resolve("backup");
    NodeId voter = Node.identity(directory.resolve("n1"));
    long number;
    try (Node node = start(voter)) {
      // With no handler, the resource has no owner yet, so the backup has no lease to wait out.
      var order = ResourceTransactions.create("r", ResourceSpec.of("t"));
      var _ = node.keyValues().bytes().store().execute(order).get();
      assertEquals(1, change(node));
      backUp(node, backup);
      run(node);
      number = change(node);
      assertTrue(tokens.take() > 0);
      node.resources().delete("r");
      node.resources().create("r", ResourceSpec.of("t"));
    }
    long token = tokens.take();

    Group.restore(backup, List.of(directory.resolve("n1")), List.of(voter));

    try (Node node = start(voter)) {
      run(node);
      assertTrue(tokens.take() > token);
      long next = change(node);
      assertTrue(next > number, next + " after " + number);
      for (int i = 1; i < 20; i++) {
        assertEquals(next + i, change(node));
      }
      List<Configuration.Version> history = node.configuration().history("k");
      assertEquals(next, history.getFirst().change().number(), "older ones are dropped as usual");
    }
  }
}
