package dev.dcore.bench.wal;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Latencies;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleFunction;

/// Measures write latency during a checkpoint of 1 GiB. The store has one node, with its state in
/// memory, and its log and checkpoints in one directory as on an agent.
///
/// Checkpoints are incremental, and skip unchanged chunks of the state. To force a full checkpoint,
/// the benchmark first modifies every chunk. Periods with and without a checkpoint alternate.
final class WalCheckpoint {
  private static final int VALUE_BYTES = 4 << 10;
  private static final int KEYS = (1 << 30) / VALUE_BYTES;

  /// One key in this many is rewritten before a checkpoint. A chunk holds 64 keys, so this modifies
  /// every chunk.
  private static final int TOUCHED_EVERY = 16;

  private static final int OUTSTANDING = 16;
  private static final int FILL_OUTSTANDING = 64;

  /// The number of keys that the timed writes cycle through.
  private static final int SMALL_KEYS = 1_000;

  private static final int ROUNDS = 7;
  private static final long BASELINE_NANOS = Duration.ofSeconds(4).toNanos();
  private static final double P99_RATIO = 2;
  private static final double BYTES_PER_MIB = 1 << 20;

  private static final Figure FIGURE =
      Figure.atMost("append, p99 during a checkpoint of 1 GiB ÷ without", "ratio", P99_RATIO);

  private static final StoreLimits LIMITS =
      new StoreLimits(1 << 10, 512 << 10, 768 << 10, 128, 2L << 30);

  /// The results of one checkpoint.
  ///
  /// @param p99 the p99 write latency during the checkpoint, in microseconds
  /// @param p99Without the p99 write latency just before the checkpoint, in microseconds
  /// @param seconds how long the checkpoint took
  /// @param bytes how many bytes the checkpoint wrote
  private record Round(double p99, double p99Without, double seconds, long bytes) {}

  private final Path directory;

  WalCheckpoint(Path directory) {
    this.directory = directory;
  }

  List<Row> measure() {
    try (Node node =
        Node.builder()
            .name("store")
            .dataDirectory(directory.resolve("store"))
            .stateMachine(new KvMachine(LIMITS))
            .start()) {
      return List.of(measure(node));
    } catch (IOException | NodeFailed e) {
      return List.of(Row.of(FIGURE, Samples.failed(e)));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return List.of(Row.of(FIGURE, Samples.failed(new IOException("interrupted"))));
    }
  }

  private Row measure(Node node) throws IOException {
    Wal.progress("writing 1 GiB of state");
    write(node.keyValues().bytes(), 1);
    List<Round> rounds = new ArrayList<>();
    // The first round is a warm-up.
    for (int i = 0; i <= ROUNDS; i++) {
      Wal.progress("checkpoint " + i + " of " + ROUNDS);
      write(node.keyValues().bytes(), TOUCHED_EVERY);
      Round round = round(node);
      if (i > 0) {
        rounds.add(round);
      }
    }
    return Row.of(FIGURE, samples(rounds, round -> round.p99 / round.p99Without))
        .with("p99 without, µs", samples(rounds, Round::p99Without).median())
        .with("p99 during, µs", samples(rounds, Round::p99).median())
        .with("MiB written", samples(rounds, round -> round.bytes / BYTES_PER_MIB).median())
        .with("seconds of a checkpoint", samples(rounds, Round::seconds).median());
  }

  private static Samples samples(List<Round> rounds, ToDoubleFunction<Round> metric) {
    return new Samples(rounds.stream().mapToDouble(metric).boxed().toList());
  }

  private static Round round(Node node) throws IOException {
    long until = System.nanoTime() + BASELINE_NANOS;
    Latencies without = measurePuts(node.keyValues().bytes(), () -> System.nanoTime() >= until);
    long startNanos = System.nanoTime();
    CompletableFuture<CheckpointEffect.Completed> checkpoint =
        node.group().orElseThrow().checkpoint();
    Latencies during = measurePuts(node.keyValues().bytes(), checkpoint::isDone);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    long bytes = await(checkpoint).bytesWritten();
    return new Round(during.quantile(0.99) / 1e3, without.quantile(0.99) / 1e3, seconds, bytes);
  }

  /// Keeps [#OUTSTANDING] small writes in flight until `done` is true.
  private static Latencies measurePuts(KeyValues store, BooleanSupplier done) throws IOException {
    Latencies latencies = new Latencies();
    ArrayDeque<CompletableFuture<KvAnswer.Stored>> inFlight = new ArrayDeque<>();
    long[] startNanos = new long[OUTSTANDING];
    int next = 0;
    while (!done.getAsBoolean()) {
      int slot = next % OUTSTANDING;
      if (inFlight.size() == OUTSTANDING) {
        await(inFlight.remove());
        latencies.add(System.nanoTime() - startNanos[slot]);
      }
      startNanos[slot] = System.nanoTime();
      inFlight.add(put(store, "small-" + next % SMALL_KEYS, new byte[WalLoad.RECORD_BYTES]));
      next++;
    }
    while (!inFlight.isEmpty()) {
      await(inFlight.remove());
    }
    return latencies;
  }

  private static void write(KeyValues store, int stride) throws IOException {
    ArrayDeque<CompletableFuture<KvAnswer.Stored>> inFlight = new ArrayDeque<>();
    for (int i = 0; i < KEYS; i += stride) {
      if (inFlight.size() == FILL_OUTSTANDING) {
        await(inFlight.remove());
      }
      byte[] value = new byte[VALUE_BYTES];
      ByteBuffer.wrap(value).putInt(i);
      inFlight.add(put(store, String.format("key-%08d", i), value));
    }
    while (!inFlight.isEmpty()) {
      await(inFlight.remove());
    }
  }

  private static CompletableFuture<KvAnswer.Stored> put(KeyValues store, String key, byte[] value) {
    return store.put(key.getBytes(StandardCharsets.US_ASCII), value);
  }

  private static <T> T await(CompletableFuture<T> answer) throws IOException {
    try {
      return answer.join();
    } catch (CompletionException e) {
      throw new IOException("cannot write to the store: " + e.getCause(), e);
    }
  }
}
