package dev.dcore.kernel.internal.recipes.reconciliation;

import java.util.Map;
import java.util.TreeMap;

/// Remembers the approximate wall-clock time at which each revision of a store was written, in
/// bounded memory. A revision without its own entry gets the time of the nearest earlier entry, so
/// a burst of writes needs only one entry. Confined to one thread.
public final class WriteTimes {
  /// The maximum number of entries. They take a few megabytes, and cover two hours of continuous
  /// writes.
  static final int TIMES_MAX = 1 << 16;

  private static final long RESOLUTION_MILLIS = 100;

  private static final long INITIAL_AGE_DIVISOR = 1_024;

  private final TreeMap<Long, Long> times = new TreeMap<>();
  private long newestMillis;

  /// Returns the time of the write with this revision, or 0 if it is unknown.
  public long at(long revision) {
    Map.Entry<Long, Long> entry = times.floorEntry(revision);
    return entry == null ? 0 : entry.getValue();
  }

  /// Returns whether `millis` is worth recording with [#put]. It is not if [#at] already returns
  /// nearly the same time for this revision.
  public boolean isNews(long revision, long millis) {
    return Math.abs(millis - at(revision)) >= RESOLUTION_MILLIS;
  }

  /// Records a time. If the map is full, older entries are thinned out, so that a write's time is
  /// accurate to about 1 % of its age.
  ///
  /// @return whether entries were dropped
  public boolean put(long revision, long millis) {
    times.put(revision, millis);
    newestMillis = Math.max(newestMillis, millis);
    if (times.size() <= TIMES_MAX) {
      return false;
    }
    // Drop entries at an ever coarser resolution until half of them are gone. A pass drops an entry
    // only if its time is close to its neighbour's, so one pass may not be enough. Neighbouring
    // times can be far apart, because a value that is copied from another member keeps its original
    // time.
    for (long ageDivisor = INITIAL_AGE_DIVISOR; times.size() > TIMES_MAX / 2; ageDivisor /= 2) {
      thinOut(ageDivisor);
    }
    return true;
  }

  /// Drops each entry whose time is close to that of the previous retained entry. Close means that
  /// the difference is less than the entry's age divided by `ageDivisor`. If `ageDivisor` is 0,
  /// practically all entries are dropped.
  private void thinOut(long ageDivisor) {
    long lastKeptMillis = Long.MIN_VALUE / 2;
    for (var iterator = times.values().iterator(); iterator.hasNext(); ) {
      long millis = iterator.next();
      long resolution = ageDivisor == 0 ? newestMillis : (newestMillis - millis) / ageDivisor;
      if (Math.abs(millis - lastKeptMillis) < resolution) {
        iterator.remove();
      } else {
        lastKeptMillis = millis;
      }
    }
  }

  /// Returns a copy of all entries, by revision.
  public Map<Long, Long> all() {
    return new TreeMap<>(times);
  }
}
