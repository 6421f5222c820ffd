package dev.dcore.io.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.RuntimeTrace.FrameDropped;
import dev.dcore.kernel.monitoring.Tracer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Checks that refusals are counted by kind of reason, ignoring names and numbers.
final class RefusedTest {
  private final Refused refused = new Refused(Tracer.NONE);

  @Test
  void reasonsAreGroupedRegardlessOfNamesAndNumbers() {
    refuse("frame of only 12 bytes");
    refuse("frame of only 7 bytes");
    refuse("the certificate is revoked: n1 with serial number 7f");
    refuse("the certificate is revoked: n2 with serial number 80");

    assertEquals(
        Map.of("frame of only N bytes", 2L, "the certificate is revoked", 2L), refused.counts());
  }

  @Test
  void kindsAreBoundedAndNoneIsLost() {
    for (char first = 'a'; first <= 'z'; first++) {
      for (char second = 'a'; second <= 'z'; second++) {
        refuse("" + first + second);
      }
    }

    assertTrue(refused.counts().size() < 100, () -> refused.counts().size() + " kinds");
    assertEquals(26 * 26, refused.counts().values().stream().mapToLong(count -> count).sum());
  }

  private void refuse(String reason) {
    refused.trace(0, new FrameDropped("127.0.0.1:7000", reason));
  }
}
