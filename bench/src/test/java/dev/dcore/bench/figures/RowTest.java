package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
  private static final Figure START = Figure.atMost("start", "s", 4);
  private static final Figure SPEED = Figure.atLeast("speed", "× real time", 50);
  private static final Table TABLE =
      Table.of("figure|value|unit|runs|min|max|target|met|baseline=beside|ratio=÷");
  private static final Samples THREE = new Samples(List.of(3.0, 1.0, 2.0));

  @Test
  void jsonHasTheFieldsOfTheDesignAndTheSpread() throws IOException {
    Row row = Row.of(START, THREE, Statistic.MEDIAN, "an empty program", 0.5);

    Map<String, @Nullable Object> expected = new LinkedHashMap<>();
    expected.put("figure", "start");
    expected.put("value", 2.0);
    expected.put("unit", "s");
    expected.put("baseline", "an empty program");
    expected.put("ratio", 4.0);
    expected.put("target", 4.0);
    expected.put("met", true);
    expected.put("bound", "at most");
    expected.put("baselineValue", 0.5);
    expected.put("runs", 3);
    expected.put("median", 2.0);
    expected.put("min", 1.0);
    expected.put("max", 3.0);
    expected.put("error", null);
    assertEquals(List.of(expected), JSON.std.listFrom(Row.json(List.of(row))));
  }

  @Test
  void tableShowsValueSpreadTargetAndBaseline() {
    Row good = Row.of(START, THREE, Statistic.MEDIAN, "an empty program", 0.5);
    Row bad = Row.of(SPEED, THREE).with("traceHash", "abc");

    assertEquals(
        """
        FIGURE  VALUE  UNIT         RUNS  MIN  MAX  TARGET  MET  BESIDE            ÷
        start   2      s            3     1    3    ≤ 4     yes  an empty program  4
        speed   2      × real time  3     1    3    ≥ 50    NO   -                 -
        speed: traceHash abc
        """,
        TABLE.text(List.of(good, bad)));
  }

  @Test
  void withoutATargetThereIsNothingToMeet() {
    Row row = Row.of(Figure.atMost("start", "s", Figure.NONE), THREE);

    assertEquals(
        """
        FIGURE  VALUE  UNIT  RUNS  MIN  MAX  TARGET  MET  BESIDE  ÷
        start   2      s     3     1    3    -       -    -       -
        """,
        TABLE.text(List.of(row)));
  }

  @Test
  void anErrorIsPrintedAndNeverMet() throws IOException {
    Row row = Row.of(START, THREE.withErrors("the third did not start"));

    assertFalse(row.met());
    assertTrue(TABLE.text(List.of(row)).contains("start: ERROR the third did not start\n"));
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

  @Test
  void upperAndLowerTargetsAreInclusive() {
    Samples four = new Samples(List.of(4.0));
    Samples fifty = new Samples(List.of(50.0));
    assertTrue(Row.of(START, four).met());
    assertTrue(Row.of(SPEED, fifty).met());
    assertFalse(Row.of(SPEED, four).met());
    assertFalse(Row.of(START, fifty).met());
  }
}
