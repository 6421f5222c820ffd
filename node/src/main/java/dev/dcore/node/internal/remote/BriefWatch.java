package dev.dcore.node.internal.remote;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.AllowedKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client-side watch that is expected to end after a few updates, for example while the client
/// waits for a lock. Thread-safe.
///
/// A normal watch streams its updates over a new connection, and opening that connection takes
/// several times as long as a lock handover. This watch avoids the cost by long polling over the
/// existing [CallPipeline]. It switches to a stream when a poll returns nothing, or after
/// [#CALLS_MAX] polls.
final class BriefWatch implements KvStore.Batches<KvUpdate> {
  /// How long the agent holds a poll open. The time is short because failover and graceful shutdown
  /// wait for open polls. A longer poll would also gain little: compared with a wait of this
  /// length, the cost of opening a stream is negligible.
  static final Duration WAIT = Duration.ofMillis(250);

  /// The maximum number of polls before switching to a stream. Each poll returns only one update,
  /// so polling cannot keep up with a busy watch. For example, the first waiter for a lock gets an
  /// update for every contender that queues behind it.
  static final int CALLS_MAX = 8;

  private static final byte[] NO_UPDATE = new byte[0];

  private final long position;
  private final Function<byte[], CompletableFuture<byte[]>> call;
  private final Function<KvWatch, CompletableFuture<KvStore.Batches<KvUpdate>>> open;

  // The watch request for the next poll, which starts at the first undelivered revision. This field
  // and those below are guarded by this.
  private KvWatch nextRequest;
  private int pollsLeft = CALLS_MAX;
  private boolean ended;
  private @Nullable CompletableFuture<KvStore.Batches<KvUpdate>> stream;

  /// Creates the watch without sending anything yet.
  ///
  /// @param watch the keys to watch, with an explicit start revision
  /// @param call sends one poll to an agent, which serves it with [#answer]
  /// @param open opens the stream that takes over from polling
  BriefWatch(
      KvWatch watch,
      Function<byte[], CompletableFuture<byte[]>> call,
      Function<KvWatch, CompletableFuture<KvStore.Batches<KvUpdate>>> open) {
    this.position = watch.from() - 1;
    this.nextRequest = watch;
    this.call = call;
    this.open = open;
  }

  /// Serves a poll on the agent. Returns the first update that the caller may read, or an empty
  /// array if none arrives within [#WAIT].
  static CompletableFuture<byte[]> answer(
      KvStore store, Pass pass, KvWatch watch, Scheduler scheduler) {
    AllowedKeys keys = new AllowedKeys(store, pass.rights());
    CompletableFuture<KvStore.Batches<KvUpdate>> opened =
        store.watch(keys.narrowed(watch), WatchOptions.NONE);
    return scheduler
        .timeout(opened.thenCompose(KvStore.Batches::next), WAIT)
        .handle(
            (updates, failure) -> {
              var _ = opened.thenAccept(KvStore.Batches::end);
              // On a failure or revoked access, return no update. The client then opens a stream,
              // and gets the error from the stream if the problem persists.
              return failure != null || !pass.isValid(scheduler)
                  ? NO_UPDATE
                  : updates.stream()
                      .flatMap(update -> Stream.ofNullable(keys.allowed(update)))
                      .findFirst()
                      .map(WatchMessages.UPDATES::encode)
                      .orElse(NO_UPDATE);
            });
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public synchronized CompletableFuture<List<KvUpdate>> next() {
    if (ended) {
      return CompletableFuture.failedFuture(new IllegalStateException("the watch has ended"));
    }
    if (pollsLeft > 0) {
      pollsLeft--;
      return call.apply(WatchMessages.WATCHES.encode(nextRequest))
          .exceptionally(_ -> NO_UPDATE)
          .thenCompose(this::onReply);
    }
    if (stream == null) {
      stream = open.apply(nextRequest);
    }
    return stream.thenCompose(KvStore.Batches::next);
  }

  private synchronized CompletableFuture<List<KvUpdate>> onReply(byte[] reply) {
    if (ended || reply.length == 0) {
      return switchToStream();
    }
    try {
      KvUpdate update = WatchMessages.UPDATES.decode(reply);
      nextRequest = new KvWatch(nextRequest.range(), update.revision() + 1);
      return CompletableFuture.completedFuture(List.of(update));
    } catch (MalformedFrame _) {
      return switchToStream();
    }
  }

  private CompletableFuture<List<KvUpdate>> switchToStream() {
    pollsLeft = 0;
    return next();
  }

  @Override
  public synchronized void end() {
    ended = true;
    if (stream != null) {
      var _ = stream.thenAccept(KvStore.Batches::end);
    }
  }
}
