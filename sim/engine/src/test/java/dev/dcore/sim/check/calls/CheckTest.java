package dev.dcore.sim.check.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.threads.agent.RawFields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Compares the check with a search of all orders, which shares none of its shortcuts.
class CheckTest {
  private static final int HISTORIES = 1_000;
  private static final Action<int[]> READ = new Action<>("read", cell -> cell[0], null);
  private static final Action<int[]> INCREMENT = change("increment", cell -> cell[0]++, null);

  private final List<Call<int[]>> calls = new ArrayList<>();

  private static <M> Action<M> change(String name, Consumer<M> effect, @Nullable Value written) {
    return new Action<>(
        name,
        model -> {
          effect.accept(model);
          return Value.NONE;
        },
        written);
  }

  private static Action<int[]> write(int value) {
    return change("write " + value, cell -> cell[0] = value, Value.of(value));
  }

  /// In the product, a simulation has done this before any model is built.
  @BeforeAll
  static void openTheJdk() {
    var _ = RawFields.require();
  }

  @Test
  void agreesWithBruteForceOnARegister() {
    compare(() -> new int[1], n -> n < 3 ? write(n) : READ);
  }

  @Test
  void agreesWithBruteForceOnAQueue() {
    compare(
        ArrayDeque<Integer>::new,
        n ->
            n < 3
                ? change("add " + n, queue -> queue.add(n), null)
                : new Action<>("poll", ArrayDeque::poll, null));
  }

  private static <M> void compare(Supplier<M> models, IntFunction<Action<M>> actions) {
    int linearizable = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Call<M>> history = randomHistory(new Random(seed), models.get(), actions);
      boolean expected = hasOrder(models, List.of(), history);
      Model<M> model = new Model<>(models.get());
      Verdict verdict = new Check<>(model, history, 100_000).run();

      assertEquals(expected, verdict instanceof Verdict.Linearizable, "seed " + seed);
      assertTrue(expected || !new Check<>(model, history, 100_000).passesWithFewUnknownCalls());
      assertTrue(expected || Conflict.of(model, (Verdict.Violation) verdict).calls().size() <= 5);
      linearizable += expected ? 1 : 0;
    }
    assertEquals(0.5, (double) linearizable / HISTORIES, 0.4, "both verdicts must be common");
  }

  /// The results come from a real execution, but a call's interval may miss its turn.
  private static <M> List<Call<M>> randomHistory(
      Random random, M object, IntFunction<Action<M>> actions) {
    List<Call<M>> history = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      Call<M> call =
          new Call<>(
              actions.apply(random.nextInt(6)), "", "", 20L * (i + random.nextInt(9)) + i, 0);
      if (random.nextInt(4) > 0) {
        call.result = Value.of(call.action.onModel().apply(object));
        call.returnedTick = call.invokedTick + 10 + 20L * random.nextInt(3);
      } else if (random.nextBoolean()) {
        var _ = call.action.onModel().apply(object);
      }
      history.add(call);
    }
    history.sort(Comparator.comparingLong(each -> each.invokedTick));
    return history;
  }

  private static <M> boolean hasOrder(Supplier<M> models, List<Call<M>> done, List<Call<M>> rest) {
    M model = models.get();
    for (Call<M> call : done) {
      if (!Value.of(call.action.onModel().apply(model)).equals(call.result) && call.hasReturned()) {
        return false;
      }
    }
    return rest.stream().noneMatch(Call::hasReturned)
        || rest.stream()
            .filter(next -> rest.stream().allMatch(other -> other.returnedTick > next.invokedTick))
            .anyMatch(
                next ->
                    hasOrder(
                        models,
                        Stream.concat(done.stream(), Stream.of(next)).toList(),
                        rest.stream().filter(other -> !other.equals(next)).toList()));
  }

  /// Appends a call that overlaps no other, or one with an unknown outcome.
  private void add(Action<int[]> action, @Nullable Object result) {
    Call<int[]> call = new Call<>(action, "", "", 2L * calls.size(), 0);
    if (result != null) {
      call.result = Value.of(result);
      call.returnedTick = call.invokedTick + 1;
    }
    calls.add(call);
  }

  @Test
  void longOutagesAreDecided() {
    for (int outage = 1; outage <= 3; outage++) {
      for (int i = 0; i < 30; i++) {
        add(INCREMENT, null);
      }
      add(READ, 2 * outage);
    }

    assertInstanceOf(
        Verdict.Linearizable.class, new Check<>(new Model<>(new int[1]), calls, 100_000).run());
  }

  @Test
  void aConflictIncludesTheReadThatProvesAnUnknownWrite() {
    for (int i = 1; i <= 60; i++) {
      add(write(i), i <= 20 ? Value.NONE : null);
    }
    add(READ, 33);
    add(READ, 20);
    Model<int[]> model = new Model<>(new int[1]);
    var violation = (Verdict.Violation) new Check<>(model, calls, 100_000).run();

    assertEquals(
        "[write 20 succeeds, write 33 has not returned, read returns 33, read returns 20]",
        Conflict.of(model, violation).calls().toString());
  }
}
