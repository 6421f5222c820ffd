package dev.dcore.node.internal.etcd;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import dev.dcore.kernel.internal.store.etcd.WatchRequest;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Notice;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Reached;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Mailbox;
import dev.dcore.node.internal.store.Batch;
import dev.dcore.node.internal.store.ChangeFeed;
import dev.dcore.node.internal.store.ReplicaClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One stream of etcd's Watch service, served by this node's replica. [StreamWatches] decides what
/// the responses are; this class decides when requests and changes are read.
///
/// Nothing is read from the replica while the client is not ready for more. Its watches then fall
/// behind, and later catch up from the history. Thread-safe; no call blocks.
public final class EtcdWatchStream implements AutoCloseable {
  /// The interval between progress notifications. etcd uses ten minutes, but our history is shorter
  /// than that, and an idle watch can resume only from a revision that is still in the history.
  public static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(EtcdWatchStream.class);

  /// The maximum number of queued requests, and of requests that are passed to the node's event
  /// loop at once. The loop processes a full batch in about a millisecond.
  static final int REQUESTS_MAX = 1_024;

  /// The least limit of a poll for watches that are behind: one page of the history.
  private static final long CATCH_UP_BYTES = 1 << 20;

  /// The client's end of a stream. Calls never overlap, and must not block.
  public interface Sink {
    /// Returns whether [#send] may be called. After returning false, the sink must call
    /// [EtcdWatchStream#resume] when it is ready again.
    boolean isReady();

    void send(WatchResponse response);

    /// Sets the memory that the stream holds for changes it has yet to send. The future completes
    /// once the memory is available, and never fails.
    default CompletableFuture<Void> reserve(long bytes) {
      return CompletableFuture.completedFuture(null);
    }

    /// Reports that the stream has ended with an error. The sink is not called again.
    void fail(EtcdFailed why);
  }

  private final Sink sink;

  /// The number of watches in all streams.
  private final LongAdder totalWatches;

  private final Executor afterInterval;
  private final Mailbox mailbox = new Mailbox(this::onBug);

  /// This stream's memory reservation. If memory pressure evicts the stream, it fails as if the
  /// server had stopped, so that the client resumes its watches on another member.
  private final ClientMemory.Claim memory =
      ClientMemory.current()
          .claim(
              ClientMemory.Use.WATCHES,
              () -> run(() -> onFailed(new EtcdFailed(EtcdError.STOPPED))));

  // The requests that have not been processed yet. This field and those below are accessed only by
  // tasks in `mailbox`, which run one at a time.
  private final Deque<WatchRequest> requests = new ArrayDeque<>();
  private final Deque<CompletableFuture<Void>> waitingForRoom = new ArrayDeque<>();
  private final Deque<WatchResponse> responses = new ArrayDeque<>();
  private final StreamWatches watches;
  private @Nullable ChangeFeed feed;
  private boolean pollInFlight;

  /// The memory to reserve for the next poll, or 0 if a small one will do.
  private long wantedBytes;

  private boolean holdsMemory;
  private boolean timerStarted;
  private boolean closed;

  /// The number of watches that this stream has added to `totalWatches`.
  private int counted;

  private EtcdWatchStream(
      ReplicaClient replica,
      LongSupplier highestRevisionSent,
      WatchEvents.Shared events,
      LongAdder totalWatches,
      Duration progressInterval,
      Sink sink) {
    this.totalWatches = totalWatches;
    this.sink = sink;
    this.afterInterval = replica.context().scheduler().after(progressInterval);
    this.watches = new StreamWatches(memory, highestRevisionSent, events, responses::add);
  }

  static EtcdWatchStream open(
      ReplicaClient replica,
      EtcdCalls calls,
      WatchEvents.Shared events,
      LongAdder totalWatches,
      Duration progressInterval,
      Sink sink) {
    EtcdWatchStream stream =
        new EtcdWatchStream(replica, calls::revision, events, totalWatches, progressInterval, sink);
    stream.whenDone(calls.supported().thenCompose(_ -> ChangeFeed.open(replica)), stream::onOpened);
    return stream;
  }

  /// Estimates the size of a response on the wire.
  public static long bytes(WatchResponse response) {
    long bytes = WatchEvents.OVERHEAD_BYTES;
    for (WatchEvent each : response.events()) {
      bytes += WatchEvents.bytes(each);
    }
    return bytes;
  }

  /// Accepts the client's next request.
  ///
  /// @return a future that completes when there is room for another request. It never fails.
  public CompletableFuture<Void> request(WatchRequest request) {
    CompletableFuture<Void> room = new CompletableFuture<>();
    run(
        () -> {
          requests.add(request);
          waitingForRoom.add(room);
        });
    return room;
  }

  /// Tells the stream that its sink is ready again.
  public void resume() {
    // Every task is followed by advance(), so an empty one is enough.
    run(() -> {});
  }

  /// Ends all of the stream's watches, without notifying the sink.
  @Override
  public void close() {
    run(() -> closed = true);
  }

  private void onOpened(ChangeFeed opened) {
    feed = opened;
  }

  private void onPolled(Batch<Notice> batch) {
    pollInFlight = false;
    if (batch.items().isEmpty()) {
      wantedBytes = Math.max(CATCH_UP_BYTES, batch.neededBytes());
      return;
    }
    if (holdsMemory) {
      var _ = sink.reserve(batch.bytes());
    }
    wantedBytes = ((Reached) batch.items().getLast()).behind().isEmpty() ? 0 : CATCH_UP_BYTES;
    watches.onNotices(batch.items());
  }

  private void onInterval() {
    timerStarted = false;
    watches.onInterval();
  }

  private void onFailed(Throwable failure) {
    if (!closed) {
      closed = true;
      Throwable cause = Failures.causeOf(failure);
      LOG.debug("a watch stream ended: {}", Failures.lineOf(cause));
      // Clients resume a watch after STOPPED, but give up after most other errors.
      sink.fail(cause instanceof EtcdFailed refused ? refused : new EtcdFailed(EtcdError.STOPPED));
    }
  }

  private void onBug(RuntimeException bug) {
    LOG.warn("a watch stream failed", bug);
    run(() -> onFailed(bug));
  }

  private <T> void whenDone(CompletableFuture<T> answer, Consumer<T> handler) {
    var _ =
        answer.whenComplete(
            (value, failure) ->
                run(failure == null ? () -> handler.accept(value) : () -> onFailed(failure)));
  }

  private void run(Runnable event) {
    mailbox.execute(
        () -> {
          event.run();
          updateWatchCount(); // Count a new watch before the client learns of it.
          advance();
        });
  }

  private void updateWatchCount() {
    int now = closed ? 0 : watches.count();
    totalWatches.add(now - counted);
    counted = now;
  }

  private void advance() {
    ChangeFeed openFeed = feed;
    if (closed) {
      memory.close();
      requests.clear();
      responses.clear();
      feed = null;
      if (openFeed != null) {
        openFeed.close();
      }
    } else if (openFeed != null && flush()) {
      read(openFeed);
    }
    while (!waitingForRoom.isEmpty() && requests.size() < REQUESTS_MAX) {
      waitingForRoom.remove().complete(null);
    }
  }

  /// Sends queued responses while the sink is ready. Returns true if all were sent and the sink is
  /// still ready.
  private boolean flush() {
    while (sink.isReady()) {
      if (responses.isEmpty()) {
        return true;
      }
      sink.send(responses.remove());
    }
    return false;
  }

  /// Passes added and cancelled watches (an adjustment) to the replica's change feed, polls the
  /// feed, and schedules the next progress notification.
  private void read(ChangeFeed openFeed) {
    if (!watches.isAdjusting()) {
      for (int i = 0; i < REQUESTS_MAX && !requests.isEmpty(); i++) {
        watches.onRequest(requests.remove());
      }
      StreamWatches.Adjustment next = watches.nextAdjustment();
      if (next != null) {
        whenDone(
            openFeed.adjustEtcd(
                next.serial(), next.joins(), next.ignoringPuts(), next.leaves(), next.awaited()),
            _ -> {});
      }
    }
    if (!pollInFlight) {
      pollInFlight = true;
      poll(openFeed, wantedBytes);
    }
    if (!timerStarted && watches.wantsIntervals()) {
      timerStarted = true;
      afterInterval.execute(() -> run(this::onInterval));
    }
  }

  /// A poll with a reservation does not wait for new changes, because the replica has some ready.
  private void poll(ChangeFeed openFeed, long bytes) {
    if (holdsMemory) {
      var _ = sink.reserve(0);
    }
    holdsMemory = bytes > 0;
    whenDone(
        holdsMemory
            ? sink.reserve(bytes).thenCompose(_ -> openFeed.take(bytes))
            : openFeed.take(Batch.SMALL_BYTES),
        this::onPolled);
  }
}
