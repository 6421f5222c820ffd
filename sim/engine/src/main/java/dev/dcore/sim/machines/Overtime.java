package dev.dcore.sim.machines;

import dev.dcore.sim.aim.Absence;
import dev.dcore.sim.runtime.FaultLedger;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Prolongs one absence of a run, so that leases of minutes expire too. The test's own deadlines
/// must not suffer, and only those of `Simulated.await` are known. So an absence continues only
/// while the test waits for nothing else, and those calls do not count the time.
public final class Overtime {
  private static final long NANOS_MAX = Duration.ofMinutes(10).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(500).toNanos();

  /// Once a part of the test has moved on, the absence continues for this long if another part is
  /// still waiting. The absent machine thus returns to a state that has changed.
  private static final long LINGER_NANOS = Duration.ofSeconds(5).toNanos();

  /// The JDK's threads that run a task at a deadline, such as JUnit's `@Timeout`.
  private static final List<String> TIMERS =
      List.of(
          "java.util.TimerThread",
          "java.util.concurrent.DelayScheduler",
          "java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue");

  /// A call of `Simulated.await` that is in progress.
  public final class Wait implements AutoCloseable {
    private final SimThread thread = world.runningThread();
    private final long startNanos = now();
    private final long limitNanos;

    private Wait(long limitNanos) {
      this.limitNanos = limitNanos;
    }

    /// Returns the time until the limit expires. The overtime does not count, and neither does an
    /// equal time after it, because retries have backed off meanwhile.
    public long leftNanos() {
      long spareUntil = absence != null ? now() : Math.min(now(), 2 * endNanos - beginNanos);
      long spared = Math.max(0, spareUntil - Math.max(beginNanos, startNanos));
      return limitNanos - (now() - startNanos - spared);
    }

    @Override
    public void close() {
      if (!waits.remove(this) || !isOfTest(thread) || absence == null || world.carrier().isOver()) {
        return;
      }
      if (patienceNanos() == 0) {
        end();
      } else {
        linger();
      }
    }
  }

  private final World world;
  private final Simulation simulation;
  private final List<Wait> waits = new ArrayList<>();

  /// Null unless an absence is in overtime.
  private @Nullable Absence absence;

  private FaultLedger.@Nullable Entry fault;

  private long beginNanos;
  private long endNanos;

  /// When the overtime ends at the latest.
  private long lastNanos;

  /// Counts the calls of [#cancel], each of which withdraws the earlier offers.
  private int period;

  Overtime(World world) {
    this.world = world;
    this.simulation = world.simulation();
  }

  /// Registers a wait of the running thread.
  public Wait await(long limitNanos) {
    Wait wait = new Wait(limitNanos);
    waits.add(wait);
    return wait;
  }

  /// Offers an absence that has just begun, and would normally end after this time.
  void offer(Absence offered, long nanos) {
    int offeredIn = period;
    simulation
        .queue()
        .in(
            nanos + 1,
            () -> {
              if (period == offeredIn && beginNanos == 0) {
                begin(offered, nanos);
              }
            });
  }

  /// The absence lasts at most as long as the test is prepared to wait.
  private void begin(Absence offered, long elapsedNanos) {
    long nanos = Math.min(patienceNanos(), NANOS_MAX) - elapsedNanos;
    if (nanos > 0
        && offered.canContinue()
        && !hasOtherDeadline()
        && simulation.choices("chaos").of("aim").choice("overtime").chance(1)) {
      absence = offered;
      beginNanos = now();
      fault = offered.prolong();
      simulation.observer().struckAgain(offered.continues());
      lastNanos = now() + nanos;
      poll(world.carrier().steps());
    }
  }

  /// Returns the shortest limit among the test's waits, or 0 if there is none.
  private long patienceNanos() {
    return waits.stream()
        .filter(each -> isOfTest(each.thread))
        .mapToLong(each -> each.limitNanos)
        .min()
        .orElse(0);
  }

  private void linger() {
    lastNanos = Math.min(lastNanos, now() + LINGER_NANOS);
  }

  private void poll(long turns) {
    simulation
        .queue()
        .at(
            Math.min(lastNanos, now() + POLL_NANOS),
            () -> {
              if (absence == null) {
                return;
              }
              world.grantTurns(world.carrier().steps() - turns);
              if (hasOtherDeadline()) {
                linger();
              }
              if (now() >= lastNanos) {
                end();
              } else {
                poll(world.carrier().steps());
              }
            });
  }

  /// Whether a thread of the test may be counting time by itself. The JDK's idle workers and
  /// selectors have timeouts too, but nothing depends on those.
  private boolean hasOtherDeadline() {
    return world.carrier().threads().stream()
        .filter(thread -> isOfTest(thread) && thread.thread().getState() != Thread.State.WAITING)
        .filter(thread -> waits.stream().noneMatch(each -> each.thread.equals(thread)))
        .flatMap(thread -> Stream.of(thread.stack()))
        .anyMatch(frame -> Stacks.isUsers(frame) || TIMERS.contains(frame.getClassName()));
  }

  private boolean isOfTest(SimThread thread) {
    return thread.home().equals(world.carrier().mainHome());
  }

  boolean isActive() {
    return absence != null;
  }

  /// Ends the overtime, and lets no earlier absence begin one.
  void cancel() {
    period++;
    end();
  }

  private void end() {
    Absence ended = absence;
    if (ended != null && fault != null) {
      absence = null;
      endNanos = now();
      fault.end();
      simulation.observer().struckAgain(ended.returns(endNanos - beginNanos));
    }
  }

  private long now() {
    return simulation.queue().nowNanos();
  }
}
