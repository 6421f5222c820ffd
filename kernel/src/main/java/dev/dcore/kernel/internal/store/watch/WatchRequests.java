package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayList;
import java.util.List;

/// Decodes and dispatches the key-value store's watch requests as the base of `KvCompanion`. A
/// watch id identifies either a single watcher (see [Watches]) or a *feed*, which multiplexes many
/// watchers (see [WatchFeeds]).
public class WatchRequests implements Companion {
  private final Watches watches;
  private final WatchFeeds feeds;

  public WatchRequests(WatchLimits limits) {
    this.watches = new Watches(limits, 0);
    this.feeds = new WatchFeeds(watches);
  }

  /// Passes the writes of a newly applied log entry to the watchers.
  public void onWritten(long position, List<Entry> written) {
    watches.applied(position, written);
    feeds.onRevisionAdvanced();
  }

  @Override
  public List<Occupancy> occupancy() {
    return watches.occupancy();
  }

  @Override
  public void restored(StateHistory state) {
    watches.restored(state);
    feeds.onRevisionAdvanced();
  }

  /// Starts a watch or a feed from an encoded request.
  @Override
  public String watch(long watch, byte[] encoded, StateHistory state) throws UnknownQuery {
    if (FeedMessages.request(encoded) instanceof FeedMessages.Open) {
      feeds.open(watch);
      return "";
    }
    KvWatch request = WatchMessages.WATCHES.decodeOrThrow(encoded, "a watch", UnknownQuery::new);
    return watches.watch(watch, request.range(), request.from(), state) ? "" : watches.refusal();
  }

  /// Applies a request that modifies an existing feed. Returns false for any other request.
  @Override
  public boolean amend(byte[] encoded, StateHistory state) throws UnknownQuery {
    FeedMessages.Request request = FeedMessages.request(encoded);
    if (request instanceof FeedMessages.Adjust adjust) {
      feeds.adjust(adjust, _ -> Watcher.Kind.NATIVE, state);
      return true;
    }
    if (request instanceof FeedMessages.AdjustEtcd etcd) {
      feeds.adjust(etcd, state);
      return true;
    }
    return false;
  }

  @Override
  public void endWatch(long watch) {
    feeds.close(watch);
    watches.cancel(watch);
  }

  @Override
  public List<Long> ready() {
    List<Long> ready = new ArrayList<>(watches.ready());
    ready.addAll(feeds.ready());
    return ready;
  }

  @Override
  public boolean isReady(long watch) {
    return watches.isReady(watch) || feeds.isReady(watch);
  }

  @Override
  public List<Long> newlyReady() {
    List<Long> candidates = watches.takeNewlyReady();
    return candidates.isEmpty() ? candidates : candidates.stream().filter(this::isReady).toList();
  }

  @Override
  public List<byte[]> take(long watch) {
    return take(watch, Long.MAX_VALUE);
  }

  @Override
  public List<byte[]> take(long watch, long bytesMax) {
    return feeds.has(watch)
        ? feeds.take(watch, bytesMax)
        : watches.takeBatch(watch, HistoryPages.CHANGES_MAX, bytesMax).encodedNotices();
  }

  @Override
  public long nextBytes(long watch) {
    return feeds.has(watch) ? feeds.nextBytes(watch) : watches.nextBytes(watch);
  }
}
