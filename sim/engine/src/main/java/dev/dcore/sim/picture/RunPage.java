package dev.dcore.sim.picture;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.check.Step;
import dev.dcore.sim.explain.spans.Explanation;
import dev.dcore.sim.explain.spans.ExplanationJson;
import dev.dcore.sim.explain.spans.Words;
import dev.dcore.sim.explain.state.ExplainedRun;
import dev.dcore.sim.explain.state.StateLog;
import dev.dcore.sim.picture.Moment.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// Renders a simulated run as a self-contained HTML page with an interactive timeline. Each item on
/// the timeline, such as a message or a fault, is a *moment*. The page embeds the run as gzipped
/// lines of tab-separated fields:
///
/// ```text
/// line 1:       title, command, length of the run, number of omitted moments,
///               initially selected protocol, unit of the time axis
/// line 2:       the names of the nodes, each preceded by a tab
/// each moment:  kind, node, peer, start, duration, protocol, text, and if a node has handled it:
///               the index of the last step by then, whether the handling was that step
/// ```
///
/// Within a field, U+001E stands for a line break and U+001F for a tab. Times are in microseconds.
/// A moment's start is relative to the start of the previous moment. A program's spans and the
/// cause of its failure are embedded separately, as [ExplanationJson]. So are the fields of a
/// protocol's services, whose values have no tabs:
///
/// ```text
/// each step:    step, time, cause
/// each change:  change, node, field, earlier value unless it had none
/// each field:   final, node, field, last value
/// ```
@Internal
public final class RunPage {
  /// Maximum number of messages and detail events on one page, so that a browser stays responsive.
  /// The page keeps those closest to the first violation or, if the run passed, to its end.
  private static final int FREQUENT_MAX = 200_000;

  private static final int TEXT_MAX = 2_000;

  /// A failure's message may hold two whole documents that differ in one place.
  private static final int FAILURE_MAX = 1_000_000;

  private static final long NANOS_PER_MICRO = 1_000;

  private static final List<String> STYLES =
      List.of("page.css", "timeline.css", "states.css", "story.css");

  /// The common parts, the timeline of moments, the story of spans, and last what starts them.
  private static final List<String> SCRIPTS =
      List.of(
          "basics.js",
          "list.js",
          "moments.js",
          "lanes.js",
          "overview.js",
          "gestures.js",
          "timeline.js",
          "states.js",
          "values.js",
          "trace.js",
          "bars.js",
          "story.js",
          "page.js");

  /// The data of a page.
  ///
  /// @param dropped the number of moments that the recording discarded to save memory
  /// @param initialProtocol the protocol that is initially selected, or empty
  /// @param unit the unit of the time axis: `s` or `step`
  private record Content(
      List<String> nodes,
      List<Moment> moments,
      long endNanos,
      long dropped,
      String initialProtocol,
      String unit,
      Explanation explanation,
      StateLog states) {}

  private final Content run;

  /// What the console prints below the failure's message, such as stack traces.
  private @Nullable String details;

  private boolean detailsAreCause;

  public RunPage(Recording recording) {
    this(
        new Content(
            recording.nodes(),
            recording.moments(),
            recording.now(),
            recording.dropped(),
            recording.initialProtocol(),
            "s",
            recording.explanation(),
            recording.states()));
  }

  private RunPage(Content run) {
    this.run = run;
  }

  /// Returns the page of a run that could not be recorded, as after a timeout.
  ///
  /// @param failure empty if the run passed
  public static RunPage ofVerdict(String failure, long nanos) {
    Moment broken =
        new Moment(Kind.BROKEN, Moment.NO_NODE, Moment.NO_NODE, nanos, nanos, "", failure);
    List<Moment> moments = failure.isEmpty() ? List.of() : List.of(broken);
    return new RunPage(
        new Content(
            List.of(), moments, nanos, 0, "", "s", Explanation.NONE, new StateLog(it -> it)));
  }

  /// Adds what the console prints below the failure's message.
  ///
  /// @param isCause whether the text replaces the explanation's clues and rows
  public RunPage withDetails(String text, boolean isCause) {
    details = ShownText.lines(text.replace("\r\n", "\n")).stripTrailing().stripIndent();
    detailsAreCause = isCause;
    return this;
  }

  /// Returns the page for a failing run that the model checker found. Its time axis counts steps.
  ///
  /// @param violation a description of the property that is violated after the last step
  public static RunPage ofSteps(int nodes, List<Step> run, String violation) {
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
    long end = (run.size() + 1) * StepMoments.STEP_NANOS;
    return new RunPage(
        new Content(
            names,
            StepMoments.of(run, violation),
            end,
            0,
            "",
            "step",
            Explanation.NONE,
            ExplainedRun.of(run).states()));
  }

  /// Returns the page's HTML.
  ///
  /// @param title the run's title
  /// @param command the command that replays the run
  public String html(String title, String command) {
    return html(title, command, null);
  }

  /// Like [#html(String, String)], but also embeds the clients' history.
  ///
  /// @param history an HTML page that shows the history, or null
  public String html(String title, String command, @Nullable String history) {
    byte[] operations = (history == null ? "" : history).getBytes(StandardCharsets.UTF_8);
    Explanation all = run.explanation();
    Map<String, String> header = new TreeMap<>();
    header.put("details", Objects.requireNonNullElse(details, ""));
    header.put("threadDump", all.threadDump());
    String spans =
        ExplanationJson.of(
            detailsAreCause ? new Explanation(List.of(), List.of(), all.spans(), "") : all, header);
    return resource("page.html")
        .replace("/* style */", resources(STYLES))
        .replace("/* script */", resources(SCRIPTS))
        .replace("data-of-the-history", Base64.getEncoder().encodeToString(operations))
        .replace("data-of-the-run", packed(lines(run, title, command)))
        .replace("data-of-the-states", packed(lines(run.states())))
        .replace("data-of-the-spans", packed(spans));
  }

  private static String lines(Content run, String title, String command) {
    List<Moment> all = run.moments();
    List<Moment> shown = selectMomentsToShow(all);
    StringBuilder lines = new StringBuilder();
    long omitted = run.dropped() + all.size() - shown.size();
    lines.append(text(title) + '\t' + ShownText.of(command) + '\t');
    lines.append(run.endNanos() / NANOS_PER_MICRO + "\t" + omitted + '\t');
    lines.append(run.initialProtocol() + '\t' + run.unit() + '\n');
    for (String node : run.nodes()) {
      lines.append('\t' + text(node));
    }
    long previousStart = 0;
    long droppedSteps = run.states().count() - run.states().steps().size();
    for (Moment moment : shown) {
      long from = moment.fromNanos() / NANOS_PER_MICRO;
      lines.append("\n" + moment.kind().name() + '\t' + moment.node() + '\t' + moment.peer());
      lines.append(
          "\t" + (from - previousStart) + '\t' + (moment.toNanos() / NANOS_PER_MICRO - from));
      lines.append(
          '\t'
              + text(moment.protocol())
              + '\t'
              + text(moment.text(), moment.kind() == Kind.BROKEN ? FAILURE_MAX : TEXT_MAX));
      StateRecorder.Effect effect = moment.effect();
      if (effect != null && effect.steps > droppedSteps) {
        lines.append("\t" + (effect.steps - droppedSteps - 1) + '\t' + effect.changesFields);
      }
      previousStart = from;
    }
    return lines.toString();
  }

  private static String lines(StateLog states) {
    StringBuilder lines = new StringBuilder();
    Map<String, Map<String, String>> state = states.state();
    for (StateLog.Step step : state.isEmpty() ? List.<StateLog.Step>of() : states.steps()) {
      lines.append("step\t" + step.nanos() / NANOS_PER_MICRO + '\t' + text(step.cause()) + '\n');
      for (StateLog.Change change : step.changes()) {
        lines.append(fieldLine("change", change.node(), change.field(), change.before()));
      }
    }
    state.forEach(
        (node, fields) ->
            fields.forEach((name, value) -> lines.append(fieldLine("final", node, name, value))));
    return lines.toString();
  }

  private static String fieldLine(String kind, String node, String field, @Nullable String value) {
    return kind + '\t' + node + '\t' + text(field) + (value == null ? "" : '\t' + value) + '\n';
  }

  /// Compresses text, and encodes it so that it cannot be taken for markup.
  private static String packed(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Writer out = new OutputStreamWriter(new GZIPOutputStream(bytes), StandardCharsets.UTF_8)) {
      out.write(text);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot compress the run's data", e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static List<Moment> selectMomentsToShow(List<Moment> all) {
    List<Moment> frequent = all.stream().filter(each -> each.kind().isFrequent()).toList();
    if (frequent.size() <= FREQUENT_MAX) {
      return all;
    }
    long focus =
        all.stream()
            .filter(each -> each.kind() == Kind.BROKEN)
            .mapToLong(Moment::fromNanos)
            .min()
            .orElse(Long.MAX_VALUE);
    Comparator<Moment> byDistanceFromFocus =
        Comparator.comparingLong(each -> Math.abs(focus - each.fromNanos()));
    long farthestNanos =
        frequent.stream()
            .sorted(byDistanceFromFocus)
            .skip(FREQUENT_MAX - 1L)
            .findFirst()
            .orElseThrow()
            .fromNanos();
    long distance = Math.abs(focus - farthestNanos);
    return all.stream()
        .filter(each -> !each.kind().isFrequent() || Math.abs(focus - each.fromNanos()) <= distance)
        .toList();
  }

  private static String text(String text) {
    return text(text, TEXT_MAX);
  }

  /// Converts text to a field of limited length.
  private static String text(String text, int charactersMax) {
    return ShownText.lines(Words.shortened(text, charactersMax).replace("\r\n", "\n"))
        .replace('\n', '\u001e')
        .replace('\t', '\u001f');
  }

  private static String resources(List<String> names) {
    return names.stream().map(RunPage::resource).collect(Collectors.joining("\n"));
  }

  private static String resource(String name) {
    try (InputStream file = RunPage.class.getResourceAsStream(name)) {
      return new String(
          Invariant.present(file, name + " must be present in the jar").readAllBytes(),
          StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + name, e);
    }
  }
}
