package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A list-and-watch reconciliation loop, like a Kubernetes controller. It scans a key range, then
/// watches the range, and scans again if the watch misses events.
///
/// The reconciliation logic is supplied as a [Duty]. The controller passes each change to the duty,
/// asks it to *review* the current state, and executes the writes that it requests. The duty labels
/// each write with a *subject*, which names the thing being changed.
///
/// Reviews start only after a complete scan, and each subject has at most one write in flight. The
/// duty never sees a key's revision decrease, unless the store was restored from a backup. However,
/// its view may be stale, so its writes must be conditional.
public final class Controller implements Protocol<HolderInput, HolderEffect> {
  private static final int DEFAULT_PAGE_SIZE = 1_000;

  /// The maximum number of writes in flight. It is high enough to keep a store busy, and low enough
  /// that little has to be redone after a conflict.
  private static final int WRITES_MAX = 64;

  private static final BackoffPolicy BACKOFF = new BackoffPolicy(200_000_000L, 400_000_000L);

  /// How long to pause after a write has lost a race. This gives the watch time to deliver the
  /// winning write.
  private static final long CONFLICT_PAUSE_NANOS = 20_000_000L;

  /// The request timeout. It outlasts a failover, which takes a second or two.
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  /// The range is rescanned this often, in case the watch has failed silently.
  private static final long RESCAN_NANOS = 300_000_000_000L;

  /// If a duty needs more separate ranges, one watch of all keys is cheaper.
  private static final int RANGES_MAX = 1_024;

  private static final long NEVER = Long.MAX_VALUE;

  /// A write in progress. No other write for the same subject may start until the watch has
  /// delivered this write's result, or this write has expired.
  private static final class PendingWrite {
    private final int request;

    /// The revision at which the write succeeded, or [#NEVER] if it has not succeeded yet.
    private long revision = NEVER;

    private boolean answered;
    private long expiresNanos;

    private PendingWrite(int request, long expiresNanos) {
      this.request = request;
      this.expiresNanos = expiresNanos;
    }
  }

  private final KeyRange range;
  private final Duty duty;
  private final int page;

  /// Maps each key that the duty has seen to its revision.
  private SortedMap<byte[], Long> known = new TreeMap<>(Arrays::compareUnsigned);

  /// The keys read so far by the current scan. The duty receives them only when the scan is
  /// complete, because keys that are missing from a scan count as deleted.
  private SortedMap<byte[], KvItem> scanned = new TreeMap<>(Arrays::compareUnsigned);

  /// The ranges of the last complete scan.
  private RangeSet loaded = RangeSet.EMPTY;

  /// The ranges of the latest scan, which may still be in progress.
  private RangeSet wanted = RangeSet.EMPTY;

  /// The ranges that the current scan reads, and how many of them it has finished.
  private List<FollowedRange> scanning = List.of();

  private int rangesScanned;

  private final Map<String, PendingWrite> pendingWrites = new TreeMap<>();

  /// The last request id.
  private int request;

  /// The id of the scan request in flight, or 0.
  private int scanRequest;

  /// The active watches, by request id.
  private final Map<Integer, FollowedRange> watches = new TreeMap<>();

  /// Whether one of the [#watches] has failed, so that a scan of other ranges is not enough.
  private boolean watchFailed;

  /// The highest store revision seen in a scan's first page or in the watch.
  private long seenRevision;

  /// How many requests have failed since the last one that succeeded.
  private int failures;

  /// When to start the next scan.
  private long rescanNanos;

  /// Whether a scan has ever completed.
  private boolean synced;

  private boolean ended;

  /// The session's lease, or 0 if there is no session.
  private long lease;

  private long wakeNanos = NEVER;

  public Controller(KeyRange range, Duty duty) {
    this(range, duty, DEFAULT_PAGE_SIZE);
  }

  /// @param page the number of keys to read per request
  public Controller(KeyRange range, Duty duty, int page) {
    this.range = range;
    this.duty = duty;
    this.page = page;
  }

  @Override
  public void step(long nowNanos, HolderInput input, Effects<HolderEffect> effects) {
    if (ended) {
      return;
    }
    switch (input) {
      case HolderInput.Begin _ -> startScan(nowNanos, effects);
      case HolderInput.Joined(long sessionLease) -> lease = sessionLease;
      case HolderInput.Released _ -> {}
      case HolderInput.Lost _ -> lease = 0;
      case HolderInput.Answered(int requestId, KvAnswer answer) -> {
        if (requestId == scanRequest) {
          onPage(nowNanos, answer, effects);
        } else {
          if (answer instanceof KvAnswer.Failed failed) {
            onFailure(requestId, failed.failure().code(), failed.message());
          }
          onWritten(nowNanos, requestId, answer);
        }
      }
      case HolderInput.Failed failed -> {
        int requestId = failed.request();
        effects.add(new HolderEffect.Troubled(failed.reason()));
        if (requestId == scanRequest || watches.containsKey(requestId)) {
          watchFailed |= requestId != scanRequest;
          rescanNanos = nowNanos + backoffNanos(nowNanos);
        } else {
          onFailure(requestId, failed.code(), failed.reason());
          onWritten(nowNanos, requestId, null);
        }
      }
      case HolderInput.Noticed(int requestId, List<WatchNotice> notices) -> {
        FollowedRange watched = watches.get(requestId);
        if (watched != null) {
          notices.forEach(notice -> onNotice(nowNanos, watched, notice));
        }
      }
      case HolderInput.Woken _ -> {}
      case HolderInput.End _ -> {
        ended = true;
        endWatchesOutside(RangeSet.EMPTY, effects);
        effects.add(new HolderEffect.Ended("")); // An empty reason means ended on request.
        return;
      }
    }
    proceed(nowNanos, effects);
  }

  private void proceed(long nowNanos, Effects<HolderEffect> effects) {
    if (nowNanos >= rescanNanos) {
      startScan(nowNanos, effects);
    }
    wakeNanos = rescanNanos;
    retireWrites(nowNanos);
    if (synced) {
      duty.review(nowNanos, new Review(nowNanos, effects));
    }
    if (scanRequest == 0 && !neededRanges().isSameAs(wanted)) {
      scanUnwatched(nowNanos, effects);
      wakeNanos = nowNanos; // There may be nothing to scan, and the duty must review that too.
    }
    pendingWrites
        .values()
        .forEach(pending -> wakeNanos = Math.min(wakeNanos, pending.expiresNanos));
    effects.add(new HolderEffect.WakeAt(wakeNanos));
  }

  private long backoffNanos(long nowNanos) {
    return BACKOFF.pauseNanos(failures++, nowNanos);
  }

  // --------------------------------------------------------------------------------------- reading

  private RangeSet neededRanges() {
    RangeSet needed = new RangeSet(duty.ranges());
    return needed.covers(range) || needed.ranges().size() > RANGES_MAX
        ? new RangeSet(List.of(range))
        : needed;
  }

  private void startScan(long nowNanos, Effects<HolderEffect> effects) {
    endWatchesOutside(RangeSet.EMPTY, effects);
    watchFailed = false;
    scanUnwatched(nowNanos, effects);
  }

  private void endWatchesOutside(RangeSet kept, Effects<HolderEffect> effects) {
    new TreeMap<>(watches)
        .forEach(
            (id, watched) -> {
              if (!kept.hasExactly(watched.keys)) {
                watches.remove(id);
                effects.add(new HolderEffect.EndWatch(id));
              }
            });
  }

  private RangeSet watchedRanges() {
    return new RangeSet(watches.values().stream().map(each -> each.keys).toList());
  }

  private void scanUnwatched(long nowNanos, Effects<HolderEffect> effects) {
    wanted = neededRanges();
    endWatchesOutside(wanted, effects);
    RangeSet watched = watchedRanges();
    scanning =
        wanted.ranges().stream()
            .filter(each -> !watched.hasExactly(each))
            .map(FollowedRange::new)
            .toList();
    rangesScanned = 0;
    scanned.clear();
    scanNextRange(nowNanos, effects);
  }

  private void scanNextRange(long nowNanos, Effects<HolderEffect> effects) {
    if (rangesScanned < scanning.size()) {
      requestPage(nowNanos, scanning.get(rangesScanned).keys, effects);
      return;
    }
    replaceKnown(scanning.isEmpty() ? seenRevision : scanning.getLast().lastPageRevision);
    loaded = wanted;
    synced = true;
    scanRequest = 0;
    rescanNanos = nowNanos + (watchFailed ? backoffNanos(nowNanos) : RESCAN_NANOS);
    for (FollowedRange each : scanning) {
      watches.put(++request, each);
      effects.add(new HolderEffect.Watch(request, each.watch()));
    }
  }

  private void requestPage(long nowNanos, KeyRange remainingRange, Effects<HolderEffect> effects) {
    scanRequest = ++request;
    rescanNanos = nowNanos + TIMEOUT_NANOS;
    effects.add(
        new HolderEffect.Ask(scanRequest, new KvQuery.Scan(remainingRange, page, false, 0)));
  }

  private void onPage(long nowNanos, KvAnswer answer, Effects<HolderEffect> effects) {
    if (!(answer instanceof KvAnswer.Found page)) {
      rescanNanos = nowNanos + backoffNanos(nowNanos);
      return;
    }
    failures = 0;
    FollowedRange current = scanning.get(rangesScanned);
    if (current.pages.isEmpty()) {
      seenRevision = Math.max(seenRevision, page.revision());
    }
    for (KvItem item : page.items()) {
      scanned.put(item.key(), item);
    }
    if (page.more()) {
      byte[] last = page.items().getLast().key();
      current.pages.put(last, page.revision());
      requestPage(nowNanos, current.keys.after(last), effects);
      return;
    }
    current.lastPageRevision = page.revision();
    rangesScanned++;
    scanNextRange(nowNanos, effects);
  }

  /// Replaces what is known of all keys that were not watched during the scan.
  private void replaceKnown(long scanRevision) {
    RangeSet watched = watchedRanges();
    SortedMap<byte[], Long> previouslyKnown = known;
    known = new TreeMap<>(Arrays::compareUnsigned);
    previouslyKnown.forEach(
        (key, revision) -> {
          if (watched.around(key) != null) {
            known.put(key, revision);
          } else if (!scanned.containsKey(key)) {
            // The key has disappeared since the last scan, so report it as deleted.
            duty.onKey(new KvItem(key, new byte[0], 0, scanRevision, 0, 0));
          }
        });
    scanned.values().forEach(item -> known.put(item.key(), item.revision()));
    if (!known.equals(previouslyKnown)) {
      // Deliver all keys, not only the changed ones. If the store was restored from a backup, the
      // duty may again need a key that it had discarded as outdated.
      scanned.values().forEach(duty::onKey);
    }
    scanned = new TreeMap<>(Arrays::compareUnsigned);
  }

  // -------------------------------------------------------------------------------------- watching

  private void onNotice(long nowNanos, FollowedRange watched, WatchNotice notice) {
    switch (notice) {
      case WatchNotice.Resync _ -> rescanNanos = nowNanos;
      case WatchNotice.Events(long revision, List<KvEvent> events) -> {
        events.stream()
            .filter(event -> isNewer(watched, event.item().key(), revision))
            .forEach(this::apply);
        seenRevision = Math.max(seenRevision, revision);
      }
    }
  }

  private boolean isNewer(FollowedRange watched, byte[] key, long revision) {
    return revision > Math.max(watched.revisionOf(key), known.getOrDefault(key, 0L));
  }

  private void apply(KvEvent event) {
    KvItem item = event.item();
    if (event.deleted()) {
      known.remove(item.key());
    } else {
      known.put(item.key(), item.revision());
    }
    duty.onKey(item);
  }

  // --------------------------------------------------------------------------------------- writing

  private void onWritten(long nowNanos, int requestId, @Nullable KvAnswer answer) {
    for (PendingWrite pending : pendingWrites.values()) {
      if (pending.request == requestId) {
        pending.answered = true;
        if (answer instanceof KvAnswer.Decided decided && decided.succeeded()) {
          pending.revision = decided.revision();
          failures = 0;
        } else {
          boolean conflict = answer instanceof KvAnswer.Decided;
          pending.expiresNanos =
              nowNanos + (conflict ? CONFLICT_PAUSE_NANOS : backoffNanos(nowNanos));
        }
      }
    }
  }

  private void onFailure(int requestId, ErrorCode code, String reason) {
    pendingWrites.forEach(
        (subject, pending) -> {
          if (pending.request == requestId) {
            duty.onFailure(subject, code, reason);
          }
        });
  }

  /// Unblocks the subjects whose writes have been observed or have expired.
  private void retireWrites(long nowNanos) {
    for (Iterator<Map.Entry<String, PendingWrite>> iterator = pendingWrites.entrySet().iterator();
        iterator.hasNext(); ) {
      Map.Entry<String, PendingWrite> entry = iterator.next();
      PendingWrite pending = entry.getValue();
      if (pending.revision <= seenRevision || pending.expiresNanos <= nowNanos) {
        iterator.remove();
        if (!pending.answered) {
          duty.onFailure(entry.getKey(), ErrorCode.INDETERMINATE, "it did not answer");
        }
      }
    }
  }

  private final class Review implements Duty.Writes {
    private final long nowNanos;
    private final Effects<HolderEffect> effects;

    private Review(long nowNanos, Effects<HolderEffect> effects) {
      this.nowNanos = nowNanos;
      this.effects = effects;
    }

    @Override
    public long lease() {
      return lease;
    }

    @Override
    public long revision() {
      return seenRevision;
    }

    @Override
    public boolean sees(KeyRange keys) {
      return loaded.covers(keys) && wanted.covers(keys);
    }

    // Returns whether a write for this subject can start now.
    @Override
    public boolean free(String subject) {
      return pendingWrites.size() < WRITES_MAX && isOver(subject);
    }

    // Returns whether this subject has no write in flight.
    @Override
    public boolean isOver(String subject) {
      return !pendingWrites.containsKey(subject);
    }

    @Override
    public void write(String subject, KvMutation.Txn change, Fence fence) {
      if (free(subject)) {
        pendingWrites.put(subject, new PendingWrite(++request, nowNanos + TIMEOUT_NANOS));
        effects.add(new HolderEffect.Execute(request, change, fence));
      }
    }

    @Override
    public void wakeAt(long nanos) {
      wakeNanos = Math.min(wakeNanos, nanos);
    }
  }

  /// One range, from its scan to the end of its watch.
  private static final class FollowedRange {
    final KeyRange keys;

    /// The revision at which each page of the scan was read, indexed by the page's last key. The
    /// final page is not included. The scan already reflects changes up to that revision, so their
    /// watch events are skipped.
    final TreeMap<byte[], Long> pages = new TreeMap<>(Arrays::compareUnsigned);

    /// The revision of the final page.
    long lastPageRevision;

    FollowedRange(KeyRange keys) {
      this.keys = keys;
    }

    /// Returns the revision at which the scan read a key.
    long revisionOf(byte[] key) {
      Map.Entry<byte[], Long> page = pages.ceilingEntry(key);
      return page == null ? lastPageRevision : page.getValue();
    }

    KvWatch watch() {
      return new KvWatch(keys, revisionOf(keys.from()) + 1);
    }
  }
}
