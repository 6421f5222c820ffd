package ledger;

import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Pays at two instances at once, while faults strike them and their database.
class LedgerTest {
  private static final List<String> INSTANCES = List.of("ledger1", "ledger2");
  private static final int CUSTOMERS = 4;

  /// Customer 1 has the accounts 10 and 11, and so on.
  private static final String ACCOUNTS =
      """
      INSERT INTO customer SELECT generate_series(1, %d);
      INSERT INTO account SELECT 10 * id + n, id, 50 FROM customer, generate_series(0, 1) n
      """
          .formatted(CUSTOMERS);

  /// One statement, so that it sees one snapshot.
  private static final String VIOLATIONS =
      """
      SELECT 'a payment is booked twice: ' || payment FROM entry
        GROUP BY payment HAVING count(*) > 1
      UNION ALL SELECT 'an update is lost: account ' || id FROM account a
        WHERE balance <> 50 + (SELECT coalesce(sum(amount), 0) FROM entry WHERE account_id = a.id)
      UNION ALL SELECT 'a customer is overdrawn: ' || customer_id FROM account
        GROUP BY customer_id HAVING sum(balance) < 0
      """;

  @SimulatedTest(seeds = 10)
  void theBooksBalance() throws Exception {
    Simulated.heal(); // No faults until all have started.
    String url = SimulatedPostgres.on(Simulated.machine("db")).start().jdbcUrl();
    for (String instance : INSTANCES) {
      Simulated.machine(instance)
          .environment("SPRING_DATASOURCE_URL", url)
          .startJar(
              "target/ledger.jar", "--ledger.isolation=SERIALIZABLE", "--ledger.idempotent=true");
    }
    for (String instance : INSTANCES) {
      Simulated.machine(instance).awaitPort(8080);
    }
    sql(url, ACCOUNTS);

    Simulated.faults(Duration.ofSeconds(2));
    Client client = new Client(HttpClient.newHttpClient(), new ConcurrentSkipListSet<>());
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int customer = 1; customer <= CUSTOMERS; customer++) {
        int account = 10 * customer;
        int payment = 100 * customer;
        threads.submit(() -> client.pay("ledger1", payment + 1, account, 5));
        threads.submit(() -> client.pay("ledger2", payment + 2, account, 7));
        Thread.sleep(250);
        // The customer can afford only one of these.
        threads.submit(() -> client.pay("ledger1", payment + 3, account, -80));
        threads.submit(() -> client.pay("ledger2", payment + 4, account + 1, -80));
        Thread.sleep(250);
      }
    }

    Simulated.heal();
    List<String> violations = sql(url, VIOLATIONS);
    assert violations.isEmpty() : violations.getFirst();
    int payment = 1_000;
    for (String instance : INSTANCES) {
      for (int retry = 0; !client.pay(instance, ++payment, 10, 1); retry++) {
        assert retry < 60 : instance + " does not recover";
        Thread.sleep(1_000);
      }
    }
    client.confirmed.removeAll(sql(url, "SELECT payment FROM entry"));
    assert client.confirmed.isEmpty() : "confirmed payments are missing: " + client.confirmed;
  }

  private record Client(HttpClient http, Set<String> confirmed) {
    /// Returns whether the instance has confirmed the payment.
    boolean pay(String instance, int payment, int account, int amount) throws InterruptedException {
      String path = "/payments/%d?account=%d&amount=%d".formatted(payment, account, amount);
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + instance + ":8080" + path))
              .POST(HttpRequest.BodyPublishers.noBody())
              .timeout(Duration.ofSeconds(2))
              .build();
      try {
        int status = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        return status == 200 && confirmed.add(Integer.toString(payment));
      } catch (IOException e) {
        return false; // Normal under faults.
      }
    }
  }

  /// Returns the first column of the result, if there is one.
  private static List<String> sql(String url, String text) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      if (statement.execute(text)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          values.add(rows.getString(1));
        }
      }
    }
    return values;
  }
}
