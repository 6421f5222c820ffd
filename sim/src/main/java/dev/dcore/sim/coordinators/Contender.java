package dev.dcore.sim.coordinators;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One thread of a program: it contends for something, holds it for a while, lets go, and begins
/// again. It gives up when it has waited for too long.
final class Contender {
  private static final long REST_NANOS = Duration.ofMillis(200).toNanos();
  private static final long PATIENCE_NANOS = Duration.ofSeconds(4).toNanos();

  private final Program program;
  private final ContentionScenario.Rules rules;
  private final Consumer<Contender> onHeld;
  private final Choice rest;
  private final Choice which;
  private final Choice patience;
  private final Choice work;
  private final List<Turn> turns = new ArrayList<>();

  /// Of the attempt in progress. What belongs to an earlier one changes nothing.
  private int attempt;

  private boolean holds;
  private boolean stopped;

  /// @param onHeld told at each time when it has got what it contended for
  Contender(
      Program program,
      ContentionScenario.Rules rules,
      Choices choices,
      Consumer<Contender> onHeld) {
    this.program = program;
    this.rules = rules;
    this.onHeld = onHeld;
    this.rest = choices.choice("rest");
    this.which = choices.choice("which");
    this.patience = choices.choice("patience");
    this.work = choices.choice("work");
  }

  void rest() {
    program.after(rest.exponential(REST_NANOS), this::contend);
  }

  /// Lets go, and does not begin again.
  void stop() {
    stopped = true;
    leave(attempt);
  }

  private void contend() {
    if (stopped) {
      return;
    }
    if (!program.session().lasts()) {
      rest();
      return;
    }
    int current = ++attempt;
    Contest wanted = rules.contests().get(which.below(rules.contests().size()));
    Contest gate = wanted.gate();
    if (gate == null) {
      enter(current, wanted, () -> hold(current));
    } else {
      enter(
          current,
          gate,
          () ->
              enter(
                  current,
                  wanted,
                  () -> {
                    turns.removeFirst().leave();
                    hold(current);
                  }));
    }
    program.after(
        patience.exponential(PATIENCE_NANOS),
        () -> {
          if (!holds && program.queue().nowNanos() < rules.troubles().endNanos()) {
            leave(current);
          }
        });
  }

  private void enter(int current, Contest contest, Runnable then) {
    Turn turn = program.claim(contest, then, () -> leave(current));
    turns.add(turn);
    turn.begin();
  }

  private void hold(int current) {
    holds = true;
    onHeld.accept(this);
    program.after(work.exponential(rules.workNanos()), () -> leave(current));
  }

  private void leave(int current) {
    if (current != attempt) {
      return;
    }
    attempt++;
    holds = false;
    List<Turn> left = List.copyOf(turns.reversed());
    turns.clear();
    left.forEach(Turn::leave);
    rest();
  }
}
