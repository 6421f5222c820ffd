package dev.dcore.sim.experiment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class StalenessTest {
  private static final long MILLI = 1_000_000;

  /// Compares generated histories with the definition, applied to every pair of operations.
  @Test
  void theShareAndTheAgeFollowTheDefinition() {
    Random random = new Random(1);
    int withStaleReads = 0;
    for (int i = 0; i < 2_000; i++) {
      List<Operation<Request, Long>> history = history(random);
      long[] ages =
          history.stream()
              .filter(it -> it.input().isRead())
              .mapToLong(it -> age(it, history))
              .toArray();
      long[] stale = LongStream.of(ages).filter(age -> age > 0).toArray();

      Staleness found = Registers.staleness(history, 0);

      assertEquals(stale.length / (double) ages.length, found.share());
      assertEquals(
          LongStream.of(stale).average().orElse(Double.NaN) / MILLI, found.ageMillis().mean());
      assertTrue(stale.length == 0 || !found.violation().isEmpty());
      withStaleReads += stale.length > 0 ? 1 : 0;
    }
    assertTrue(withStaleReads > 200 && withStaleReads < 1_800, withStaleReads + " had stale reads");
  }

  @Test
  void readsShowTheOrderOfOverlappingWrites() {
    Request read = new Request(0, 0);
    List<Operation<Request, Long>> history =
        List.of(
            new Operation<>(1, new Request(0, 1), 0L, 0, 100 * MILLI),
            new Operation<>(1, new Request(0, 2), 0L, 0, 100 * MILLI),
            new Operation<>(1, read, 1L, 10 * MILLI, 11 * MILLI),
            new Operation<>(1, read, 2L, 20 * MILLI, 21 * MILLI),
            new Operation<>(2, read, 1L, 51 * MILLI, 52 * MILLI));

    Staleness found = Registers.staleness(history, 0);

    assertEquals(1 / 3.0, found.share());
    assertEquals(30, found.ageMillis().mean());
  }

  @Test
  void aValueThatNobodyWroteStillFails() {
    var read = new Operation<>(1, new Request(0, 0), 9L, 1, 2);

    assertThrows(AssertionError.class, () -> Registers.staleness(List.of(read), 0));
  }

  private static List<Operation<Request, Long>> history(Random random) {
    List<Operation<Request, Long>> history = new ArrayList<>();
    long written = 0;
    for (long time = 0; time < 8 * MILLI; time += MILLI) {
      long end = time + random.nextInt(1, 4) * MILLI;
      history.add(
          random.nextBoolean()
              ? new Operation<>(1, new Request(0, ++written), 0L, time, end)
              : new Operation<>(1, new Request(0, 0), random.nextLong(written + 1), time, end));
    }
    return history;
  }

  private static long age(Operation<Request, Long> read, List<Operation<Request, Long>> history) {
    long visible = read.output() == 0 ? Long.MIN_VALUE : visibleNanos(read.output(), history);
    return history.stream()
        .filter(other -> other.invokedNanos() > visible && value(other) != 0)
        .mapToLong(other -> visibleNanos(value(other), history))
        .filter(nanos -> nanos > visible)
        .map(nanos -> read.invokedNanos() - nanos)
        .max()
        .orElse(0);
  }

  private static long value(Operation<Request, Long> operation) {
    return operation.input().isRead() ? operation.output() : operation.input().value();
  }

  private static long visibleNanos(long value, List<Operation<Request, Long>> history) {
    return history.stream()
        .filter(it -> value == value(it))
        .mapToLong(Operation::returnedNanos)
        .min()
        .orElseThrow();
  }
}
