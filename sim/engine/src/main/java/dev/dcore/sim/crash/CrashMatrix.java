package dev.dcore.sim.crash;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.sim.persistence.DiskDamage;
import dev.dcore.sim.persistence.PowerLoss;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Tests that a storage system recovers from a crash at any point of a workload. The test crashes
/// the machine after each disk operation, tears the last write at each byte, and crashes again
/// after each operation of the recovery. It can also corrupt each byte of each file.
///
/// ```java
/// CrashMatrix.of(new MySubject()).run().assertPassed();
/// ```
///
/// @param <H> the type of the subject's history, a record of what the storage has acknowledged. The
///   history survives each crash
/// @param subject the storage under test and its workload
/// @param seed the seed of all random choices, such as the order in which disk operations complete
/// @param sectorBytes the disk's sector size
/// @param randomLosses the number of random power losses per crash point. Each keeps a random
///   subset of the unsynced sectors, file lengths and file names
/// @param stride the distance between crash points: 1 for every operation, 2 for every other one,
///   and so on
/// @param byteStride the distance between the offsets at which a write is torn or a file is
///   corrupted. The seed selects the first corrupted offset
/// @param recoveryStride the distance between crash points during recovery; 0 for none
@Api
public record CrashMatrix<H>(
    CrashSubject<H> subject,
    long seed,
    int sectorBytes,
    int randomLosses,
    int stride,
    int byteStride,
    int recoveryStride) {
  public CrashMatrix {
    Invariant.check(
        randomLosses >= 0 && recoveryStride >= 0,
        "randomLosses and recoveryStride must be at least 0");
    Invariant.check(stride > 0 && byteStride > 0, "stride and byteStride must be positive");
  }

  /// Returns the full matrix, with two random power losses at each crash point.
  public static <H> CrashMatrix<H> of(CrashSubject<H> subject) {
    return new CrashMatrix<>(subject, 1, SimDisk.SECTOR_BYTES, 2, 1, 1, 1);
  }

  /// Returns a copy with another seed. The seed changes the order in which disk operations
  /// complete, and which data the random power losses destroy.
  public CrashMatrix<H> withSeed(long newSeed) {
    return new CrashMatrix<>(
        subject, newSeed, sectorBytes, randomLosses, stride, byteStride, recoveryStride);
  }

  /// Returns a copy with another sector size, the unit in which a power loss keeps or drops writes.
  public CrashMatrix<H> withSectorBytes(int bytes) {
    return new CrashMatrix<>(
        subject, seed, bytes, randomLosses, stride, byteStride, recoveryStride);
  }

  /// Returns a copy with other distances between the tested crash points. Larger strides test fewer
  /// cases.
  ///
  /// @param recovery the stride during recovery, or 0 for no crashes during recovery
  public CrashMatrix<H> withStrides(int operations, int bytes, int recovery) {
    return new CrashMatrix<>(subject, seed, sectorBytes, randomLosses, operations, bytes, recovery);
  }

  /// Receives progress reports, on any thread.
  @FunctionalInterface
  public interface Progress {
    /// Reports that `cases` out of `total` cases have been checked.
    void ended(int cases, int total);
  }

  /// One way to crash the machine.
  ///
  /// @param kind the label under which the report counts the case
  /// @param description how a failure message describes the crash
  /// @param tearsLastWrite whether the crash tears the last write. There is one such case per byte,
  ///   so to save time these cases skip the second crash during recovery
  private record CrashMode(
      String kind, String description, boolean tearsLastWrite, Consumer<CrashMachine> inject) {
    CrashMode(String kind, String description, Consumer<CrashMachine> inject) {
      this(kind, description, false, inject);
    }
  }

  private static final CrashMode KILLED = new CrashMode("killed", "killed", CrashMachine::kill);
  private static final CrashMode ALL_LOST =
      new CrashMode(
          "power lost, nothing unsynced survives",
          "power loss that drops all unsynced data",
          machine -> machine.losePower(PowerLoss.ofAllUnsynced()));
  private static final CrashMode NONE_LOST =
      new CrashMode(
          "power lost, everything survives",
          "power loss that drops no data",
          machine -> machine.losePower(PowerLoss.ofNothing()));
  private static final CrashMode RANDOM =
      new CrashMode(
          "power lost, some of it survives",
          "power loss that drops some unsynced data",
          CrashMachine::losePower);

  /// Runs the matrix, using all cores. Failed cases are reported, not thrown: see
  /// [CrashReport#assertPassed].
  public CrashReport run() {
    return run((_, _) -> {});
  }

  /// Runs the matrix, using all cores.
  public CrashReport run(Progress progress) {
    CrashReport report = new CrashReport();
    long operations = operations(report);
    if (report.failed() > 0) {
      return report;
    }
    report.add("operations of the workload", operations);
    List<Long> points = new ArrayList<>();
    for (long point = 0; point <= operations; point += stride) {
      points.add(point);
    }
    AtomicInteger completed = new AtomicInteger();
    ParallelSeeds.run(
            points,
            point -> {
              CrashReport result = crashAfter(point);
              progress.ended(completed.incrementAndGet(), points.size());
              return result;
            })
        .forEach(report::add);
    return report;
  }

  /// Runs the workload without a crash, and returns its number of disk operations.
  private long operations(CrashReport report) {
    CrashMachine machine = machine(0);
    H history = subject.begin();
    try {
      subject.work(machine, history);
      long operations = machine.disk().completed();
      machine.kill();
      subject.check(machine, history);
      return operations;
    } catch (Exception | AssertionError e) {
      report.fail("without a crash", e);
      return 0;
    }
  }

  private CrashReport crashAfter(long point) {
    CrashReport report = new CrashReport();
    report.add("crash points", 1);
    int lastWriteBytes = crash(report, point, KILLED, 0);
    crash(report, point, ALL_LOST, 0);
    crash(report, point, NONE_LOST, 0);
    for (int i = 1; i <= randomLosses; i++) {
      crash(report, point, RANDOM, i);
    }
    for (int offset = byteStride; offset < lastWriteBytes; offset += byteStride) {
      int survivingBytes = offset;
      crash(
          report,
          point,
          new CrashMode(
              "power lost, last write torn",
              "power loss that keeps only " + survivingBytes + " bytes of the last write",
              true,
              machine -> machine.losePower(PowerLoss.inLastWrite(survivingBytes))),
          0);
    }
    return report;
  }

  /// Tests one crash and its recovery. Then repeats the test with a second crash at each point of
  /// the recovery.
  ///
  /// @param variant selects the disk's random stream, so that the random power losses at one crash
  ///   point differ. It is 0 for the other crash modes
  /// @return the length of the last unsynced write at the crash point
  private int crash(CrashReport report, long point, CrashMode mode, int variant) {
    report.add(mode.kind(), 1);
    String scenario = "after operation " + point + ", " + mode.description() + variant(variant);
    CrashMachine machine = machine(variant);
    H history = subject.begin();
    int lastWriteBytes = 0;
    try {
      workUntil(machine, history, point);
      lastWriteBytes = machine.disk().lastWriteBytes();
      mode.inject().accept(machine);
      long before = machine.disk().completed();
      subject.check(machine, history);
      long recovery = machine.disk().completed() - before;
      machine.kill();
      subject.check(machine, history);
      if (recoveryStride > 0 && !mode.tearsLastWrite()) {
        for (long second = 0; second <= recovery; second += recoveryStride) {
          crashDuringRecovery(report, point, mode, variant, second);
        }
      }
    } catch (Exception | AssertionError e) {
      report.fail(scenario, e);
    }
    report.add(machine);
    return lastWriteBytes;
  }

  private void crashDuringRecovery(
      CrashReport report, long point, CrashMode first, int variant, long operations) {
    for (CrashMode second : List.of(KILLED, ALL_LOST, RANDOM)) {
      report.add("crashes in recovery", 1);
      String scenario =
          "after operation "
              + point
              + ", "
              + first.description()
              + variant(variant)
              + ", then after operation "
              + operations
              + " of the recovery, "
              + second.description();
      CrashMachine machine = machine(variant);
      H history = subject.begin();
      try {
        workUntil(machine, history, point);
        first.inject().accept(machine);
        machine.crashAfter(operations);
        try {
          subject.check(machine, history);
        } catch (Crashed crashed) {
          // This is the intended crash.
        }
        second.inject().accept(machine);
        subject.check(machine, history);
      } catch (Exception | AssertionError e) {
        report.fail(scenario, e);
      }
      report.add(machine);
    }
  }

  /// Tests that the subject detects corruption. For every byte of the files that the workload
  /// produces, it runs a separate case with one bit of that byte flipped.
  public CrashReport runFlips() {
    return runFlips((_, _) -> {});
  }

  /// Tests that the subject detects corruption. For every byte of the files that the workload
  /// produces, it runs a separate case with one bit of that byte flipped.
  ///
  /// @param progress a listener that receives the number of sectors tested so far
  public CrashReport runFlips(Progress progress) {
    CrashReport report = new CrashReport();
    CrashMachine finishedMachine = machine(0);
    H history = subject.begin();
    try {
      subject.work(finishedMachine, history);
      finishedMachine.kill();
      subject.beforeDamage(finishedMachine, history);
    } catch (Exception | AssertionError e) {
      report.fail("without damage", e);
      return report;
    }
    finishedMachine.kill();
    SortedMap<String, byte[]> image = finishedMachine.disk().image();
    int total = image.values().stream().mapToInt(b -> Math.ceilDiv(b.length, sectorBytes)).sum();
    AtomicInteger completed = new AtomicInteger();
    image.forEach(
        (file, bytes) -> {
          List<Long> blocks = new ArrayList<>();
          for (long block = 0; block < bytes.length; block += sectorBytes) {
            blocks.add(block);
          }
          ParallelSeeds.run(
                  blocks,
                  block -> {
                    CrashReport result = flipBlock(image, history, file, block);
                    progress.ended(completed.incrementAndGet(), total);
                    return result;
                  })
              .forEach(report::add);
        });
    return report;
  }

  private CrashReport flipBlock(Map<String, byte[]> image, H history, String file, long block) {
    CrashReport report = new CrashReport();
    int length = image.getOrDefault(file, new byte[0]).length;
    long end = Math.min(block + sectorBytes, length);
    for (long offset = block + seed % byteStride; offset < end; offset += byteStride) {
      CrashMachine machine = machine(0);
      machine.disk().load(image);
      DiskDamage.Done damage = machine.disk().damage().flip(file, offset, 1 << offset % Byte.SIZE);
      report.add("bytes flipped", 1);
      try {
        report.add("flips: " + subject.checkDamaged(machine, history, damage), 1);
      } catch (Exception | AssertionError e) {
        report.fail("a bit flipped in " + file + " at " + offset, e);
      }
      report.add(machine);
    }
    return report;
  }

  private void workUntil(CrashMachine machine, H history, long point) throws Exception {
    machine.crashAfter(point);
    try {
      subject.work(machine, history);
    } catch (Crashed crashed) {
      // This is the intended crash.
    }
  }

  private CrashMachine machine(int variant) {
    return new CrashMachine(Choices.seeded(seed, "crash").of("variant-" + variant), sectorBytes);
  }

  private static String variant(int variant) {
    return variant == 0 ? "" : " (" + variant + ")";
  }
}
