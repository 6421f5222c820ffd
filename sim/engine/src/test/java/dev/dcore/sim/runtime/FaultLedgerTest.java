package dev.dcore.sim.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FaultLedgerTest {
  private final Simulation simulation = new Simulation(7, RunChoices.plain(), false);
  private final SimProcess n1 = simulation.add("test", "n1", List.of("n1"));
  private final SimProcess n2 = simulation.add("test", "n2", List.of("n1"));
  private final FaultLedger ledger = simulation.ledger();

  @BeforeEach
  void start() {
    n1.start();
    n2.start();
  }

  @Test
  void aProcessResumesWhenTheLastOfItsPausesEnds() {
    FaultLedger.Entry first = ledger.pause(n1, false);
    FaultLedger.Entry second = ledger.pause(n1, false);

    second.end();
    second.end();
    assertTrue(n1.paused());

    first.end();
    assertFalse(n1.paused());
  }

  @Test
  void aPauseFromBeforeARestartDoesNotHoldTheProcess() {
    var _ = ledger.pause(n1, false);
    n1.kill();
    n1.start();

    ledger.pause(n1, false).end();

    assertFalse(n1.paused());
  }

  @Test
  void onlyKeptFaultsOutlastHealing() {
    var _ = ledger.cut(0, 1);
    var _ = ledger.pause(n1, false);
    FaultLedger.Entry kept = ledger.cut(1, 0).keep();
    var _ = ledger.pause(n2, false).keep();

    ledger.heal();
    simulation.processes().forEach(ledger::resumeUnlessHeld);

    assertTrue(simulation.network().passes(0, 1));
    assertFalse(simulation.network().passes(1, 0));
    assertFalse(n1.paused());
    assertTrue(n2.paused());
    kept.end();
    assertTrue(simulation.network().passes(1, 0));
  }

  @Test
  void aHealedPartitionCannotEndALaterOne() {
    BitSet side = BitSet.valueOf(new long[] {1});
    FaultLedger.Entry healed = ledger.split(side);
    ledger.heal();
    var _ = ledger.split(side);

    healed.end();

    assertFalse(simulation.network().passes(0, 1));
  }
}
