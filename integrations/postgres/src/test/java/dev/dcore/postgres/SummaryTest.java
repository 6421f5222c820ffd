package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.evidence.Count;
import dev.dcore.sim.program.Simulated;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class SummaryTest {
  @Test
  void transactionsAreCountedAndGapsAreNamed() {
    Notes notes = new Notes();
    var outcome =
        Simulated.attempt(
            notes.trial(),
            () -> {
              SimulatedPostgres db = Sql.start();
              Connection one = Sql.connect(db);
              Sql.ask(one, "begin; savepoint a; select deposit(); rollback to a; commit");
              Sql.ask(one, "begin; select 1 / 0");
              Sql.ask(one, "commit");
              Sql.ask(one, "table absent");
              Sql.ask(one, "begin");
              Sql.ask(Sql.connect(db), "table entry");
              Simulated.machine("db").kill();
              db.start();
              var evidence = World.current().evidence();
              assertEquals(2, evidence.total(Count.COMMITS));
              assertEquals(3, evidence.total(Count.ROLLBACKS));
              assertEquals(2, evidence.total(Count.OVERLAPPING));
            });
    assertEquals("", outcome.why());
    assertTrue(notes.gaps.toString().contains("PostgreSQL's failover"), notes.gaps::toString);
  }

  @Test
  void aPreparedTransactionWarnsUnlessAScriptAllowsIt() {
    assertTrue(warningsOfPrepare("").getFirst().contains("set max_prepared_transactions"));
    assertEquals(List.of(), warningsOfPrepare("alter system set max_prepared_transactions = 20"));
  }

  private static List<String> warningsOfPrepare(String script) {
    Notes notes = new Notes();
    var outcome =
        Simulated.attempt(
            notes.trial(),
            () -> {
              Simulated.heal();
              SimulatedPostgres db =
                  SimulatedPostgres.on(Simulated.machine("db")).sql(script).start();
              assertEquals("ok", Sql.ask(Sql.connect(db), "begin; prepare transaction 'a'"));
            });
    assertEquals("", outcome.why());
    return notes.warnings;
  }
}
