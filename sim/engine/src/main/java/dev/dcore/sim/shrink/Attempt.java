package dev.dcore.sim.shrink;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.monitoring.events.DiskActivity;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.RunChoices.Drawn;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The result of one trial run, up to its first violation, while [Shrink] minimizes a failing run.
/// Shrinking works by removing *surprises*: random choices (*draws*) that deviate from a fault-free
/// run, such as a crash or a delayed message.
///
/// @param violation the description of the first violation; empty if the run passed
/// @param endNanos the virtual time at which the violation was detected
/// @param surprises the names of the run's surprises; see [RunChoices#only]
/// @param story a readable timeline of the surprises before the violation
@Internal
public record Attempt(
    String violation, long endNanos, List<String> surprises, List<Happened> story) {
  /// The grace period that is added to a run's time limit. Removing surprises changes the timing,
  /// so a reduced run may fail slightly later than the original.
  private static final long GRACE_NANOS = Duration.ofSeconds(2).toNanos();

  public Attempt {
    surprises = List.copyOf(surprises);
    story = List.copyOf(story);
  }

  /// One event of the timeline.
  ///
  /// @param what a [Fault], a random draw ([Drawn]) or a string. It is formatted lazily, because a
  ///   run can have a million draws and few are reported
  public record Happened(long atNanos, Object what) {
    /// Returns the event's description, without a trailing period.
    public String words() {
      return what instanceof Drawn drawn ? Surprise.describe(drawn) : what.toString();
    }

    /// Formats the entry as `dcore sim show` does.
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%8.3f  %s", atNanos / 1e9, words());
    }
  }

  /// Runs the scenario that is being shrunk, with the given random draws.
  @FunctionalInterface
  public interface Run {
    /// Runs the scenario once.
    ///
    /// @param beforeStart a callback that must be called with the simulation before it starts
    /// @return the violation, or an empty string if the run passed
    String run(RunChoices choices, Consumer<Simulation> beforeStart);
  }

  /// Aborts a run after its first violation, or at its time limit.
  private static final class Aborted extends RuntimeException {
    private static final long serialVersionUID = 1;

    Aborted() {
      super("the run was aborted", null, false, false);
    }
  }

  /// Records the timeline and the first violation of one simulation, and aborts the run when it is
  /// no longer needed.
  private static final class Recorder implements Observer {
    private final Simulation simulation;
    private final List<Happened> story = new ArrayList<>();
    private @Nullable String violation;
    private long endNanos;
    private final boolean runsToEnd;
    private boolean aborted;

    Recorder(Simulation simulation, boolean runsToEnd, long limitNanos) {
      this.simulation = simulation;
      this.runsToEnd = runsToEnd;
      simulation.observe(Observer.both(simulation.observer(), this));
      // Subscribe to the surprises as they are drawn.
      simulation.log().onKept(this::onDraw);
      if (limitNanos < Long.MAX_VALUE - GRACE_NANOS) {
        simulation.queue().at(limitNanos + GRACE_NANOS, this::abort);
      }
    }

    private void abort() {
      aborted = true;
      throw new Aborted();
    }

    private void onDraw(Drawn drawn) {
      if (!Surprise.isOmitted(drawn)) {
        addToStory(drawn);
      }
    }

    @Override
    public void struckAgain(Fault fault) {
      struck(fault);
    }

    @Override
    public void struck(Fault fault) {
      addToStory(fault);
    }

    @Override
    public void preempted(@Nullable SimProcess process, String description) {
      addToStory((process == null ? "main" : process.name()) + " " + description);
    }

    /// Adds a disk fault to the timeline. It removes the random draws that caused the fault,
    /// because the fault's description is more informative.
    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (violation == null
          && event instanceof DiskActivity
          && event.level() == TraceEvent.Level.WARNING) {
        String disk = "world/" + process.name() + "/disk/";
        while (!story.isEmpty()
            && story.getLast().atNanos == simulation.queue().nowNanos()
            && story.getLast().what instanceof Drawn drawn
            && drawn.label().startsWith(disk)) {
          story.removeLast();
        }
        addToStory(process.name() + " " + event.name());
      }
    }

    /// Called when a thread in a long loop yields to other threads. This is deliberately left out
    /// of the timeline, because it does not explain a failure: it happens with every seed, and
    /// dozens of times while a framework starts.
    @Override
    public void interruptedLoop(@Nullable SimProcess process, String description) {}

    private void addToStory(Object what) {
      if (violation == null) {
        story.add(new Happened(simulation.queue().nowNanos(), what));
      }
    }

    @Override
    public void violated(String what) {
      if (violation == null) {
        violation = what;
        endNanos = simulation.queue().nowNanos();
        if (!runsToEnd) {
          simulation.queue().in(0, this::abort); // Abort after the node's current step.
        }
      }
    }
  }

  /// Executes the run to its end, even after a violation, in order to record all its surprises.
  static Attempt untilEnd(Run run) {
    return of(run, RunChoices.withSurprises(), true, Long.MAX_VALUE);
  }

  /// Runs unchanged until the first violation, without recording surprises.
  static Attempt untilViolation(Run run) {
    return of(run, RunChoices.plain(), false, Long.MAX_VALUE);
  }

  static Attempt of(Run run, List<String> surprises, long limitNanos) {
    return of(run, RunChoices.atMost(surprises), false, limitNanos);
  }

  private static Attempt of(Run run, RunChoices choices, boolean runsToEnd, long limitNanos) {
    List<Recorder> recorders = new ArrayList<>();
    String returned;
    try {
      returned =
          run.run(
              choices,
              simulation -> recorders.add(new Recorder(simulation, runsToEnd, limitNanos)));
    } catch (Aborted _) {
      returned = "";
    } catch (RuntimeException | AssertionError e) {
      returned = String.valueOf(e.getMessage());
    }
    if (recorders.isEmpty()) {
      return new Attempt(returned, 0, List.of(), List.of());
    }
    Recorder last = recorders.getLast();
    boolean violationObserved = last.violation != null;
    String violation =
        violationObserved ? String.valueOf(last.violation) : last.aborted ? "" : returned;
    return new Attempt(
        violation,
        violationObserved ? last.endNanos : last.simulation.queue().nowNanos(),
        last.simulation.log().drawn().stream().map(Drawn::name).distinct().toList(),
        last.story);
  }

  /// Replays this attempt's surprises in another run, such as a shorter one.
  ///
  /// @return the new attempt if it fails for the same reason, and otherwise null
  public @Nullable Attempt again(Run other) {
    Attempt attempt = of(other, surprises, Long.MAX_VALUE);
    return attempt.reason().equals(reason()) ? attempt : null;
  }

  /// Returns the timeline, followed by the violation.
  public List<Happened> wholeStory() {
    List<Happened> whole = new ArrayList<>(story);
    whole.add(new Happened(endNanos, "BROKEN: " + Reasons.withoutTime(violation)));
    return whole;
  }

  String reason() {
    return Reasons.of(violation);
  }
}
