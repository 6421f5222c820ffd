package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.machines.Meeting;
import dev.dcore.sim.machines.MeetingRun;
import dev.dcore.sim.machines.MeetingRun.Order;
import dev.dcore.sim.runtime.RunChoices;
import java.util.Optional;
import java.util.OptionalLong;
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

  @FunctionalInterface
  interface Runner {
    /// @param isShown whether the caller's observers see the run. They keep the last one
    RunResult run(RunChoices choices, MeetingRun meeting, boolean isShown);
  }

  private final RunChoices choices;
  private final Runner runner;

  TimeoutSearch(RunChoices choices, Runner runner) {
    this.choices = choices;
    this.runner = runner;
  }

  RunResult run() {
    OptionalLong saved = choices.again().takeListed(Meeting.LABEL);
    if (saved.isPresent()) {
      return replay(Meeting.of(saved.getAsLong()));
    }
    MeetingRun survey = new MeetingRun(null, Order.TOGETHER);
    RunResult plain = runner.run(choices, survey, true);
    if (!passes(plain) || choices.isRestricted()) {
      return plain;
    }
    return survey.pick().flatMap(this::search).orElse(plain);
  }

  /// Returns the result of the first variant whose failure counts.
  private Optional<RunResult> search(Meeting picked) {
    Attempt late = attempt(picked, Order.TIMEOUT_FIRST);
    for (Meeting meeting : late.run.variants(VARIANTS_MAX)) {
      Optional<String> finding = judge(meeting, attempt(meeting, Order.TOGETHER), late);
      if (finding.isPresent()) {
        return Optional.of(show(meeting, choices.again()).withNote(finding.get()));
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
        .map(finding -> show(meeting, choices).withNote(finding))
        .orElseGet(() -> runner.run(choices, new MeetingRun(null, Order.TOGETHER), true));
  }

  /// Returns what was done and why the failure counts, or nothing if there is none that does.
  private Optional<String> judge(Meeting meeting, Attempt together, Attempt late) {
    MeetingRun run = together.run;
    Optional<String> done = run.description();
    if (together.result.passed() || done.isEmpty() || run.hasGivenUp()) {
      return Optional.empty();
    } else if (run.isDeadlocked()) {
      return done;
    }
    boolean hasCrashed = run.hasCrashed();
    Predicate<Attempt> isSpared = it -> hasCrashed ? !it.run.hasCrashed() : passes(it.result);
    if (!isSpared.test(late)) {
      return Optional.empty();
    }
    Attempt early = attempt(meeting, Order.WORK_FIRST);
    String verdict = hasCrashed ? "This is not thrown" : "The test passes";
    return done.filter(_ -> isSpared.test(early) && early.run.hasEndedTimeout())
        .map(it -> it + " " + verdict + " if either of them runs first.");
  }

  private record Attempt(MeetingRun run, RunResult result) {}

  private Attempt attempt(Meeting meeting, Order order) {
    MeetingRun run = new MeetingRun(meeting, order);
    return new Attempt(run, runner.run(choices.again(), run, false));
  }

  private RunResult show(Meeting meeting, RunChoices log) {
    return runner.run(log, new MeetingRun(meeting, Order.TOGETHER), true);
  }

  private static boolean passes(RunResult result) {
    return result.passed() && !result.skipped();
  }
}
