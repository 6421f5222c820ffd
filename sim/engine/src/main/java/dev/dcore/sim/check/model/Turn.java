package dev.dcore.sim.check.model;

import dev.dcore.kernel.internal.base.ChoiceLog;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.NotCheckable;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The environment of a node during one step of the model checker. It supplies the clock and random
/// values (*draws*), and collects the step's effects.
///
/// A step that makes random choices has several possible outcomes. A *script* lists which option to
/// take at each choice. To enumerate all outcomes, [Nodes] runs the step once for every script.
final class Turn implements Shape.Stateless, ChoiceLog, ChoiceLog.Track {
  /// Maximum number of random draws in one step. Beyond this, the step is assumed to retry a draw
  /// in a loop, which gives it infinitely many outcomes.
  private static final int DRAWS_MAX = 64;

  record Answer(int operation, Object value) {}

  /// Whether clocks and deadlines are part of the state.
  final boolean timed;

  final long[] clocksNanos;
  final List<Message> sent = new ArrayList<>();
  final List<Answer> answers = new ArrayList<>();

  /// The request that a client has made in this step, if any.
  @Nullable Object request;

  /// Whether this step has read the clock or set a deadline.
  boolean usesTime;

  /// Whether any step or property has read a clock.
  boolean clockRead;

  /// Whether any draw had too many possible values to try them all.
  volatile boolean sampled;

  /// Whether any step has asked for 64 random bits. Such a value is assumed to serve as a unique
  /// id.
  volatile boolean drewUniqueId;

  /// Whether the `eventually` properties were evaluated in any state.
  volatile boolean goalsJudged;

  /// Supplies unique values for the 64-bit draws of the current node.
  LongSupplier uniqueIds = () -> 0;

  /// Whether a step is being replayed to describe it in a counterexample.
  boolean narrating;

  final List<String> notes = new ArrayList<>();

  /// A detail for this step's description in a counterexample, such as the name of the timer that
  /// fired.
  @Nullable String detail;

  private final int valuesMax;

  /// For each choice of this step, the option that is taken and the number of options.
  private final int[] taken = new int[DRAWS_MAX];

  private final int[] options = new int[DRAWS_MAX];
  private int choiceCount;

  Turn(Bounds bounds, boolean timed) {
    this.timed = timed;
    this.clocksNanos = new long[bounds.nodes()];
    this.valuesMax = bounds.draws();
  }

  /// Resets this object for the next execution of a step.
  ///
  /// @param script the option to take at each choice. Choices beyond the end of the script take
  ///   their first option
  void begin(int[] script) {
    Arrays.fill(taken, 0);
    System.arraycopy(script, 0, taken, 0, script.length);
    choiceCount = 0;
    sent.clear();
    answers.clear();
    notes.clear();
    request = null;
    usesTime = false;
    detail = null;
  }

  /// Returns the script of the step's next outcome, or null after the last.
  int @Nullable [] nextScript() {
    for (int last = choiceCount - 1; last >= 0; last--) {
      if (taken[last] + 1 < options[last]) {
        int[] script = Arrays.copyOf(taken, last + 1);
        script[last]++;
        return script;
      }
    }
    return null;
  }

  /// Makes a nondeterministic choice below `count`. Each value occurs in some outcome of the step.
  int choose(int count) {
    if (choiceCount == DRAWS_MAX) {
      throw new NotCheckable("one step makes more than " + DRAWS_MAX + " random draws");
    }
    options[choiceCount] = count;
    return taken[choiceCount++];
  }

  void note(Supplier<String> note) {
    if (narrating) {
      notes.add(note.get());
    }
  }

  @Override
  public Track track(String label) {
    return this;
  }

  /// Supplies a 64-bit draw, ignoring the generator's own value `drawn`. Such draws usually serve
  /// as unique ids, so the search tries only one value, which no other draw returns.
  @Override
  public long settle(long ordinal, long drawn, long lowest) {
    drewUniqueId = true;
    return uniqueIds.getAsLong();
  }

  /// Supplies a random value between `lowest` and `highest`, inclusive. If there are too many
  /// values to try them all, the search tries `valuesMax` evenly spaced ones.
  @Override
  public long settle(long ordinal, long drawn, long lowest, long highest) {
    BigInteger span = BigInteger.valueOf(highest).subtract(BigInteger.valueOf(lowest));
    int intervals = span.min(BigInteger.valueOf(valuesMax - 1L)).intValue();
    if (intervals == 0) {
      return lowest;
    }
    if (span.compareTo(BigInteger.valueOf(intervals)) > 0) {
      sampled = true;
    }
    BigInteger scaledOffset = span.multiply(BigInteger.valueOf(choose(intervals + 1)));
    long value = lowest + scaledOffset.divide(BigInteger.valueOf(intervals)).longValue();
    note(() -> "draws " + value);
    return value;
  }
}
