package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.RunNotes;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import java.util.Collections;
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

  /// A warning, and the runs that gave it.
  public record RunWarning(Caveat caveat, long runs, long firstSeed) {
    private RunWarning merge(RunWarning other) {
      RunWarning first = firstSeed <= other.firstSeed ? this : other;
      return new RunWarning(first.caveat, runs + other.runs, first.firstSeed);
    }
  }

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

  private final Map<String, RunWarning> runWarnings = new TreeMap<>();
  private final SortedSet<String> checkedPackages = new TreeSet<>();
  private final SortedSet<String> exemptions = new TreeSet<>();
  private final Map<String, Failure> failures = new TreeMap<>();
  private final Map<String, Restarts> restarts = new LinkedHashMap<>();

  private Totals totals = Totals.NONE;
  private boolean hasThreads;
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
    RunNotes notes = run.notes();
    add(notes);
    notes.warnings().forEach(each -> add(new RunWarning(each, 1, run.seed())));
    notes
        .applicationFailures()
        .forEach(why -> add(new Restarts(why, 1, new TreeSet<>(List.of(run.seed())))));
  }

  /// Adds those notes that do not name their seeds, which excludes warnings and errors.
  public void add(RunNotes notes) {
    hasThreads |= notes.hasThreads();
    hasMachines |= notes.hasMachines();
    notes.faults().forEach((kind, times) -> faults.merge(kind, times, Integer::sum));
    evidence.add(notes.evidence());
    exemptions.addAll(notes.exemptions());
    checkedPackages.addAll(notes.checkedPackages());
  }

  public void add(RunWarning warning) {
    runWarnings.merge(Warnings.subject(warning.caveat.name()), warning, RunWarning::merge);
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
    add(
        new RunNotes(
            other.hasThreads,
            other.hasMachines,
            other.faults,
            other.evidence,
            List.of(),
            other.exemptions(),
            other.checkedPackages(),
            List.of()));
    other.runWarnings.values().forEach(this::add);
    other.failures.values().forEach(this::add);
    other.restarts.values().forEach(this::add);
    nondeterminism = nondeterminism == null ? other.nondeterminism : nondeterminism;
    incomplete |= other.incomplete;
  }

  /// Adds a warning about the whole campaign.
  public void addWarning(String text) {
    add(new RunWarning(new Caveat(text, Caveat.Kind.GAP), 0, 0));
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

  /// Returns the warnings of individual runs, each once, unless another run has made them obsolete.
  public List<RunWarning> runWarnings() {
    return runWarnings.values().stream()
        .filter(
            it ->
                it.caveat.unless() == null
                    || !evidence.reached().getOrDefault(it.caveat.unless(), false))
        .toList();
  }

  public List<String> checkedPackages() {
    return List.copyOf(checkedPackages);
  }

  /// Whether the runs are those of a program. Only its runs show that of a `@Seeds` method.
  public boolean isProgram() {
    return subject.isProgram() && (hasThreads || subject.dialect == Dialect.COMMAND);
  }

  /// Whether there is anything to say about faults. A `@Seeds` method need not simulate.
  boolean hasSimulated() {
    return hasThreads || hasMachines || subject.dialect == Dialect.COMMAND;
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
    return unreached.isEmpty() || isSingleSeed || !isProgram()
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
            runWarnings().stream().map(it -> new Warning(text(it), false)))
        .toList();
  }

  /// A warning about a weak run must not discredit the other runs.
  String text(RunWarning warning) {
    String text = warning.caveat.name();
    return warning.caveat.kind() == Caveat.Kind.WEAK_RUN && warning.runs < totals.runs()
        ? String.format(
            Locale.ROOT,
            "in %,d of %,d runs, first with seed %d, %s",
            warning.runs,
            totals.runs(),
            warning.firstSeed,
            text)
        : text;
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
