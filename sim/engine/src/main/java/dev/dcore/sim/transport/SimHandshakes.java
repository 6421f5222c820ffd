package dev.dcore.sim.transport;

import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.sim.costs.CpuLimits;
import dev.dcore.sim.time.EventQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// The TLS handshakes of machines that are short of CPU. As in the real transport, the two ends
/// take two steps each, and a machine pauses after a step and alternates between new and begun
/// handshakes.
final class SimHandshakes {
  /// The fraction of its end's price that each step costs. The caller takes the first and the
  /// third.
  private static final double[] STEPS = {0.2, 0.6, 0.8, 0.4};

  private record Step(int number, int machine, int peer, BooleanSupplier wanted, Runnable done) {}

  private static final class Waiting {
    final Deque<Step> inbound = new ArrayDeque<>();
    final Deque<Step> begun = new ArrayDeque<>();
    boolean tookInbound;
  }

  private final EventQueue queue;
  private final CpuLimits cpu;

  /// The machines that are taking a step, or pausing after one.
  private final Map<Integer, Waiting> busy = new TreeMap<>();

  /// How many handshakes have begun.
  long count;

  SimHandshakes(EventQueue queue, CpuLimits cpu) {
    this.queue = queue;
    this.cpu = cpu;
  }

  /// Runs `done` after the handshake, which takes no time between machines without a limit.
  ///
  /// @param wanted tests whether the connection is still open
  void begin(int from, int to, BooleanSupplier wanted, Runnable done) {
    count++;
    add(new Step(0, from, to, wanted, done));
  }

  private void add(Step step) {
    if (!cpu.isLimited(step.machine)) {
      onTaken(step);
      return;
    }
    boolean wasIdle = !busy.containsKey(step.machine);
    Waiting waiting = busy.computeIfAbsent(step.machine, _ -> new Waiting());
    (step.number == 1 ? waiting.inbound : waiting.begun).add(step);
    if (wasIdle) {
      takeNext(step.machine, waiting);
    }
  }

  private void takeNext(int machine, Waiting waiting) {
    waiting.inbound.removeIf(it -> !it.wanted.getAsBoolean());
    waiting.begun.removeIf(it -> !it.wanted.getAsBoolean());
    waiting.tookInbound =
        waiting.begun.isEmpty() || (!waiting.tookInbound && !waiting.inbound.isEmpty());
    Deque<Step> steps = waiting.tookInbound ? waiting.inbound : waiting.begun;
    boolean flood = waiting.tookInbound && steps.size() > Handshakes.IN_ORDER_MAX;
    Step step = flood ? steps.pollLast() : steps.poll();
    if (step == null) {
      busy.remove(machine);
      return;
    }
    long pauseNanos =
        Math.min(cpu.chargeHandshake(machine, STEPS[step.number]), Handshakes.PAUSE_NANOS_MAX);
    queue.in(cpu.backlogNanos(machine), () -> onTaken(step));
    queue.in(cpu.backlogNanos(machine) + pauseNanos, () -> takeNext(machine, waiting));
  }

  private void onTaken(Step step) {
    if (step.number >= 2 && step.machine >= 0) {
      cpu.onHandshakeDone(step.machine);
    }
    if (step.number + 1 < STEPS.length) {
      add(
          new Step(
              step.number + 1,
              /* machine= */ step.peer,
              /* peer= */ step.machine,
              step.wanted,
              step.done));
    } else if (step.wanted.getAsBoolean()) {
      step.done.run();
    }
  }
}
