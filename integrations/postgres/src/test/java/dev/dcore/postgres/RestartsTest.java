package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class RestartsTest {
  @Test
  void randomFaultsIncludePlannedRestartsAndHealingEndsThem() {
    var leaves = new FaultChoice(List.of(FaultKind.LEAVE), FaultChoice.Strength.HEAVY);
    var outcome =
        Simulated.attempt(
            new Trial(1, 0, leaves, _ -> {}),
            () -> {
              SimulatedPostgres db = Sql.start();
              Connection one = Sql.connect(db);
              Simulated.faults(Duration.ofSeconds(60));
              assertEquals("57P01", Sql.ask(one, "select pg_sleep(60)"));
              assertEquals("57P03 FATAL: the database system is shutting down", rejection(db));
              while (!rejection(db).equals("57P03 FATAL: the database system is starting up")) {
                Thread.sleep(15);
              }
              Simulated.heal();
              assertTrue(Sql.connect(db).isValid(1));
            });
    assertEquals("", outcome.why());
  }

  private static String rejection(SimulatedPostgres db) {
    SQLException error = assertThrows(SQLException.class, () -> Sql.connect(db));
    return error.getSQLState() + " " + error.getMessage();
  }

  /// An ordinary server writes such values in the background.
  @Test
  void aSequenceDoesNotRepeatTheValuesOfUncommittedTransactions() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          String next = "select nextval('entry_id_seq')";
          Connection one = Sql.connect(db);
          Sql.ask(one, "begin; " + next);
          assertEquals("2", Sql.ask(Sql.connect(db), next));
          Simulated.machine("db").kill();
          assertEquals("34", Sql.ask(Sql.connect(db.start()), next));
        });
  }
}
