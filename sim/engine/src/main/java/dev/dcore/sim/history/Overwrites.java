package dev.dcore.sim.history;

import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Shortens the [Search] of a history in which each operation is a *read*, which changes no state,
/// or a *write*, which leaves the same state whatever it finds. Most orders of such operations are
/// equivalent. The kinds are found by trying the model, so this works for anyone's register.
final class Overwrites<S, I, O> {
  private final SequentialModel<S, I, O> model;
  private final List<Operation<I, O>> operations;
  private final BitSet writes = new BitSet();

  /// The completed writes whose value no read can have seen.
  private final BitSet unseen = new BitSet();

  private Overwrites(SequentialModel<S, I, O> model, List<Operation<I, O>> operations) {
    this.model = model;
    this.operations = operations;
  }

  /// Returns null if an operation is neither a read nor a write.
  static <S, I, O> @Nullable Overwrites<S, I, O> of(
      SequentialModel<S, I, O> model, S initial, List<Operation<I, O>> operations) {
    Overwrites<S, I, O> kinds = new Overwrites<>(model, operations);
    // If all operations pass the test below, no other state can be reached.
    Set<S> states = new LinkedHashSet<>(List.of(initial));
    for (int i = 0; i < operations.size(); i++) {
      S after = kinds.apply(initial, i);
      states.add(after == null ? initial : after);
    }
    for (int i = 0; i < operations.size(); i++) {
      S first = kinds.apply(initial, i);
      boolean reads = true;
      boolean writes = true;
      for (S state : states) {
        S after = kinds.apply(state, i);
        reads &= after == null || after.equals(state);
        writes &= after != null && after.equals(first);
        if (!reads && !writes) {
          return null;
        }
      }
      kinds.writes.set(i, !reads);
    }
    kinds.writes.stream().forEach(write -> kinds.unseen.set(write, kinds.isUnseen(write, initial)));
    return kinds;
  }

  private boolean isUnseen(int write, S state) {
    Operation<I, O> own = operations.get(write);
    long overwrittenNanos = Operation.NEVER;
    for (int i = 0; i < operations.size() && own.returned(); i++) {
      Operation<I, O> other = operations.get(i);
      if (other.invokedNanos() > overwrittenNanos) {
        break;
      } else if (writes.get(i) && other.invokedNanos() > own.returnedNanos()) {
        overwrittenNanos = Math.min(overwrittenNanos, other.returnedNanos());
      } else if (other.returnedNanos() >= own.invokedNanos() && reads(i, apply(state, write))) {
        return false;
      }
    }
    return own.returned();
  }

  /// Returns those of the operations that can come next which are worth trying. If any of the
  /// others begins a valid order, so does one of these.
  int[] worthTrying(S state, int[] next) {
    // A read loses nothing by coming early. Otherwise a write must come next, and hides any that
    // nobody has seen.
    int[] forced = Arrays.stream(next).filter(each -> reads(each, state)).limit(1).toArray();
    if (forced.length == 0) {
      forced = Arrays.stream(next).filter(unseen::get).limit(1).toArray();
    }
    return forced.length > 0
        ? forced
        : Arrays.stream(next)
            .filter(writes::get)
            .filter(
                write ->
                    operations.get(write).returned()
                        || Arrays.stream(next).anyMatch(each -> reads(each, apply(state, write))))
            .toArray();
  }

  private boolean reads(int operation, @Nullable S state) {
    return state != null
        && !writes.get(operation)
        && operations.get(operation).returned()
        && apply(state, operation) != null;
  }

  private @Nullable S apply(S state, int operation) {
    return model.apply(
        state, operations.get(operation).input(), operations.get(operation).output());
  }
}
