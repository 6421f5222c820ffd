package dev.dcore.kernel.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class ConsistencyTest {
  private static final List<Consistency> LEVELS =
      List.of(Consistency.ONE, Consistency.MAJORITY, Consistency.ALL, Consistency.of(7));

  @Test
  void aLevelCountsTheConfiguredReplicas() {
    assertEquals(List.of(1, 3, 4, 7), LEVELS.stream().map(level -> level.required(4)).toList());
    assertEquals(List.of(1, 3, 5, 7), LEVELS.stream().map(level -> level.required(5)).toList());
  }

  @Test
  void onlyTheTextOfALevelIsParsed() {
    LEVELS.forEach(level -> assertEquals(level, Consistency.parse(level.toString())));
    for (String text : List.of("", "0", "-1", "most", "99999999999")) {
      assertThrows(IllegalArgumentException.class, () -> Consistency.parse(text));
    }
  }
}
