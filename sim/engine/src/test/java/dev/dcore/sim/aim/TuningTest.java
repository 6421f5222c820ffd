package dev.dcore.sim.aim;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TuningTest {
  /// The seed's remainder selects the preemption strategy.
  @Test
  void eachFocusMeetsEachStrategyWithinSixtySeeds() {
    LongStream.range(0, 60)
        .filter(Tuning::aimsIn)
        .boxed()
        .collect(groupingBy(TuningTest::focusOf, mapping(seed -> seed % 4, toSet())))
        .forEach((focus, remainders) -> assertEquals(Set.of(0L, 2L, 3L), remainders, "" + focus));
  }

  private static List<Object> focusOf(long seed) {
    Tuning tuning = Tuning.of(seed);
    return List.of(tuning.isEager(), tuning.focus());
  }
}
