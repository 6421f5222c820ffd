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
  private @Nullable String error;

  DiskMeter(Path directory) {
    this.directory = directory;
  }

  KvMeasured take(KvContender.Turn turn, KvLoader loader)
      throws TestbedFailed, InterruptedException {
    long before = read();
    KvMeasured measured = turn.take(loader);
    writtenBytes += read() - before;
    operations += measured.operations();
    return measured;
  }

  /// A disk that has no counter spoils only this figure, not the turn.
  private long read() {
    try {
      return Machine.diskWrittenBytes(directory);
    } catch (TestbedFailed e) {
      error = e.sentence();
      return 0;
    }
  }

  /// Bytes written for each byte of a value, provided that all turns so far were writes.
  Samples writtenPerPayload() {
    double payloadBytes = (double) operations * KvRecords.VALUE_BYTES;
    return Samples.of(operations == 0 ? 0 : writtenBytes / payloadBytes).withErrors(error);
  }
}
