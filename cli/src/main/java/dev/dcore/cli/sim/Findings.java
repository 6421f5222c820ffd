package dev.dcore.cli.sim;

import dev.dcore.cli.command.Output;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.shrink.Attempt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The aggregated results of a *campaign*, which simulates a user's source file with many seeds.
/// The file holds either a *program*, which starts its own nodes, or a *protocol*, whose nodes the
/// simulator starts.
///
/// Results may be added in any order, either one run or one shard (a subset of the seeds) at a
/// time. Only a few example runs are kept, since there can be millions. Not thread-safe.
final class Findings {
  private static final int SEEDS_LISTED = 8;
  private static final int FAULTS_LISTED = 6;

  /// A campaign with at least this many runs fails if the user passed `--faults` but no fault had
  /// an effect. With fewer runs, that could happen by chance.
  private static final int MIN_RUNS_TO_REQUIRE_FAULT = 20;

  /// The file and the settings that the campaign ran.
  ///
  /// @param nodes the number of nodes, or [FilePlan#NODES_SET_BY_PROGRAM] for a program
  /// @param faultsWanted whether random fault injection was enabled
  /// @param faultsNamed whether the user chose kinds of faults with `--faults`
  record Subject(
      String file, int nodes, boolean faultsWanted, boolean faultsNamed, Preemption preemption) {
    static Subject of(FilePlan plan) {
      boolean wanted =
          plan.draws().only() == null && plan.faults().strength() != FaultChoice.Strength.NONE;
      return new Subject(
          plan.name(), plan.nodes(), wanted, !plan.faults().kinds().isEmpty(), plan.preemption());
    }
  }

  /// Something that may have hidden a bug.
  ///
  /// @param fatal whether it fails the campaign
  record Warning(String text, boolean fatal) {}

  /// A failed run, and the command that replays it.
  record Example(FileRun run, String replay) {}

  /// A group of runs that failed for the same reason. Two failure messages count as the same reason
  /// if they differ only in their numbers.
  ///
  /// @param first the run with the lowest seed
  /// @param shortest the run that failed earliest in virtual time
  record Failure(Example first, Example shortest, SortedSet<Long> seeds) {
    private static final Comparator<FileRun> BY_LENGTH =
        Comparator.comparingLong(FileRun::nanos).thenComparingLong(FileRun::seed);

    private Failure merge(Failure other) {
      seeds.addAll(other.seeds);
      return new Failure(
          first.run.seed() < other.first.run.seed() ? first : other.first,
          BY_LENGTH.compare(shortest.run, other.shortest.run) < 0 ? shortest : other.shortest,
          seeds);
    }

    /// Returns a line that lists the failing seeds, except that of the shortest run. Returns an
    /// empty string if there are no others.
    String otherSeeds() {
      String start = seeds.size() == 2 ? "  also with the seed " : "  also with the seeds ";
      String end =
          seeds.size() > SEEDS_LISTED + 1
              ? ", … (" + Output.count(seeds.size(), "run") + " in all)\n"
              : "\n";
      return seeds.size() == 1
          ? ""
          : seeds.stream()
              .filter(seed -> seed != shortest.run.seed())
              .limit(SEEDS_LISTED)
              .map(String::valueOf)
              .collect(Collectors.joining(", ", start, end));
    }

    private JsonObject json() {
      JsonObject json = new JsonObject().with("why", first.run.failure());
      if (!first.run.details().isEmpty()) {
        json.put("details", first.run.details());
      }
      return json.with("seeds", List.copyOf(seeds))
          .with("virtualSeconds", SimReport.rounded(first.run.seconds()))
          .with("replay", first.replay);
    }
  }

  final Subject subject;
  final Map<FaultKind, Integer> faults = new TreeMap<>();

  /// Maps each `sometimes` property to whether it held in any run. Such a property names a
  /// situation that at least one run is expected to reach.
  final Map<String, Boolean> reached = new LinkedHashMap<>();

  final SortedSet<String> runWarnings = new TreeSet<>();
  private final Map<String, Failure> failures = new TreeMap<>();
  private final Map<String, Restarts> restarts = new LinkedHashMap<>();

  long runs;
  long firstSeed;
  long lastSeed;

  /// The number of runs aborted by a failed JUnit assumption.
  long skipped;

  /// The number of seeds that `--verify` ran twice with identical results.
  long verified;

  /// The trace hash of the first seed's run.
  @Nullable String traceHash;

  /// Describes how two runs with the same seed differed, or is null if no difference was found.
  @Nullable String nondeterminism;

  /// Whether some runs are missing, because a signal interrupted the campaign or a shard's results
  /// are absent.
  boolean incomplete;

  Findings(Subject subject) {
    this.subject = subject;
  }

  /// Counts a run. If the run failed, the caller must also add a [Failure] with its replay command.
  void add(FileRun run) {
    addSeeds(1, run.seed(), run.seed(), run.traceHash());
    skipped += run.skipped() ? 1 : 0;
    addEvents(run.faults(), run.reached());
    runWarnings.addAll(run.warnings());
    run.applicationFailures()
        .forEach(why -> add(new Restarts(why, 1, new TreeSet<>(List.of(run.seed())))));
  }

  void add(Failure failure) {
    failures.merge(Attempt.reason(failure.first.run.failure()), failure, Failure::merge);
  }

  void add(Restarts more) {
    restarts.merge(Attempt.reason(more.why()), more, Restarts::merge);
  }

  /// Adds the runs of another shard, whose findings must not be used afterwards.
  void add(Findings other) {
    if (other.runs > 0) {
      addSeeds(other.runs, other.firstSeed, other.lastSeed, other.traceHash);
    }
    skipped += other.skipped;
    verified += other.verified;
    addEvents(other.faults, other.reached);
    runWarnings.addAll(other.runWarnings);
    other.failures.values().forEach(this::add);
    other.restarts.values().forEach(this::add);
    nondeterminism = nondeterminism == null ? other.nondeterminism : nondeterminism;
    incomplete |= other.incomplete;
  }

  private void addSeeds(long count, long first, long last, @Nullable String hash) {
    if (runs == 0 || first < firstSeed) {
      firstSeed = first;
      traceHash = hash;
    }
    lastSeed = runs == 0 ? last : Math.max(lastSeed, last);
    runs += count;
  }

  private void addEvents(Map<FaultKind, Integer> faultCounts, Map<String, Boolean> situations) {
    faultCounts.forEach((kind, times) -> faults.merge(kind, times, Integer::sum));
    situations.forEach((name, wasReached) -> reached.merge(name, wasReached, Boolean::logicalOr));
  }

  /// Returns the failures, most frequent first.
  List<Failure> failures() {
    return failures.values().stream()
        .sorted(
            Comparator.<Failure>comparingInt(each -> -each.seeds.size())
                .thenComparing(each -> each.seeds.first()))
        .toList();
  }

  private List<Restarts> restarts() {
    return restarts.values().stream()
        .sorted(
            Comparator.<Restarts>comparingLong(each -> -each.times())
                .thenComparing(each -> each.seeds().first()))
        .toList();
  }

  long failed() {
    return failures.values().stream().mapToLong(each -> each.seeds.size()).sum();
  }

  /// Whether all runs passed. A campaign also fails if it is incomplete, if a seed is not
  /// reproducible, or if the user requested faults and none occurred.
  boolean passed() {
    return failed() == 0
        && !incomplete
        && nondeterminism == null
        && warnings().stream().noneMatch(Warning::fatal);
  }

  private List<Warning> warnings() {
    return Stream.concat(
            noFaultsWarning().stream(), runWarnings.stream().map(text -> new Warning(text, false)))
        .toList();
  }

  /// Prints the non-fatal warnings. The fatal ones are part of the report: see
  /// [#inconclusiveReasons].
  void warn() {
    warnings().stream()
        .filter(warning -> !warning.fatal)
        .map(Warning::text)
        .forEach(Findings::warn);
  }

  static void warn(String text) {
    System.err.println("dcore: warning: " + ShownText.lines(text));
  }

  /// Returns a warning if fault injection was enabled but the runs passed without any fault taking
  /// effect. In a campaign of only a few seeds, this can happen by chance.
  private Optional<Warning> noFaultsWarning() {
    if (runs == skipped
        || failed() > 0
        || !subject.faultsWanted
        || faults.values().stream().anyMatch(times -> times > 0)) {
      return Optional.empty();
    }
    if (faults.isEmpty()) {
      String advice =
          subject.nodes == FilePlan.NODES_SET_BY_PROGRAM
              ? "start processes with Simulated.machine or nodes with LocalCluster.start, and let time pass before the faults are healed"
              : "call runWithFaults";
      return Optional.of(new Warning("no fault could be injected: " + advice, subject.faultsNamed));
    }
    String text =
        "no fault had an effect, perhaps because the workload ends before the faults begin."
            + " Keep it running while the faults last, run more seeds, or choose other faults";
    return runs == 1
        ? Optional.empty()
        : Optional.of(new Warning(text, subject.faultsNamed && runs >= MIN_RUNS_TO_REQUIRE_FAULT));
  }

  List<String> unreached() {
    return reached.keySet().stream().filter(each -> !reached.getOrDefault(each, false)).toList();
  }

  SimReport report(double wallSeconds, String text) {
    return new SimReport(passed(), json(wallSeconds), text);
  }

  private JsonObject json(double wallSeconds) {
    Map<String, Integer> faultCounts = new LinkedHashMap<>();
    faults.forEach((kind, times) -> faultCounts.put(FilePlan.faultName(kind), times));
    JsonObject json =
        new JsonObject().with("file", subject.file).with("seed", firstSeed).with("runs", runs);
    if (incomplete) {
      json.put("incomplete", true);
    }
    return (subject.nodes == FilePlan.NODES_SET_BY_PROGRAM
            ? json
            : json.with("nodes", subject.nodes))
        .with("verdict", SimReport.verdict(passed()))
        .with("traceHash", traceHash)
        .with("wallSeconds", SimReport.rounded(wallSeconds))
        .with("faults", faultCounts)
        .with("restarts", restarts().stream().map(Restarts::json).toList())
        .with("differs", nondeterminism == null ? "" : nondeterminism)
        .with("warnings", warnings().stream().map(Warning::text).toList())
        .with("skipped", skipped)
        .with("verified", verified)
        .with("unexplored", unexplored())
        .with("unreached", unreached())
        .with("failed", failures().stream().map(Failure::json).toList());
  }

  /// Returns the summary lines that precede the failures.
  String head(String title, double wallSeconds) {
    if (runs == 0) {
      return title + ": no runs\n";
    }
    StringBuilder text = new StringBuilder(title);
    if (runs == 1) {
      text.append(", seed ")
          .append(firstSeed)
          .append(": ")
          .append(skipped > 0 ? "skipped" : SimReport.verdict(failed() == 0));
    } else {
      text.append(", seeds ").append(firstSeed).append(" to ").append(lastSeed).append(": ");
      text.append(tally());
    }
    text.append(String.format(Locale.ROOT, ", in %.1f s\n", wallSeconds));
    text.append("  faults: ").append(counts(faults)).append('\n');
    text.append(Restarts.text(restarts(), runs));
    if (verified > 0 && nondeterminism == null) {
      String compared =
          subject.nodes == FilePlan.NODES_SET_BY_PROGRAM ? "events, contents and output" : "events";
      text.append("  verified: ").append(Output.count(verified, "seed"));
      text.append(" ran twice, with the same ").append(compared).append('\n');
    }
    return text + (failed() == 0 ? gaps() : ""); // Failed runs end early, so gaps are expected.
  }

  /// Returns the report lines that list what the runs did not cover.
  String gaps() {
    StringBuilder text = new StringBuilder();
    unreached().forEach(each -> text.append("  never reached: ").append(each).append('\n'));
    if (!unexplored().isEmpty()) {
      text.append("  not explored: ").append(String.join("; ", unexplored())).append('\n');
    }
    return text.toString();
  }

  private String tally() {
    String skippedSuffix =
        skipped == 0 ? "" : String.format(Locale.ROOT, ", %,d skipped by assumptions", skipped);
    if (failed() > 0) {
      return String.format(Locale.ROOT, "%,d of %,d runs fail%s", failed(), runs, skippedSuffix);
    }
    return skipped == 0
        ? String.format(Locale.ROOT, "all %,d runs pass", runs)
        : String.format(Locale.ROOT, "%,d of %,d runs pass%s", runs - skipped, runs, skippedSuffix);
  }

  /// Lists what the runs did not test, since a passing program may still have bugs there. The list
  /// is empty if the file holds a protocol.
  List<String> unexplored() {
    List<String> gaps = new ArrayList<>();
    if (subject.nodes != FilePlan.NODES_SET_BY_PROGRAM) {
      return gaps;
    }
    List<String> absent =
        faults.entrySet().stream()
            .filter(each -> each.getValue() == 0)
            .map(each -> FilePlan.faultName(each.getKey()))
            .toList();
    if (absent.size() == faults.size()) {
      gaps.add("faults");
    } else if (subject.faultsNamed || absent.size() > FAULTS_LISTED) {
      gaps.add("other kinds of faults");
    } else if (!absent.isEmpty()) {
      gaps.add(String.join(", ", absent));
    }
    switch (subject.preemption) {
      case NONE -> gaps.add("races between threads (omit --preempt none)");
      case SYNCHRONIZATION -> gaps.add("data races (add --preempt fields)");
      case FIELDS -> {}
    }
    gaps.add("weak memory");
    if (skipped > 0) {
      gaps.add(Output.count(skipped, "skipped run"));
    }
    if (!runWarnings.isEmpty()) {
      gaps.add("the gaps named in " + Output.count(runWarnings.size(), "warning"));
    }
    return gaps;
  }

  /// Returns the reasons why the result cannot be trusted, or an empty string.
  String inconclusiveReasons() {
    StringBuilder text = new StringBuilder();
    for (Warning warning : warnings()) {
      if (warning.fatal) {
        text.append("\nInconclusive, because the requested faults did not occur: ")
            .append(warning.text)
            .append('\n');
      }
    }
    if (nondeterminism != null) {
      text.append("\nInconclusive, because the runs are not deterministic. ")
          .append(nondeterminism)
          .append('\n');
    }
    return text.toString();
  }

  /// Formats a run's outcome and the events that led to it.
  static String describeRun(FileRun run, List<String> events) {
    StringBuilder text = new StringBuilder("\n");
    text.append(run.passed() ? "" : run.failure() + "\n").append(run.details().indent(2));
    String eventsIntro = events.isEmpty() ? "" : ", and before that:";
    text.append(
        String.format(
            Locale.ROOT, "  seed %d, at %.3f s%s\n", run.seed(), run.seconds(), eventsIntro));
    events.forEach(line -> text.append("  ").append(line).append('\n'));
    return text.toString();
  }

  static String counts(Map<FaultKind, Integer> faults) {
    String counts =
        faults.entrySet().stream()
            .filter(each -> each.getValue() > 0)
            .map(each -> FilePlan.faultName(each.getKey()) + " " + each.getValue())
            .collect(Collectors.joining(", "));
    return counts.isEmpty() ? "none" : counts;
  }
}
