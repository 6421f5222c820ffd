package dev.dcore.sim.aim;

import dev.dcore.sim.base.Decimals;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.FaultLedger;
import dev.dcore.sim.runtime.SimProcess;
import java.util.BitSet;

/// An aimed pause or partition of one machine, which can be continued after its planned end.
public final class Absence {
  private final SimProcess victim;
  private final int starts;
  private final boolean isPause;
  private final FaultLedger ledger;

  Absence(SimProcess victim, boolean isPause, FaultLedger ledger) {
    this.victim = victim;
    this.starts = victim.starts();
    this.isPause = isPause;
    this.ledger = ledger;
  }

  /// Whether the process that went absent still exists.
  public boolean canContinue() {
    return victim.running() && victim.starts() == starts;
  }

  /// Continues the absence, also beyond the period of faults.
  public FaultLedger.Entry prolong() {
    BitSet side = new BitSet();
    side.set(victim.index());
    return (isPause ? ledger.pause(victim, false) : ledger.split(side)).keep();
  }

  public Fault continues() {
    return fault(" stays " + (isPause ? "paused" : "cut off") + " while the test awaits");
  }

  public Fault returns(long afterNanos) {
    return fault(" is back after another " + Decimals.of(afterNanos, 1_000_000_000, 1) + " s");
  }

  private Fault fault(String words) {
    return new Fault(victim.name(), isPause ? "pause" : "partition", victim + words, 0);
  }
}
