package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;

/// What a watch reports in addition to the changes.
///
/// @param previousValues whether each change includes what the key held before
/// @param progressNanos the interval between [KvUpdate.Progress] reports, or 0 for none
@Api
public record WatchOptions(boolean previousValues, long progressNanos) {
  /// Only the changes.
  public static final WatchOptions NONE = new WatchOptions(false, 0);

  /// The shortest allowed interval between progress reports. There is a minimum because each report
  /// takes time on the node's event loop, and a node may have thousands of watchers.
  public static final long PROGRESS_MILLIS_MIN = 100;

  /// The longest interval, one day. It is limited because the timer of a closed watch stays in
  /// memory until it fires.
  public static final long PROGRESS_MILLIS_MAX = 86_400_000;

  public WatchOptions {
    long millis = progressNanos / 1_000_000;
    if (progressNanos != 0 && (millis < PROGRESS_MILLIS_MIN || millis > PROGRESS_MILLIS_MAX)) {
      throw new IllegalArgumentException(
          "the interval of progress reports must be between 100 ms and one day");
    }
  }

  /// Returns a copy that also reports what each key held before a change.
  public WatchOptions withPreviousValues() {
    return new WatchOptions(true, progressNanos);
  }

  /// Returns a copy that enables progress reports. The watch then reports its current revision
  /// periodically, even if no key changes.
  ///
  /// @param interval the time between reports, from 100 ms to one day, or zero for no reports
  public WatchOptions withProgressEvery(Duration interval) {
    return new WatchOptions(previousValues, interval.toNanos());
  }
}
