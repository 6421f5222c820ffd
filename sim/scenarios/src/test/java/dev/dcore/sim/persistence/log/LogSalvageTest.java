package dev.dcore.sim.persistence.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogSalvage;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.persistence.PowerLoss;
import dev.dcore.sim.persistence.SimDisk;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Corrupts one byte of a log at a time, at many offsets. Salvage must return only intact records,
/// and either find the end of the log or report that the end is unknown.
final class LogSalvageTest {
  private static final LogConfig CONFIG =
      new LogConfig("wal", 8 << 10, 1_024, 400, SyncPolicy.EVERY_APPEND);
  private static final int LIVES = 5;
  private static final int STRIDE = 37;

  private final CrashMachine machine =
      new CrashMachine(Choices.seeded(7, "salvage"), SimDisk.SECTOR_BYTES);

  @Test
  void findsWhatIsIntactAndTheEnd() {
    SortedMap<String, byte[]> image = write();
    Salvaged whole = new Salvaged();
    assertTrue(whole.endIsKnown());
    assertEquals(0, whole.lost);
    long last = whole.records.lastKey();

    int tried = 0;
    int known = 0;
    int kept = 0;
    for (Map.Entry<String, byte[]> file : image.entrySet()) {
      for (int at = 0; at < file.getValue().length; at += STRIDE) {
        if (file.getValue()[at] == 0) {
          continue;
        }
        machine.disk().load(image);
        machine.disk().damage().flip(file.getKey(), at, 0x10);
        String place = file.getKey() + " at byte " + at;
        Salvaged found = new Salvaged();
        found.records.forEach(
            (sequence, record) -> {
              LogRecord was = whole.records.get(sequence);
              assertEquals(was.index(), record.index(), place);
              assertEquals(was.truncation(), record.truncation(), place);
              assertArrayEquals(was.bytes(), record.bytes(), place);
            });
        assertTrue(!found.endIsKnown() || found.next > last, place);
        tried++;
        known += found.endIsKnown() ? 1 : 0;
        kept += 10 * found.records.size() > 9 * whole.records.size() ? 1 : 0;
        machine.kill();
      }
    }
    assertTrue(known > tried * 3 / 4, "the end is known after " + known + " of " + tried);
    assertTrue(kept > tried * 3 / 4, "most records are there after " + kept + " of " + tried);
  }

  /// Writes a log with two streams, truncations and power losses, and returns the disk image.
  private SortedMap<String, byte[]> write() {
    SplittableRandom random = new SplittableRandom(1);
    LogHistory history = new LogHistory(SyncPolicy.EVERY_APPEND);
    for (int life = 0; life < LIVES; life++) {
      LogProcess process = new LogProcess(machine, CONFIG, history);
      process.openAndCheck();
      for (int i = 0; i < 30; i++) {
        int stream = 1 + random.nextInt(2);
        process.append(stream, LogWorkload.bytes(history, 1 + random.nextInt(300)));
        if (random.nextInt(10) == 0) {
          process.truncateSuffix(stream, process.log().lastIndex(stream));
        }
        if (random.nextInt(3) == 0) {
          process.awaitAll();
        }
      }
      process.append(1, LogWorkload.bytes(history, 10));
      process.awaitAll();
      machine.losePower(PowerLoss.ofAllUnsynced());
    }
    return machine.disk().image();
  }

  private final class Salvaged implements LogSalvage.Finds {
    private final TreeMap<Long, LogRecord> records = new TreeMap<>();
    private final Disk disk = machine.open(this::onDisk);
    private final LogSalvage salvage =
        new LogSalvage(CONFIG, LogProcess.IDENTITY, disk::buffer, this);
    private long lost;

    /// The lowest sequence number that the next record can have.
    private long next = 1;

    private Salvaged() {
      salvage.begin(this::carryOut);
      machine.await(salvage::ended);
    }

    private boolean endIsKnown() {
      return salvage.endIsKnown();
    }

    private void onDisk(DiskEvent event) {
      salvage.on(event, this::carryOut);
    }

    private void carryOut(LogEffect effect) {
      if (effect instanceof LogEffect.Operation(long ticket, var operation)) {
        operation.carryOut(disk, ticket);
      }
    }

    @Override
    public void record(LogRecord record) {
      assertTrue(record.sequence() >= next, "records come in order");
      records.put(record.sequence(), record);
      next = record.sequence() + 1;
    }

    @Override
    public void lost(long records) {
      lost += records;
      next += records;
    }
  }
}
