package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Brings threads together for a strategy that can only interleave runnable ones. Code takes no
/// virtual time, so threads that wake at different times never overlap by themselves.
///
/// A thread may be *held* until other threads of its process have woken up a few times. Counting
/// wake-ups suits timers of 2 ms as well as those of 100 ms, whereas a delay of a drawn length is
/// mostly too short or too long. As in [RareCode], rare sites are favoured.
///
/// In a run with *crowds*, every thread that reaches the site of a held one is held with it.
/// Otherwise one of many equal threads would always close the window that the others leave open.
final class Holds implements Strategy {
  /// The *n*th lone visit to a site is held with this probability, divided by *n*.
  private static final double RATE = 0.5;

  /// The probability of holding the first visitor of a site although other threads can run. Of many
  /// equal threads, often only the first opens a window.
  private static final double FIRST_VISIT_RATE = 0.15;

  /// Replaces [#FIRST_VISIT_RATE] in a run with crowds, which few seeds have.
  private static final double CROWD_RATE = 0.3;

  /// Multiplies [#RATE] for each thread that is already held, so that some keep running.
  private static final double FACTOR_PER_HOLD = 0.05;

  /// The number of wake-ups is log-uniform from 1 to this.
  private static final int WAKE_UPS_MAX = 16;

  private static final long HOLD_NANOS_MAX = Duration.ofMillis(200).toNanos();

  /// The holds of a process add up to at most this, plus `1 / BUDGET_DIVISOR` of the elapsed time.
  /// That is less than [RareCode] takes, so a deadline that allows for its delays allows for holds.
  private static final long BURST_NANOS = Duration.ofSeconds(1).toNanos();

  private static final int BUDGET_DIVISOR = 4;
  private static final int STEPS = 100;

  /// @param lagNanos how long the thread that wakes last may run before the held one joins it
  /// @param site where the thread is held; null if it has joined a crowd
  private record Hold(
      SimThread thread, long sinceNanos, long lastWakeUp, long lagNanos, @Nullable Site site) {}

  private final Strategy together;
  private final ProgramFaults faults;
  private final Processor processor;
  private final EventQueue queue;
  private final Budget switches;
  private final Budget budget;
  private final Choices draws;
  private final boolean hasCrowds;
  private final IntTable<long[]> loneVisits = new IntTable<>(_ -> new long[1]);
  private final List<Hold> holds = new ArrayList<>();
  private long wakeUps;

  /// A start-up on one thread is neither held nor counted.
  private boolean hasSeveralThreads;

  private @Nullable SimThread visitor;

  /// The part of the last probability that stands for a hold.
  private double holdShare;

  /// @param together the strategy for threads that can run at the same time
  Holds(World world, Processor processor, Choices draws, Strategy together, boolean hasCrowds) {
    this.hasCrowds = hasCrowds;
    this.together = together;
    this.faults = world.programFaults();
    this.processor = processor;
    this.queue = world.simulation().queue();
    this.switches = world.switches();
    this.budget = new Budget(queue::nowNanos, BURST_NANOS, BUDGET_DIVISOR);
    this.draws = draws;
    processor.onIdleWakeUp = this::onIdleWakeUp;
    processor.onIdle = this::onIdle;
  }

  @Override
  public double probability(Site site, SimThread thread) {
    hasSeveralThreads |= visitor != null && !visitor.equals(thread);
    visitor = thread;
    double interleaves = together.probability(site, thread);
    double held = holdProbability(site);
    double probability = held + (1 - held) * interleaves;
    holdShare = held > 0 ? held / probability : 0;
    return probability;
  }

  private double holdProbability(Site site) {
    boolean isAlone = !processor.hasRunnableThread();
    if (!hasSeveralThreads || processor.isSlow() || !faults.allowLongDelays()) {
      return 0;
    } else if (crowdAt(site) != null) {
      return switches.throttle();
    } else if (!isAlone && site.visits > 1) {
      return 0;
    }
    endDueHolds();
    double rate =
        isAlone
            ? RATE
                / (double) ++loneVisits.get(site.number)[0]
                * StrictMath.pow(FACTOR_PER_HOLD, holds.size())
            : hasCrowds ? CROWD_RATE : FIRST_VISIT_RATE;
    return rate * Math.min(budget.throttle(), switches.throttle());
  }

  /// Returns the hold that a thread at this site joins, if any.
  private @Nullable Hold crowdAt(Site site) {
    for (int i = 0; hasCrowds && i < holds.size(); i++) {
      Hold hold = holds.get(i);
      if (site.equals(hold.site) && queue.nowNanos() - hold.sinceNanos < HOLD_NANOS_MAX) {
        return hold;
      }
    }
    return null;
  }

  @Override
  public Pause pause(Site site) {
    if (holdShare == 0 || visitor == null) {
      return together.pause(site);
    }
    Hold first = crowdAt(site);
    if (first != null) {
      holds.add(new Hold(visitor, first.sinceNanos, first.lastWakeUp, first.lagNanos, null));
      return new Pause(first.sinceNanos + HOLD_NANOS_MAX - queue.nowNanos(), false, true);
    }
    Choice draw = draws.choice(site.visitLabel());
    if (!draw.chance(holdShare)) {
      return together.pause(site);
    }
    long count = (long) StrictMath.pow(WAKE_UPS_MAX + 1, draw.below(STEPS) / (double) STEPS);
    long lagNanos = SHORT_PAUSE_NANOS / (draw.chance(0.5) ? 1 + draw.below(STEPS) : 1);
    holds.add(new Hold(visitor, queue.nowNanos(), wakeUps + count, lagNanos, site));
    return new Pause(HOLD_NANOS_MAX, false, true);
  }

  /// Only a wake-up that finds the process idle counts. Threads that wake each other would
  /// otherwise end a hold before any sleeper has woken.
  private void onIdleWakeUp() {
    wakeUps++;
    endDueHolds();
  }

  /// Ends the oldest hold if no thread is left to wait for.
  private void onIdle() {
    endDueHolds();
    if (!holds.isEmpty()
        && processor.delayedCount() <= holds.size()
        && !((Incarnation) holds.getFirst().thread.home()).mayWakeUp()) {
      end(holds.removeFirst(), 1);
    }
  }

  @Override
  public void onLongLoop() {
    while (!holds.isEmpty()) {
      end(holds.removeFirst(), 1);
    }
  }

  private void endDueHolds() {
    for (int i = holds.size() - 1; i >= 0; i--) {
      Hold hold = holds.get(i);
      if (queue.nowNanos() - hold.sinceNanos >= HOLD_NANOS_MAX || wakeUps >= hold.lastWakeUp) {
        end(holds.remove(i), hold.lagNanos);
      }
    }
  }

  private void end(Hold hold, long lagNanos) {
    long nanos = queue.nowNanos() - hold.sinceNanos;
    budget.spend(hold.site == null ? 0 : Math.min(nanos, HOLD_NANOS_MAX));
    if (nanos < HOLD_NANOS_MAX) {
      processor.resumeSoon(hold.thread, lagNanos);
    }
  }
}
