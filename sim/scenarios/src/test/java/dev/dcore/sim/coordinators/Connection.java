package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/// The faulty network path from one simulated program to the key-value server ([StoreServer]).
/// Replies may be delayed, duplicated, reordered or lost.
///
/// Invariants: the server executes a request at most once, though possibly after the caller has
/// timed out. A watch delivers its notices in order and without gaps, or it fails.
final class Connection {
  /// The longest injected delay of a message.
  static final long LATE_NANOS = Duration.ofSeconds(8).toNanos();

  private static final long DELAY_NANOS = Duration.ofMillis(2).toNanos();

  /// The fault settings of a connection. Probabilities are per message.
  ///
  /// @param endNanos the time at which the faults end
  /// @param timeoutNanos the time after which an unanswered request fails
  /// @param late the probability of a long delay
  /// @param lost the probability that a message is lost
  /// @param twice the probability that a reply is duplicated
  /// @param refused the probability that the server rejects a request as busy
  record Faults(
      long endNanos, long timeoutNanos, double late, double lost, double twice, double refused) {
    // Picks random fault settings for one run.
    static Faults draw(Choice draw, long endNanos) {
      return new Faults(
          endNanos,
          // The request timeout: shorter than the callers' retry intervals in some runs, and longer
          // in others.
          draw.chance(0.3) ? LATE_NANOS / 4 : LATE_NANOS,
          draw.below(4) * 0.05,
          draw.below(4) * 0.03,
          draw.below(3) * 0.1,
          draw.below(3) * 0.03);
    }
  }

  /// The notices of one watch, in order.
  final class Stream {
    private final Consumer<List<WatchNotice>> watcher;
    private final CompletableFuture<Boolean> ended = registerCall();
    private long watch;
    private long lastArrivalNanos;

    private Stream(Consumer<List<WatchNotice>> watcher) {
      this.watcher = watcher;
    }

    void end() {
      ended.complete(true);
    }

    private void send(List<WatchNotice> notices) {
      lastArrivalNanos = Math.max(lastArrivalNanos, arrivalNanos());
      boolean breaks = dropsNextMessage();
      queue.at(
          lastArrivalNanos,
          () -> {
            if (breaks) {
              fail(ended, "the watch broke");
            } else if (!ended.isDone()) {
              watcher.accept(notices);
            }
          });
    }
  }

  private final EventQueue queue;
  private final StoreServer server;
  private final Faults faults;
  private final Choice delay;
  private final Choice late;
  private final Choice lost;
  private final Choice twice;
  private final Choice refused;
  private final SortedMap<Long, CompletableFuture<?>> inFlight = new TreeMap<>();
  private long lastRequestId;

  /// When the current partition ends.
  private long partitionEndNanos;

  Connection(EventQueue queue, StoreServer server, Faults faults, Choices choices) {
    this.queue = queue;
    this.server = server;
    this.faults = faults;
    this.delay = choices.choice("delay");
    this.late = choices.choice("late");
    this.lost = choices.choice("lost");
    this.twice = choices.choice("twice");
    this.refused = choices.choice("refused");
  }

  /// Sends a request.
  ///
  /// @param work the operation that the server runs when the request arrives
  /// @return a future that completes with the reply, or fails with [KvStoreFailed]
  <T> CompletableFuture<T> call(Function<StoreServer, T> work) {
    CompletableFuture<T> call = registerCall();
    if (happens(refused, faults.refused)) {
      queue.at(
          arrivalNanos(),
          () ->
              call.completeExceptionally(
                  new KvStoreFailed(ErrorCode.UNAVAILABLE, "the server is busy")));
    } else if (!dropsNextMessage()) {
      queue.at(
          arrivalNanos(),
          () -> {
            T answer = work.apply(server);
            int copies = dropsNextMessage() ? 0 : happens(twice, faults.twice) ? 2 : 1;
            for (int i = 0; i < copies; i++) {
              queue.at(arrivalNanos(), () -> call.complete(answer));
            }
          });
    }
    queue.in(faults.timeoutNanos, () -> fail(call, "the server does not answer"));
    return call;
  }

  /// Opens a watch.
  ///
  /// @param onFailure receives the cause if the stream fails
  Stream watch(KvWatch watch, Consumer<List<WatchNotice>> watcher, Consumer<Throwable> onFailure) {
    Stream stream = new Stream(watcher);
    var _ =
        stream.ended.handle(
            (_, failure) -> {
              server.endWatch(stream.watch);
              if (failure != null) {
                queue.in(0, () -> onFailure.accept(failure));
              }
              return true;
            });
    queue.at(
        arrivalNanos(),
        () -> {
          if (!stream.ended.isDone()) {
            stream.watch = server.watch(watch, stream::send);
            if (stream.watch == 0) {
              queue.at(arrivalNanos(), () -> fail(stream.ended, "the server has too many watches"));
            }
          }
        });
    return stream;
  }

  /// Partitions the path for this long. Messages that are sent meanwhile arrive afterwards, or are
  /// lost.
  void cut(long nanos) {
    partitionEndNanos = queue.nowNanos() + nanos;
  }

  /// Fails all requests in flight. The server may still execute them.
  void disconnect() {
    List.copyOf(inFlight.values()).forEach(call -> fail(call, "the connection broke"));
  }

  private <T> CompletableFuture<T> registerCall() {
    CompletableFuture<T> call = new CompletableFuture<>();
    long number = ++lastRequestId;
    inFlight.put(number, call);
    var _ = call.handle((_, _) -> inFlight.remove(number) != null);
    return call;
  }

  private static void fail(CompletableFuture<?> call, String message) {
    if (!call.isDone()) {
      call.completeExceptionally(new KvStoreFailed(ErrorCode.INDETERMINATE, message));
    }
  }

  /// Decides at random whether the next message is lost.
  boolean dropsNextMessage() {
    return happens(lost, faults.lost);
  }

  private boolean happens(Choice choice, double probability) {
    return choice.chance(probability) && queue.nowNanos() < faults.endNanos;
  }

  private long arrivalNanos() {
    long nanos =
        happens(late, faults.late) ? delay.between(0, LATE_NANOS) : delay.exponential(DELAY_NANOS);
    return Math.max(partitionEndNanos, queue.nowNanos() + nanos);
  }
}
