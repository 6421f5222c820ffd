package dev.dcore.sim.campaign.runner;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.explain.cause.Phrases;
import dev.dcore.sim.explain.spans.Explanation;
import dev.dcore.sim.explain.spans.ExplanationJson;
import dev.dcore.sim.explain.story.Story;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.picture.Recording;
import dev.dcore.sim.picture.RunPage;
import dev.dcore.sim.picture.RunText;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A run that was replayed and recorded, so that the report can show its events.
///
/// @param observers null if the run could not be replayed
record ShownRun(RunResult run, @Nullable Observers observers) {
  /// How much of a run that timed out is replayed.
  private static final long HANG_NANOS = Duration.ofMinutes(10).toNanos();

  /// The observers that recorded the run.
  ///
  /// @param recording records all events and messages, for the HTML report
  /// @param story collects the notable events, for the text report
  record Observers(Recording recording, Story story) {
    static Observers of(Simulation simulation) {
      Story story = new Story(simulation);
      simulation.observe(Observer.both(simulation.observer(), story));
      return new Observers(Recording.of(simulation), story);
    }
  }

  /// Runs a seed again, and records it. A run that timed out keeps its result. If it had simulated
  /// a long time, it has probably hung early while timers kept firing, so its beginning is
  /// recorded.
  static ShownRun replay(RunResult original, TargetPlan plan, RunLimit limit) {
    if (!original.timedOut()) {
      ShownRun shown = of(original.seed(), plan, limit);
      if (shown.run.timedOut() && plan.isProgram()) {
        // Tracing can slow a run down severalfold.
        shown = of(original.seed(), plan, limit, _ -> {});
      }
      return shown.run.timedOut() ? new ShownRun(original, null) : shown;
    }
    if (!plan.isProgram() || original.nanos() < 2 * HANG_NANOS) {
      return new ShownRun(original, null);
    }
    Consumer<Simulation> stopEarly = simulation -> Tracer.stopAt(simulation, HANG_NANOS);
    return new ShownRun(
        original, of(original.seed(), plan, limit, stopEarly.andThen(Tracer::attach)).observers);
  }

  /// Runs a seed, and records it.
  static ShownRun of(long seed, TargetPlan plan, RunLimit limit) {
    return of(seed, plan, limit, Tracer::attach);
  }

  private static ShownRun of(
      long seed, TargetPlan plan, RunLimit limit, Consumer<Simulation> prepare) {
    AtomicReference<@Nullable Observers> attachedObservers = new AtomicReference<>();
    RunResult run =
        limit.run(
            plan.trial(
                seed,
                prepare.andThen(simulation -> attachedObservers.set(Observers.of(simulation)))));
    Observers observers = run.timedOut() ? null : attachedObservers.get();
    if (observers != null && !run.passed()) {
      // Add the failure to the timeline.
      observers.recording.broken(run.failure());
    }
    return new ShownRun(run, observers);
  }

  /// Returns the events that led to the result, merged in time order with the last `messages`
  /// network messages. If the run has no recorded messages, its last output lines are used instead.
  List<String> lines(int messages) {
    if (observers == null || run.timedOut()) {
      return run.recentEvents();
    }
    Deque<String> messageLines = new ArrayDeque<>(RunText.messages(observers.recording, messages));
    List<String> lines = new ArrayList<>();
    for (String line :
        observers.story.excerpt(run.violation(), messageLines.isEmpty() ? messages : 0)) {
      // A line that starts with an ellipsis stands for omitted events, and has no timestamp.
      boolean gap = line.strip().startsWith("…");
      while (!gap && !messageLines.isEmpty() && seconds(messageLines.element()) < seconds(line)) {
        lines.add(messageLines.remove());
      }
      lines.add(line);
    }
    lines.addAll(messageLines);
    return lines;
  }

  /// Parses the timestamp at the start of a line.
  private static double seconds(String line) {
    return Double.parseDouble(line.strip().replaceFirst(" .*", ""));
  }

  /// Returns the last fields of a protocol's services, by node.
  Map<String, Map<String, String>> state() {
    return observers == null ? Collections.emptyMap() : observers.recording.state();
  }

  /// Whether the run's spans explain its failure; see [Story#isExplained].
  boolean isExplained() {
    return observers != null && observers.story.isExplained();
  }

  /// Returns the explanation as the console shows it.
  List<String> cause() {
    if (observers == null) {
      return List.of();
    }
    return showsRows()
        ? observers.story.account(run.violation())
        : Phrases.clues(observers.story.explanation());
  }

  /// Formats the run's outcome with its cause first, and then the last `messages` events.
  String text(int messages) {
    if (run.timedOut() && observers != null) {
      return "\n"
          + run.failure()
          + "\n  seed "
          + run.seed()
          + ", replayed up to "
          + Phrases.seconds(HANG_NANOS)
          + " s:\n"
          + indented(observers.story.account(run.failure()))
          + "  when it was stopped, at "
          + Phrases.seconds(run.nanos())
          + " s:\n"
          + run.details().indent(2);
    } else if (!showsRows()) {
      return FindingsText.describeRun(
              run, Stream.concat(cause().stream(), lines(messages).stream()).toList())
          + (observers == null || run.passed() ? "" : RunText.state(observers.recording));
    }
    String heading =
        "  seed " + run.seed() + ", at " + Phrases.seconds(run.nanos()) + " s, and before that:\n";
    return "\n"
        + run.failure()
        + "\n"
        + heading
        + indented(cause())
        + run.details().indent(2)
        + (messages == 0 ? "" : "  the last events:\n" + indented(lines(messages)));
  }

  /// A race's cause is its two accesses. The rows would blame the preemptions, which it does not
  /// need.
  private boolean showsRows() {
    return isExplained() && !run.timedOut() && run.ending() != Ending.RACE;
  }

  private static String indented(List<String> lines) {
    return String.join("\n", lines).indent(2);
  }

  /// Returns a page with all that [#text] has.
  private RunPage page() {
    RunPage page =
        observers == null || run.timedOut()
            ? RunPage.ofVerdict(run.violation(), run.nanos())
            : new RunPage(observers.recording);
    String warnings = indented(run.warnings().stream().map(it -> "warning: " + it).toList());
    if (run.passed()) {
      return page.withDetails(warnings, true);
    }
    // The page draws the rows, and has the failure's message in its header.
    String details =
        showsRows() ? run.details().indent(2) : text(0).substring(run.failure().length() + 2);
    return page.withDetails(details + warnings, !showsRows());
  }

  /// Returns the run's whole story. If the run was not recorded, that is only what [#text] has.
  String report(ReportFormat format, TargetPlan plan, String title) {
    String replay = plan.replay(run.seed());
    Explanation explanation = observers == null ? Explanation.NONE : observers.story.explanation();
    return switch (format) {
      case HTML -> page().html(title, replay, run.picture());
      case TXT ->
          ShownText.lines(
              title
                  + "\n"
                  + replay
                  + "\n"
                  + text(0)
                  + explanation.threadDump().indent(2)
                  + "\nspans:\n"
                  + indented(explanation.spans().stream().map(Phrases::inFull).toList())
                  + "\nevents:\n"
                  + indented(lines(Integer.MAX_VALUE)));
      case JSON -> {
        Map<String, Object> header = new LinkedHashMap<>();
        header.put("title", title);
        header.put("replay", replay);
        header.put("failure", run.violation());
        header.put("details", (run.details() + "\n" + explanation.threadDump()).strip());
        header.put("events", lines(Integer.MAX_VALUE));
        Map<String, Map<String, String>> state = state();
        if (!state.isEmpty()) {
          header.put("state", state);
        }
        yield ExplanationJson.of(explanation, header) + "\n";
      }
    };
  }
}
