package dev.dcore.bench.wal;

import dev.dcore.bench.figures.Latencies;
import dev.dcore.io.persistence.Appended;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.internal.storage.log.LogCounts;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionException;

/// Appends to a log from up to two producers, each with a fixed number of records in flight.
///
/// @param outstanding the total number in flight
record WalLoad(int outstanding) {
  static final int RECORD_BYTES = 256;
  private static final int PRODUCERS = 2;

  /// The log is truncated after this many records, so that its segment files are deleted.
  private static final long TRUNCATE_INTERVAL = 200_000;

  /// The result of one run.
  ///
  /// @param latencies how long each record took to become durable after it was appended
  record Run(Latencies latencies, LogCounts counts) {
    int bytesPerSync() {
      return (int) (counts.writtenBytes() / counts.syncs());
    }
  }

  Run run(WriteAheadLog log, long nanos) throws IOException, InterruptedException {
    int producers = Math.min(PRODUCERS, outstanding);
    LogCounts initialCounts = log.counts();
    long until = System.nanoTime() + nanos;
    Latencies latencies =
        Latencies.together(
            producers,
            threadLatencies -> produce(log, outstanding / producers, until, threadLatencies));
    return new Run(latencies, log.counts().since(initialCounts));
  }

  private static void produce(WriteAheadLog log, int window, long until, Latencies latencies)
      throws IOException {
    byte[] bytes = new byte[RECORD_BYTES];
    ArrayDeque<Appended> inFlight = new ArrayDeque<>(window + 1);
    long[] appendTimes = new long[window];
    int slot = 0;
    long now = System.nanoTime();
    // Append at least once, even if this thread starts after the deadline.
    do {
      if (inFlight.size() == window) {
        await(inFlight.remove());
        now = System.nanoTime();
        latencies.add(now - appendTimes[slot]);
      }
      appendTimes[slot] = now;
      Appended appended = log.append(bytes);
      inFlight.add(appended);
      slot = slot + 1 == window ? 0 : slot + 1;
      if (appended.sequence() % TRUNCATE_INTERVAL == 0) {
        log.truncatePrefix(0, appended.sequence() - TRUNCATE_INTERVAL / 2);
      }
    } while (now < until);
    while (!inFlight.isEmpty()) {
      await(inFlight.remove());
    }
  }

  /// Waits until the record is as durable as the log's sync policy promises.
  static void await(Appended appended) throws IOException {
    try {
      appended.durable().join();
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException("cannot write to the log: " + cause.getMessage(), e);
    }
  }
}
