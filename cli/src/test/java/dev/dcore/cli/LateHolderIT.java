package dev.dcore.cli;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tries to lose an update under a lock, on real agents. `HolderWritesTest` is the short form.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class LateHolderIT {
  @TempDir private static Path directory;
  private static Dcore dcore;

  @BeforeAll
  static void up() throws Exception {
    dcore = new Dcore(directory);
    dcore.run("up", "--detach").succeeded();
  }

  @AfterAll
  static void down() throws Exception {
    dcore.run("down");
  }

  @Test
  void aPutThatWaitsInAStoppedAgentOverwritesNothing() throws Exception {
    String follower = follower();
    long pid = dcore.pid(follower);
    putLate("stopped", follower, () -> signal("STOP", pid), () -> signal("CONT", pid));
  }

  @Test
  void aPutThatIsRetriedAcrossAPartitionOverwritesNothing() throws Exception {
    String follower = follower();
    putLate(
        "cut-off",
        follower,
        () -> dcore.run("chaos", "partition", follower, "--for", "5m").succeeded(),
        () -> dcore.run("chaos", "heal").succeeded());
  }

  @Test
  void theCommandOfAStoppedHolderOverwritesNothing() throws Exception {
    String script =
        "bash $0 kv put k first && touch ready; until [ -e go ]; do sleep 0.1; done;"
            + " bash $0 kv put k late 2>said; touch done";
    Path launcher = Path.of("..", "dcore").toAbsolutePath();
    Process holder = dcore.start("lock", "k", "--", "sh", "-c", script, "" + launcher).process();
    try {
      Dcore.await("the first put", PATIENCE, () -> Files.exists(directory.resolve("ready")));
      Dcore.signal("STOP", holder.pid());
      dcore.run("lock", "k", "--", "true").succeeded();
      dcore.run("kv", "put", "k", "next").succeeded();
      Files.createFile(directory.resolve("go"));
      Dcore.await("the late put", PATIENCE, () -> Files.exists(directory.resolve("done")));
    } finally {
      Dcore.signal("CONT", holder.pid());
      holder.destroy();
    }
    assertTrue(Files.readString(directory.resolve("said")).contains("is lost"));
    assertEquals("next", dcore.run("kv", "get", "k").succeeded().out().strip());
  }

  private static void putLate(String key, String agent, Callable<?> fault, Callable<?> heal)
      throws Exception {
    try (DcoreClient first = only(agent);
        DcoreClient next = only(dcore.leader());
        Grant grant = first.locks().lock(key).acquire(PATIENCE)) {
      first.keyValues().put(key, "first");
      CompletableFuture<?> late;
      fault.call();
      try {
        Thread.sleep(grant.remaining().minus(Duration.ofSeconds(2)));
        assertTrue(grant.held(), "the holder must not refuse the put itself");
        late = first.keyValues().bytes().put(utf8(key), utf8("late"));
        try (Grant _ = next.locks().lock(key).acquire(PATIENCE)) {
          next.keyValues().put(key, "next");
        }
      } finally {
        heal.call();
      }
      assertNotNull(late.handle((_, failure) -> failure).get());
      // A put with an unknown outcome may still be in the agent, whose later writes follow it.
      dcore.look(it -> it.exitCode() == 0, "kv", "put", "after", "1", "--agent", agent).succeeded();
      assertEquals(Optional.of("next"), next.keyValues().get(key));
    }
  }

  private static DcoreClient only(String agent) throws Exception {
    List<AdminClient> agents = List.of(dcore.client(agent));
    return DcoreClient.of(() -> agents);
  }

  private static String follower() throws Exception {
    return dcore.leader().equals("n1") ? "n2" : "n1";
  }

  private static boolean signal(String name, long pid) throws Exception {
    Dcore.signal(name, pid);
    return true;
  }
}
