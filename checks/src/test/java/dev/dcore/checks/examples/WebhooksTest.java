package dev.dcore.checks.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.node.Application;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `examples/webhooks` as simulated processes.
@Tag("slow")
public class WebhooksTest {
  private static final List<String> HOSTS = List.of("a", "b", "c");
  private static final List<String> CUSTOMERS = List.of("acme", "bolt");
  private static final List<String> IDS = IntStream.range(0, 20).mapToObj(i -> "e" + i).toList();

  /// `soak` runs ten times as many seeds.
  @SimulatedTest(seeds = 10)
  @Tag("soak-only")
  void everyAcceptedEventArrivesInOrderInManyRuns() throws Exception {
    everyAcceptedEventArrivesInOrder();
  }

  @SimulatedTest(seeds = 3)
  void everyAcceptedEventArrivesInOrder() throws Exception {
    Inbox inbox = startCustomers();
    HOSTS.forEach(host -> machine(host).start(Member.class, host));
    for (String host : HOSTS) {
      Simulated.machine(host).awaitPort(8101);
    }
    HttpClient http = HttpClient.newHttpClient();
    for (String customer : CUSTOMERS) {
      sendUntilAccepted(http, "PUT", registration(customer));
    }

    Simulated.faults(Duration.ofSeconds(20));
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> senders = new ArrayList<>();
      CUSTOMERS.forEach(customer -> senders.add(pool.submit(() -> sendEvents(http, customer))));
      for (Future<?> sender : senders) {
        var _ = sender.get();
      }
    }

    Simulated.heal();
    for (String customer : CUSTOMERS) {
      Simulated.await(
          "events of " + customer + " are missing",
          Duration.ofMinutes(10),
          () -> inbox.of(customer).size() >= IDS.size());
      assertEquals(IDS, inbox.of(customer));
    }
  }

  @Test
  void theNightlyReportCountsWhatTheLimiterLetThrough() {
    Simulated.run(
        1,
        () -> {
          Simulated.startAt(Instant.parse("2026-01-01T23:58:00Z"));
          startCustomers();
          machine("a").start(OneNight.class).awaitExit();
        });
  }

  private static Inbox startCustomers() throws InterruptedException {
    Inbox inbox = new Inbox();
    Simulated.share("inbox", inbox);
    Simulated.heal(); // No faults during the first start.
    Simulated.machine("customers").start(Customers.class).awaitPort(80);
    return inbox;
  }

  private static SimulatedMachine machine(String host) {
    Stream<String> own = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    return Simulated.machine(host)
        .classPath(
            Stream.concat(
                    Stream.of("../examples/target/classes"),
                    own.filter(entry -> new File(entry).exists()))
                .collect(Collectors.joining(File.pathSeparator)));
  }

  private static String registration(String customer) {
    return "/customers?customer=" + customer + "&url=http://customers/" + customer;
  }

  /// Sends bursts of four events, so that several are in the queue at once.
  private static int sendEvents(HttpClient http, String customer) throws InterruptedException {
    for (int i = 0; i < IDS.size(); i++) {
      Thread.sleep(i % 4 == 0 ? 3_000 : 0);
      sendUntilAccepted(http, "POST", "/events?customer=" + customer + "&id=" + IDS.get(i));
    }
    return IDS.size();
  }

  private static void sendUntilAccepted(HttpClient http, String method, String path)
      throws InterruptedException {
    int next = path.hashCode();
    while (send(http, method, HOSTS.get(Math.floorMod(next++, HOSTS.size())), path) != 200) {
      Thread.sleep(200);
    }
  }

  /// Returns the status, or 0 if there is no response.
  private static int send(HttpClient http, String method, String host, String path)
      throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + host + ":8101" + path))
            .method(method, HttpRequest.BodyPublishers.ofString("{}"))
            .timeout(Duration.ofSeconds(3))
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException _) {
      return 0;
    }
  }

  /// The example is in the unnamed package, which cannot be imported.
  private static NodeBuilder node(String host) throws ReflectiveOperationException {
    return Node.builder()
        .name(host)
        .dataDirectory(Path.of("/data"))
        .bind(host + ":7000")
        .insecure(true)
        .application(
            Class.forName("Webhooks").asSubclass(Application.class).getConstructor().newInstance());
  }

  static final class Member {
    void main(String[] host) throws Exception {
      NodeBuilder node = node(host[0]).seeds("a:7000", "b:7000", "c:7000").voters("a", "b", "c");
      node.closeOnShutdown().start().whenDown().join();
    }
  }

  /// Sends events faster than the limit allows, and then waits for the report.
  static final class OneNight {
    void main() throws Exception {
      try (Node node = node("a").expect(1).start()) {
        HttpClient http = HttpClient.newHttpClient();
        while (send(http, "PUT", "a", registration("acme")) != 200) {
          Thread.sleep(200);
        }
        assertEquals(404, send(http, "POST", "a", "/events?customer=nobody&id=1"));
        assertEquals(400, send(http, "POST", "a", "/events?customer=acme&id=a%0Ab"));
        int accepted = 0;
        int status;
        do {
          status = send(http, "POST", "a", "/events?customer=acme&id=" + accepted);
        } while (status == 200 && ++accepted < 200);
        assertEquals(429, status);
        assertEquals(200, send(http, "POST", "a", "/events?customer=acme&id=0"));

        Thread.sleep(Duration.ofMinutes(8));
        assertEquals(
            Optional.of(accepted + " events were delivered"),
            node.keyValues().get("report/2026-01-01"));
      }
      System.exit(0);
    }
  }

  /// The ids that each customer has received, in the order of their first arrival.
  public static final class Inbox {
    private final Map<String, Set<String>> ids = new TreeMap<>();

    public synchronized void receive(String customer, String id) {
      ids.computeIfAbsent(customer, _ -> new LinkedHashSet<>()).add(id);
    }

    synchronized List<String> of(String customer) {
      return List.copyOf(ids.getOrDefault(customer, Set.of()));
    }
  }

  /// Refuses every seventh request, so that events are retried in every run.
  static final class Customers {
    private int requests;

    void main() throws IOException {
      Inbox inbox = Simulated.shared("inbox", Inbox.class);
      HttpServer server = HttpServer.create(new InetSocketAddress(80), 0);
      server.createContext(
          "/",
          call -> {
            try (call) {
              boolean refuses = ++requests % 7 == 0;
              if (!refuses) {
                String customer = call.getRequestURI().getPath().substring(1);
                inbox.receive(customer, call.getRequestHeaders().getFirst("Idempotency-Key"));
              }
              call.sendResponseHeaders(refuses ? 500 : 204, -1);
            }
          });
      server.start();
    }
  }
}
