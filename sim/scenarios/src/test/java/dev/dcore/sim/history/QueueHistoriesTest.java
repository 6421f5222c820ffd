package dev.dcore.sim.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.Campaign;
import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the checker on histories whose verdicts are known independently: from the literature, by
/// brute force, or by construction. The objects are FIFO queues, as in Herlihy and Wing. Unlike a
/// register, a queue remembers the order of all earlier operations, so a wrong choice shows up late
/// and forces deep backtracking.
final class QueueHistoriesTest {
  private static final String OK = "ok";
  private static final String EMPTY = "empty";

  /// @param item the single character to enqueue, or null to dequeue
  private record Call(String queue, @Nullable String item) {}

  /// The state is a string of one queue's items, oldest first.
  private static final class Queues implements SequentialModel<String, Call, String> {
    @Override
    public String initial() {
      return "";
    }

    @Override
    public @Nullable String apply(String state, Call call, @Nullable String output) {
      return output == null || output.equals(answer(state, call)) ? after(state, call) : null;
    }

    @Override
    public Object part(Call call) {
      return call.queue();
    }
  }

  @Test
  void concurrentEnqueuesTakeEffectInEitherOrder() {
    for (String order : List.of("xy", "yx")) {
      assertTrue(
          linearizable(
              List.of(
                  enqueue(1, "q", "x", 0, 3),
                  enqueue(2, "q", "y", 1, 2),
                  dequeue(2, "q", order.substring(0, 1), 4, 5),
                  dequeue(1, "q", order.substring(1), 6, 7),
                  Operation.unknown(1, new Call("q", "z"), 8))));
    }
  }

  /// Sequential consistency allows this history.
  @Test
  void aLaterEnqueueDoesNotOvertakeOneThatHasReturned() {
    assertFalse(
        linearizable(
            List.of(
                enqueue(1, "q", "x", 0, 1),
                enqueue(2, "q", "y", 2, 4),
                dequeue(1, "q", "y", 3, 5))));
  }

  @Test
  void anItemMayBeDequeuedBeforeItsEnqueueReturns() {
    assertTrue(
        linearizable(
            List.of(Operation.unknown(1, new Call("q", "x"), 0), dequeue(2, "q", "x", 1, 2))));
  }

  @Test
  void anItemIsNotDequeuedTwice() {
    assertFalse(
        linearizable(
            List.of(
                enqueue(1, "q", "x", 0, 2),
                enqueue(2, "q", "y", 1, 3),
                dequeue(1, "q", "y", 4, 6),
                dequeue(3, "q", "y", 5, 7))));
  }

  /// Each queue alone is sequentially consistent, but the two together are not. Linearizability is
  /// a local property, so the violation already shows in each queue alone.
  @Test
  void twoQueuesFailTogetherAndAlone() {
    List<Operation<Call, String>> history =
        List.of(
            enqueue(1, "p", "x", 0, 1),
            enqueue(2, "q", "y", 2, 3),
            enqueue(1, "q", "x", 4, 5),
            enqueue(2, "p", "y", 6, 7),
            dequeue(1, "p", "y", 8, 9),
            dequeue(2, "q", "x", 10, 11));

    assertFalse(linearizable(history));
    for (String queue : List.of("p", "q")) {
      assertFalse(
          linearizable(history.stream().filter(each -> each.input().queue.equals(queue)).toList()));
    }
  }

  /// Generates correct histories of two queues, then shifts some operations in time or drops their
  /// results.
  @Test
  @Tag("soak")
  void agreesWithBruteForce() {
    new Campaign()
        .run(
            2_000,
            Campaign.replayOf(getClass()),
            seed -> {
              Choice draw = Choices.seeded(seed, "history").choice("draw");
              List<Operation<Call, String>> history = correct(draw, List.of("p", "q"), 9);
              history.replaceAll(each -> disturbed(each, draw));
              boolean expected = anyOrder(new TreeMap<>(), history);

              assertEquals(expected, linearizable(history), history::toString);
              return Map.of("linearizable", expected ? 1 : 0, "violation", expected ? 0 : 1);
            })
        .assertEveryFaultHappened();
  }

  /// The history is too long for brute force, so the violation is constructed: two items that were
  /// enqueued sequentially are dequeued sequentially in reverse order.
  @Seeds(50)
  void findsOneOvertakingInALongHistory(Run run) {
    Choice draw = run.choices().choice("draw");
    List<Operation<Call, String>> history = correct(draw, List.of("q"), 300);
    assertTrue(linearizable(history));

    Map<String, Operation<Call, String>> enqueues = new TreeMap<>();
    history.stream()
        .filter(each -> each.input().item != null)
        .forEach(each -> enqueues.put(each.input().item, each));
    List<Operation<Call, String>> dequeues =
        history.stream().filter(each -> enqueues.containsKey(each.output())).toList();
    Operation<Call, String> early = dequeues.get(draw.below(dequeues.size() / 2));
    Operation<Call, String> late =
        dequeues.stream()
            .filter(each -> precedes(early, each))
            .filter(each -> precedes(enqueues.get(early.output()), enqueues.get(each.output())))
            .findFirst()
            .orElseThrow();
    history.set(history.indexOf(early), answered(early, late.output()));
    history.set(history.indexOf(late), answered(late, early.output()));

    assertFalse(linearizable(history));
  }

  private static boolean linearizable(List<Operation<Call, String>> history) {
    return switch (Linearizability.check(new Queues(), history)) {
      case Verdict.Linearizable _ -> true;
      case Verdict.Violation _ -> false;
      case Verdict.Unknown unknown -> throw new AssertionError(unknown);
    };
  }

  /// Applies the definition of linearizability directly, without caching or partitioning by object.
  private static boolean anyOrder(Map<String, String> queues, List<Operation<Call, String>> left) {
    if (left.stream().noneMatch(Operation::returned)) {
      return true;
    }
    for (int i = 0; i < left.size(); i++) {
      Operation<Call, String> next = left.get(i);
      String state = queues.getOrDefault(next.input().queue, "");
      if (left.stream().noneMatch(other -> precedes(other, next))
          && (!next.returned() || answer(state, next.input()).equals(next.output()))) {
        Map<String, String> then = new TreeMap<>(queues);
        then.put(next.input().queue, after(state, next.input()));
        List<Operation<Call, String>> rest = new ArrayList<>(left);
        rest.remove(i);
        if (anyOrder(then, rest)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Operation `i` takes effect at time `10 * i`, and overlaps its neighbours. Items are unique.
  /// Queues stay short, since the search is exponential in their length.
  private static List<Operation<Call, String>> correct(Choice draw, List<String> names, int size) {
    Map<String, String> queues = new TreeMap<>();
    List<Operation<Call, String>> history = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      String name = names.get(draw.below(names.size()));
      String state = queues.getOrDefault(name, "");
      boolean enqueues = draw.below(4) > state.length();
      Call call = new Call(name, enqueues ? Character.toString('a' + i) : null);
      long invoked = 10L * i - draw.below(20);
      long returned = 10L * i + draw.below(20);
      history.add(new Operation<>(i, call, answer(state, call), invoked, returned));
      queues.put(name, after(state, call));
    }
    history.sort(Comparator.comparingLong(Operation::invokedNanos));
    return history;
  }

  private static Operation<Call, String> disturbed(Operation<Call, String> was, Choice draw) {
    long at = draw.below(90);
    return switch (draw.below(8)) {
      case 0 -> Operation.unknown(was.client(), was.input(), was.invokedNanos());
      case 1, 2 -> new Operation<>(was.client(), was.input(), was.output(), at, at + 5);
      default -> was;
    };
  }

  private static String answer(String state, Call call) {
    return call.item != null ? OK : state.isEmpty() ? EMPTY : state.substring(0, 1);
  }

  private static String after(String state, Call call) {
    return call.item != null ? state + call.item : state.substring(Math.min(1, state.length()));
  }

  private static boolean precedes(Operation<?, ?> first, Operation<?, ?> second) {
    return first.returnedNanos() < second.invokedNanos();
  }

  private static Operation<Call, String> answered(Operation<Call, String> was, String output) {
    return new Operation<>(
        was.client(), was.input(), output, was.invokedNanos(), was.returnedNanos());
  }

  private static Operation<Call, String> enqueue(
      int client, String queue, String item, long from, long to) {
    return new Operation<>(client, new Call(queue, item), OK, from, to);
  }

  private static Operation<Call, String> dequeue(
      int client, String queue, String item, long from, long to) {
    return new Operation<>(client, new Call(queue, null), item, from, to);
  }
}
