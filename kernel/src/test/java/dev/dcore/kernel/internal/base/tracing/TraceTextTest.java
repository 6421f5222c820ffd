package dev.dcore.kernel.internal.base.tracing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import org.junit.jupiter.api.Test;

class TraceTextTest {
  private record Refused(String reason) implements TraceEvent {
    @Override
    public String name() {
      return "refused";
    }

    @Override
    public void describe(TraceFields fields) {
      fields.field("reason", reason).field("bytes", 7);
    }
  }

  @Test
  void untrustedTextStaysOneValueOnOneLine() {
    assertEquals("refused reason=late bytes=7", TraceText.of(new Refused("late")));
    assertEquals(
        "refused reason=\"x\\\" bytes=1↵WARN died member=n1\" bytes=7",
        TraceText.of(new Refused("x\" bytes=1\nWARN died member=n1")));
  }
}
