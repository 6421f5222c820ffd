package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a benchmark's table and JSON output.
@Tag("static")
class RowTest {
  private static final Figure START = new Figure("start", "s");
  private static final Samples THREE = new Samples(List.of(3.0, 1.0, 2.0));

  @Test
  void jsonHasTheMedianAndTheSpread() throws IOException {
    Row row = Row.of(START, THREE);

    Map<String, @Nullable Object> expected = new LinkedHashMap<>();
    expected.put("figure", "start");
    expected.put("value", 2.0);
    expected.put("unit", "s");
    expected.put("runs", 3);
    expected.put("min", 1.0);
    expected.put("max", 3.0);
    expected.put("error", null);
    assertEquals(List.of(expected), JSON.std.listFrom(Row.json(List.of(row))));
  }

  @Test
  void fieldsWithoutAColumnFollowTheTable() {
    assertEquals(
        """
        FIGURE  VALUE  MIN  MAX  UNIT  RUNS
        start   2      1    3    s     3
        start: traceHash abc
        """,
        Row.text(List.of(Row.of(START, THREE).with("traceHash", "abc"))));
  }

  @Test
  void anErrorIsPrinted() throws IOException {
    Row row = Row.of(START, THREE.withErrors("the third did not start"));

    assertTrue(Row.text(List.of(row)).contains("start: error the third did not start\n"));
    Object printed = JSON.std.listFrom(Row.json(List.of(row))).getFirst();
    assertEquals("the third did not start", ((Map<?, ?>) printed).get("error"));
  }

  @Test
  void anUnmeasuredFigureHasNoValue() throws IOException {
    Row row = Row.of(START, Samples.NONE.withErrors("no agent starts"));

    Map<?, ?> printed = (Map<?, ?>) JSON.std.listFrom(Row.json(List.of(row))).getFirst();
    assertTrue(printed.containsKey("value"));
    assertEquals(null, printed.get("value"));
    assertEquals(0, printed.get("runs"));
  }
}
