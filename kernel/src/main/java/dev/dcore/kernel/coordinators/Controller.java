package dev.dcore.kernel.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.resilience.BackoffPolicy;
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
@Internal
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

  /// The revision at which each page of the scan was read, indexed by the page's last key. The
  /// final page is not included. The scan already reflects changes up to that revision, so their
  /// watch events are skipped.
  private final TreeMap<byte[], Long> pages = new TreeMap<>(Arrays::compareUnsigned);

  /// The revision of the final page.
  private long lastPageRevision;

  private final Map<String, PendingWrite> pendingWrites = new TreeMap<>();

  /// The last request id.
  private int request;

  /// The id of the scan request in flight, or 0.
  private int scanRequest;

  /// The id of the active watch, or 0.
  private int watchRequest;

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
        if (requestId == scanRequest || requestId == watchRequest) {
          rescanNanos = nowNanos + backoffNanos(nowNanos);
        } else {
          onFailure(requestId, failed.code(), failed.reason());
          onWritten(nowNanos, requestId, null);
        }
      }
      case HolderInput.Noticed(int requestId, List<WatchNotice> notices) -> {
        if (requestId == watchRequest) {
          notices.forEach(notice -> onNotice(nowNanos, notice));
        }
      }
      case HolderInput.Woken _ -> {}
      case HolderInput.End _ -> {
        ended = true;
        effects.add(new HolderEffect.EndWatch(watchRequest));
        effects.add(new HolderEffect.Ended("")); // An empty reason means ended on request.
        return;
      }
    }
    if (nowNanos >= rescanNanos) {
      startScan(nowNanos, effects);
    }
    wakeNanos = rescanNanos;
    retireWrites(nowNanos);
    if (synced) {
      duty.review(nowNanos, new Review(nowNanos, effects));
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

  private void startScan(long nowNanos, Effects<HolderEffect> effects) {
    if (watchRequest != 0) {
      effects.add(new HolderEffect.EndWatch(watchRequest));
      watchRequest = 0;
    }
    scanned.clear();
    pages.clear();
    requestPage(nowNanos, range, effects);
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
    if (pages.isEmpty()) {
      seenRevision = Math.max(seenRevision, page.revision());
      watchRequest = 0;
    }
    for (KvItem item : page.items()) {
      scanned.put(item.key(), item);
    }
    if (page.more()) {
      byte[] last = page.items().getLast().key();
      pages.put(last, page.revision());
      requestPage(nowNanos, range.after(last), effects);
      return;
    }
    lastPageRevision = page.revision();
    long from = pages.isEmpty() ? lastPageRevision : pages.firstEntry().getValue();
    replaceKnown();
    synced = true;
    scanRequest = 0;
    watchRequest = ++request;
    rescanNanos = nowNanos + RESCAN_NANOS;
    effects.add(new HolderEffect.Watch(watchRequest, new KvWatch(range, from + 1)));
  }

  private void replaceKnown() {
    SortedMap<byte[], Long> previouslyKnown = known;
    known = new TreeMap<>(Arrays::compareUnsigned);
    for (byte[] key : previouslyKnown.keySet()) {
      if (!scanned.containsKey(key)) {
        // The key has disappeared since the last scan, so report it as deleted.
        duty.onKey(new KvItem(key, new byte[0], 0, lastPageRevision, 0, 0));
      }
    }
    scanned.values().forEach(item -> known.put(item.key(), item.revision()));
    if (!known.equals(previouslyKnown)) {
      // Deliver all keys, not only the changed ones. If the store was restored from a backup, the
      // duty may again need a key that it had discarded as outdated.
      scanned.values().forEach(duty::onKey);
    }
    scanned = new TreeMap<>(Arrays::compareUnsigned);
  }

  // -------------------------------------------------------------------------------------- watching

  private void onNotice(long nowNanos, WatchNotice notice) {
    switch (notice) {
      case WatchNotice.Resync _ -> rescanNanos = nowNanos;
      case WatchNotice.Events(long revision, List<KvEvent> events) -> {
        events.stream().filter(event -> isNewer(event.item().key(), revision)).forEach(this::apply);
        seenRevision = Math.max(seenRevision, revision);
      }
    }
  }

  private boolean isNewer(byte[] key, long revision) {
    Map.Entry<byte[], Long> page = pages.ceilingEntry(key);
    long scanRevision = page == null ? lastPageRevision : page.getValue();
    return revision > Math.max(scanRevision, known.getOrDefault(key, 0L));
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
    public void write(String subject, KvMutation.Txn change) {
      if (free(subject)) {
        pendingWrites.put(subject, new PendingWrite(++request, nowNanos + TIMEOUT_NANOS));
        effects.add(new HolderEffect.Execute(request, change));
      }
    }

    @Override
    public void wakeAt(long nanos) {
      wakeNanos = Math.min(wakeNanos, nanos);
    }
  }
}
