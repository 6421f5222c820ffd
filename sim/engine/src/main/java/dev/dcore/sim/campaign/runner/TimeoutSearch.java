package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.machines.Meeting;
import dev.dcore.sim.machines.MeetingRun;
import dev.dcore.sim.machines.MeetingRun.Order;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Runs one seed. If it passes, and the code under test had timeouts that did not expire, the seed
/// runs again with a [Meeting].
///
/// A test may rely on its timeouts, and a meeting breaks them on purpose. So two control runs let
/// the work continue just before and just after the expiry. A failure counts only if both pass,
/// because a margin of time that the test relies on is also missed in one of them. A deadlock
/// always counts. So does a programming error in one of the two calls that no control run has.
final class TimeoutSearch {
  /// A seed holds the work at one place, and preempts the expiry at up to this many.
  private static final int VARIANTS_MAX = 3;

  private final Trial trial;
  private final RunChoices choices;
  private final BiFunction<Trial, MeetingRun, RunResult> runner;

  TimeoutSearch(Trial trial, BiFunction<Trial, MeetingRun, RunResult> runner) {
    this.trial = trial;
    this.choices = trial.choices();
    this.runner = runner;
  }

  RunResult run() {
    OptionalLong saved = choices.again().takeListed(Meeting.LABEL);
    if (saved.isPresent()) {
      return replay(Meeting.of(saved.getAsLong()));
    }
    MeetingRun survey = new MeetingRun(null, Order.TOGETHER);
    RunResult plain = runner.apply(trial, survey);
    if (!passes(plain) || choices.isRestricted()) {
      return plain;
    }
    return survey.pick().flatMap(this::search).orElse(plain);
  }

  /// Returns the result of the first variant whose failure counts.
  private Optional<RunResult> search(Meeting picked) {
    Attempt late = attempt(picked, Order.TIMEOUT_FIRST);
    if (late.result.timedOut()) {
      return Optional.empty();
    }
    for (Meeting meeting : late.run.variants(VARIANTS_MAX)) {
      Attempt together = attempt(meeting, Order.TOGETHER);
      Optional<String> finding = judge(meeting, together, late);
      if (finding.isPresent() || together.result.timedOut()) {
        return finding.map(it -> withNote(show(meeting, choices.again()), it));
      }
    }
    return Optional.empty();
  }

  private RunResult replay(Meeting meeting) {
    Attempt together = attempt(meeting, Order.TOGETHER);
    if (together.result.passed()) {
      return show(meeting, choices);
    }
    return judge(meeting, together, attempt(meeting, Order.TIMEOUT_FIRST))
        .map(finding -> withNote(show(meeting, choices), finding))
        .orElseGet(() -> runner.apply(trial, new MeetingRun(null, Order.TOGETHER)));
  }

  /// Returns what was done and why the failure counts, or nothing if there is none that does.
  private Optional<String> judge(Meeting meeting, Attempt together, Attempt late) {
    MeetingRun run = together.run;
    Optional<String> done = run.description();
    if (!together.hasFailed() || done.isEmpty()) {
      return Optional.empty();
    } else if (run.isDeadlocked()) {
      return done;
    }
    boolean hasCrashed = run.hasCrashed();
    Predicate<Attempt> isSpared =
        it -> passes(it.result) || (hasCrashed && !it.result.timedOut() && !it.run.hasCrashed());
    if (!isSpared.test(late) || (!hasCrashed && late.run.hasBlockedExpiry())) {
      return Optional.empty();
    }
    Attempt early = attempt(meeting, Order.WORK_FIRST);
    String verdict = hasCrashed ? "This is not thrown" : "The test passes";
    return done.filter(_ -> isSpared.test(early) && early.run.hasEndedTimeout())
        .map(it -> it + " " + verdict + " if either of them runs first.");
  }

  private record Attempt(MeetingRun run, RunResult result) {
    /// A run that had to be stopped has no verdict.
    boolean hasFailed() {
      return !result.passed() && !result.timedOut() && !run.hasGivenUp();
    }
  }

  private Attempt attempt(Meeting meeting, Order order) {
    MeetingRun run = new MeetingRun(meeting, order);
    return new Attempt(run, runner.apply(trial(choices.again(), _ -> {}), run));
  }

  /// Repeats a meeting for the caller's observers, which keep the last run that they see.
  private RunResult show(Meeting meeting, RunChoices log) {
    return runner.apply(trial(log, trial.watch()), new MeetingRun(meeting, Order.TOGETHER));
  }

  private Trial trial(RunChoices log, Consumer<Simulation> watch) {
    return new Trial(trial.seed(), trial.nodes(), trial.faults(), log, watch);
  }

  private static boolean passes(RunResult result) {
    return result.passed() && !result.skipped();
  }

  private static RunResult withNote(RunResult run, String note) {
    return run.passed()
        ? run
        : run.failed(run.ending(), run.failure(), note + "\n" + run.details());
  }
}
