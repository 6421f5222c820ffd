package dev.dcore.sim.threads;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Suspends threads that spin in vain. A *spin loop* changes nothing while it repeats, so only
/// other code can end it. Its thread can therefore wait until other code has run, like a blocked
/// thread. If no code can ever run again, the run fails as a deadlock does.
public final class Spinners {
  /// A thread counts as spinning after this many iterations. Most spins end sooner by themselves.
  private static final int SPINNING_ITERATIONS = 20_000;

  /// A spinning thread is suspended after this many iterations in which no other code has run. The
  /// first few may still act on values that were read earlier.
  private static final int FUTILE_ITERATIONS = 32;

  private final Carrier carrier;

  /// The suspended threads, with the source locations of their loops.
  private final Map<SimThread, String> suspended = new LinkedHashMap<>();

  /// Counts the occasions on which anything but a spinning thread has run.
  private long progress;

  Spinners(Carrier carrier) {
    this.carrier = carrier;
  }

  /// The hook at the top of a spin loop, which may also be the exit of another.
  static void spinRepeats(Carrier carrier, int loop) {
    SimThread thread = carrier.running();
    if (thread != null && thread.spinLoop != loop) {
      thread.spinLoop = loop;
      spinEnds(carrier);
    } else if (thread != null && ++thread.spins >= SPINNING_ITERATIONS) {
      carrier.spinners.onIteration(thread);
    }
  }

  /// The hook at each exit of a spin loop.
  static void spinEnds(Carrier carrier) {
    SimThread thread = carrier.running();
    if (thread != null) {
      thread.spins = 0;
      carrier.spinners.onProgress();
    }
  }

  /// Returns the source location of the first loop whose thread is suspended.
  public Optional<String> firstLine() {
    return suspended.entrySet().stream()
        .filter(each -> !each.getKey().frozen)
        .map(Map.Entry::getValue)
        .findFirst();
  }

  void onStep(SimThread thread) {
    if (thread.spins < SPINNING_ITERATIONS) {
      onProgress();
    }
  }

  /// Lets the suspended threads check their conditions again.
  void onProgress() {
    progress++;
    if (!suspended.isEmpty() && !carrier.isOver()) {
      for (SimThread thread : suspended.keySet()) {
        thread.home.ready(thread, false);
      }
      suspended.clear();
    }
  }

  private void onIteration(SimThread thread) {
    if (thread.progressSeen != progress) {
      thread.progressSeen = progress;
      thread.spins = SPINNING_ITERATIONS;
    } else if (thread.spins == SPINNING_ITERATIONS + FUTILE_ITERATIONS
        && carrier.where() == Where.THREAD) {
      String line = Preemptibility.inOwnClass();
      if (!line.isEmpty()) {
        suspended.put(thread, line);
        boolean _ = carrier.delay(SimThread.Delay.UNTIL_READY, false);
        suspended.remove(thread);
      }
    }
  }
}
