package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.http.Answer;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Dcore;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.machines.World;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests non-member clients, HTTP ports and health checks over simulated TCP.
@Tag("soak")
@Tag("slow")
final class ClientsTest {
  private static final Duration PAUSE = Duration.ofMillis(300);

  /// Longer than a lease, a visibility timeout and a call to a frozen agent combined.
  private static final Duration RECOVERY = Duration.ofMinutes(2);

  /// Answers with its node's name.
  private static final class Greeter implements Application {
    private final Map<String, Address> addresses = new TreeMap<>();

    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of("greeter");
    }

    @Override
    public ApplicationRun start(ApplicationContext context) throws IOException {
      Node node = context.node();
      context.serve(8080, _ -> Answer.text("hello from " + node.name()));
      addresses.put(node.name(), Address.parse(node.applications().list().getFirst().address()));
      return () -> {};
    }

    /// @return the response, which may be truncated if the server has stopped
    String ask(String node) throws IOException {
      Address address = addresses.get(node);
      try (Socket socket = new Socket(address.host(), address.port())) {
        socket.setSoTimeout(2_000);
        socket.getOutputStream().write("GET / HTTP/1.0\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
      }
    }
  }

  /// Uses a cluster through clients and records which operations succeeded.
  private static final class Customers {
    private final List<String> written = new ArrayList<>();
    private final Set<String> put = new TreeSet<>();
    private final Set<String> done = new TreeSet<>();
    private final List<Grant> grants = new ArrayList<>();

    void run(LocalCluster cluster) throws Exception {
      DcoreClient client = connect(cluster);
      JobQueue<String> jobs = client.queue("jobs", String.class);
      var _ = connect(cluster).queue("jobs", String.class).work((job, _) -> done.add(job));
      DcoreClient rival = connect(cluster);

      throughFaults(
          cluster,
          round -> {
            client.keyValues().put("order/" + round, "paid");
            written.add("order/" + round);
          },
          round -> {
            long _ = Dcore.await(jobs.put("job " + round));
            put.add("job " + round);
          },
          _ -> hold(client),
          _ -> hold(rival));

      for (String key : written) {
        assertEquals(Optional.of("paid"), client.keyValues().get(key), key);
      }
      assertTrue(Awaited.within(RECOVERY, () -> done.containsAll(put)), put + " but " + done);
    }

    private void hold(Dcore client) throws Exception {
      try (Grant grant = client.locks().lock("till").acquire(Duration.ofSeconds(5))) {
        if (grant.held()) {
          for (Grant earlier : grants) {
            assertFalse(earlier.held(), "two hold the lock");
            assertTrue(earlier.fencingToken() < grant.fencingToken(), "a token has not risen");
          }
          grants.add(grant);
          Thread.sleep(PAUSE);
        }
      }
    }
  }

  private interface Step {
    void run(int round) throws Exception;
  }

  /// Repeats each step on its own thread until it succeeds after the faults have ended.
  private static void throughFaults(LocalCluster cluster, Step... steps) throws Exception {
    long[] healthyNanos = {Long.MAX_VALUE};
    List<Thread> threads = new ArrayList<>();
    for (Step step : steps) {
      threads.add(Thread.startVirtualThread(() -> repeat(step, healthyNanos)));
    }
    Thread.sleep(1);
    cluster.awaitHealthy();
    healthyNanos[0] = Simulated.nanos();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private static void repeat(Step step, long[] healthyNanos) {
    for (int round = 0; ; round++) {
      long sinceHealthy = Simulated.nanos() - healthyNanos[0];
      try {
        Thread.sleep(PAUSE);
        step.run(round);
        if (sinceHealthy >= 0) {
          return;
        }
      } catch (DcoreException | IOException e) {
        assertTrue(sinceHealthy < RECOVERY.toNanos(), "it still fails: " + e);
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private static DcoreClient connect(LocalCluster cluster) throws IOException {
    return DcoreClient.connect(cluster.node(1).dataDirectory().getParent());
  }

  private static void useClients() throws Exception {
    new Customers().run(LocalCluster.start(3, NodeBuilder::admin));
  }

  private static void usePorts() throws Exception {
    Greeter greeter = new Greeter();
    LocalCluster cluster = LocalCluster.start(3, node -> node.application(greeter));
    throughFaults(
        cluster, greeting(greeter, "n1"), greeting(greeter, "n2"), greeting(greeter, "n3"));
  }

  private static Step greeting(Greeter greeter, String node) {
    return _ -> {
      String answer = greeter.addresses.containsKey(node) ? greeter.ask(node) : "";
      if (!answer.strip().endsWith("hello from " + node)) {
        throw new IOException(node + " answers \"" + answer + "\"");
      }
    };
  }

  @Seeds(4)
  void clientsKeepTheirWritesJobsAndLocksUnderAllFaults(long seed) {
    Simulated.run(seed, ClientsTest::useClients);
  }

  @Seeds(3)
  void portsOfApplicationsAnswerAgainAfterAllFaults(long seed) {
    Simulated.run(seed, ClientsTest::usePorts);
  }

  @Seeds(value = 1, first = 1_001)
  void seedRepeatsARunWithSockets(long seed) {
    assertEquals("", Simulated.verify(() -> Runs.drawn(seed), () -> ClientsTest::useClients));
    assertEquals("", Simulated.verify(() -> Runs.drawn(seed), () -> ClientsTest::usePorts));
  }

  @Test
  void healthChecksFollowAPortThroughACrash() {
    Runs.calmly(
        () -> {
          Greeter greeter = new Greeter();
          LocalCluster cluster = LocalCluster.start(3, node -> node.application(greeter));
          assertTrue(Awaited.within(RECOVERY, () -> greeter.addresses.containsKey("n2")));
          Catalogue services = cluster.node(1).services();
          Address second = greeter.addresses.get("n2");
          var _ = services.register("open", second, List.of(), "tcp", Duration.ofSeconds(1));
          var _ = services.register("web", second, List.of(), "http:/", Duration.ofSeconds(1));
          awaitHealthy(services, 1);

          cluster.kill(2);
          assertThrows(ConnectException.class, () -> greeter.ask("n2"));
          awaitHealthy(services, 0);

          cluster.restart(2);
          awaitHealthy(services, 1);
        });
  }

  private static void awaitHealthy(Catalogue services, int count) throws Exception {
    for (String service : List.of("open", "web")) {
      assertEquals(count, Awaited.value(() -> services.healthy(service).size(), it -> it == count));
    }
  }

  @Test
  void crashOfAClientFreesItsLockAndRunsNoListener() {
    Runs.calmly(
        () -> {
          LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
          CompletableFuture<Grant> first = new CompletableFuture<>();
          List<String> said = new ArrayList<>();
          Application holder =
              new Application() {
                @Override
                public ApplicationSpec spec() {
                  return ApplicationSpec.of("holder");
                }

                @Override
                public ApplicationRun start(ApplicationContext context) throws Exception {
                  Grant grant = connect(cluster).locks().lock("till").acquire(RECOVERY);
                  grant.onLoss(() -> said.add("a dead process hears of its loss"));
                  first.complete(grant);
                  return () -> {};
                }
              };
          Node host = Node.builder().name("host").application(holder).start();
          long token = first.get().fencingToken();
          Lock lock = connect(cluster).locks().lock("till");
          assertThrows(KvStoreFailed.class, () -> lock.acquire(Duration.ofSeconds(20)));

          MemberNode.of(host).platform().crash();

          assertTrue(lock.acquire(RECOVERY).fencingToken() > token);
          assertEquals(List.of(), said);
        });
  }

  @Test
  void socketToAPortThatNoNodeServesIsRefused() {
    Runs.calmly(
        () -> {
          assertThrows(ConnectException.class, () -> new Socket("localhost", 5432).close());
          String warning = World.current().warnings().getFirst();
          assertTrue(
              warning.matches("ClientsTest\\.java:\\d+ connects to a local port .*"), warning);
        });
  }
}
