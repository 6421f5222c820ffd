package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how the samples of several turns and starts are combined into one result.
@Tag("static")
class StartsTest {
  private static final Figure WRITES = new Figure("writes", "/s");
  private static final Figure READS = new Figure("reads", "/s");

  private static Row turns(Double... values) {
    return Row.ofTurns(WRITES, new Samples(List.of(values)));
  }

  private static List<Object> fields(Row row, String... names) {
    return Stream.of(names).map(row.fields()::get).toList();
  }

  @Test
  void theRangeIsThatOfTheMediansOfTheStarts() {
    List<Row> rows =
        Starts.combined(
            List.of(
                List.of(turns(1.0, 10.0, 99.0).with("p99Micros", 7.0)),
                List.of(turns(30.0).with("p99Micros", 9.0)),
                List.of(turns(20.0).with("p99Micros", 8.0))));

    assertEquals(1, rows.size());
    assertEquals(
        List.of(20.0, 10.0, 30.0, 3, 3, 8.0),
        fields(rows.getFirst(), "value", "min", "max", "runs", "starts", "p99Micros"));
  }

  @Test
  void aFailedStartOfOneSystemLosesOnlyThatValue() {
    Row reads = Row.of(READS, Samples.of(5));
    Row failed = Row.of(WRITES, Samples.of(1).withErrors("no leader"));

    List<Row> rows =
        Starts.combined(
            List.of(
                List.of(failed, reads), List.of(turns(10.0), reads), List.of(turns(20.0), reads)));

    assertEquals(List.of(15.0, 2, 3), fields(rows.get(0), "value", "runs", "starts"));
    assertEquals(List.of(5.0, 3, 3), fields(rows.get(1), "value", "runs", "starts"));
    assertEquals(List.of("start 1", "no leader"), fields(rows.get(2), "figure", "error"));
  }

  @Test
  void anEmptyTurnIsCountedButNotSampledAsZero() {
    List<Row> rows = Starts.combined(List.of(List.of(turns(8.0)), List.of(turns(0.0, 0.0, 6.0))));

    assertEquals(List.of(6.0, 2), fields(rows.getFirst(), "min", "emptyTurns"));
    assertEquals("no turn had a result", turns(0.0).error());
  }

  @Test
  void aRoundInWhichThePeerHasNoResultHasNoRatio() {
    assertEquals(List.of(2.0), Samples.ratios(List.of(4.0, 4.0), List.of(0.0, 2.0)).taken());
  }
}
