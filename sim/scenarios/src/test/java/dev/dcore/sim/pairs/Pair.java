package dev.dcore.sim.pairs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.sim.program.Simulated;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/// One row under one condition, for one caller. It makes the row's calls and judges them.
final class Pair {
  final Row row;
  final Caller caller;

  private final Method method;
  private final Condition condition;
  private final String name;
  private final Map<Round, Outcome> outcomes = new EnumMap<>(Round.class);

  /// The failures in full, for the message of a failed test.
  private final Map<Round, String> failures = new EnumMap<>(Round.class);

  private Use use = new Use.Query(_ -> fail("the handles are not open"));

  Pair(Method method, Condition condition, Caller caller) {
    this.row = Objects.requireNonNull(method.getAnnotation(Row.class));
    this.method = method;
    this.condition = condition;
    this.caller = caller;
    this.name = Site.PREFIX + caller.kind() + "-" + method.getName();
  }

  /// Opens the handles. A refusal to do so is the outcome of every round.
  void open(Site site) throws IllegalAccessException {
    try {
      use = (Use) method.invoke(new Rows(site, caller, name));
    } catch (InvocationTargetException e) {
      use =
          new Use.Query(
              _ -> {
                throw new ExecutionException(e.getCause());
              });
    }
  }

  void call(Round round) {
    try {
      outcomes.put(round, works(round) ? Outcome.WORKS : Outcome.ENDS);
    } catch (Exception e) {
      failures.put(round, e.toString());
      outcomes.put(round, Outcome.of(e));
    }
    if (round == Round.LIFTED
        && outcome() == Outcome.ENDS
        && outcomes.get(round) == Outcome.WORKS) {
      outcomes.replaceAll((_, earlier) -> earlier == Outcome.ENDS ? Outcome.WAITS : earlier);
    }
  }

  private boolean works(Round round) throws Exception {
    String value = round.value(name);
    switch (use) {
      case Use.Query query -> query.call().with(value);
      case Use.Change change -> change.call().with(value);
      case Use.Listener listener -> {
        listener.send().with(value);
        return soon(() -> listener.received().contains(value));
      }
      case Use.Background work -> {
        return work.probe().call();
      }
      case Use.Hold hold -> {
        return round == Round.DURING
            ? !soon(() -> !isHeld(hold))
            : isHeld(hold) && hold.believed().getAsBoolean();
      }
    }
    return true;
  }

  private boolean isHeld(Use.Hold hold) throws Exception {
    boolean actual = hold.actual().call();
    if (!actual && condition == Condition.GOSSIP) {
      // Gossip hides a dead agent's leased keys before their holder's next renewal.
      eventually(() -> !hold.believed().getAsBoolean());
    }
    require(actual || !hold.believed().getAsBoolean(), "the holder has not noticed its loss");
    return actual;
  }

  Outcome outcome() {
    return outcomes.getOrDefault(Round.SETTLED, Outcome.WRONG);
  }

  /// Checks the outcome and the effect of every round, late enough to see a delayed effect.
  void judge() throws Exception {
    for (var each : outcomes.entrySet()) {
      Round round = each.getKey();
      Outcome outcome = each.getValue();
      require(isAllowed(round, outcome), "wrong outcome of " + round);
      if (use instanceof Use.Change change && outcome != Outcome.INDETERMINATE) {
        boolean undone =
            switch (change.lifetime()) {
              case STORE -> round == Round.UNSAVED;
              case SESSION -> condition == Condition.WITHDRAWAL;
              case LASTING -> false;
            };
        boolean expected = outcome == Outcome.WORKS && !undone;
        require(hasEffect(change, round) == expected, "wrong effect of " + round);
      }
      if (use instanceof Use.Listener listener
          && listener.durable()
          && !failures.containsKey(round)) {
        boolean expected =
            outcome == Outcome.WORKS || outcome() == Outcome.WORKS || outcome() == Outcome.WAITS;
        require(
            listener.received().contains(round.value(name)) == expected,
            "wrong delivery of " + round);
      }
    }
    if (use instanceof Use.Hold hold) {
      require(isHeld(hold) == (outcome() == Outcome.WORKS), "the holder and the cluster disagree");
    }
  }

  private boolean isAllowed(Round round, Outcome outcome) {
    boolean duringOutage =
        switch (outcome) {
          case WORKS, UNAVAILABLE, TIMEOUT, INDETERMINATE -> true;
          case ENDS, WAITS -> use instanceof Use.Listener;
          case DENIED, FULL, REFUSED, WRONG -> false;
        };
    return switch (round) {
      // The column of the team's token shows which calls it is denied from the start.
      case BEFORE, UNSAVED, LIFTED ->
          outcome == Outcome.WORKS
              || (outcome == Outcome.DENIED && caller.kind().equals("team"))
              || (condition == Condition.GOSSIP
                  && outcome == Outcome.REFUSED
                  && outcome == outcome());
      case DURING -> outcome == outcome() || (condition.interrupts() && duringOutage);
      case SETTLED -> outcome != Outcome.WRONG;
    };
  }

  private boolean hasEffect(Use.Change change, Round round) throws Exception {
    try {
      return change.effect().of(round.value(name));
    } catch (IllegalStateException e) {
      assertEquals(Outcome.REFUSED, outcome(), e::toString);
      return false; // The witness lacks the feature too.
    }
  }

  /// Returns whether the condition comes true within [Site#TIMEOUT].
  static boolean soon(Callable<Boolean> condition) throws Exception {
    long deadline = Simulated.nanos() + Site.TIMEOUT.toNanos();
    while (!condition.call()) {
      if (Simulated.nanos() > deadline) {
        return false;
      }
      Thread.sleep(500);
    }
    return true;
  }

  static void eventually(Callable<Boolean> condition) throws Exception {
    require(soon(condition), "the result has not appeared");
  }

  /// Unlike an assertion, this lets the run continue, so that it reports all wrong pairs.
  private static void require(boolean condition, String problem) throws Exception {
    if (!condition) {
      throw new Exception(problem);
    }
  }

  @Override
  public String toString() {
    return row.name() + ", as a " + caller.kind() + ": " + outcomes + " " + failures;
  }
}
