package dev.dcore.sim.persistence.log;

import static dev.dcore.sim.persistence.log.LogHistory.require;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.Recovered;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.crash.Crashed;
import dev.dcore.sim.persistence.PowerLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// A log that alternates between large and small batches loses power after a disk operation chosen
/// by the seed.
///
/// In addition to [LogHistory], the run checks the torn-write rule: a power loss that keeps or
/// drops whole sectors never makes the log suspect that it has lost synced records.
public final class UnwrittenSpaceRun implements LongFunction<List<String>> {
  static final LogConfig CONFIG =
      new LogConfig("wal", 12 << 10, 2 << 10, 2 << 10, SyncPolicy.EVERY_APPEND);

  /// More operations than the workload performs, so that some runs finish it.
  static final int OPERATIONS = 200;

  /// Sectors, lengths, names and operations in flight survive independently. A dropped sector of
  /// unwritten space is a hole among the kept ones.
  private record WholeSectors(Choice lost) implements PowerLoss {
    @Override
    public int kept(Piece piece) {
      return lost.chance(0.3) ? 0 : piece.bytes();
    }

    @Override
    public boolean lengthKept(String file, long bytes) {
      return lost.chance(0.5);
    }

    @Override
    public boolean nameKept(String file) {
      return lost.chance(0.5);
    }

    @Override
    public int underWay(int bytes) {
      return lost.chance(0.3) ? 0 : bytes;
    }
  }

  private final List<String> allocated = new ArrayList<>();
  private int tornInUnwrittenSpace;

  /// Public so that the mutant loader can call it.
  public UnwrittenSpaceRun() {}

  /// Returns the number of torn writes so far in segments that were not zero-filled.
  int tornInUnwrittenSpace() {
    return tornInUnwrittenSpace;
  }

  /// Appends large, then small, then large records, one per batch.
  static void work(LogProcess process, LogHistory history) {
    append(process, history, 22, 1_800);
    append(process, history, 25, 150);
    append(process, history, 5, 1_800);
  }

  static void append(LogProcess process, LogHistory history, int count, int length) {
    for (int i = 0; i < count && process.append(1, LogWorkload.bytes(history, length + i)); i++) {
      process.awaitAll();
    }
  }

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    try {
      run(seed);
      return List.of();
    } catch (AssertionError | RuntimeException e) {
      return List.of(e.toString());
    }
  }

  private void run(long seed) {
    Choices choices = Choices.seeded(seed, "unwritten");
    int sectorBytes = seed / OPERATIONS % 2 == 0 ? 512 : 4_096;
    CrashMachine machine = new CrashMachine(choices.of("disk"), sectorBytes);
    LogHistory history = new LogHistory(CONFIG.policy());
    allocated.clear();
    LogProcess first = new LogProcess(machine, CONFIG, history, this::onOperation);
    first.openAndCheck();
    machine.crashAfter(seed % OPERATIONS);
    try {
      work(first, history);
    } catch (Crashed _) {
      // The crash is expected.
    }
    machine.losePower(new WholeSectors(choices.choice("lost")));

    LogProcess second = new LogProcess(machine, CONFIG, history);
    LogEffect.Opened opened = second.openAndCheck();
    require(!second.log().doubtful(), "a torn write counts as damage: " + opened);
    for (Recovered.Truncated each : opened.found().truncated()) {
      tornInUnwrittenSpace += allocated.contains(each.file()) ? 1 : 0;
    }
  }

  private void onOperation(DiskOperation operation) {
    if (operation instanceof DiskOperation.Allocate(String file, long _)) {
      allocated.add(file);
    }
  }
}
