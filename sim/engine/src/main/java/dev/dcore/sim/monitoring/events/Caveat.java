package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import org.jspecify.annotations.Nullable;

/// A warning about something that could keep the simulation from finding a bug. This event is shown
/// to the user, but is not part of the run's trace.
///
/// @param name the text of the warning, which gives the cause and the remedy in one sentence. The
///   report of a data race has further lines
/// @param unless a situation that makes the warning obsolete if any run of the campaign reaches it
public record Caveat(String name, Kind kind, @Nullable String unless) implements TraceEvent {
  public enum Kind {
    /// Something that the simulator does not explore.
    GAP,

    /// A data race that does not fail the run.
    RACE,

    /// An assertion that has failed, but was caught.
    CAUGHT_ASSERTION,

    /// This run's workload proves little. That says nothing about other seeds.
    WEAK_RUN,

    /// A weakness of `@Seeds` that `@SimulatedTest` does not have.
    TEST_FORM
  }

  public Caveat(String name, Kind kind) {
    this(name, kind, null);
  }

  public static Caveat ofTestForm(String problem) {
    return new Caveat(
        problem + ": use @SimulatedTest instead of @Seeds and Simulated.run", Kind.TEST_FORM);
  }

  public Caveat {
    name = ShownText.lines(name);
  }

  @Override
  public Level level() {
    return Level.DETAIL;
  }

  @Override
  public void describe(TraceFields fields) {
    // There are no fields: the name is the whole message.
  }
}
