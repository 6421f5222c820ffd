package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.check.calls.Recorder;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Preemption;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The aggregated results of a [Campaign].
///
/// Results may be added in any order, either one run or one shard (a subset of the seeds) at a
/// time. Only a few example runs are kept, since there can be millions. Not thread-safe.
public final class Findings {
  private static final int SEEDS_LISTED = 8;

  /// The target and the settings that the campaign ran.
  ///
  /// @param nodes the number of nodes, or [TargetPlan#NODES_SET_BY_PROGRAM] for a program
  /// @param faultsWanted whether random fault injection was enabled
  /// @param faultsNamed whether the user chose kinds of faults with `--faults`
  public record Subject(
      String name,
      Dialect dialect,
      int nodes,
      boolean faultsWanted,
      boolean faultsNamed,
      Preemption preemption) {
    public static Subject of(TargetPlan plan) {
      boolean wanted =
          plan.draws().only() == null && plan.faults().strength() != FaultChoice.Strength.NONE;
      return new Subject(
          plan.name(),
          plan.dialect(),
          plan.nodes(),
          wanted,
          !plan.faults().kinds().isEmpty(),
          plan.preemption());
    }

    public boolean isProgram() {
      return nodes == TargetPlan.NODES_SET_BY_PROGRAM;
    }
  }

  /// Something that may have hidden a bug.
  ///
  /// @param fatal whether it fails the campaign
  public record Warning(String text, boolean fatal) {}

  /// A failed run, and the command that replays it.
  public record Example(RunResult run, String replay) {}

  /// A group of runs that failed for the same reason. Two failure messages count as the same reason
  /// if they differ only in their numbers.
  ///
  /// @param first the run with the lowest seed
  /// @param shortest the run that failed earliest in virtual time
  public record Failure(Example first, Example shortest, SortedSet<Long> seeds) {
    private static final Comparator<RunResult> BY_LENGTH =
        Comparator.comparingLong(RunResult::nanos).thenComparingLong(RunResult::seed);

    private Failure merge(Failure other) {
      seeds.addAll(other.seeds);
      return new Failure(
          first.run.seed() < other.first.run.seed() ? first : other.first,
          BY_LENGTH.compare(shortest.run, other.shortest.run) < 0 ? shortest : other.shortest,
          seeds);
    }

    /// Returns a line that lists the failing seeds, except that of the shortest run. Returns an
    /// empty string if there are no others.
    public String otherSeeds() {
      String start = seeds.size() == 2 ? "  also with the seed " : "  also with the seeds ";
      String end =
          seeds.size() > SEEDS_LISTED + 1
              ? ", … (" + Plural.of(seeds.size(), "run") + " in all)\n"
              : "\n";
      return seeds.size() == 1
          ? ""
          : seeds.stream()
              .filter(seed -> seed != shortest.run.seed())
              .limit(SEEDS_LISTED)
              .map(String::valueOf)
              .collect(Collectors.joining(", ", start, end));
    }
  }

  private final Subject subject;
  private final Map<FaultKind, Integer> faults = new TreeMap<>();

  private final Evidence evidence = new Evidence();

  private final SortedSet<String> runWarnings =
      new TreeSet<>(Comparator.comparing(Warnings::subject));
  private final SortedSet<String> exemptions = new TreeSet<>();
  private final Map<String, Failure> failures = new TreeMap<>();
  private final Map<String, Restarts> restarts = new LinkedHashMap<>();

  private Totals totals = Totals.NONE;
  private boolean hasMachines;
  private @Nullable String nondeterminism;
  private boolean incomplete;
  private boolean isShard;
  private boolean isSingleSeed;

  public Findings(Subject subject) {
    this.subject = subject;
  }

  /// Records which seeds run. A single seed or a shard need not reach what a whole campaign must.
  public void limitTo(SeedRunner.Scope scope) {
    isShard = scope.shard().count() > 1;
    isSingleSeed = scope.isSingleSeed();
  }

  /// Counts a run. If the run failed, the caller must also add a [Failure] with its replay command.
  public void add(RunResult run) {
    add(Totals.of(run));
    hasMachines |= run.hasMachines();
    addEvents(run.faults(), run.evidence());
    runWarnings.addAll(run.warnings());
    exemptions.addAll(run.exemptions());
    run.applicationFailures()
        .forEach(why -> add(new Restarts(why, 1, new TreeSet<>(List.of(run.seed())))));
  }

  public void add(Totals more) {
    totals = totals.plus(more);
  }

  public void add(Failure failure) {
    failures.merge(Reasons.of(failure.first.run.failure()), failure, Failure::merge);
  }

  public void add(Restarts more) {
    restarts.merge(Reasons.of(more.why()), more, Restarts::merge);
  }

  /// Adds the runs of another shard, whose findings must not be used afterwards.
  public void add(Findings other) {
    add(other.totals);
    hasMachines |= other.hasMachines;
    addEvents(other.faults, other.evidence);
    runWarnings.addAll(other.runWarnings);
    exemptions.addAll(other.exemptions);
    other.failures.values().forEach(this::add);
    other.restarts.values().forEach(this::add);
    nondeterminism = nondeterminism == null ? other.nondeterminism : nondeterminism;
    incomplete |= other.incomplete;
  }

  public void addEvents(Map<FaultKind, Integer> faultCounts, Evidence more) {
    faultCounts.forEach((kind, times) -> faults.merge(kind, times, Integer::sum));
    evidence.add(more);
  }

  public void addWarning(String text) {
    runWarnings.add(text);
  }

  public void addExemption(String gap) {
    exemptions.add(gap);
  }

  /// Records how two runs of one seed differed. Only the first such description is kept.
  public void addNondeterminism(String description) {
    nondeterminism = nondeterminism == null ? description : nondeterminism;
  }

  /// Records that runs are missing, because of a signal or because a shard's results are absent.
  public void markIncomplete() {
    incomplete = true;
  }

  public Subject subject() {
    return subject;
  }

  public Totals totals() {
    return totals;
  }

  public Map<FaultKind, Integer> faults() {
    return Collections.unmodifiableMap(faults);
  }

  public Evidence evidence() {
    return evidence;
  }

  /// Returns the warnings of individual runs, each once.
  public List<String> runWarnings() {
    return runWarnings.stream().filter(each -> !Recorder.isRefuted(each, evidence)).toList();
  }

  /// Returns what the runs did not explore because they met exempt classes.
  public List<String> exemptions() {
    return List.copyOf(exemptions);
  }

  public @Nullable String nondeterminism() {
    return nondeterminism;
  }

  public boolean isIncomplete() {
    return incomplete;
  }

  boolean hasMachines() {
    return hasMachines;
  }

  /// Returns the failures, most frequent first.
  public List<Failure> failures() {
    return failures.values().stream()
        .sorted(
            Comparator.<Failure>comparingInt(each -> -each.seeds.size())
                .thenComparing(each -> each.seeds.first()))
        .toList();
  }

  public List<Restarts> restarts() {
    return restarts.values().stream()
        .sorted(
            Comparator.<Restarts>comparingLong(each -> -each.times())
                .thenComparing(each -> each.seeds().first()))
        .toList();
  }

  public long failed() {
    return failures.values().stream().mapToLong(each -> each.seeds.size()).sum();
  }

  /// Returns why the runs have tested too little to pass, although none has failed. A shard leaves
  /// this verdict to the merge.
  public Optional<String> whyVacuous() {
    if (isShard || incomplete || failed() > 0 || totals.runs() == 0) {
      return Optional.empty();
    } else if (totals.skipped() == totals.runs()) {
      // JUnit reports such a test as skipped.
      return subject.dialect == Dialect.COMMAND
          ? Optional.of("assumptions skipped every seed")
          : Optional.empty();
    }
    List<String> unreached = new Gaps(this).unreached();
    return unreached.isEmpty() || isSingleSeed || !subject.isProgram()
        ? Optional.empty()
        : Optional.of(
            "no seed reached \""
                + unreached.getFirst()
                + "\": run more seeds, or change the workload");
  }

  /// Whether all runs passed. A campaign also fails if it is incomplete or [vacuous][#whyVacuous],
  /// if a seed is not reproducible, or if the user requested faults and none occurred.
  public boolean passed() {
    return failed() == 0
        && !incomplete
        && whyVacuous().isEmpty()
        && nondeterminism == null
        && warnings().stream().noneMatch(Warning::fatal);
  }

  public List<Warning> warnings() {
    return Stream.concat(
            new Gaps(this).warnings().stream(),
            runWarnings().stream().map(text -> new Warning(text, false)))
        .toList();
  }

  /// Prints the non-fatal warnings. The fatal ones are part of the report: see
  /// [FindingsText#inconclusiveReasons].
  public void printWarnings() {
    warnings().stream()
        .filter(warning -> !warning.fatal)
        .map(Warning::text)
        .forEach(Warnings::print);
  }
}
