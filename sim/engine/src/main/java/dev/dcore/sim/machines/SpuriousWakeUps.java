package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.ThreadObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses which waits of one process wake spuriously, and when. As with [RareCode], the *n*th wait
/// at a call site is chosen with a probability proportional to 1/*n*.
final class SpuriousWakeUps {
  /// Only one run in this many has spurious wake-ups, because they can hide a lost notification.
  private static final int ONE_IN_RUNS = 4;

  private static final double RATE = 0.5;

  /// A wake-up's delay is [#LONGEST_NANOS] divided by 2^k, where k is a random number below this
  /// limit.
  private static final int HALVINGS = 18;

  private static final long LONGEST_NANOS = Duration.ofSeconds(1).toNanos();

  private static final class Site {
    /// The random source that decides which waits at this call site wake spuriously. When the
    /// simulator minimizes a failing run, it can remove these wake-ups one at a time.
    final Choice wakes;

    long visits;

    Site(Choice wakes) {
      this.wakes = wakes;
    }
  }

  private final Incarnation process;
  private final Simulation simulation;
  private final String name;
  private final Map<Integer, Site> sites = new TreeMap<>();
  private @Nullable Boolean enabled;

  /// @param name the name of the process's random streams, unique within the run
  SpuriousWakeUps(Incarnation process, String name) {
    this.process = process;
    this.simulation = process.world.simulation();
    this.name = name;
  }

  /// Decides whether the wait that is about to begin will end spuriously, and if so schedules the
  /// wake-up. Implements [dev.dcore.sim.threads.Home#beforeWait].
  ///
  /// @param siteId the id of the call site
  /// @param line a supplier of the source location. It returns an empty string if a wake-up is not
  ///   allowed there
  /// @param wake a callback that wakes the thread if it is still waiting at that location
  void beforeWait(int siteId, Supplier<String> line, Predicate<String> wake) {
    if (process.world.preemption() == Preemption.NONE || !enabled()) {
      return;
    }
    Site site = sites.computeIfAbsent(siteId, this::newSite);
    String location = site.wakes.chance(RATE / (double) ++site.visits) ? line.get() : "";
    if (location.isEmpty()) {
      return;
    }
    SimThread thread = Objects.requireNonNull(process.world.carrier().running());
    Choice delay = simulation.choices("wake-ups").of(name).choice(siteId + "#" + site.visits);
    var _ =
        process.schedule(
            LONGEST_NANOS >> delay.below(HALVINGS),
            () -> {
              if (wake.test(location)) {
                report(thread, "wakes \"" + thread.name() + "\" spuriously at " + location);
              }
            });
  }

  private boolean enabled() {
    if (enabled == null) {
      enabled = simulation.choices("wake-ups").choice("occur").below(ONE_IN_RUNS) == 0;
    }
    return enabled;
  }

  private Site newSite(int siteId) {
    Choices wakeUpChoices = simulation.choices("world").of(name).of("wake-ups");
    return new Site(wakeUpChoices.choice(Integer.toUnsignedString(siteId)));
  }

  private void report(SimThread thread, String description) {
    ThreadObserver.current().onSpuriousWakeUp(thread, description);
    Machine machine = process.machine;
    simulation
        .observer()
        .wokeSpuriously(machine == null ? null : machine.process, ShownText.of(description));
  }
}
