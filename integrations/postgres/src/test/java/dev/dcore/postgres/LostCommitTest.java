package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.service.Trial;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class LostCommitTest {
  private static final class Losses implements Observer {
    int count;
    String commits = "";

    @Override
    public void struck(Fault fault) {
      count += fault.words().contains("between a commit and its reply") ? 1 : 0;
    }
  }

  /// Otherwise a shrunk run would need all the delays before the fault.
  @Test
  void theSameCommitLosesItsReplyAtAnotherPace() {
    assertEquals(
        commitsUntilSecondLoss(Duration.ofSeconds(10)),
        commitsUntilSecondLoss(Duration.ofSeconds(17)));
  }

  private static String commitsUntilSecondLoss(Duration pause) {
    Losses losses = new Losses();
    var resets = new FaultChoice(List.of(FaultKind.CONNECTION_RESET), FaultChoice.Strength.LIGHT);
    var trial = new Trial(1, 0, resets, run -> run.observe(Observer.both(run.observer(), losses)));
    var outcome =
        Simulated.attempt(
            trial,
            () -> {
              SimulatedPostgres db = Sql.start();
              Simulated.faults(pause.multipliedBy(50));
              for (int i = 0; i < 50 && losses.count < 2; i++) {
                Thread.sleep(pause);
                try (Connection one = Sql.connect(db)) {
                  Sql.ask(one, "insert into entry default values");
                } catch (SQLException _) {
                  // A reset has struck the handshake.
                }
              }
              Simulated.heal();
              losses.commits = Sql.ask(Sql.connect(db), "select count(*) from entry");
            });
    assertEquals("", outcome.why());
    assertEquals(2, losses.count);
    return losses.commits;
  }
}
