package dev.dcore.sim.machines;

import dev.dcore.sim.threads.SimThread;

/// Chooses where the threads of one process are preempted, and for how long. Every strategy has
/// blind spots, so each seed draws one: [RareCode], or [Holds] around [Priorities] or [Gates].
interface Strategy {
  /// The longest pause that only reorders threads, and is not meant to let a timeout expire.
  long SHORT_PAUSE_NANOS = 1_000_000;

  /// How long a preempted thread waits.
  ///
  /// @param endsWhenIdle whether the thread resumes earlier if its process has nothing else to run
  /// @param mayEndEarly whether `nanos` is only a limit
  record Pause(long nanos, boolean endsWhenIdle, boolean mayEndEarly) {
    Pause(long nanos, boolean endsWhenIdle) {
      this(nanos, endsWhenIdle, endsWhenIdle);
    }
  }

  /// Returns the probability of preempting the running thread, which has reached the site. The
  /// caller makes the draw, so shrinking can remove single preemptions under any strategy.
  double probability(Site site, SimThread thread);

  /// Returns the pause of the running thread, which is being preempted at the site.
  Pause pause(Site site);

  /// Called when a thread is in a long loop, which may be waiting for a paused one.
  default void onLongLoop() {}
}
