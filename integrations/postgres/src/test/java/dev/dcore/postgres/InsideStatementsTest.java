package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.program.Simulated;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class InsideStatementsTest {
  private static final String RECURSION =
      "with recursive up(n) as (select 1 union all select n from up) select count(*) from up";

  /// Reading the clock is the cheapest way to use up virtual time.
  private static final String BUSY_WAIT =
      "do $$ begin while clock_timestamp() < 'infinity' loop end loop; end $$";

  @Test
  void statementsDeadlockOnlyIfTheyLockRowsInOppositeOrders() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Connection two = Sql.connect(db);
          for (String sql :
              List.of(
                  "select 'ok' from account order by id %s for update",
                  "select 'ok', pg_advisory_xact_lock(id) from account order by id %s",
                  "insert into account select n %% 2 + 1 from generate_series(1, 500) n group by 1 order by 1 %s on conflict (id) do update set balance = 1")) {
            assertEquals(Set.of("ok"), race(one, two, sql, "asc"), sql);
            assertEquals(Set.of("ok", "40P01"), race(one, two, sql, "desc"), sql);
          }
        });
  }

  private static Set<String> race(Connection one, Connection two, String sql, String order)
      throws Exception {
    Set<String> outcomes = new TreeSet<>();
    for (int round = 0; round < (order.equals("asc") ? 20 : 200) && outcomes.size() < 2; round++) {
      var other = Sql.askLater(two, sql.formatted(order));
      outcomes.add(Sql.ask(one, sql.formatted("asc")));
      outcomes.add(other.get());
    }
    return outcomes;
  }

  /// A yield at each row would take seconds of virtual time.
  @Test
  void aLargeStatementYieldsSeldom() {
    Simulated.run(
        1,
        () -> {
          Connection one = Sql.connect(Sql.start());
          Sql.ask(one, "set statement_timeout = 50");
          for (int i = 0; i < 6; i++) {
            assertEquals("ok", Sql.ask(one, "insert into entry select generate_series(1, 10000)"));
          }
        });
  }

  @Test
  void theClockAdvancesWithEachRowAndNeverGoesBackBetweenSessions() {
    String insert = "insert into audit (at) select clock_timestamp() from generate_series(1, 3000)";
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Sql.ask(one, "create table audit (at timestamptz unique)");
          var other = Sql.askLater(Sql.connect(db), insert);
          assertEquals("ok ok", Sql.ask(one, insert) + " " + other.get());
          assertEquals("t", Sql.ask(one, "select max(at) < now() from audit"));
        });
  }

  @Test
  void aTimeoutEndsEachKindOfLoop() {
    Notes notes = new Notes();
    var outcome =
        Simulated.attempt(
            notes.trial(),
            () -> {
              Connection one = Sql.connect(Sql.start());
              Sql.ask(one, "set statement_timeout = 30");
              for (String sql :
                  List.of(
                      RECURSION,
                      BUSY_WAIT,
                      "explain analyze " + RECURSION,
                      "select count(*) from generate_series(1, 100000000)",
                      "do $$ declare n int; begin loop n := 1; end loop; end $$")) {
                assertEquals("57014", Sql.ask(one, sql), sql);
              }
              assertEquals(List.of(), notes.warnings);
              assertEquals("57014", Sql.ask(one, "do $$ begin loop end loop; end $$"));
            });
    assertEquals("", outcome.why());
    assertTrue(notes.warnings.getFirst().endsWith("repeatable: do $$ begin loop end loop; end $$"));
  }

  @Test
  void endlessQueriesEndByCancellationAndShutdown() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          var stopped = Sql.askLater(Sql.connect(db), RECURSION);
          var cancelled = Sql.askLater(one, RECURSION);
          Thread.sleep(20);
          one.unwrap(PGConnection.class).cancelQuery();
          assertEquals("57014", cancelled.get());
          assertEquals(143, Simulated.machine("db").stop());
          assertEquals("57P01", stopped.get());
        });
  }

  @Test
  void anEndlessStatementThatNothingCancelsFailsTheRunByName() {
    var outcome =
        Simulated.attempt(new Notes().trial(), () -> Sql.ask(Sql.connect(Sql.start()), BUSY_WAIT));
    assertTrue(outcome.why().contains("nothing cancels it: " + BUSY_WAIT), outcome.why());
    assertTrue(outcome.lately().toString().contains("is still running: " + BUSY_WAIT));
  }

  @Test
  void anAbandonedStatementEndsOnlyIfTheServerChecksItsClient() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection holder = Sql.connect(db);
          Sql.ask(holder, "begin; lock entry");
          for (int interval : List.of(0, 300)) {
            Connection one = DriverManager.getConnection(db.jdbcUrl() + "&socketTimeout=1");
            Sql.ask(one, "set client_connection_check_interval = " + interval);
            assertEquals("08006", Sql.ask(one, "insert into entry values (" + interval + ")"));
          }
          Thread.sleep(1_000);
          Sql.ask(holder, "commit; select pg_sleep(1)");
          assertEquals("{0}", Sql.ask(holder, "select array_agg(id) from entry"));
        });
  }
}
