package dev.dcore.kernel.internal.membership.swim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.membership.swim.Accusation.Verdict;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeenRumorsTest {
  private final SeenRumors seen = new SeenRumors();

  @Test
  void differentRumorsHaveDifferentFingerprints() {
    Accusation suspected = accusation(1, 1, Verdict.SUSPECTED, 2);
    List<Long> prints =
        Stream.concat(
                Stream.of(
                        suspected,
                        accusation(3, 1, Verdict.SUSPECTED, 2),
                        accusation(1, 2, Verdict.SUSPECTED, 2),
                        accusation(1, 1, Verdict.DEAD, 2),
                        accusation(1, 1, Verdict.SUSPECTED, 3),
                        accusation(2, 1, Verdict.SUSPECTED, 1))
                    .map(SeenRumors::fingerprint),
                Stream.of(doubt(1, 1, 2, 0), doubt(1, 1, 2, 1), doubt(1, 1, 3, 0))
                    .map(SeenRumors::fingerprint))
            .toList();
    assertEquals(prints.size(), prints.stream().distinct().count());
    assertEquals(prints.getFirst(), SeenRumors.fingerprint(accusation(1, 1, Verdict.SUSPECTED, 2)));
  }

  @Test
  void theCacheForgetsEvictedOrClearedRumors() {
    long[] prints =
        LongStream.rangeClosed(1, 5_000)
            .map(n -> SeenRumors.fingerprint(doubt(1, 1, 2, n)))
            .toArray();
    for (long fingerprint : prints) {
      assertFalse(seen.has(fingerprint), "it was not heard yet");
      seen.add(fingerprint);
      assertTrue(seen.has(fingerprint));
    }
    long left = LongStream.of(prints).filter(seen::has).count();
    assertTrue(left > 900 && left <= 1 << 10, "of so many prints in a thousand places: " + left);
    seen.clear();
    assertEquals(0, LongStream.of(prints).filter(seen::has).count());
  }

  private static Accusation accusation(int target, long incarnation, Verdict verdict, int accuser) {
    return new Accusation(Claims.id(target), incarnation, verdict, Claims.id(accuser));
  }

  private static GrayReport doubt(int target, long incarnation, int doubter, long epoch) {
    return new GrayReport(Claims.id(target), incarnation, Claims.id(doubter), epoch);
  }
}
