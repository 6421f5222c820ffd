package dev.dcore.sim.aim;

import dev.dcore.sim.base.Decimals;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.SimNetwork;
import java.util.BitSet;

/// An aimed pause or partition of one machine, which can be continued after its planned end.
public final class Absence {
  private final SimProcess victim;
  private final int starts;
  private final boolean isPause;
  private final SimNetwork network;
  private final BitSet side = new BitSet();

  Absence(SimProcess victim, boolean isPause, SimNetwork network) {
    this.victim = victim;
    this.starts = victim.starts();
    this.isPause = isPause;
    this.network = network;
    side.set(victim.index());
  }

  /// Whether the process that went absent still exists.
  public boolean canContinue() {
    return victim.running() && victim.starts() == starts;
  }

  /// Is idempotent.
  public void apply() {
    if (!isPause) {
      network.rejoin(side);
      network.split(side);
    } else if (canContinue()) {
      victim.pause();
    }
  }

  public void lift() {
    if (!isPause) {
      network.rejoin(side);
    } else if (canContinue() && victim.paused()) {
      victim.resume();
    }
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
