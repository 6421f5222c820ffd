package dev.dcore.io.persistence;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.persistence.compaction.CompactionPlan;
import dev.dcore.kernel.persistence.compaction.DeadRatioPlanner;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.compaction.Patching;
import dev.dcore.kernel.persistence.compaction.WholePlanner;
import dev.dcore.kernel.persistence.keyed.KeyedLogConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactedLogTest {
  private static final int KEYS = 3_000;

  @TempDir private Path directory;

  @Test
  void theNewestVersionsSurviveCompactionAndRestart() throws Exception {
    Path home = directory.resolve("prices");
    try (CompactedLog log = CompactedLog.open(home, KeyedLogConfig.DEFAULT)) {
      assertEquals(0, log.through());
      log.add(records(0), KEYS);
      log.add(records(KEYS), 2 * KEYS);
      log.passed(2 * KEYS);
      assertTrue(log.compact(new WholePlanner(), 0));
      assertFalse(log.compact(new WholePlanner(), 0), "there is one segment");
    }

    try (CompactedLog log = CompactedLog.open(home, KeyedLogConfig.DEFAULT)) {
      assertEquals(2 * KEYS, log.through());
      List<KeyedRecord> found = new ArrayList<>();
      log.scan(found::add);
      assertEquals(KEYS, found.size());
      assertTrue(found.stream().allMatch(each -> each.sequence() > KEYS));
    }
  }

  @Test
  void aPlannerThatCouldNeverFindWorkIsRefused() throws Exception {
    try (CompactedLog log = CompactedLog.open(directory, KeyedLogConfig.DEFAULT)) {
      var planner = new DeadRatioPlanner(0.1, 1 << 20);

      assertThrows(IllegalArgumentException.class, () -> log.compact(planner, 0));
    }
  }

  @Test
  void aPolicyThatThrowsIsNamedAndLeavesTheLogUsable() throws Exception {
    try (CompactedLog log = CompactedLog.open(directory.resolve("p"), KeyedLogConfig.DEFAULT)) {
      log.add(records(0), KEYS);

      IOException failure =
          assertThrows(
              IOException.class, () -> log.compact((all, _) -> CompactionPlan.merge(all, 99), 0));

      assertTrue(failure.toString().contains("the compaction policy of " + getClass().getName()));
      assertTrue(log.compact((all, _) -> CompactionPlan.merge(all, 1), 0));
      List<KeyedRecord> found = new ArrayList<>();
      log.scan(found::add);
      assertEquals(KEYS, found.size());
    }
  }

  @Test
  void aCallersMistakeSaysWhatToChangeAndLeavesTheLogUsable() throws Exception {
    try (CompactedLog log = CompactedLog.open(directory.resolve("p"), KeyedLogConfig.DEFAULT)) {
      assertEquals(
          "no record may have a sequence above through",
          assertThrows(IllegalStateException.class, () -> log.add(records(0), 1)).getMessage());
      log.add(records(0), KEYS);
      assertEquals(
          "sequences must be above 3000, the last sequence already added",
          assertThrows(IllegalStateException.class, () -> log.add(records(0), 2 * KEYS))
              .getMessage());
      log.add(records(KEYS), 2 * KEYS);
    }
  }

  @Test
  void anAdditionThatThrowsInterruptedExceptionHasAddedNothing() throws Exception {
    try (CompactedLog log = CompactedLog.open(directory.resolve("p"), KeyedLogConfig.DEFAULT)) {
      Thread.currentThread().interrupt();
      assertThrows(InterruptedException.class, () -> log.add(records(0), KEYS));

      assertEquals(0, count(log));
      log.add(records(0), KEYS);
    }
  }

  @Test
  void aScanIsASnapshotInKeyOrder() throws Exception {
    try (CompactedLog log = CompactedLog.open(directory.resolve("p"), KeyedLogConfig.DEFAULT)) {
      // Large enough for several pages.
      log.add(
          records(0).stream()
              .map(each -> new KeyedRecord(each.key(), 1, 0, each.kind(), new byte[1_000]))
              .toList(),
          KEYS);
      List<Key> keys = new ArrayList<>();

      log.scan(
          each -> {
            if (keys.isEmpty()) {
              assertDoesNotThrow(() -> log.add(records(KEYS), 2 * KEYS));
            }
            assertEquals(1, each.sequence());
            keys.add(each.key());
          });

      assertEquals(records(0).stream().map(KeyedRecord::key).sorted().toList(), keys);
    }
  }

  @Test
  void callsToAClosedLogFail() throws Exception {
    CompactedLog log = CompactedLog.open(directory.resolve("prices"), KeyedLogConfig.DEFAULT);
    log.close();
    IOException refused = assertThrows(IOException.class, () -> log.add(records(0), KEYS));
    assertEquals("the log is closed", refused.getMessage());
  }

  @Test
  void failuresReportTheirCause() throws Exception {
    Path home = directory.resolve("prices");
    try (CompactedLog log = CompactedLog.open(home, KeyedLogConfig.DEFAULT)) {
      assertThrows(
          IOException.class, () -> CompactedLog.open(home, KeyedLogConfig.DEFAULT), "it is in use");
      log.add(records(0), KEYS);
    }
    try (Stream<Path> files = Files.list(home)) {
      for (Path manifest : files.filter(each -> each.toString().contains("manifest")).toList()) {
        Files.write(manifest, new byte[] {1, 2, 3});
      }
    }

    IOException refused =
        assertThrows(IOException.class, () -> CompactedLog.open(home, KeyedLogConfig.DEFAULT));
    assertTrue(refused.getMessage().contains("manifest"), refused.getMessage());
  }

  @Test
  void aPatchingThatFailsLosesNothing() throws Exception {
    AtomicReference<Patching> patching = new AtomicReference<>();
    KeyedLogConfig config =
        new KeyedLogConfig(1 << 20, 1 << 30, (base, all) -> patching.get().apply(base, all));
    Key key = records(0).getFirst().key();
    Patching throwing =
        (_, _) -> {
          throw new AssertionError("no such patch");
        };
    try (CompactedLog log = CompactedLog.open(directory.resolve("prices"), config)) {
      log.add(records(0), KEYS);
      log.add(
          List.of(new KeyedRecord(key, KEYS + 1, 0, KeyedRecord.Kind.PATCH, new byte[1])),
          KEYS + 1);
      log.passed(KEYS + 1);
      for (Patching failing : List.of(throwing, (_, _) -> null, (_, _) -> new byte[17 << 20])) {
        patching.set(failing);
        assertThrows(IOException.class, () -> log.compact(new WholePlanner(), 0));
      }
      patching.set(throwing);
      IOException failed = assertThrows(IOException.class, () -> log.scan(_ -> {}));
      assertTrue(failed.getMessage().contains("no such patch"), failed.getMessage());

      patching.set(
          (_, _) -> {
            throw new OutOfMemoryError("Java heap space");
          });
      failed = assertThrows(IOException.class, () -> log.compact(new WholePlanner(), 0));
      assertTrue(failed.getMessage().contains("ran out of memory"), failed.getMessage());

      patching.set((base, _) -> base);
      assertTrue(log.compact(new WholePlanner(), 0));
      assertEquals(KEYS, count(log));
    }
  }

  @Test
  void theLogIsUsableAfterAbandonedCalls() throws Exception {
    Thread caller = Thread.currentThread();
    Patching interrupting =
        (base, _) -> {
          caller.interrupt();
          return base;
        };
    // Throttled, so that the compaction is still running when its interrupted caller wakes up.
    KeyedLogConfig slow = new KeyedLogConfig(4 << 20, 8 << 20, interrupting);
    try (CompactedLog log = CompactedLog.open(directory.resolve("prices"), slow)) {
      List<KeyedRecord> large =
          records(0).stream()
              .map(each -> new KeyedRecord(each.key(), 1, 0, each.kind(), new byte[1_000]))
              .toList();
      log.add(large, KEYS);
      Consumer<KeyedRecord> failing =
          _ -> {
            throw new CancellationException();
          };
      assertThrows(CancellationException.class, () -> log.scan(failing));
      assertEquals(KEYS, count(log));

      Key key = large.getFirst().key();
      log.add(
          List.of(new KeyedRecord(key, KEYS + 1, 0, KeyedRecord.Kind.PATCH, new byte[1])),
          KEYS + 1);
      log.passed(KEYS + 1);
      assertThrows(InterruptedException.class, () -> log.compact(new WholePlanner(), 0));
      assertFalse(log.compact(new WholePlanner(), 0), "the first one went on");
      assertEquals(KEYS, count(log));
    }
  }

  private static int count(CompactedLog log) throws Exception {
    List<KeyedRecord> found = new ArrayList<>();
    log.scan(found::add);
    return found.size();
  }

  private static List<KeyedRecord> records(long after) {
    List<KeyedRecord> records = new ArrayList<>();
    for (int i = 1; i <= KEYS; i++) {
      byte[] bytes = ("key " + i).getBytes(StandardCharsets.UTF_8);
      records.add(new KeyedRecord(new Key(bytes), after + i, 0, KeyedRecord.Kind.VALUE, bytes));
    }
    return records;
  }
}
