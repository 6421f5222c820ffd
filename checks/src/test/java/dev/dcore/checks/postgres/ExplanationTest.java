package dev.dcore.checks.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests what a failure says about a real database, through its real driver.
@Tag("slow")
@Needs({"postgresql", "gcc", "libc6-dev"})
class ExplanationTest {
  private static final String OWN_LINE = " \\(ExplanationTest.java:\\d+[^)]*\\)";

  static final class BlocksItself {
    static void main(String... url) throws SQLException {
      Connection forgotten = DriverManager.getConnection(url[0]);
      forgotten.setAutoCommit(false);
      forgotten.createStatement().execute("values (1, 70), (2, 70)");
      forgotten.createStatement().execute("select max(id) from stock");
      DriverManager.getConnection(url[0])
          .createStatement()
          .execute("alter table stock add note text");
      forgotten.close();
    }
  }

  static final class Sells {
    static void main(String... url) throws Exception {
      try (Connection connection = DriverManager.getConnection(url[0])) {
        connection.setAutoCommit(false);
        ResultSet row =
            connection.createStatement().executeQuery("select items from stock where id = 1");
        row.next();
        Thread.sleep(2_000);
        var update = connection.prepareStatement("update stock set items = ? where id = 1");
        update.setInt(1, row.getInt(1) - 1);
        update.execute();
        connection.commit();
      }
    }
  }

  private static Simulated.Outcome run(
      Consumer<Simulation> watch, Class<?> main, String... machines) {
    return Simulated.attempt(
        new Trial(1, 0, FaultChoice.DRAWN, watch),
        () -> {
          Simulated.heal();
          String url =
              SimulatedPostgres.on(Simulated.machine("db"))
                  .sql("create table stock as select 1 as id, 10 as items")
                  .start()
                  .jdbcUrl();
          Stream.of(machines).forEach(each -> Simulated.machine(each).start(main, url));
          Simulated.await("the test gives up", Duration.ofSeconds(10), () -> false);
        });
  }

  private static void assertShows(String output, String pattern) {
    assertTrue(Pattern.compile(pattern).matcher(output).find(), pattern + " in\n" + output);
  }

  @Test
  void aHangShowsTheWaiterAndTheHolderAndTracingAddsTheirLines() {
    String holder = "\"app #1\" is idle in a transaction.*select max\\(id\\) from stock";
    String waiter =
        "\"app #2\" has waited .* blocked by \"app #1\", in: alter table stock add note text";

    Simulated.Outcome plain = run(_ -> {}, BlocksItself.class, "app");
    Simulated.Outcome traced = run(Tracer::attach, BlocksItself.class, "app");

    assertEquals(plain.traceHash(), traced.traceHash());
    assertShows(String.join("\n", traced.lately()), "-> 2 rows, returning \\(1, 70, 2, 70\\)");
    assertShows(plain.details(), holder + "\n.*" + waiter);
    assertShows(
        String.join("\n", traced.lately()),
        holder
            + OWN_LINE
            + "\n.*"
            + waiter
            + OWN_LINE
            + "\n.*app \"main\" waits .* for the session db \"app #2\"");
  }

  @Test
  void aLostUpdateShowsTheStaleWrite() {
    assertShows(
        String.join("\n", run(Tracer::attach, Sells.class, "a", "b").lately()),
        "^- stale write: . \"main\" reads stock id=1" + OWN_LINE + ".* with items=9" + OWN_LINE);
  }
}
