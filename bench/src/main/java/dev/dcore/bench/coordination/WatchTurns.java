package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Latencies;
import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Measures watch latency in timed runs ("turns"), by writing a watched key at a fixed rate. Each
/// put stores the current time as its value, so the watcher can compute how long the event took to
/// arrive.
record WatchTurns(KvStore store) implements Turn {
  private static final int INTERVAL_MILLIS = 5;

  /// The interval between writes during warm-up. It is shorter, because the JIT fully compiles a
  /// method only after 15,000 calls. At the normal rate, compilation would continue into the
  /// measurement.
  private static final int WARM_UP_INTERVAL_MILLIS = 2;

  private static final int NOTICE_SECONDS_MAX = 10;
  private static final byte[] KEY = "watched".getBytes(StandardCharsets.US_ASCII);

  @Override
  public KvMeasured run(Duration time) throws IOException, InterruptedException {
    return run(time, INTERVAL_MILLIS);
  }

  @Override
  public KvMeasured warmUp(Duration time) throws IOException, InterruptedException {
    return run(time, WARM_UP_INTERVAL_MILLIS);
  }

  private KvMeasured run(Duration time, int intervalMillis)
      throws IOException, InterruptedException {
    long puts = time.toMillis() / intervalMillis;
    Latencies latencies = new Latencies();
    long startNanos = System.nanoTime();
    try (ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor()) {
      KvStore.Notices notices = store.watch(new KvWatch(KvOp.only(KEY), 0)).get();
      for (int i = 0; i < puts; i++) {
        var _ = sender.schedule(this::put, (long) i * intervalMillis, TimeUnit.MILLISECONDS);
      }
      while (latencies.count() < puts) {
        for (WatchNotice notice : notices.next().get(NOTICE_SECONDS_MAX, TimeUnit.SECONDS)) {
          long now = System.nanoTime();
          for (KvEvent event : events(notice)) {
            latencies.add(now - ByteBuffer.wrap(event.item().value()).getLong());
          }
        }
      }
      notices.end();
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the watch failed after " + latencies.count() + " events: " + e, e);
    }
    return new KvMeasured(
        puts,
        0,
        System.nanoTime() - startNanos,
        latencies.quantile(0.5),
        latencies.quantile(0.99),
        latencies.quantile(1),
        "");
  }

  private void put() {
    byte[] now = ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array();
    // A failed put shows up as a missing event.
    var _ = store.execute(new KvOp.Put(KEY, now));
  }

  private static Iterable<KvEvent> events(WatchNotice notice) throws IOException {
    return switch (notice) {
      case WatchNotice.Events(long _, var events) -> events;
      case WatchNotice.Resync _ -> throw new IOException("the watch missed changes");
    };
  }
}
