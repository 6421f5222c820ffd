import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Three buyers compete for each seat. `PackagedFrameworksIT` fills in the jar and the route.
class Buyers {
  final Set<String> tickets = ConcurrentHashMap.newKeySet();

  void main() throws Exception {
    SimulatedMachine theatre = Simulated.machine("theatre").startJar("JAR", "server");
    theatre.awaitPort(8080);
    Simulated.faults(Duration.ofSeconds(15));
    HttpClient http = client();
    for (int seat = 1; seat <= 15; seat++) {
      compete(http, seat);
      Thread.sleep(1_000);
    }

    Simulated.heal();
    theatre.awaitPort(8080);
    assert buy(client(), 16) : "a free seat is not sold";
    assert theatre.stop() == 143 : "the server does not shut down";
  }

  void compete(HttpClient http, int seat) throws InterruptedException {
    List<Thread> buyers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      buyers.add(Thread.ofPlatform().start(() -> tryToBuy(http, seat)));
    }
    for (Thread buyer : buyers) {
      buyer.join();
    }
  }

  void tryToBuy(HttpClient http, int seat) {
    try {
      buy(http, seat);
    } catch (IOException | InterruptedException e) {
      IO.println("no answer: " + e);
    }
  }

  boolean buy(HttpClient http, int seat) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://theatre:8080/ROUTE/" + seat))
            .POST(HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofSeconds(5))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    assert response.statusCode() == 200 : response + ": " + response.body();
    String ticket = response.body();
    assert ticket.isEmpty() || tickets.add(ticket) : "seat " + seat + " is sold twice";
    return !ticket.isEmpty();
  }

  static HttpClient client() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }
}
