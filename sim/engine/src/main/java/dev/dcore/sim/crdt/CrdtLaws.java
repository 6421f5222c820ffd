package dev.dcore.sim.crdt;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.node.Codec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Tests that a type is a CRDT. It needs no cluster and no test framework.
///
/// ```java
/// CrdtLaws.of(new HighScore(0), (state, writer, draw) -> new HighScore(draw.below(100))).check();
/// ```
///
/// The test generates many *histories*. In each, three replicas update their states and exchange
/// deltas and states in random order, with losses and duplicates. The laws are checked only on
/// states that arise in this way, so a type may assume that each replica updates only its own part
/// of the state. Short histories are tried first, to keep counterexamples small. The histories are
/// the same in every run.
///
/// @param <T> the type under test
@Api
public final class CrdtLaws<T extends Crdt<T>> {
  /// The number of replicas. Testing associativity needs three concurrent states.
  private static final int REPLICAS = 3;

  /// The number of random histories to try, each of up to [#STEPS_MAX] steps. Checking a simple
  /// type then takes a fraction of a second.
  private static final int HISTORIES = 200;

  private static final int STEPS_MAX = 40;

  /// Generates the updates of a type.
  @FunctionalInterface
  public interface Updates<T> {
    /// Returns a random update of the state, as a delta or as the whole new state.
    ///
    /// @param writer the identity of the replica that makes the update
    /// @param random the random generator, which must be the only source of randomness. Choose from
    ///   a small set of values, so that updates conflict
    T next(T state, Writer writer, Choice random);
  }

  private final T initial;
  private final Updates<T> updates;
  private final Consumer<T> stateCheck;

  private CrdtLaws(T initial, Updates<T> updates, Consumer<T> stateCheck) {
    this.initial = initial;
    this.updates = updates;
    this.stateCheck = stateCheck;
  }

  /// Describes the type to check.
  ///
  /// @param initial the state in which every replica starts
  public static <T extends Crdt<T>> CrdtLaws<T> of(T initial, Updates<T> updates) {
    return new CrdtLaws<>(initial, updates, _ -> {});
  }

  /// Returns a copy that also checks that every state is unchanged after encoding and decoding. A
  /// type needs this property to be replicated between real nodes.
  public CrdtLaws<T> serializedBy(Codec codec, Class<T> type) {
    return new CrdtLaws<>(initial, updates, stateCheck.andThen(a -> roundTrip(a, codec, type)));
  }

  /// Checks that `join` is idempotent, commutative and associative, that no state is ever modified,
  /// and that replicas converge.
  ///
  /// @throws AssertionError with the violated law and the states that violate it
  public void check() {
    boolean changed = false;
    for (int history = 0; history < HISTORIES; history++) {
      Choice random = Choices.seeded(history, "laws").choice("step");
      changed |= !new History(random).run(1 + history * STEPS_MAX / HISTORIES).equals(initial);
    }
    require(changed, "no update changes the state, so nothing was tested", "a", initial);
  }

  private final class History {
    private final Choice random;
    private final List<T> replicas = new ArrayList<>(Collections.nCopies(REPLICAS, initial));
    private final List<T> deltas = new ArrayList<>();

    /// All states and deltas so far.
    private final List<T> states = new ArrayList<>();

    /// The result of `toString` for each of `states` when it was recorded, to detect mutation.
    private final List<String> originalTexts = new ArrayList<>();

    History(Choice random) {
      this.random = random;
    }

    /// Runs the given number of random steps, checks that the replicas converge, and returns their
    /// final state.
    T run(int steps) {
      recordAndCheck(initial);
      for (int step = 0; step < steps; step++) {
        int replica = random.below(REPLICAS);
        T state = replicas.get(replica);
        T arriving = random.chance(0.5) ? pickRandom(states) : update(state, replica);
        replicas.set(replica, recordAndCheck(state.join(arriving)));
      }
      T expected = deltas.stream().reduce(initial, Crdt::join);
      for (T state : replicas) {
        T actual = receiveAll(state);
        require(
            actual.equals(expected),
            "replicas do not converge",
            "one",
            actual,
            "another",
            expected);
      }
      requireUnmodified();
      return expected;
    }

    private T update(T state, int replica) {
      // Choose the ID so that counterexamples show the writer as 1, 2 or 3.
      Writer writer = new Writer(0, 0, (replica + 1L) << Integer.SIZE);
      deltas.add(recordAndCheck(updates.next(state, writer, random)));
      return deltas.getLast();
    }

    private T receiveAll(T state) {
      List<T> inFlight = new ArrayList<>(deltas);
      T joined = state;
      while (!inFlight.isEmpty()) {
        joined = joined.join(inFlight.remove(random.below(inFlight.size())));
      }
      return joined;
    }

    private T recordAndCheck(T state) {
      states.add(state);
      originalTexts.add(state.toString());
      stateCheck.accept(state);
      try {
        requireLaws(state, pickRandom(states), pickRandom(states));
      } catch (AssertionError violated) {
        requireUnmodified(); // Report a mutated state first: it is the likelier cause.
        throw violated;
      }
      return state;
    }

    private void requireUnmodified() {
      for (int i = 0; i < states.size(); i++) {
        String now = states.get(i).toString();
        require(
            now.equals(originalTexts.get(i)),
            "a state was modified",
            "before",
            originalTexts.get(i),
            "after",
            now);
      }
    }

    private T pickRandom(List<T> candidates) {
      return candidates.get(random.below(candidates.size()));
    }
  }

  private static <T extends Crdt<T>> void requireLaws(T a, T b, T c) {
    T aa = a.join(a);
    require(aa.equals(a), "join is not idempotent", "a", a, "a.join(a)", aa);
    T ab = a.join(b);
    T ba = b.join(a);
    require(
        ab.equals(ba), "join is not commutative", "a", a, "b", b, "a.join(b)", ab, "b.join(a)", ba);
    T left = ab.join(c);
    T right = a.join(b.join(c));
    require(
        left.equals(right),
        "join is not associative",
        "a",
        a,
        "b",
        b,
        "c",
        c,
        "a.join(b).join(c)",
        left,
        "a.join(b.join(c))",
        right);
  }

  private static <T> void roundTrip(T state, Codec codec, Class<T> type) {
    try {
      T decoded = codec.decode(codec.encode(state, type), type);
      require(
          decoded.equals(state),
          "serialization changes a state",
          "before",
          state,
          "after",
          decoded);
    } catch (IOException e) {
      throw new AssertionError(state + " cannot be serialized: " + e.getMessage(), e);
    }
  }

  /// @param evidence alternating names and values
  private static void require(boolean holds, String violation, Object... evidence) {
    if (!holds) {
      StringBuilder message = new StringBuilder(violation).append(':');
      for (int i = 0; i < evidence.length; i += 2) {
        message.append("\n  ").append(evidence[i]).append(" = ").append(evidence[i + 1]);
      }
      throw new AssertionError(message.toString());
    }
  }
}
