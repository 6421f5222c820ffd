package shop;

import dev.dcore.node.Dcore;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/// Charges an order at a bank, gives it a cluster-wide invoice number, and stores it in H2.
@SpringBootApplication
@RestController
public class Shop {
  private static final Logger LOG = LoggerFactory.getLogger(Shop.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration BACKOFF = Duration.ofMillis(500);
  private static final int ATTEMPTS = 5;

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();
  private final Dcore dcore;
  private final JdbcTemplate database;

  @Value("${shop.bank}")
  private String bank;

  /// False enables a deliberate bug: the bank cannot tell a retry from a new charge.
  @Value("${shop.idempotent:true}")
  private boolean idempotent;

  Shop(Dcore dcore, JdbcTemplate database) {
    this.dcore = dcore;
    this.database = database;
  }

  @PostMapping("/orders/{order}")
  ResponseEntity<String> place(@PathVariable("order") int order) throws InterruptedException {
    try {
      charge(order);
      long invoice = dcore.locks().counter("invoices").add(1);
      database.update("MERGE INTO orders KEY (id) VALUES (?, ?)", order, invoice);
      database.execute("CHECKPOINT SYNC"); // H2 does not sync a commit by itself.
      LOG.info("order {} has invoice {}", order, invoice);
      return ResponseEntity.ok(Long.toString(invoice));
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      LOG.warn("order {} is not confirmed: {}", order, e.toString());
      return ResponseEntity.status(503).build();
    }
  }

  @GetMapping("/orders/{order}")
  ResponseEntity<String> invoice(@PathVariable("order") int order) {
    String query = "SELECT invoice FROM orders WHERE id = ?";
    return ResponseEntity.of(database.queryForList(query, String.class, order).stream().findAny());
  }

  private void charge(int order) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      String key = idempotent ? "order-" + order : UUID.randomUUID().toString();
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(bank + "/charges/" + order))
              .header("Idempotency-Key", key)
              .POST(HttpRequest.BodyPublishers.noBody())
              .timeout(TIMEOUT)
              .build();
      try {
        if (http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 204) {
          return;
        }
        throw new IOException("the bank refused the charge");
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        Thread.sleep(BACKOFF);
      }
    }
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }
}
