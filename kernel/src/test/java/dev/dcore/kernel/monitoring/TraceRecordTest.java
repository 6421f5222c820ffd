package dev.dcore.kernel.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.internal.base.tracing.TraceText;
import org.junit.jupiter.api.Test;

class TraceRecordTest {
  record ProbeAnswered(String target, int tries, boolean late, long rttNanos)
      implements TraceRecord, TraceRecord.Notable {}

  @TraceName("raft-role")
  record RoleChanged(Thread.State role, long entryTerm) implements TraceRecord.Warning {}

  @Test
  void nameAndFieldsAreThoseOfTheRecord() {
    ProbeAnswered answered = new ProbeAnswered("n3", 2, false, 12_000_000);
    assertEquals("probe-answered target=n3 tries=2 late=false rtt=12ms", TraceText.of(answered));
    assertEquals(TraceEvent.Level.NOTABLE, answered.level());
  }

  @Test
  void anotherNameCanBeGiven() {
    RoleChanged changed = new RoleChanged(Thread.State.NEW, 7);
    assertEquals("raft-role role=NEW entry-term=7", TraceText.of(changed));
    assertEquals(TraceEvent.Level.WARNING, changed.level());
  }
}
