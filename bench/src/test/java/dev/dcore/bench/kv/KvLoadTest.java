package dev.dcore.bench.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the workload does what it claims, and that failures are counted as errors.
@Tag("real-time")
class KvLoadTest {
  private static final long TURN = Duration.ofMillis(200).toNanos();
  private static final int OUTSTANDING = 5;

  private final Executor later = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS);
  private final KvRecords records = new KvRecords();
  private final InMemory store = new InMemory();

  /// Responds after a short delay, but only once `OUTSTANDING` writes have started.
  private final class InMemory implements KvClient {
    private final Map<String, byte[]> values = new ConcurrentHashMap<>();
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicInteger mostUnderWay = new AtomicInteger();
    private final AtomicInteger writes = new AtomicInteger();
    private final CompletableFuture<Void> allBegun = new CompletableFuture<>();

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
      mostUnderWay.accumulateAndGet(underWay.incrementAndGet(), Math::max);
      values.put(key, value);
      if (writes.incrementAndGet() == OUTSTANDING) {
        allBegun.complete(null);
      }
      return allBegun.thenRunAsync(underWay::decrementAndGet, later);
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
      return CompletableFuture.completedFuture(values.getOrDefault(key, new byte[0]));
    }

    @Override
    public void close() {}
  }

  private KvMeasured run(KvClient client, KvLoad.Kind kind) throws InterruptedException {
    return KvLoad.run(client, records, kind, OUTSTANDING, TURN);
  }

  @Test
  void theRequestedNumberOfOperationsIsInFlight() throws InterruptedException {
    KvMeasured measured = run(store, KvLoad.Kind.WRITE);

    assertEquals(OUTSTANDING, store.mostUnderWay.get());
    assertEquals(0, store.underWay.get());
    assertEquals(0, measured.errors());
    // The operations in flight at the deadline count, and so does their time.
    assertEquals(store.writes.get(), measured.operations());
    assertTrue(measured.nanos() > TURN);
    assertTrue(measured.p50Nanos() >= Duration.ofMillis(1).toNanos());
    assertTrue(measured.p99Nanos() >= measured.p50Nanos());
  }

  @Test
  void everyKeyIsWrittenOnceAndReadBack() throws InterruptedException {
    KvMeasured filled = KvLoad.fill(store, records, 100, 100 * TURN);

    assertEquals(100, filled.operations());
    assertEquals(100, store.values.size());
    assertTrue(store.values.values().stream().allMatch(value -> value.length == 256));
    store.values.forEach((key, value) -> assertTrue(KvRecords.isValueFor(key, value)));
  }

  @Test
  void immediateAnswersDoNotGrowTheStack() throws InterruptedException {
    KvClient immediate =
        new KvClient() {
          @Override
          public CompletableFuture<?> put(String key, byte[] value) {
            return CompletableFuture.completedFuture(value);
          }

          @Override
          public CompletableFuture<byte[]> get(String key) {
            return store.get(key);
          }

          @Override
          public void close() {}
        };
    // Enough to overflow the stack if each write added a frame.
    int writes = 1_000_000;

    KvMeasured measured = KvLoad.fill(immediate, records, writes, Duration.ofMinutes(2).toNanos());

    assertEquals(0, measured.errors());
    assertEquals(writes, measured.operations());
  }

  @Test
  void readingAnotherKeysValueIsAnError() throws InterruptedException {
    KvMeasured measured = run(store, KvLoad.Kind.READ);

    assertEquals(0, measured.operations());
    assertTrue(measured.errors() >= OUTSTANDING);
    assertTrue(
        measured.firstError().contains("unexpected value of 0 bytes"), measured.firstError());
  }

  @Test
  void failuresAreCountedAndReported() throws InterruptedException {
    KvClient failing =
        new KvClient() {
          @Override
          public CompletableFuture<?> put(String key, byte[] value) {
            return CompletableFuture.failedFuture(new IOException("the disk is gone"));
          }

          @Override
          public CompletableFuture<byte[]> get(String key) {
            throw new IllegalStateException("closed");
          }

          @Override
          public void close() {}
        };

    KvMeasured writes = run(failing, KvLoad.Kind.WRITE);
    assertEquals(0, writes.operations());
    assertTrue(writes.errors() >= OUTSTANDING);
    assertTrue(writes.firstError().contains("the disk is gone"));
    assertTrue(run(failing, KvLoad.Kind.READ).firstError().contains("closed"));
  }

  @Test
  void aResultRoundTripsThroughOneLine() throws IOException {
    KvMeasured measured = new KvMeasured(1_000, 3, 2_000_000_000L, 5, 7, "no leader for 2 s");

    assertEquals(measured, KvMeasured.parse(measured.line()));
    assertEquals(500, measured.perSecond());
  }
}
