package dev.dcore.checks.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import reactor.core.publisher.Mono;

/// A `@SimulatedTest` calls libraries that keep threads and locks in static fields.
@Tag("slow")
class AnnotatedLibrariesTest {
  @SimulatedTest(seeds = 3)
  void reactorCallsAMockInVirtualTime() {
    Runnable mailer = mock(Runnable.class);
    var _ = Mono.delay(Duration.ofSeconds(1)).subscribe(_ -> mailer.run());
    verify(mailer, timeout(10_000)).run();
  }

  /// This launches the test itself, because `@Needs` must examine the real computer.
  @Test
  @Needs({"postgresql", "gcc", "libc6-dev"})
  void parallelSeedsDoNotSharePostgresDriver() {
    var results = new SummaryGeneratingListener();
    var request =
        LauncherDiscoveryRequestBuilder.request().selectors(selectMethod(Driver.class, "queries"));
    LauncherFactory.create().execute(request.build(), results);
    assertEquals(1, results.getSummary().getTestsSucceededCount());
  }

  static class Driver {
    @SimulatedTest(seeds = 4)
    void queries() throws Exception {
      Simulated.heal();
      String url = SimulatedPostgres.on(Simulated.machine("db")).start().jdbcUrl();
      try (Connection connection = DriverManager.getConnection(url);
          Statement statement = connection.createStatement()) {
        statement.setQueryTimeout(5); // Starts the driver's static timer.
        assertTrue(statement.execute("SELECT 1"));
      }
    }
  }
}
