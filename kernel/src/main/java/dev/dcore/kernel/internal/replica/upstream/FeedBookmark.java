package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Adjust;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Join;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The bookmarks of a feed's watchers; see [FeedMessages]. At a new replica they all join again,
/// and the feed's owner is not told of that.
final class FeedBookmark implements Bookmark {
  private static final class Watcher {
    final Join join;
    final boolean ignoresPuts;
    final OfKeys keys;

    /// Whether the owner has been told that this watcher has joined.
    boolean confirmed;

    Watcher(Join join, boolean ignoresPuts) {
      this.join = join;
      this.ignoresPuts = ignoresPuts;
      this.keys = new OfKeys(join.watch());
    }
  }

  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();

  /// The watchers that left before they were confirmed. The owner still expects the confirmation.
  private final Set<Long> leaving = new TreeSet<>();

  // What the current replica has not been sent yet.
  private final List<Watcher> unsentJoins = new ArrayList<>();
  private final List<Long> unsentLeaves = new ArrayList<>();

  /// The owner's latest adjustment.
  private @Nullable Adjust latest;

  private boolean servesEtcd;

  /// Every watcher has had all changes up to here, unless it is unconfirmed or in [#behind].
  /// Updating each watcher instead would make a poll as expensive as the feed is large.
  private long reached;

  private Set<Long> behind = new TreeSet<>();

  @Override
  public byte[] question() {
    return FeedMessages.REQUESTS.encode(new FeedMessages.Open());
  }

  void adjust(Adjust adjust, boolean etcd, List<Long> ignoringPuts) {
    latest = adjust;
    servesEtcd = etcd;
    for (Join join : adjust.joins()) {
      Watcher watcher = new Watcher(join, ignoringPuts.contains(join.watcher()));
      watchers.put(join.watcher(), watcher);
      unsentJoins.add(watcher);
    }
    for (long id : adjust.leaves()) {
      Watcher watcher = watchers.get(id);
      if (watcher == null || watcher.confirmed) {
        watchers.remove(id);
      } else {
        leaving.add(id);
      }
      unsentLeaves.add(id);
    }
  }

  @Override
  public void onOpened(long position) {
    watchers.keySet().forEach(this::settle);
    unsentJoins.clear();
    unsentJoins.addAll(watchers.values());
    unsentLeaves.clear();
    unsentLeaves.addAll(leaving);
  }

  /// Returns the adjustment that brings the replica's feed up to date, or null before the first.
  byte @Nullable [] takeAdjustment(long feed) {
    if (latest == null) {
      return null;
    }
    List<Join> joins = new ArrayList<>();
    List<Long> ignoringPuts = new ArrayList<>();
    for (Watcher each : unsentJoins) {
      Join join = each.join;
      joins.add(
          new Join(join.watcher(), each.keys.rest(), join.previousValues(), join.notBefore()));
      if (each.ignoresPuts) {
        ignoringPuts.add(join.watcher());
      }
    }
    Adjust adjust =
        new Adjust(feed, latest.serial(), joins, List.copyOf(unsentLeaves), latest.awaited());
    unsentJoins.clear();
    unsentLeaves.clear();
    return FeedMessages.REQUESTS.encode(
        servesEtcd ? new FeedMessages.AdjustEtcd(adjust, ignoringPuts) : adjust);
  }

  @Override
  public List<byte[]> onNotices(List<byte[]> notices) throws MalformedFrame, DcoreException {
    List<byte[]> passed = new ArrayList<>();
    List<Long> receivers = List.of();
    for (byte[] each : notices) {
      boolean isNews = true;
      switch (FeedMessages.NOTICES.decode(each)) {
        case FeedMessages.Joined(long id, long position) -> isNews = onJoined(id, position);
        case FeedMessages.Refused(long id, String reason) -> isNews = onRefused(id, reason);
        case FeedMessages.Receivers next -> receivers = next.watchers();
        case FeedMessages.Changed(var changes) ->
            receivers.forEach(id -> advance(id, changes.revision()));
        case FeedMessages.Missed missed -> advance(missed.watcher(), missed.revision());
        case FeedMessages.Reached report -> onReached(report.revision(), report.behind());
      }
      if (isNews) {
        passed.add(each);
      }
    }
    return passed;
  }

  private boolean onJoined(long id, long position) {
    Watcher watcher = leaving.remove(id) ? watchers.remove(id) : watchers.get(id);
    if (watcher == null || watcher.confirmed) {
      return false;
    }
    watcher.confirmed = true;
    watcher.keys.onOpened(position);
    behind.add(id); // Earlier reports did not cover it.
    return true;
  }

  private boolean onRefused(long id, String reason) throws DcoreException {
    leaving.remove(id);
    Watcher watcher = watchers.remove(id);
    if (watcher != null && watcher.confirmed) {
      throw new DcoreException(ErrorCode.LIMIT_EXCEEDED, reason);
    }
    return watcher != null;
  }

  @Override
  public void onQuiet(long position) {
    onReached(position, List.of());
  }

  private void onReached(long revision, List<Long> stillBehind) {
    stillBehind.forEach(this::settle);
    behind = new TreeSet<>(stillBehind);
    reached = revision;
  }

  /// Copies [#reached] into a watcher's own bookmark, if it applies.
  private void settle(long id) {
    if (!behind.contains(id)) {
      advance(id, reached);
    }
  }

  private void advance(long id, long revision) {
    Watcher watcher = watchers.get(id);
    if (watcher != null && watcher.confirmed) {
      watcher.keys.onQuiet(revision);
    }
  }
}
