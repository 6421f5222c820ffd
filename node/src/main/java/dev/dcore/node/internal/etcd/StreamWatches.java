package dev.dcore.node.internal.etcd;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import dev.dcore.kernel.internal.store.etcd.WatchRequest;
import dev.dcore.kernel.internal.store.etcd.WatchRequest.Create;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Join;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Notice;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Reached;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvWatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The state of the watches in one [EtcdWatchStream]. It has no thread and no clock.
///
/// All of the stream's watches share one subscription to the replica, called a *feed* (see
/// [FeedMessages]). Within the feed, each watch is represented by a *watcher*. This class batches
/// the client's requests into *adjustments*, which add and remove watchers. It also turns the
/// feed's messages (*notices*) into etcd responses.
///
/// One adjustment is in flight at a time. Its requests are answered together and in order, because
/// clients match `created` responses to their requests by order.
final class StreamWatches {
  /// The maximum number of watches per stream, equal to a node's default limit. Watches that ended
  /// with `compacted` count too, because they keep their IDs until the client cancels them.
  private static final int WATCHES_MAX = 100_000;

  /// The memory that a watch uses here and in the replica, excluding its keys.
  private static final int WATCH_BYTES = 900;

  /// The estimated number of copies of a watch's keys in memory. The request, the key range and the
  /// replica each hold one copy. For a watch on a single key, each also holds a range end of about
  /// the same size.
  private static final int KEY_COPIES = 6;

  private final ClientMemory.Claim memory;
  private final LongSupplier highestRevisionSent;
  private final WatchEvents.Shared events;
  private final Consumer<WatchResponse> out;

  /// All watches, by the client's watch ID.
  private final Map<Long, Watch> byId = new LinkedHashMap<>();

  /// The watches that can still receive events, by the feed's watcher ID, which is never reused.
  private final Map<Long, Watch> live = new LinkedHashMap<>();

  private final Set<Watch> progressWatches = new LinkedHashSet<>();
  private long nextId;
  private long lastWatcher;

  // The watchers that the next adjustment adds and removes.
  private final List<Join> joins = new ArrayList<>();
  private final List<Long> leaves = new ArrayList<>();
  private boolean adjustmentDue;

  /// Callbacks that respond to the adjustment's requests, given the revision for the header.
  private final List<LongConsumer> responders = new ArrayList<>();

  private long serial;
  private boolean adjusting;

  /// The number of pending progress requests, and the lowest revision that a response to them may
  /// report.
  private int progressRequests;

  private long progressFloor;

  /// The revision that pending progress requests wait for, or 0 if there are none. The feed sends a
  /// notice when it reaches this revision, even if no watched key has changed.
  private long awaited;

  /// Whether the progress interval has elapsed. If so, idle watches get a progress notification
  /// after the next adjustment.
  private boolean intervalEnded;

  /// A request to add and remove watchers of the feed; see [FeedMessages.AdjustEtcd].
  ///
  /// @param serial a sequence number, which the feed echoes once it has applied the adjustment
  /// @param joins the watchers to add
  /// @param ignoringPuts the IDs of the added watchers that want only deletions
  /// @param leaves the IDs of the watchers to remove
  /// @param awaited the revision at which the feed must send a notice, or 0 for none
  record Adjustment(
      long serial, List<Join> joins, List<Long> ignoringPuts, List<Long> leaves, long awaited) {}

  private static final class Watch {
    final long id;
    final long watcher;
    final Create request;

    /// The watch reports the changes after this revision.
    long start;

    /// Why the replica has refused the watch, or null.
    @Nullable String refusal;

    /// Whether the watch has had no events in the current progress interval.
    boolean idle = true;

    Watch(long id, long watcher, Create request) {
      this.id = id;
      this.watcher = watcher;
      this.request = request;
      this.start = Math.max(1, request.startRevision()) - 1;
    }
  }

  /// @param highestRevisionSent a supplier of the highest revision in any response so far. New
  ///   watches must not appear to start before that revision. The replica's own revision may be
  ///   lower, because a follower acknowledges a write before it applies the write
  StreamWatches(
      ClientMemory.Claim memory,
      LongSupplier highestRevisionSent,
      WatchEvents.Shared events,
      Consumer<WatchResponse> out) {
    this.events = events;
    this.memory = memory;
    this.highestRevisionSent = highestRevisionSent;
    this.out = out;
  }

  /// Returns whether an adjustment is in flight. [#onRequest] must not be called until it
  /// completes.
  boolean isAdjusting() {
    return adjusting;
  }

  /// Returns the number of watches that may get events.
  int count() {
    return live.size();
  }

  boolean wantsIntervals() {
    return !progressWatches.isEmpty();
  }

  void onRequest(WatchRequest request) {
    Invariant.check(!adjusting, "a request arrived while an adjustment was in flight");
    adjustmentDue = true;
    switch (request) {
      case Create create -> onCreate(create);
      case WatchRequest.Denied(String reason) -> refuse(reason);
      case WatchRequest.Cancel(long id) -> onCancel(id);
      case WatchRequest.Progress _ -> {
        progressRequests = Math.min(progressRequests + 1, EtcdWatchStream.REQUESTS_MAX);
        progressFloor = highestRevisionSent.getAsLong();
      }
    }
  }

  private void onCreate(Create create) {
    KeyRange range = create.keys();
    Refusal refusal = admit(create, range);
    if (!refusal.isEmpty()) {
      refuse(refusal.sentence());
      return;
    }
    Watch watch = new Watch(idFor(create), ++lastWatcher, create);
    byId.put(watch.id, watch);
    live.put(watch.watcher, watch);
    // Treat a negative start revision as the oldest possible one.
    KvWatch kvWatch = new KvWatch(range, create.startRevision() < 0 ? 1 : create.startRevision());
    joins.add(new Join(watch.watcher, kvWatch, create.prevKv(), highestRevisionSent.getAsLong()));
    responders.add(revision -> answerCreate(watch, revision));
  }

  private void refuse(String reason) {
    responders.add(revision -> out.accept(WatchResponse.refused(revision, reason)));
  }

  /// Validates a new watch and reserves its memory, or returns why it is refused.
  private Refusal admit(Create create, KeyRange range) {
    if (Arrays.equals(range.from(), range.to())) {
      return new Refusal(ErrorCode.INVALID_ARGUMENT, "mvcc: watcher range is empty");
    }
    if (create.watchId() != 0 && byId.containsKey(create.watchId())) {
      return new Refusal(
          ErrorCode.CONFLICT, "mvcc: duplicate watch ID provided on the WatchStream");
    }
    if (byId.size() >= WATCHES_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "dcore: a stream can have at most " + WATCHES_MAX + " watches; cancel one of them");
    }
    return memory.tryAdd(bytes(create))
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.OVERLOADED,
            "dcore: there is no memory for another watch: " + ClientMemory.ADVICE);
  }

  private static long bytes(Create create) {
    return WATCH_BYTES + (long) KEY_COPIES * (create.key().length + create.rangeEnd().length);
  }

  private long idFor(Create create) {
    if (create.watchId() != 0) {
      return create.watchId();
    }
    while (byId.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void answerCreate(Watch watch, long revision) {
    if (watch.refusal != null) {
      if (byId.remove(watch.id, watch)) {
        memory.add(-bytes(watch.request));
      }
      end(watch);
      out.accept(WatchResponse.refused(revision, "dcore: " + watch.refusal));
      return;
    }
    if (watch.request.progressNotify()) {
      progressWatches.add(watch);
    }
    // Start revision 0 means "from now on". After a reconnect, the client resumes such a watch
    // after the revision in this header, so the header must say where the watch really starts.
    boolean fromNow = watch.request.startRevision() == 0;
    out.accept(WatchResponse.created(fromNow ? watch.start : revision, watch.id));
  }

  private void onCancel(long id) {
    Watch watch = byId.remove(id);
    if (watch != null) {
      memory.add(-bytes(watch.request));
      leaves.add(watch.watcher);
      responders.add(revision -> answerCancel(watch, revision));
    }
  }

  private void answerCancel(Watch watch, long revision) {
    end(watch);
    if (watch.refusal == null) {
      out.accept(WatchResponse.canceled(revision, watch.id));
    }
  }

  private void end(Watch watch) {
    live.remove(watch.watcher);
    progressWatches.remove(watch);
  }

  void onInterval() {
    intervalEnded = true;
    adjustmentDue = true;
  }

  /// Starts the next adjustment and returns it, or returns null if none is needed.
  @Nullable Adjustment nextAdjustment() {
    if (!adjustmentDue) {
      return null;
    }
    adjustmentDue = false;
    adjusting = true;
    awaited = progressRequests == 0 ? 0 : progressRevisionMin();
    List<Long> ignoringPuts =
        joins.stream().map(Join::watcher).filter(each -> joining(each).request.noPut()).toList();
    Adjustment next =
        new Adjustment(++serial, List.copyOf(joins), ignoringPuts, List.copyOf(leaves), awaited);
    joins.clear();
    leaves.clear();
    return next;
  }

  /// Returns the lowest revision that a progress response may report. A client that reconnects
  /// resumes all its watches after the reported revision, so that revision must not precede the
  /// start of any watch.
  private long progressRevisionMin() {
    long minRevision = progressFloor;
    for (Watch watch : live.values()) {
      minRevision = Math.max(minRevision, watch.start);
    }
    return minRevision;
  }

  /// Turns one batch of the feed's notices into responses.
  ///
  /// @param notices the batch. It always ends with [Reached], which gives the feed's revision and
  ///   lists the watchers that are still behind it
  void onNotices(List<Notice> notices) {
    Reached reached = (Reached) notices.getLast();
    int next = 0;
    boolean adjusted = adjusting && reached.serial() == serial;
    if (adjusted) {
      next = onAdjusted(notices, reached);
    }
    for (; next < notices.size() - 1; next++) {
      // A Receivers notice lists the watchers that receive the next `count` notices.
      if (notices.get(next) instanceof FeedMessages.Receivers(List<Long> watchers, int count)) {
        onChanges(watchers, events.of(notices.subList(next + 1, next + 1 + count)));
        next += count;
      } else {
        onMissed((FeedMessages.Missed) notices.get(next));
      }
    }
    if (adjusted && intervalEnded) {
      intervalEnded = false;
      notifyIdle(reached);
    }
    if (progressRequests > 0 && !adjusting && reached.behind().isEmpty()) {
      answerProgress(reached.revision());
    }
  }

  /// Completes the adjustment in flight, and responds to its requests.
  ///
  /// @return the number of leading notices that were consumed, one for each added watcher
  private int onAdjusted(List<Notice> notices, Reached reached) {
    int count = 0;
    for (Notice notice : notices) {
      if (notice instanceof FeedMessages.Joined(long watcher, long position)) {
        Watch watch = joining(watcher);
        watch.start = watch.request.startRevision() == 0 ? position : watch.start;
      } else if (notice instanceof FeedMessages.Refused(long watcher, String reason)) {
        joining(watcher).refusal = reason;
      } else {
        break;
      }
      count++;
    }
    long revision = Math.max(reached.revision(), highestRevisionSent.getAsLong());
    responders.forEach(answer -> answer.accept(revision));
    responders.clear();
    adjusting = false;
    return count;
  }

  private Watch joining(long watcher) {
    return Invariant.present(live.get(watcher), "a watch ended before the feed had added it");
  }

  private void onChanges(List<Long> watchers, WatchEvents changes) {
    for (long watcher : watchers) {
      Watch watch = live.get(watcher);
      List<List<WatchEvent>> fragments =
          watch == null ? List.of() : changes.responsesFor(watch.request);
      if (watch == null || fragments.isEmpty()) {
        continue;
      }
      watch.idle = false;
      // Put the last event's revision into the header, because some clients resume after the
      // header's revision.
      long revision = fragments.getLast().getLast().kv().modRevision();
      for (int i = 0; i < fragments.size(); i++) {
        out.accept(
            WatchResponse.events(revision, watch.id, i < fragments.size() - 1, fragments.get(i)));
      }
    }
  }

  /// Ends a watch because its next changes have been compacted.
  private void onMissed(FeedMessages.Missed missed) {
    Watch watch = live.get(missed.watcher());
    if (watch != null) {
      end(watch);
      leaves.add(watch.watcher);
      adjustmentDue = true;
      out.accept(WatchResponse.compacted(watch.id, missed.horizon() + 1));
    }
  }

  private void notifyIdle(Reached reached) {
    Set<Long> behind = new LinkedHashSet<>(reached.behind());
    for (Watch watch : progressWatches) {
      if (watch.idle && !behind.contains(watch.watcher) && watch.start <= reached.revision()) {
        out.accept(WatchResponse.progress(reached.revision(), watch.id));
      }
      watch.idle = true;
    }
  }

  private void answerProgress(long revision) {
    long minRevision = progressRevisionMin();
    if (revision < minRevision) {
      // Too early to respond. Ask the feed for a notice at that revision, unless already asked.
      adjustmentDue |= minRevision != awaited;
      return;
    }
    for (; progressRequests > 0; progressRequests--) {
      out.accept(WatchResponse.progress(revision, WatchResponse.NO_WATCH));
    }
  }
}
