package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.threads.SimThread;

/// The strategy that interleaves runnable threads finely, however often their code has run. Each
/// operation draws a priority *p* between 0 and 1, and takes about the (1/*p*)th turn from now. The
/// upper half therefore continue at once, and a few are overtaken a hundred times.
///
/// The priority becomes a deadline, and is not compared with those of other threads. So no thread
/// starves, and a preemption keeps its effect when shrinking removes others.
final class Priorities implements Strategy {
  /// The number of priorities. The lowest waits for [#SHORT_PAUSE_NANOS].
  private static final int LEVELS = (int) (SHORT_PAUSE_NANOS / Processor.TURN_NANOS);

  private final Processor processor;
  private final Budget switches;
  private final Choices priorities;

  Priorities(World world, Processor processor, Choices priorities) {
    this.processor = processor;
    this.switches = world.switches();
    this.priorities = priorities;
  }

  @Override
  public double probability(Site site, SimThread thread) {
    return processor.hasRunnableThread() && !processor.isSlow() ? switches.throttle() / 2 : 0;
  }

  @Override
  public Pause pause(Site site) {
    int priority = 1 + priorities.choice(site.visitLabel()).below(LEVELS / 2);
    return new Pause(SHORT_PAUSE_NANOS / priority, true);
  }
}
