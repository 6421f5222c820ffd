package dev.dcore.checks.examples;

import static dev.dcore.testbed.process.RaceCheck.concurrently;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Application;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.RaceCheck;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Constructor;
import java.math.BigDecimal;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Runs the race detector on the product and its examples. They run as processes, on the event
/// loops, sockets and files of production.
@Tag("slow")
@Tag("soak")
class OwnRacesTest {
  @Test
  void theProductAndItsExamplesHaveNoDataRace() throws Exception {
    RaceCheck.fork(
        OutsideProject.checkout().resolve("examples/target/classes"),
        "-Ddcore.soak=" + Soak.ON,
        "-Ddcore.seeds.fresh=" + Soak.FRESH_SEED,
        getClass().getName());
  }

  static void main() {
    assertRace(() -> run(1, "misuse"));
    assertRace(() -> Simulated.run(1, () -> new Host().main(new String[] {"misuse"})));
    for (int i = 0; i < Soak.size("dcore.race.seeds", 1, 10); i++) {
      long seed = Soak.FRESH_SEED + i;
      run(seed, "examples");
      if (Soak.ON) {
        var cluster =
            new ProductScenario(ProductScenario.Settings.swarm(seed, 3), RunChoices.plain());
        assertEquals(List.of(), cluster.withPreemption().run().violations(), "seed " + seed);
      }
    }
  }

  /// Shows that the node's classes are checked, both in a process and in the test's own JVM.
  private static void assertRace(Executable misuse) {
    String report = assertThrows(AssertionError.class, misuse).toString();
    assertTrue(report.contains("data race on dev.dcore.node."), report);
  }

  private static void run(long seed, String task) {
    Simulated.run(
        seed,
        () -> {
          Simulated.heal();
          Simulated.failOutsideCalls();
          Simulated.machine("host").start(Host.class, task).awaitExit();
        });
  }

  static final class Host {
    void main(String[] task) throws Exception {
      NodeBuilder builder = Node.builder().dataDirectory(Path.of("/data/agent")).expect(1);
      if (task[0].equals("misuse")) {
        concurrently(() -> builder.name("twice"));
        return;
      }
      orders(Path.of("/data/orders"));
      for (String name : List.of("Redis", "Counters", "Api", "Chat", "Pipeline", "Webhooks")) {
        builder.application((Application) example(name));
      }
      try (Node node = builder.name("agent").start()) {
        Thread.sleep(Duration.ofSeconds(10));
        concurrently(() -> ask(6379, "*2\r\n$4\r\nINCR\r\n$1\r\nk\r\n", ":"));
        concurrently(() -> http(8081, "POST /counters/k", ""));
        chat(port(node, "chat"));
        pipeline(port(node, "pipeline"));
        http(8101, "PUT /customers?customer=c&url=http://localhost:8081/counters/c", "");
        concurrently(() -> http(8101, "POST /events?customer=c&id=" + UUID.randomUUID(), "1"));
        Thread.sleep(Duration.ofSeconds(2));
      }
      System.exit(0);
    }

    private static void orders(Path directory) throws Exception {
      try (Node member =
              Node.builder().name("shop").dataDirectory(directory).expect(1).admin().start();
          DcoreClient client = DcoreClient.connect(directory)) {
        List<OrderService> services = List.of(new OrderService(member), new OrderService(client));
        Semaphore billed = new Semaphore(0);
        var _ =
            client
                .durableTopic("billed", OrderService.Billed.class)
                .subscribe("test", (_, _) -> billed.release());
        for (int i = 0; i < 10; i++) {
          var order = new OrderService.Order(UUID.randomUUID(), "ann", BigDecimal.ONE);
          for (OrderService each : services) {
            assertTrue(each.place(order));
          }
        }
        billed.acquire(10);
        for (OrderService each : services) {
          assertEquals(Map.of("total/ann", "10"), each.report());
        }
      }
    }

    private static void chat(int port) throws Exception {
      concurrently(
          () -> {
            http(port, "POST /rooms/lobby", "hello");
            http(port, "GET /rooms/lobby/events", "");
            return http(port, "PUT /rooms/lobby/1", "goodbye");
          });
    }

    /// The workers claim the second step, but the simulator cannot start its command.
    private static void pipeline(int port) throws Exception {
      concurrently(() -> http(port, "PUT /pipelines/p", "ok by 4 people\nship after ok: true"));
      concurrently(() -> http(port, "POST /pipelines/p", ""));
      concurrently(() -> http(port, "POST /runs/p-1/ok?by=" + UUID.randomUUID(), ""));
      Thread.sleep(Duration.ofSeconds(6));
      concurrently(() -> http(port, "GET /runs/p-1", ""));
    }

    private static int port(Node node, String application) throws Exception {
      var addresses = node.cluster().overview().get().addresses(application);
      return URI.create("//" + addresses.get(node.name())).getPort();
    }

    private static String http(int port, String request, String body) throws IOException {
      String user = Base64.getEncoder().encodeToString("ann:secret".getBytes(UTF_8));
      String headers =
          "Host: localhost\r\nAuthorization: Basic "
              + user
              + "\r\nContent-Length: "
              + body.length();
      return ask(port, request + " HTTP/1.1\r\n" + headers + "\r\n\r\n" + body, " 200");
    }

    /// The examples are in the unnamed package, which cannot be imported.
    private static Object example(String name) throws ReflectiveOperationException {
      Constructor<?> constructor = Class.forName(name).getDeclaredConstructor();
      constructor.setAccessible(true);
      return constructor.newInstance();
    }

    private static String ask(int port, String request, String expected) throws IOException {
      try (Socket socket = new Socket("localhost", port)) {
        socket.getOutputStream().write(request.getBytes(UTF_8));
        var reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String line = reply.readLine();
        assertTrue(line.contains(expected), request + line);
        return line;
      }
    }
  }
}
