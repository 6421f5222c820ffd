package dev.dcore.sim.threads;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  /// Another machine can end a loop only through an object that the test shares, which is rare. The
  /// thread notices that within this fraction of the time for which it has been spinning.
  private static final int LAG_DIVISOR = 16;

  /// The wait of a suspended thread.
  private static final class Wait {
    final String line;
    boolean hasTimer;

    Wait(String line) {
      this.line = line;
    }
  }

  private final Carrier carrier;

  private final Map<SimThread, Wait> suspended = new LinkedHashMap<>();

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
      carrier.spinners.onProgress(thread.home);
    }
  }

  /// Returns the source location of the first loop whose thread is suspended.
  public Optional<String> firstLine() {
    return suspended.entrySet().stream()
        .filter(each -> !each.getKey().frozen)
        .map(each -> each.getValue().line)
        .findFirst();
  }

  public static boolean isSpinning(SimThread thread) {
    return thread.spins >= SPINNING_ITERATIONS;
  }

  void onStep(SimThread thread) {
    if (!isSpinning(thread)) {
      onProgress(thread.home);
    }
  }

  /// Lets the suspended threads check their conditions again, because code runs in this process.
  void onProgress(Home home) {
    progress++;
    if (suspended.isEmpty() || carrier.isOver()) {
      return;
    }
    for (SimThread thread : List.copyOf(suspended.keySet())) {
      Wait wait = Objects.requireNonNull(suspended.get(thread));
      if (Objects.equals(thread.home.machineJvm(), home.machineJvm())) {
        resume(thread, wait);
      } else if (!wait.hasTimer) {
        wait.hasTimer = true;
        long lagNanos = (thread.home.nanoTime() - thread.spinStartNanos) / LAG_DIVISOR;
        var _ = thread.home.schedule(lagNanos, () -> resume(thread, wait));
      }
    }
  }

  private void resume(SimThread thread, Wait wait) {
    if (suspended.remove(thread, wait)) {
      thread.home.ready(thread, false);
    }
  }

  private void onIteration(SimThread thread) {
    if (thread.spins == SPINNING_ITERATIONS) {
      thread.spinStartNanos = thread.home.nanoTime();
    }
    if (thread.progressSeen != progress) {
      thread.progressSeen = progress;
      thread.spins = SPINNING_ITERATIONS;
    } else if (thread.spins == SPINNING_ITERATIONS + FUTILE_ITERATIONS
        && carrier.where() == Where.THREAD) {
      String line = Preemptibility.inOwnClass();
      if (!line.isEmpty()) {
        suspended.put(thread, new Wait(line));
        boolean _ = carrier.delay(SimThread.Delay.UNTIL_READY, false);
        suspended.remove(thread);
      }
    }
  }
}
