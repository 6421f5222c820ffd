package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.RateLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Compares the permits that one rate limiter grants with the writes that the same store takes.
final class PermitLoad {
  static final List<KvKind> KINDS = List.of(KvKind.DCORE, KvKind.CLIENT);

  /// The rate and the burst, which are too high to refuse anything.
  static final int LIMIT = 100_000_000;

  private static final String WRITES = "writes, 256 in flight";
  private static final String PERMITS = "permits, 256 callers";
  private static final int CALLERS = 256;
  private static final int WARM_TURNS = 6;
  private static final int ROUNDS = 5;
  private static final int RATIO_TARGET = 10;
  private static final Duration TURN = Duration.ofSeconds(2);

  private PermitLoad() {}

  static List<Row> rows(List<KvContender> contenders) throws InterruptedException {
    KvContender.Turn write = loader -> loader.write(CALLERS, TURN);
    KvContender.Turn acquire = loader -> loader.permits(CALLERS, TURN);
    List<Row> rows = new ArrayList<>();
    for (KvContender each : contenders) {
      each.warmUp(write, Long.MAX_VALUE, WARM_TURNS);
      each.warmUp(acquire, Long.MAX_VALUE, 1);
      for (int round = 0; round < ROUNDS; round++) {
        each.take(WRITES, write);
        each.take(PERMITS, acquire);
      }
      String title = each.kind() == KvKind.CLIENT ? "our client" : "our member";
      KvContender.Turns writes = each.turns(WRITES);
      KvContender.Turns permits = each.turns(PERMITS);
      Samples ratios =
          Samples.ratios(
              permits.values(KvMeasured::perSecond), writes.values(KvMeasured::perSecond));
      rows.add(KvRows.contenderRow(each, title, WRITES, "writes/s"));
      Figure rate = Figure.atLeast(PERMITS + ": " + title, "permits/s", Figure.NONE);
      rows.add(Row.ofTurns(rate, new Samples(permits.values(KvMeasured::perSecond))));
      Figure ratio = Figure.atLeast("permits ÷ writes: " + title, "ratio", RATIO_TARGET);
      rows.add(Row.of(ratio, ratios.withErrors(writes.error(), permits.error())));
    }
    return rows;
  }

  /// Counts the permits that the callers get. It measures no latency, which would cost more than a
  /// permit.
  static KvMeasured run(RateLimiter limiter, int callers, long nanos) {
    long startNanos = System.nanoTime();
    List<Future<Long>> counts = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < callers; i++) {
        counts.add(threads.submit(() -> count(limiter, startNanos + nanos)));
      }
    }
    long elapsedNanos = System.nanoTime() - startNanos;
    List<Future<Long>> failed =
        counts.stream().filter(each -> each.state() == Future.State.FAILED).toList();
    long permits = failed.isEmpty() ? counts.stream().mapToLong(Future::resultNow).sum() : 0;
    String error = failed.isEmpty() ? "" : failed.getFirst().exceptionNow().toString();
    return new KvMeasured(permits, failed.size(), elapsedNanos, 0, 0, 0, error);
  }

  private static long count(RateLimiter limiter, long untilNanos)
      throws GroupFailed, InterruptedException {
    long permits = 0;
    while (System.nanoTime() - untilNanos < 0) {
      permits += limiter.tryAcquire() ? 1 : 0;
    }
    return permits;
  }
}
