package dev.dcore.node.internal.coordination.schedules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTicksTest {
  private static Stream<ZonedDateTime> ticks(String cron, ZonedDateTime after) {
    CronTicks ticks = CronTicks.parse(cron);
    return Stream.iterate(after, last -> Objects.requireNonNull(ticks.next(last))).skip(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 * * *        | 2030-01-02T03:00 2030-01-03T03:00
          */20 * * * * *   | 2030-01-01T12:00:20 2030-01-01T12:00:40 2030-01-01T12:01
          0 0 3 * * ?      | 2030-01-02T03:00
          10-50/20 9 * * * | 2030-01-02T09:10 2030-01-02T09:30 2030-01-02T09:50 2030-01-03T09:10
          0 0 31 * *       | 2030-01-31T00:00 2030-03-31T00:00
          0 0 */10 * *     | 2030-01-11T00:00 2030-01-21T00:00 2030-01-31T00:00 2030-02-01T00:00
          0 0 1 */5 *      | 2030-06-01T00:00 2030-11-01T00:00 2031-01-01T00:00
          0 0 29 feb *     | 2032-02-29T00:00 2036-02-29T00:00
          0 0 10 * MON     | 2030-01-07T00:00 2030-01-10T00:00 2030-01-14T00:00
          @hourly          | 2030-01-01T13:00
          @daily           | 2030-01-02T00:00
          @weekly          | 2030-01-06T00:00
          @monthly         | 2030-02-01T00:00
          @yearly          | 2031-01-01T00:00
          """)
  void anExpressionHasTheTicksOfUnixCron(String cron, String expected) {
    List<String> times = List.of(expected.split(" "));
    assertEquals(
        times,
        ticks(cron, ZonedDateTime.parse("2030-01-01T12:00:00.5Z"))
            .limit(times.size())
            .map(tick -> tick.toLocalDateTime().toString())
            .toList());
  }

  /// The expected days are numbered from Monday, as in [DayOfWeek].
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 | 7
          7 | 7
          sun | 7
          1-5 | 12345
          MON-FRI | 12345
          0-6 | 1234567
          1-7 | 1234567
          0-7 | 1234567
          5-7 | 567
          0-2 | 127
          SUN-TUE | 127
          SAT-SUN | 67
          6,0 | 67
          1,3-4,7 | 1347
          */2 | 2467
          */3 | 367
          1-5/2 | 135
          0-6/2 | 2467
          1-7/3 | 147
          """)
  void aDayOfTheWeekMatchesThroughoutAYear(String field, String days) {
    LocalDate first = LocalDate.of(2030, 1, 1);
    List<LocalDate> expected =
        first
            .datesUntil(first.plusYears(1))
            .filter(day -> days.contains(String.valueOf(day.getDayOfWeek().getValue())))
            .toList();
    assertEquals(
        expected,
        ticks("0 3 * * " + field, first.atStartOfDay(ZoneOffset.UTC))
            .limit(expected.size())
            .map(ZonedDateTime::toLocalDate)
            .toList());
  }

  /// Santiago changes its clocks at midnight, and Lord Howe by half an hour.
  @ParameterizedTest
  @ValueSource(
      strings = {"Europe/Berlin", "America/New_York", "America/Santiago", "Australia/Lord_Howe"})
  void aDailyJobRunsOnceEachDay(String zone) {
    LocalDate first = LocalDate.of(2025, 1, 1);
    ZonedDateTime start = first.atStartOfDay(ZoneId.of(zone)).minusSeconds(1);
    for (String time : List.of("0 0", "30 0", "45 1", "0 2", "15 2", "0 3", "30 23")) {
      assertEquals(
          first.datesUntil(first.plusYears(1)).toList(),
          ticks(time + " * * *", start).limit(365).map(ZonedDateTime::toLocalDate).toList(),
          time);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          30 2 * * *     | 2025-03-30T01:00+01:00 | 03:00+02:00 02:30+02:00
          0,30 2,3 * * * | 2025-03-30T01:00+01:00 | 03:00+02:00 03:30+02:00 02:00+02:00
          30 * * * *     | 2025-03-30T01:00+01:00 | 01:30+01:00 03:30+02:00
          30 2 * * *     | 2025-10-26T01:00+02:00 | 02:30+02:00 02:30+01:00
          30 2,3 * * *   | 2025-10-26T02:10+01:00 | 03:30+01:00
          */30 * * * *   | 2025-10-26T02:10+02:00 | 02:30+02:00 02:00+01:00 02:30+01:00 03:00+01:00
          0 0-23 * * *   | 2025-10-26T01:10+02:00 | 02:00+02:00 02:00+01:00 03:00+01:00
          """)
  void onlyAJobOfEveryHourFollowsTheElapsedTime(String cron, OffsetDateTime from, String expected) {
    List<String> times = List.of(expected.split(" "));
    assertEquals(
        times,
        ticks(cron, from.atZoneSameInstant(ZoneId.of("Europe/Berlin")))
            .limit(times.size())
            .map(tick -> tick.toOffsetDateTime().toOffsetTime().toString())
            .toList());
  }

  /// Otherwise a leader that is elected during a change of the clocks would find another tick.
  @ParameterizedTest
  @CsvSource({
    "30 2 * * *, 2025-03-29T12:00Z",
    "30 2 * * *, 2025-10-25T12:00Z",
    "30 * * * *, 2025-10-25T12:00Z"
  })
  void theTicksDoNotDependOnWhenTheSearchBegins(String cron, OffsetDateTime from) {
    ZonedDateTime start = from.atZoneSameInstant(ZoneId.of("Europe/Berlin"));
    List<ZonedDateTime> left = new ArrayList<>(ticks(cron, start).limit(30).toList());
    CronTicks ticks = CronTicks.parse(cron);
    for (int minutes = 0; minutes < 24 * 60; minutes += 5) {
      ZonedDateTime now = start.plusMinutes(minutes);
      left.removeIf(tick -> !tick.isAfter(now));
      assertEquals(left.getFirst(), ticks.next(now), now.toString());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          ''; give five fields, six with seconds, or a macro such as @daily
          @reboot; give five fields, six with seconds, or a macro such as @daily
          0 0 3 * * * 2030; give five fields, six with seconds, or a macro such as @daily
          0 0 3 1-7 * MON; with six fields, give the day of the month or of the week, not both
          0 0 1-7 * */7; with a step on *, give the day of the month or of the week, not both
          0 3 */2 * MON; with a step on *, give the day of the month or of the week, not both
          0 0 30 2 *; it matches no date
          61 * * * *; "61" is not a valid minute
          */0 * * * *; "*/0" is not a valid minute
          1, * * * *; "1," is not a valid minute
          0 1|2 * * *; "1|2" is not a valid hour
          0 22-2 * * *; "22-2" is not a valid hour
          0 0 L * *; "L" is not a valid day of the month
          0 0 0 * *; "0" is not a valid day of the month
          0 0 * 13 *; "13" is not a valid month
          0 0 * * 8; "8" is not a valid day of the week
          0 0 * * MONDAY; "MONDAY" is not a valid day of the week
          """)
  void anInvalidExpressionGetsOneSentence(String cron, String reason) {
    assertEquals(
        "the cron expression \"" + cron + "\" is invalid: " + reason,
        assertThrows(IllegalArgumentException.class, () -> CronTicks.parse(cron)).getMessage());
  }
}
