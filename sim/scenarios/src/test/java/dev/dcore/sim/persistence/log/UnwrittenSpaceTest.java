package dev.dcore.sim.persistence.log;

import static dev.dcore.sim.persistence.log.UnwrittenSpaceRun.CONFIG;
import static dev.dcore.sim.persistence.log.UnwrittenSpaceRun.OPERATIONS;
import static dev.dcore.sim.persistence.log.UnwrittenSpaceRun.append;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.persistence.SimDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Under large batches, the log allocates its segments without writing zeros.
final class UnwrittenSpaceTest {
  private final CrashMachine machine =
      new CrashMachine(Choices.seeded(1, "unwritten"), SimDisk.SECTOR_BYTES);
  private final LogHistory history = new LogHistory(CONFIG.policy());
  private final List<DiskOperation> operations = new ArrayList<>();
  private final LogProcess process = new LogProcess(machine, CONFIG, history, operations::add);

  @Test
  void tornWritesAreRecognisedAfterEveryOperation() {
    process.openAndCheck();
    operations.clear();
    UnwrittenSpaceRun.work(process, history);
    assertTrue(operations.size() < OPERATIONS && !zeroWrites().isEmpty(), operations::toString);
    UnwrittenSpaceRun run = new UnwrittenSpaceRun();

    for (long seed = 0; seed < 4 * OPERATIONS; seed++) {
      assertEquals(List.of(), run.apply(seed), "seed " + seed);
    }

    assertTrue(run.tornInUnwrittenSpace() > 20, "torn: " + run.tornInUnwrittenSpace());
  }

  @Test
  void largeBatchesWriteNoZeros() {
    openUnderLargeBatches();

    append(process, history, 10, 1_800);
    append(process, history, 1, 10);
    append(process, history, 10, 1_800);

    assertTrue(has(DiskOperation.Allocate.class));
    assertFalse(has(DiskOperation.Reserve.class));
    assertEquals(List.of(), zeroWrites());
  }

  @Test
  void smallBatchesGetZeroFilledSegments() {
    process.openAndCheck();

    append(process, history, 100, 150);

    assertFalse(has(DiskOperation.Allocate.class));
    assertEquals(List.of(), zeroWrites());
  }

  @Test
  void smallBatchesZeroFillAnUnwrittenSegmentOnce() {
    openUnderLargeBatches();

    append(process, history, 100, 150);

    List<DiskOperation.Write> writes = zeroWrites();
    assertTrue(writes.size() > 5, writes::toString);
    for (int i = 1; i < writes.size(); i++) {
      DiskOperation.Write before = writes.get(i - 1);
      boolean beyond = writes.get(i).offset() >= before.offset() + before.bytes().remaining();
      assertTrue(beyond || !writes.get(i).file().equals(before.file()), writes::toString);
    }
  }

  /// A write that failed within a segment would poison the log instead.
  @Test
  void fullDiskIsNoticedBeforeTheSegmentBegins() {
    openUnderLargeBatches();
    machine.disk().leave(CONFIG.segmentBytes() * 3L / 2);

    append(process, history, 100, 1_800);

    assertInstanceOf(LogEffect.Full.class, process.ended());
    assertFalse(has(DiskOperation.Reserve.class));
    machine.losePower();
    machine.disk().capacity(Long.MAX_VALUE);
    new LogProcess(machine, CONFIG, history).openAndCheck();
  }

  private void openUnderLargeBatches() {
    process.openAndCheck();
    append(process, history, 22, 1_800);
    operations.clear();
  }

  private boolean has(Class<? extends DiskOperation> kind) {
    return operations.stream().anyMatch(kind::isInstance);
  }

  private List<DiskOperation.Write> zeroWrites() {
    List<DiskOperation.Write> writes = new ArrayList<>();
    for (DiskOperation each : operations) {
      if (each instanceof DiskOperation.Write write
          && write.bytes().equals(ByteBuffer.allocate(write.bytes().remaining()))) {
        writes.add(write);
      }
    }
    return writes;
  }
}
