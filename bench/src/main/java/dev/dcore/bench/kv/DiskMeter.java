package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Samples;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Counts all that the disk writes during the turns of one system. Used by one thread.
final class DiskMeter {
  private final Path directory;
  private long writtenBytes;
  private long operations;
  private double lastPerPayload;
  private @Nullable TestbedFailed failure;

  DiskMeter(Path directory) {
    this.directory = directory;
  }

  KvMeasured take(KvContender.Turn turn, KvLoader loader)
      throws TestbedFailed, InterruptedException {
    long before = read();
    KvMeasured measured = turn.take(loader);
    long written = read() - before;
    lastPerPayload = perPayload(written, measured.operations());
    writtenBytes += written;
    operations += measured.operations();
    return measured;
  }

  /// A disk that has no counter spoils only this figure, not the turn.
  private long read() {
    try {
      return Machine.diskWrittenBytes(directory);
    } catch (TestbedFailed e) {
      failure = e;
      return 0;
    }
  }

  /// Bytes written for each byte of a value, provided that all turns so far were writes.
  Samples writtenPerPayload() {
    return Samples.of(perPayload(writtenBytes, operations))
        .withErrors(failure == null ? null : failure.sentence());
  }

  /// The same for the last turn alone.
  ///
  /// @throws TestbedFailed if the disk has no counter
  double lastPerPayload() throws TestbedFailed {
    if (failure != null) {
      throw failure;
    }
    return lastPerPayload;
  }

  private static double perPayload(long bytes, long writes) {
    return writes == 0 ? 0 : bytes / ((double) writes * KvRecords.VALUE_BYTES);
  }
}
