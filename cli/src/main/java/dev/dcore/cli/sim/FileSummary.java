package dev.dcore.cli.sim;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.story.Counts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The verdict and the report of a file's campaign. A campaign also fails if a seed does not repeat
/// its run, or if the user named faults and none occurred.
///
/// @param shown one failed run for each reason, or the only run, with more of its events
/// @param messages how many of its last messages a shown run includes
/// @param differs how two runs of one seed differed; null if none did
record FileSummary(
    FilePlan plan,
    Campaign<FileRun> campaign,
    List<ShownRun> shown,
    int messages,
    @Nullable String differs) {
  /// Something that may have hidden a bug.
  ///
  /// @param fatal whether it fails the campaign
  record Warning(String text, boolean fatal) {}

  /// The number of reasons for which a run is shown. The others are mostly their consequences.
  private static final int REASONS_SHOWN = 3;

  private static final int SEEDS_LISTED = 8;

  /// Among this many runs, a named fault occurs unless it is impossible.
  private static final int RUNS_WITH_A_FAULT = 20;

  /// How often a run is repeated if its file uses a clock or the like, since two runs may agree by
  /// chance.
  private static final int REPETITIONS = 5;

  /// Runs the campaign, which ends early at a run that has to be stopped. Then repeats the runs
  /// that the report shows.
  ///
  /// @param limit the real time that one run may take
  /// @param verify whether each seed runs twice
  static FileSummary run(
      FilePlan plan, List<Long> seeds, Duration limit, int messages, boolean verify) {
    SourceFile file = plan.file();
    SortedSet<Long> differing = new ConcurrentSkipListSet<>();
    try (RunLimit limited = new RunLimit(file, plan.preemption(), limit)) {
      Campaign<FileRun> campaign =
          Campaign.run(
              seeds,
              seed -> {
                FileRun run = limited.run(plan.trial(seed));
                if (verify && !run.endless() && !run.equalTo(limited.run(plan.trial(seed)))) {
                  differing.add(seed);
                }
                return run;
              },
              FileRun::endless);
      List<FileRun> runs = campaign.runs();
      List<ShownRun> shown = new ArrayList<>();
      int repetitions = file.isSuspect() ? REPETITIONS : 0;
      for (FileRun first : worthARepetition(runs)) {
        ShownRun again = ShownRun.again(first, plan, limited);
        boolean same = first.equalTo(again.run());
        for (int i = 0; same && i < repetitions; i++) {
          same = first.equalTo(limited.run(plan.trial(first.seed())));
        }
        if (!same) {
          differing.add(first.seed());
        }
        if (!again.run().passed() || runs.size() == 1) {
          shown.add(again);
        }
      }
      String differs = differing.isEmpty() ? null : difference(file, plan, differing.first());
      return new FileSummary(plan, campaign, shown, messages, differs);
    }
  }

  private static String difference(SourceFile file, FilePlan plan, long seed) {
    return "Seed " + seed + " gave two different runs. " + file.difference(plan, seed);
  }

  /// For each reason, the run that failed earliest in virtual time. If none failed, any run, to
  /// check that it repeats.
  private static List<FileRun> worthARepetition(List<FileRun> runs) {
    List<FileRun> earliest = new ArrayList<>();
    for (List<FileRun> alike : byReason(runs).values()) {
      earliest.add(alike.stream().min(Comparator.comparingLong(FileRun::nanos)).orElseThrow());
    }
    return earliest.isEmpty()
        ? runs.subList(0, 1)
        : earliest.subList(0, Math.min(REASONS_SHOWN, earliest.size()));
  }

  /// The failed runs, most frequent reasons first. Reasons that differ in numbers are the same.
  private static Map<String, List<FileRun>> byReason(List<FileRun> runs) {
    Map<String, List<FileRun>> reasons = new LinkedHashMap<>();
    for (FileRun run : runs) {
      if (!run.passed()) {
        reasons.computeIfAbsent(Attempt.reason(run.failure()), _ -> new ArrayList<>()).add(run);
      }
    }
    Map<String, List<FileRun>> sorted = new LinkedHashMap<>();
    reasons.entrySet().stream()
        .sorted(Comparator.comparingInt(each -> -each.getValue().size()))
        .forEach(each -> sorted.put(each.getKey(), each.getValue()));
    return sorted;
  }

  private List<FileRun> runs() {
    return campaign.runs();
  }

  boolean passed() {
    return failed() == 0 && differs == null && warnings().stream().noneMatch(Warning::fatal);
  }

  List<Warning> warnings() {
    Stream<Warning> ofRuns =
        runs().stream()
            .flatMap(run -> run.warnings().stream())
            .map(text -> new Warning(text, false));
    return Stream.concat(noFaults().stream(), ofRuns).distinct().toList();
  }

  /// Warns if faults were wanted and the runs passed without any. A few seeds may have none by
  /// chance.
  private Optional<Warning> noFaults() {
    if (failed() > 0
        || plan.draws().only() != null
        || plan.faults().strength() == FaultChoice.Strength.NONE
        || faults().values().stream().anyMatch(times -> times > 0)) {
      return Optional.empty();
    }
    boolean named = !plan.faults().kinds().isEmpty();
    if (faults().isEmpty()) {
      String advice =
          plan.nodes() == FilePlan.NODES_OWN
              ? "start processes with Simulated.machine or nodes with LocalCluster.start, and let time pass before the faults are healed"
              : "call runWithFaults";
      return Optional.of(new Warning("no fault could strike: " + advice, named));
    }
    String text =
        "no fault had an effect: let the run last longer, run more seeds, or choose other faults";
    return runs().size() == 1
        ? Optional.empty()
        : Optional.of(new Warning(text, named && runs().size() >= RUNS_WITH_A_FAULT));
  }

  /// Shrinks the [#chosen] run.
  ///
  /// @param limit the real time that one run may take
  /// @return null unless a run failed, ended, and failed the same way again
  @Nullable Shrunk<FilePlan> shrink(Duration limit) {
    FileRun first = chosen().map(ShownRun::run).filter(run -> !run.passed()).orElse(null);
    return first == null || differs != null ? null : plan.shrink(first.seed(), limit);
  }

  private long failed() {
    return runs().stream().filter(run -> !run.passed()).count();
  }

  private Map<FaultKind, Integer> faults() {
    return Counts.sum(runs().stream().map(FileRun::faults));
  }

  /// The situations of `sometimes` that no run reached.
  private List<String> unreached() {
    Map<String, Boolean> reached = new LinkedHashMap<>();
    runs().forEach(run -> run.reached().forEach((k, v) -> reached.merge(k, v, Boolean::logicalOr)));
    return reached.keySet().stream().filter(each -> !reached.getOrDefault(each, false)).toList();
  }

  /// The run that `--report` draws and `--shrink` reduces: the first one shown that ends.
  Optional<ShownRun> chosen() {
    return shown.stream().filter(each -> !each.run().endless()).findFirst();
  }

  /// The [#chosen] run as a page for a browser.
  ///
  /// @return null when there is none
  @Nullable String page() {
    return chosen().map(each -> each.page(plan, plan.title(each.run().seed()))).orElse(null);
  }

  JsonObject json() {
    List<Map<String, Object>> failures = new ArrayList<>();
    for (List<FileRun> alike : byReason(runs()).values()) {
      FileRun first = alike.getFirst();
      Map<String, Object> failure = new LinkedHashMap<>();
      failure.put("why", first.failure());
      if (!first.details().isEmpty()) {
        failure.put("details", first.details());
      }
      failure.put("seeds", alike.stream().map(FileRun::seed).toList());
      failure.put("virtualSeconds", SimReport.rounded(first.seconds()));
      failure.put("replay", plan.replay(first.seed()));
      failures.add(failure);
    }
    JsonObject json =
        new JsonObject()
            .with("file", plan.name())
            .with("seed", runs().getFirst().seed())
            .with("runs", runs().size());
    return (plan.nodes() == FilePlan.NODES_OWN ? json : json.with("nodes", plan.nodes()))
        .with("verdict", SimReport.verdict(passed()))
        .with("traceHash", runs().getFirst().traceHash())
        .with("wallSeconds", SimReport.rounded(campaign.wallSeconds()))
        .with("faults", words(faults()))
        .with("restarts", Restarts.of(runs()).stream().map(Restarts::json).toList())
        .with("differs", differs == null ? "" : differs)
        .with("warnings", warnings().stream().map(Warning::text).toList())
        .with("unreached", unreached())
        .with("failed", failures)
        .with("events", shown.stream().flatMap(each -> each.lines(messages).stream()).toList());
  }

  String text() {
    StringBuilder text = new StringBuilder();
    long last = runs().getLast().seed();
    String verdict =
        failed() == 0
            ? runs().size() == 1
                ? "pass"
                : String.format(Locale.ROOT, "all %,d runs pass", runs().size())
            : runs().size() == 1
                ? "fail"
                : String.format(Locale.ROOT, "%,d of %,d runs fail", failed(), runs().size());
    text.append(plan.subject());
    text.append(", seed")
        .append(runs().size() == 1 ? " " : "s " + runs().getFirst().seed() + " to ");
    text.append(last).append(": ").append(verdict);
    text.append(String.format(Locale.ROOT, ", in %.1f s\n", campaign.wallSeconds()));
    text.append("  faults: ").append(counts(faults())).append('\n');
    text.append(Restarts.text(runs()));
    if (failed() == 0) { // a run that fails ends early
      unreached().forEach(each -> text.append("  never reached: ").append(each).append('\n'));
    }
    Map<String, List<FileRun>> reasons = byReason(runs());
    for (ShownRun each : shown) {
      text.append('\n').append(each.run().passed() ? "" : each.run().failure() + "\n");
      text.append(each.run().details().indent(2));
      text.append(text(each.run(), each.lines(messages), reasons));
    }
    if (reasons.size() > REASONS_SHOWN) {
      text.append("\nand ").append(reasons.size() - REASONS_SHOWN).append(" other reasons\n");
    }
    for (Warning warning : warnings()) {
      if (warning.fatal()) {
        text.append("\nFaults were named, so no verdict counts: ")
            .append(warning.text())
            .append('\n');
      }
    }
    if (differs != null) {
      text.append("\nThe same seed does not repeat its run, so no verdict counts. ")
          .append(differs)
          .append('\n');
    }
    return text.toString();
  }

  private String text(FileRun run, List<String> lines, Map<String, List<FileRun>> reasons) {
    StringBuilder text = new StringBuilder();
    String lately = lines.isEmpty() ? "" : ", and before that:";
    text.append(
        String.format(Locale.ROOT, "  seed %d, at %.3f s%s\n", run.seed(), run.seconds(), lately));
    lines.forEach(line -> text.append("  ").append(line).append('\n'));
    if (runs().size() == 1) {
      return text.append("  all events and messages: add --report run.html\n").toString();
    }
    text.append("  faults: ").append(counts(run.faults())).append('\n');
    text.append(plan.nodes() == FilePlan.NODES_OWN ? "  again: " : "  again, with messages: ");
    text.append(plan.replay(run.seed())).append('\n');
    for (List<FileRun> alike : reasons.values()) {
      if (alike.size() > 1 && alike.stream().anyMatch(each -> each.seed() == run.seed())) {
        text.append("  also with the seeds ")
            .append(
                alike.stream()
                    .filter(each -> each.seed() != run.seed())
                    .limit(SEEDS_LISTED)
                    .map(each -> String.valueOf(each.seed()))
                    .collect(Collectors.joining(", ")))
            .append(alike.size() > SEEDS_LISTED + 1 ? ", …\n" : "\n");
      }
    }
    return text.toString();
  }

  private static Map<String, Integer> words(Map<FaultKind, Integer> faults) {
    Map<String, Integer> words = new LinkedHashMap<>();
    faults.forEach((kind, times) -> words.put(FilePlan.word(kind), times));
    return words;
  }

  private static String counts(Map<FaultKind, Integer> faults) {
    String counts =
        faults.entrySet().stream()
            .filter(each -> each.getValue() > 0)
            .map(each -> FilePlan.word(each.getKey()) + " " + each.getValue())
            .collect(Collectors.joining(", "));
    return counts.isEmpty() ? "none" : counts;
  }
}
