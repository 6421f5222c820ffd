package dev.dcore.bench.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Wraps a client so that a write completes only when the store has acknowledged it and every
/// watcher has received the event. Only one write may be in flight at a time.
final class WatchedWrites implements KvClient {
  /// How long to wait for the store to confirm the watches.
  private static final long CONFIRM_TIMEOUT_SECONDS = 30;

  private final KvClient client;

  /// The number of events that each watcher has received.
  private final long[] received;

  private long writeCount;
  private int pendingWatchers;
  private CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);

  /// Registers the given number of watches, and blocks until the store has confirmed all of them.
  WatchedWrites(KvClient client, int watchers) {
    this.client = client;
    this.received = new long[watchers];
    List<CompletableFuture<?>> confirmed = new ArrayList<>();
    for (int i = 0; i < watchers; i++) {
      int watcher = i;
      confirmed.add(client.watch(KvRecords.PREFIX, () -> onEvent(watcher)));
    }
    CompletableFuture.allOf(confirmed.toArray(CompletableFuture<?>[]::new))
        .orTimeout(CONFIRM_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    CompletableFuture<Void> allNotified = new CompletableFuture<>();
    synchronized (this) {
      for (long events : received) {
        if (events != writeCount) {
          return CompletableFuture.failedFuture(
              new IOException(
                  "a watcher received " + events + " events for " + writeCount + " writes"));
        }
      }
      writeCount++;
      pendingWatchers = received.length;
      delivered = allNotified;
    }
    return client.put(key, value).thenCompose(_ -> allNotified);
  }

  private void onEvent(int watcher) {
    CompletableFuture<Void> allNotified;
    synchronized (this) {
      if (++received[watcher] != writeCount || --pendingWatchers > 0) {
        return;
      }
      allNotified = delivered;
    }
    allNotified.complete(null);
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return client.get(key);
  }

  @Override
  public void close() {
    client.close();
  }
}
