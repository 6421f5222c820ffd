package dev.dcore.cli.sim.check;

import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.cli.sim.source.CompiledSource;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.CheckResult.Verdict;
import dev.dcore.sim.check.SearchProgress;
import dev.dcore.sim.check.Step;
import dev.dcore.sim.explain.state.ExplainedRun;
import dev.dcore.sim.picture.RunPage;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Renders the result of the model checker, `dcore sim check`, as text, JSON or HTML.
///
/// @param command the command line that repeats the search
/// @param hasPage whether an HTML report is written too
record CheckReport(CompiledSource source, CheckResult result, String command, boolean hasPage) {
  /// The exit code of an incomplete search. 0 is a pass, 1 a failure, and 2 a usage error.
  private static final int CUT_SHORT = 3;

  /// Returns the progress line of a running search.
  static String progressLine(SearchProgress progress) {
    return String.format(
        Locale.ROOT,
        "%,d states, %,d to explore, depth %d, %,d MiB",
        progress.states(),
        progress.waiting(),
        progress.depth(),
        progress.memoryBytes() >> 20);
  }

  int exitCode() {
    return result.verdict() instanceof Verdict.CutShort ? CUT_SHORT : result.passed() ? 0 : 1;
  }

  String text() {
    long count = result.progress().states();
    String states = String.format(Locale.ROOT, count == 1 ? "%d state" : "%,d states", count);
    String elapsedText = String.format(Locale.ROOT, ", in %.1f s\n", seconds());
    return subject()
        + ": "
        + switch (result.verdict()) {
          case Verdict.Exhausted _ ->
              "no violation in "
                  + states
                  + elapsedText
                  + boundsText()
                  + list("reached: ", result.reached())
                  + list("never reached, so the check fails: ", result.unreached());
          case Verdict.CutShort(String why) ->
              "no verdict after "
                  + states
                  + elapsedText
                  + ("  the search was cut short, because " + why + "\n")
                  + ("  it tried only the runs of up to " + result.progress().depth() + " steps\n")
                  + boundsText()
                  + "  lower a bound, or raise --for or --memory\n";
          case Verdict.Violated violated ->
              "a violation after "
                  + states
                  + elapsedText
                  + boundsText()
                  + "\n"
                  + counterexample(violated);
        };
  }

  private String subject() {
    return source.name() + ", " + Output.count(result.bounds().nodes(), "node");
  }

  private double seconds() {
    return result.progress().elapsed().toNanos() / 1e9;
  }

  private String boundsText() {
    return "  within these bounds:\n"
        + list("  ", result.within())
        + list("interchangeable: ", interchangeable());
  }

  /// Returns the groups of symmetric nodes. Empty unless the search completed, because only a
  /// complete search verifies the symmetry.
  private List<String> interchangeable() {
    return result.verdict() instanceof Verdict.Exhausted
        ? result.symmetric().stream().map(CheckReport::names).toList()
        : List.of();
  }

  private static String names(List<Integer> nodes) {
    return nodes.stream().map(node -> "n" + node).collect(Collectors.joining(", "));
  }

  private static String list(String label, List<String> lines) {
    return lines.stream().map(line -> "  " + label + line + "\n").collect(Collectors.joining());
  }

  private String counterexample(Verdict.Violated violated) {
    StringBuilder text =
        new StringBuilder(violationMessage(violated)).append("\n  a shortest run:\n");
    ExplainedRun run = ExplainedRun.of(violated.run());
    for (int i = 0; i < run.size(); i++) {
      text.append(String.format(Locale.ROOT, "%6d. %s\n", i + 1, run.get(i).cause()));
      Stream.concat(run.get(i).effects().stream(), run.changes(i).stream())
          .forEach(effect -> text.append("          ").append(effect).append('\n'));
    }
    return text
        + run.states().text(text.toString())
        + (hasPage ? "" : "  for a diagram: " + command + " --report run.html\n");
  }

  private String violationMessage(Verdict.Violated violated) {
    Throwable thrown = violated.thrown();
    String line = thrown == null ? "" : source.line(thrown.getStackTrace());
    return (line.isEmpty() ? "" : line + ": ") + violated.why();
  }

  /// Returns the HTML report of the failing run, or null if no run failed.
  @Nullable String page() {
    return result.verdict() instanceof Verdict.Violated violated
        ? RunPage.ofSteps(result.bounds().nodes(), violated.run(), violationMessage(violated))
            .html(subject() + ", a shortest run", command)
        : null;
  }

  JsonObject json() {
    SearchProgress progress = result.progress();
    boolean cutShort = result.verdict() instanceof Verdict.CutShort;
    JsonObject json =
        new JsonObject()
            .with("file", source.name())
            .with("verdict", cutShort ? "unknown" : SimReport.verdict(result.passed()))
            .with("bounds", json(result.bounds()))
            .with("within", result.within())
            .with("states", progress.states())
            .with("transitions", progress.transitions())
            .with("depth", progress.depth())
            .with("wallSeconds", SimReport.rounded(seconds()))
            .with("interchangeable", interchangeable())
            .with("reached", result.reached())
            .with("unreached", result.unreached());
    return switch (result.verdict()) {
      case Verdict.Exhausted _ -> json;
      case Verdict.CutShort(String why) -> json.with("why", why);
      case Verdict.Violated violated -> {
        ExplainedRun run = ExplainedRun.of(violated.run());
        yield json.with("why", violationMessage(violated))
            .with(
                "run",
                IntStream.range(0, run.size())
                    .mapToObj(i -> json(run.get(i)).with("changes", run.changes(i)))
                    .toList())
            .with("state", run.states().state());
      }
    };
  }

  private static JsonObject json(Bounds bounds) {
    JsonObject json =
        new JsonObject()
            .with("nodes", bounds.nodes())
            .with("crashes", bounds.crashes())
            .with("losses", bounds.losses())
            .with("duplicates", bounds.duplicates())
            .with("suspicions", bounds.suspicions())
            .with("pauses", bounds.pauses())
            .with("timers", bounds.timers())
            .with("operations", bounds.operations())
            .with("draws", bounds.draws())
            .with("time", bounds.time().toString());
    return bounds.depth() == Bounds.UNLIMITED ? json : json.with("depth", bounds.depth());
  }

  private static JsonObject json(Step step) {
    return new JsonObject()
        .with("kind", step.kind().name().toLowerCase(Locale.ROOT))
        .with("node", "n" + step.node())
        .with("cause", step.cause())
        .with("effects", step.effects());
  }
}
