package dev.dcore.sim.threads.patching;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class FacilityTest {
  @Test
  void everyEntranceExists() {
    assertEquals(
        List.of(),
        Facility.ALL.stream()
            .flatMap(each -> each.entrances().stream())
            .filter(each -> !JdkMethods.exists(each))
            .toList());
  }

  @Test
  void theFirstAlternativeThatExistsIsChosen() {
    String target =
        String.join(
            Patch.OR,
            "java/lang/Absent.join()",
            "java/lang/Thread.join(Z)",
            "java/lang/Thread.join(J)",
            "java/lang/Thread.join()");

    assertEquals("java/lang/Thread.join(J)", JdkMethods.choose(target));
  }
}
