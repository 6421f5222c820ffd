package dev.dcore.checks.examples;

import static dev.dcore.checks.examples.SpringExample.call;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.postgres.OrdinaryPostgres;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Builds `examples/ledger` as a user does, and runs it on a simulated and an ordinary PostgreSQL.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs({"postgresql", "gcc", "libc6-dev"})
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class LedgerIT {
  private static final String TEST = "src/test/java/ledger/LedgerTest.java";

  @TempDir private static Path scratch;
  private static SpringExample example;

  @BeforeAll
  static void build() throws Exception {
    example = SpringExample.build("ledger", "target/lib/*", scratch);
  }

  @Test
  void theCorrectLedgerPassesInJUnit() throws Exception {
    example.passesInJUnit("1");
  }

  @Test
  void theCorrectLedgerPassesMoreSeeds() throws Exception {
    example.simulate(TEST, "--runs", "20").shows(0, "all 20 runs pass");
  }

  @ParameterizedTest
  @CsvSource({
    "SERIALIZABLE, READ_COMMITTED, an update is lost",
    "SERIALIZABLE, REPEATABLE_READ, a customer is overdrawn",
    "idempotent=true, idempotent=false, a payment is booked twice"
  })
  void aMistakeIsFoundAndShrunk(String correct, String mistake, String failure) throws Exception {
    example.plant(TEST, correct, mistake);

    example
        .simulate("target/LedgerTest.java", "--runs", "50", "--fail-fast", "--shrink")
        .shows(1, failure, "surprises are left");
  }

  @Test
  void theSameJarBooksAPaymentOnceInAnOrdinaryServer() throws Exception {
    List<Integer> ports = ThisHost.freePorts(2);
    URI payment =
        URI.create("http://127.0.0.1:" + ports.getFirst() + "/payments/7?account=10&amount=-30");
    try (OrdinaryPostgres db = OrdinaryPostgres.start(ports.getLast());
        Child ledger = example.start(ports.getFirst(), "--spring.datasource.url=" + db.jdbcUrl());
        HttpClient http = HttpClient.newHttpClient()) {
      // Any answer shows that it has started, and so that Flyway has created the tables.
      Child.await(
          "the start", PATIENCE, List.of(ledger), () -> Optional.of(call(http, "GET", payment)));
      db.sql("INSERT INTO customer VALUES (1); INSERT INTO account VALUES (10, 1, 100)");

      assertTrue(call(http, "POST", payment).isPresent());
      assertTrue(call(http, "POST", payment).isPresent());
      assertEquals("70", db.sql("SELECT balance FROM account"));
    }
  }
}
