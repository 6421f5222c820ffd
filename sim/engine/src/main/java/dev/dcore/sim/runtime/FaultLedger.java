package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.transport.SimNetwork;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pauses and partitions that have a duration, whoever has injected them: the random schedule,
/// an aimed fault, a nemesis or the test itself.
///
/// Invariant: the end of one fault never ends another that overlaps it.
@Internal
public final class FaultLedger {
  private final SimNetwork network;
  private final List<Entry> entries = new ArrayList<>();

  /// One fault, which lasts until [#end] or [FaultLedger#heal].
  public final class Entry {
    private final Runnable apply;
    private final Runnable undo;
    private @Nullable SimProcess paused;
    private int starts;
    private boolean kept;

    private Entry(Runnable apply, Runnable undo) {
      this.apply = apply;
      this.undo = undo;
      entries.add(this);
      apply.run();
    }

    /// Lets this fault outlast [FaultLedger#heal].
    public Entry keep() {
      kept = true;
      return this;
    }

    /// Has no effect if the fault has ended already.
    public void end() {
      if (entries.remove(this)) {
        undo.run();
      }
    }

    /// A pause does not survive a restart.
    private boolean pauses(SimProcess process) {
      return process.equals(paused) && process.starts() == starts;
    }
  }

  FaultLedger(SimNetwork network) {
    this.network = network;
  }

  /// Partitions these machines from all others.
  public Entry split(BitSet side) {
    return new Entry(() -> network.split(side), () -> network.rejoin(side));
  }

  /// Cuts the link in one direction.
  public Entry cut(int from, int to) {
    return new Entry(() -> network.cut(from, to), () -> network.heal(from, to));
  }

  /// Freezes a running process, and its clock too if `suspends`.
  public Entry pause(SimProcess process, boolean suspends) {
    int starts = process.starts();
    Runnable undo =
        () -> {
          if (process.starts() == starts && process.paused()) {
            if (suspends) {
              process.clock().go();
            }
            resumeUnlessHeld(process);
          }
        };
    Entry entry = new Entry(suspends ? process::suspend : process::pause, undo);
    entry.paused = process;
    entry.starts = starts;
    return entry;
  }

  /// Restores all links, except those of kept faults, and forgets the other pauses. The caller then
  /// passes each process to [#resumeUnlessHeld].
  public void heal() {
    entries.removeIf(each -> !each.kept);
    network.healAll();
    entries.stream().filter(each -> each.paused == null).forEach(each -> each.apply.run());
  }

  public void resumeUnlessHeld(SimProcess process) {
    if (process.paused() && entries.stream().noneMatch(each -> each.pauses(process))) {
      process.resume();
    }
  }
}
