package dev.dcore.sim.program;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.machines.NodeLog;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.Content;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds where two runs of the same seed diverge. The first run records its thread schedule,
/// output, I/O and trace events, and the second compares its own against them.
final class Replay implements World.Diary, Observer {
  /// One recorded event.
  ///
  /// @param description a description of the event. It has no source location, because finding one
  ///   for every event would be too slow
  private record Entry(long nanos, String description) {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%s at %.6f s", description, nanos / 1e9);
    }
  }

  private static final int QUOTED_MAX = 200;

  private final Simulation simulation;
  private final List<Entry> firstRunEvents;
  private final boolean isSecondRun;
  private final StringBuilder difference;
  private int next;

  private Replay(
      Simulation simulation,
      List<Entry> firstRunEvents,
      boolean isSecondRun,
      StringBuilder difference) {
    this.simulation = simulation;
    this.firstRunEvents = firstRunEvents;
    this.isSecondRun = isSecondRun;
    this.difference = difference;
    simulation.observe(Observer.both(simulation.observer(), this));
  }

  /// Runs the program twice, and describes the first difference. Returns an empty string if the
  /// runs are identical.
  static String difference(Supplier<Trial> trials, Supplier<Simulated.Program> mains) {
    List<Entry> firstRunEvents = new ArrayList<>();
    StringBuilder difference = new StringBuilder();
    List<RunResult> outcomes = new ArrayList<>();
    for (boolean isSecondRun : List.of(false, true)) {
      outcomes.add(
          new ProgramRun(
                  trials.get(),
                  mains.get(),
                  simulation -> new Replay(simulation, firstRunEvents, isSecondRun, difference))
              .run());
    }
    if (difference.isEmpty()
        && !describe(outcomes.getFirst()).equals(describe(outcomes.getLast()))) {
      return "the first run "
          + describe(outcomes.getFirst())
          + ", the second "
          + describe(outcomes.getLast())
          + ".";
    }
    return difference.toString();
  }

  private static String describe(RunResult outcome) {
    String how = outcome.passed() ? "passes" : "fails with \"" + outcome.failure() + "\"";
    return how + " after " + outcome.events() + " events";
  }

  /// Records that a thread is scheduled to run.
  @Override
  public void turn(SimThread thread) {
    recordOrCompare(
        "thread " + thread.number() + " continues",
        () -> " (\"" + thread.name() + "\", in " + Stacks.line(thread.stack()) + ")");
  }

  @Override
  public void output(String line) {
    recordOrCompare("\"" + line + "\" is printed", Replay::caller);
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (!(event instanceof Remark
        || event instanceof NodeLog
        || event instanceof ApplicationFailure)) {
      recordOrCompare(process + " says \"" + TraceText.of(event) + "\"", () -> "");
    }
  }

  @Override
  public void preempted(@Nullable SimProcess process, String description) {
    // Omit the thread's name, which may contain a number that the JVM assigned.
    recordOrCompare(
        "a thread is preempted" + description.substring(description.lastIndexOf('"') + 1),
        () -> "");
  }

  @Override
  public boolean wants(TraceEvent.Level level) {
    return false; // No trace events are needed, at any level.
  }

  /// Records the data of an I/O operation.
  @Override
  public void noted(TraceEvent event) {
    if (event instanceof Content content && !content.text().get().isEmpty()) {
      recordOrCompare(
          content.machine() + " " + content.name() + " " + quote(content.text().get()),
          Replay::caller);
    }
  }

  /// Puts a text in quotes. A long text is truncated and followed by its hash, so that differences
  /// in the omitted part are still detected.
  private static String quote(String text) {
    String start = '"' + ShownText.of(text.substring(0, Math.min(text.length(), QUOTED_MAX))) + '"';
    return text.length() <= QUOTED_MAX
        ? start
        : start + " and more (hash " + Integer.toHexString(text.hashCode()) + ")";
  }

  private static String caller() {
    return " (in " + Stacks.line(Thread.currentThread().getStackTrace()) + ")";
  }

  private void recordOrCompare(String description, Supplier<String> location) {
    Entry entry = new Entry(simulation.queue().nowNanos(), description);
    if (!isSecondRun) {
      firstRunEvents.add(entry);
    } else if (difference.isEmpty()) {
      Entry expected = next < firstRunEvents.size() ? firstRunEvents.get(next++) : null;
      if (!entry.equals(expected)) {
        difference.append(
            "in the first run %s, in the second %s%s."
                .formatted(
                    expected == null ? "nothing more happens" : expected, entry, location.get()));
      }
    }
  }
}
