package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Tests keys and certificates on one cluster of real agents. The cluster starts insecure and is
/// secured while it runs.
///
/// [AuthorityDirectoryTest] and `KeyRotationTest` are the short forms.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProtectedClusterIT {
  private static final int AGENTS = Soak.size("dcore.agents", 3, 5);
  private static final int ROTATIONS = Soak.size("dcore.rotations", 1, 20);

  /// The pause between load requests, which leaves CPU time for the agents.
  private static final Duration PAUSE = Duration.ofMillis(20);

  @TempDir private static Path directory;
  private final AtomicInteger done = new AtomicInteger();
  private Dcore dcore;

  @BeforeAll
  void up() throws Exception {
    dcore = new Dcore(directory);
    dcore.run("up", "--insecure", "--nodes", String.valueOf(AGENTS), "--detach").succeeded();
  }

  @AfterAll
  void down() throws Exception {
    dcore.run("down");
  }

  /// Runs `work` during continuous writes and requests, all of which must succeed.
  private void underLoad(Callable<?> work) throws Exception {
    DcoreClient client = DcoreClient.connect(directory.resolve(".dcore"));
    Queue<String> failures = new ConcurrentLinkedQueue<>();
    Thread load =
        Thread.ofVirtual()
            .start(
                () -> {
                  while (!Thread.currentThread().isInterrupted()) {
                    String number = String.valueOf(done.incrementAndGet());
                    try {
                      client.keyValues().put("load", number);
                      String to = "n" + (done.get() % AGENTS + 1);
                      client
                          .requests()
                          .toMember(to, "uptime", new byte[0], String.class, PATIENCE)
                          .join();
                    } catch (InterruptedException _) {
                      return;
                    } catch (GroupFailed | RuntimeException e) {
                      if (!Thread.currentThread().isInterrupted()) {
                        failures.add(number + ": " + e.getMessage());
                      }
                    }
                    LockSupport.parkNanos(PAUSE.toNanos());
                  }
                });
    try {
      var _ = work.call();
    } finally {
      load.interrupt();
      load.join();
    }
    assertEquals(List.of(), List.copyOf(failures));
  }

  /// Runs a command, and waits until the load has reached every agent in the new state.
  private String step(String... command) throws Exception {
    String printed = dcore.run(command).succeeded().out();
    int wanted = done.get() + AGENTS + 1; // Requests count when they begin.
    Dcore.await("requests after " + List.of(command), PATIENCE, () -> done.get() >= wanted);
    return printed;
  }

  @Test
  @Order(1)
  void keysAndCertificatesChangeWhileAllRequestsSucceed() throws Exception {
    dcore.run("up", "--secure", "--detach").succeeded();
    underLoad(
        () -> {
          for (int i = 0; i < ROTATIONS; i++) {
            String number = step("keyring", "install").strip();
            String old = String.valueOf(Integer.parseInt(number) - 1);
            step("keyring", "use", number);
            step("keyring", "remove", old);
            step("certs", "renew");
          }
          return ROTATIONS;
        });
    String keys = dcore.run("keyring", "list").succeeded().out();
    assertEquals(2, keys.lines().count(), keys);
    assertTrue(keys.contains(" " + AGENTS + " "), keys);
  }

  @Test
  @Order(2)
  void aMachineJoinsWithATokenAndIsShutOutWhenItsCertificateIsRevoked() throws Exception {
    String token = dcore.run("join-token", "create").succeeded().out();
    String seed = dcore.member("n1", "n1").address();
    try (Node stranger =
        Node.builder()
            .name("stranger")
            .dataDirectory(directory.resolve("stranger"))
            .seeds(seed)
            .joinToken(token)
            .start()
            .awaitUp(PATIENCE)) {
      Dcore.await(
          "n1 has its certificate",
          PATIENCE,
          () -> dcore.run("certs", "show").out().contains("stranger"));

      dcore.run("certs", "revoke", "stranger").succeeded();

      Dcore.await(
          "n1 sees it dead", PATIENCE, () -> dcore.member("n1", "stranger").state().equals("dead"));
      assertTrue(Files.exists(directory.resolve("stranger/credentials/node.pem")));
      stranger.halt();
    }
  }

  @Test
  @Order(2)
  void aNodeOfTheSameUserJoinsByItself() throws Exception {
    String seed = dcore.member("n2", "n2").address();
    try (Node program =
        Node.builder()
            .name("program")
            .dataDirectory(directory.resolve("program"))
            .seeds(seed)
            .start()
            .awaitUp(PATIENCE)) {
      assertTrue(program.members().size() > AGENTS);
    }
  }
}
