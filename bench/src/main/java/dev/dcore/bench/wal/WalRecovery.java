package dev.dcore.bench.wal;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.io.persistence.Appended;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Compares recovering a 1 GiB log with merely reading and checksumming its files. Also measures
/// how much more heap a 10 GiB log needs.
final class WalRecovery {
  private static final long GIB = 1L << 30;
  private static final int LARGE_GIB = 10;
  private static final int ROUNDS = 7;
  private static final int CHUNK_BYTES = 1 << 20;
  private static final double SPEED_RATIO_TARGET = 0.8;

  /// The target for heap growth. The larger log has 144 more segments with an index of 1 KiB each,
  /// so the expected growth is 144 KiB.
  private static final double HEAP_MIB = 1;

  private static final Figure RECOVERY_SPEED =
      Figure.atLeast("recovery of 1 GiB ÷ reading with checksum", "ratio", SPEED_RATIO_TARGET);

  private static final Figure HEAP_GROWTH =
      Figure.atMost("heap of a log of 10 GiB beyond that of 1 GiB", "MiB", HEAP_MIB);

  private final Path directory;

  WalRecovery(Path directory) {
    this.directory = directory;
  }

  List<Row> recovery() {
    Path log = directory.resolve("recovered");
    try {
      Wal.progress("recovery of 1 GiB");
      fill(log, GIB);
      return List.of(recovery(log));
    } catch (IOException e) {
      return List.of(failed(RECOVERY_SPEED, e));
    }
  }

  List<Row> large() {
    Path log = directory.resolve("large");
    try {
      Wal.progress("measuring the heap usage of a log of 1 GiB");
      fill(log, GIB);
      double small = heapMibWithLogOpen(log);
      Wal.progress("measuring the heap usage of a log of " + LARGE_GIB + " GiB");
      fill(log, (LARGE_GIB - 1) * GIB);
      double large = heapMibWithLogOpen(log);
      return List.of(
          Row.of(HEAP_GROWTH, Samples.of(Math.max(0, large - small)))
              .with("1 GiB, MiB", small)
              .with("10 GiB, MiB", large));
    } catch (IOException e) {
      return List.of(failed(HEAP_GROWTH, e));
    }
  }

  private static Row failed(Figure figure, IOException e) {
    return Row.of(figure, Samples.failed(e));
  }

  private static void fill(Path log, long payload) throws IOException {
    LogConfig config = LogConfig.DEFAULT.withPolicy(SyncPolicy.OS);
    try (WriteAheadLog filled = WriteAheadLog.open(log, config)) {
      fill(filled, payload);
    }
  }

  /// Appends `payload` bytes of records. Waiting for the last record detects any failure, because a
  /// failed log rejects all later appends.
  static void fill(WriteAheadLog log, long payload) throws IOException {
    byte[] record = new byte[WalLoad.RECORD_BYTES];
    Appended last = log.append(record);
    for (long written = record.length; written < payload; written += record.length) {
      last = log.append(record);
    }
    WalLoad.await(last);
  }

  private static Row recovery(Path log) throws IOException {
    List<Double> speedRatios = new ArrayList<>();
    List<Double> readMillis = new ArrayList<>();
    List<Double> recoveryMillis = new ArrayList<>();
    for (int i = 0; i <= ROUNDS; i++) {
      long startNanos = System.nanoTime();
      read(log);
      long readEndNanos = System.nanoTime();
      try (WriteAheadLog _ = WriteAheadLog.open(log, LogConfig.DEFAULT)) {
        long recoveryEndNanos = System.nanoTime();
        // The first round is a warm-up.
        if (i > 0) {
          readMillis.add((readEndNanos - startNanos) / 1e6);
          recoveryMillis.add((recoveryEndNanos - readEndNanos) / 1e6);
          speedRatios.add((double) (readEndNanos - startNanos) / (recoveryEndNanos - readEndNanos));
        }
      }
    }
    return Row.of(RECOVERY_SPEED, new Samples(speedRatios))
        .with("recovery, ms", new Samples(recoveryMillis).median())
        .with("reading, ms", new Samples(readMillis).median());
  }

  private static void read(Path log) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
    CRC32C crc = new CRC32C();
    try (Stream<Path> files = Files.list(log)) {
      for (Path file : files.sorted().toList()) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
          while (channel.read(chunk.clear()) >= 0) {
            crc.update(chunk.flip());
          }
        }
      }
    }
  }

  private static double heapMibWithLogOpen(Path log) throws IOException {
    try (WriteAheadLog _ = WriteAheadLog.open(log, LogConfig.DEFAULT)) {
      System.gc();
      Runtime runtime = Runtime.getRuntime();
      return (runtime.totalMemory() - runtime.freeMemory()) / (double) (1 << 20);
    }
  }
}
