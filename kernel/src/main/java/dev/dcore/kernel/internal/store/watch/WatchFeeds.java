package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Adjust;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Join;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Notice;
import dev.dcore.kernel.internal.store.watch.Watcher.Kind;
import dev.dcore.kernel.store.StateHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Multiplexes many watchers (see [Watches]) onto one *feed*, which resembles a watch stream in
/// etcd. The client adds and removes watchers with [Adjust] requests, and polls the feed for
/// notices with [#take].
///
/// One poll serves all watchers of a feed, and changes that several watchers receive are encoded
/// only once. The number of requests to the node's event loop therefore does not depend on the
/// number of watchers.
///
/// The last notice of each poll is [FeedMessages.Reached], which reports the revision that the feed
/// has reached. Watchers that still have undelivered changes are excluded from that report.
final class WatchFeeds {
  /// A poll stops collecting changes once it has this many bytes, so that it lasts only a few
  /// milliseconds. The next poll serves the remaining watchers.
  private static final long POLL_BYTES_MAX = 4 * HistoryPages.BYTES_MAX;

  private final Watches watches;
  private final Map<Long, Feed> feeds = new LinkedHashMap<>();

  /// The feeds whose clients have asked for a progress report at a revision that has not been
  /// reached yet.
  private final Set<Feed> awaiting = new LinkedHashSet<>();

  private static final class Feed {
    final Map<Long, Watcher> watchers = new LinkedHashMap<>();

    /// The responses to the client's requests to add watchers. The next poll delivers them first.
    final List<Notice> joinReplies = new ArrayList<>();

    final Watches.Owner owner;

    /// The serial number of the last `Adjust` request.
    long serial;

    /// The revision at which the client wants a progress report, or 0 if it wants none.
    long awaited;

    /// Whether the next poll must be answered even if there are no changes.
    boolean reportDue;

    /// Set only if the feed serves etcd's API. Such a feed reads its current revision from this
    /// state.
    @Nullable StateHistory etcdState;

    Feed(long id) {
      owner = new Watches.Owner(id, new LinkedHashSet<>());
    }
  }

  WatchFeeds(Watches watches) {
    this.watches = watches;
  }

  void open(long id) {
    feeds.put(id, new Feed(id));
  }

  private long revision(Feed feed) {
    return feed.etcdState == null ? watches.revision() : feed.etcdState.latest().lastChange();
  }

  boolean has(long id) {
    return feeds.containsKey(id);
  }

  /// Closes a feed and removes its watchers. Does nothing if there is no such feed.
  void close(long id) {
    Feed feed = feeds.remove(id);
    if (feed != null) {
      awaiting.remove(feed);
      feed.watchers.values().forEach(watches::remove);
    }
  }

  /// Adds and removes watchers on a feed that serves etcd's API. Does nothing if there is no such
  /// feed.
  void adjust(FeedMessages.AdjustEtcd etcd, StateHistory state) {
    Feed feed = feeds.get(etcd.adjust().feed());
    if (feed != null) {
      feed.etcdState = state;
      Set<Long> ignoringPuts = new LinkedHashSet<>(etcd.ignoringPuts());
      adjust(
          etcd.adjust(), id -> ignoringPuts.contains(id) ? Kind.ETCD_DELETIONS : Kind.ETCD, state);
    }
  }

  /// Adds and removes a feed's watchers. Does nothing if there is no such feed.
  ///
  /// @param kinds a function that returns the kind of a new watcher, given its id
  void adjust(Adjust adjust, LongFunction<Kind> kinds, StateHistory state) {
    Feed feed = feeds.get(adjust.feed());
    if (feed == null) {
      return;
    }
    for (Join join : adjust.joins()) {
      feed.joinReplies.add(join(feed, join, kinds.apply(join.watcher()), state));
    }
    for (long id : adjust.leaves()) {
      Watcher removed = feed.watchers.remove(id);
      if (removed != null) {
        watches.remove(removed);
      }
    }
    feed.serial = adjust.serial();
    feed.awaited = adjust.awaited();
    if (feed.awaited > revision(feed)) {
      awaiting.add(feed);
    } else {
      awaiting.remove(feed);
    }
    scheduleProgressReport(feed);
  }

  private Notice join(Feed feed, Join join, Kind kind, StateHistory state) {
    long id = join.watcher();
    if (feed.watchers.containsKey(id)) {
      return new FeedMessages.Refused(id, "the feed already has this watcher");
    }
    long position = Math.max(revision(feed), join.notBefore());
    long next = Math.max(position, watches.revision()) + 1;
    long from = join.watch().from() == 0 ? next : join.watch().from();
    Watcher watcher =
        new Watcher(id, KvLayout.data(join.watch().range()), from, join.previousValues(), kind);
    if (!watches.add(watcher, feed.owner, state)) {
      return new FeedMessages.Refused(id, watches.refusal());
    }
    feed.watchers.put(id, watcher);
    return new FeedMessages.Joined(id, position);
  }

  /// Schedules a progress report for each feed that has reached the revision it was waiting for.
  /// Call it whenever the revision of `watches` changes.
  void onRevisionAdvanced() {
    if (awaiting.isEmpty()) {
      return;
    }
    for (Feed feed : List.copyOf(awaiting)) {
      if (feed.awaited <= revision(feed)) {
        awaiting.remove(feed);
        scheduleProgressReport(feed);
      }
    }
  }

  private void scheduleProgressReport(Feed feed) {
    feed.reportDue = true;
    watches.markReady(feed.owner.watch());
  }

  List<Long> ready() {
    return feeds.keySet().stream().filter(this::isReady).toList();
  }

  boolean isReady(long id) {
    Feed feed = feeds.get(id);
    return feed != null && (feed.reportDue || !feed.owner.ready().isEmpty());
  }

  long nextBytes(long id) {
    Feed feed = feed(id);
    Set<Watcher> ready = feed.owner.ready();
    return feed.reportDue || ready.isEmpty() ? 0 : ready.iterator().next().nextBytes();
  }

  private Feed feed(long id) {
    return Invariant.present(feeds.get(id), "the feed must exist");
  }

  /// @param bytesMax limits each watcher's changes, and ends the poll once all of them exceed it
  List<byte[]> take(long id, long bytesMax) {
    Feed feed = feed(id);
    List<byte[]> notices = new ArrayList<>();
    feed.joinReplies.forEach(each -> notices.add(FeedMessages.NOTICES.encode(each)));
    feed.joinReplies.clear();
    feed.reportDue = false;
    if (!feed.owner.ready().isEmpty()) {
      takeChanges(feed, bytesMax, notices);
      watches.dropLargestBacklogs();
    }
    List<Long> behind = new ArrayList<>();
    feed.owner.ready().forEach(each -> behind.add(each.id));
    Notice reached = new FeedMessages.Reached(revision(feed), feed.serial, behind);
    notices.add(FeedMessages.NOTICES.encode(reached));
    return notices;
  }

  private void takeChanges(Feed feed, long bytesMax, List<byte[]> notices) {
    HistoryPages pages = watches.pages(bytesMax);
    // Group the watchers by the changes that they receive, so that each list is sent only once.
    Map<List<SharedChanges>, List<Long>> receivers = new LinkedHashMap<>(2);
    long bytes = 0;
    for (Watcher watcher : List.copyOf(feed.owner.ready())) {
      if (bytes > Math.min(POLL_BYTES_MAX, bytesMax)) {
        break;
      }
      long from = watcher.from();
      Watcher.Batch batch = watches.take(watcher, HistoryPages.CHANGES_MAX, bytesMax, pages);
      if (batch.resync() != 0) {
        long horizon = Math.min(pages.horizon(from), revision(feed));
        Notice missed = new FeedMessages.Missed(watcher.id, batch.resync(), horizon);
        notices.add(FeedMessages.NOTICES.encode(missed));
      }
      if (!batch.revisions().isEmpty()) {
        List<Long> watcherIds =
            receivers.computeIfAbsent(batch.revisions(), _ -> new ArrayList<>());
        if (watcherIds.isEmpty()) {
          for (SharedChanges each : batch.revisions()) {
            bytes += each.heapBytes();
          }
        }
        watcherIds.add(watcher.id);
      }
    }
    receivers.forEach(
        (revisions, ids) -> {
          Notice next = new FeedMessages.Receivers(ids, revisions.size());
          notices.add(FeedMessages.NOTICES.encode(next));
          revisions.forEach(each -> notices.add(each.encodedForFeeds()));
        });
  }
}
