package dev.dcore.cli.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.Inspection.SegmentFacts;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogTextTest {
  @Test
  void aSoundLogSaysWhatWasChecked() {
    SegmentFacts segment = new SegmentFacts("1.log", 1, 1, 3, 700, 4_096, 0);
    LogText text =
        new LogText(
            Path.of("log"),
            new Inspection(null, 1, 3, 3, List.of(segment), List.of(), List.of(), null));

    assertEquals(
        "3 records in 1 segment, all intact; unused space was not checked\n", text.verdict());
  }

  @Test
  void whatFollowsDamageIsNotRead() {
    SegmentFacts damaged = new SegmentFacts("1.log", 1, 1, 0, 64, 4_096, 0);
    SegmentFacts next = new SegmentFacts("2.log", 2, 3, 2, 64, 4_096, 0);
    LogEffect corrupt = new LogEffect.Corrupt("1.log", 64, 1, "a checksum is wrong");
    LogText text =
        new LogText(
            Path.of("log"),
            new Inspection(null, 1, 2, 0, List.of(damaged, next), List.of(), List.of(), corrupt));

    assertTrue(text.table().contains("not read, since it follows the damage"), text::table);
    assertTrue(text.damaged());
  }

  @Test
  void aRefusedLogSaysWhy() {
    LogEffect refused = new LogEffect.Refused("the log is another cluster's");
    LogText text =
        new LogText(
            Path.of("log"),
            new Inspection(null, 1, 0, 0, List.of(), List.of(), List.of(), refused));

    assertEquals(Map.of("reason", "the log is another cluster's"), text.json().get("damage"));
    assertEquals("the log is another cluster's\n", text.verdict());
  }
}
