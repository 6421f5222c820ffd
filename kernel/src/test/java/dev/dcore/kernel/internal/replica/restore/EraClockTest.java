package dev.dcore.kernel.internal.replica.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

class EraClockTest {
  private static final long SECOND = 1_000_000;
  private static final long NOW = micros("2027-01-01T00:00:00Z");

  private static long micros(String time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(time));
  }

  private static long era(long wallMicros, long backup, long known) {
    return EraClock.position(EraClock.reading(wallMicros, backup, known), known);
  }

  @Test
  void positionsHaveFourteenDigitsUntilSeptember2056() {
    assertTrue(era(micros("2056-09-01T00:00:00Z"), 7, 7) < EraClock.SHORT_END);
    assertTrue(era(micros("2056-10-01T00:00:00Z"), 7, 7) > EraClock.SHORT_END);
  }

  /// The second restore knows only the backup's position, not the writes since the first restore.
  @Test
  void theClockStaysAheadOfAHundredThousandWritesASecond() {
    assertEquals(era(NOW, 7, 7) + 100_000, era(NOW + SECOND, 7, 7));
  }

  @Test
  void aBackupThatIsAheadOfTheShortScaleUsesMicroseconds() {
    for (long backup : new long[] {EraClock.SHORT_END / 2, NOW - SECOND}) {
      assertEquals(NOW, era(NOW, backup, backup));
      assertEquals(NOW + SECOND, era(NOW + SECOND, backup, backup));
    }
    assertEquals(NOW, era(NOW, 7, NOW - SECOND));
  }

  @Test
  void aDirectoryThatIsAheadOfTheClockIsOvertakenOnItsScale() {
    long known = era(NOW + 3_600 * SECOND, 7, 7);

    for (long clock : new long[] {NOW, 0, micros("2020-01-01T00:00:00Z")}) {
      long era = era(clock, 7, known);
      assertTrue(era > known && era < EraClock.SHORT_END, era + " after " + known);
    }
  }

  @Test
  void theFirstStartAdvancesAFloorByTheClockOnItsScale() {
    assertEquals(era(NOW + SECOND, 7, 7), EraClock.caughtUp(era(NOW, 7, 7), NOW + SECOND));
    assertEquals(NOW + SECOND, EraClock.caughtUp(NOW, NOW + SECOND));
    assertEquals(NOW, EraClock.caughtUp(NOW, 0));
    assertEquals(NOW, EraClock.caughtUp(NOW, micros("2300-01-01T00:00:00Z")));
  }
}
