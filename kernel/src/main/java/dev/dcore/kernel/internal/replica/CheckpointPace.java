package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;

/// Decides when a checkpoint (a snapshot of the state on disk) is due, and when appends must wait
/// for one. The *interval* between checkpoints is measured in bytes of logged entries. All sizes
/// refer to memory, not to disk space.
///
/// A restart loads all log entries after the last checkpoint into memory, so their total size is
/// limited. Invariant: once the limit is reached, a checkpoint is due, and appends are blocked
/// until that checkpoint ends.
final class CheckpointPace {
  /// Appends block when the log is this many configured intervals ahead of the last checkpoint.
  private static final int LAG_FACTOR = 8;

  /// An upper bound on the limit that [#LAG_FACTOR] gives. See [#isLogFull].
  private static final long LAG_BYTES_MAX = 128L << 20;

  /// The interval is at least the state's size divided by this. Scattered writes make a checkpoint
  /// rewrite most of the state, so a large state needs less frequent checkpoints.
  private static final int STATE_DIVISOR = 8;

  /// The interval grows to the size of the *history* (the old versions of keys) times this factor.
  /// Under load, every checkpoint rewrites the whole history, so a large history makes checkpoints
  /// expensive. A higher factor would lengthen the log and slow down restarts.
  private static final int HISTORY_FACTOR = 2;

  /// The history stretches the interval to at most this many times the configured interval.
  private static final int DELAY_FACTOR_MAX = 4;

  /// A history below this size does not stretch the interval, since it takes only milliseconds to
  /// write.
  private static final long HISTORY_BYTES_MIN = 4L << 20;

  /// Number of consecutive failed checkpoints after which a replica with a full log stops.
  private static final int FAILURES_MAX = 2;

  private final long configuredIntervalBytes;

  /// Fault injection: in simulations, these two points sometimes start a checkpoint or block
  /// appends early.
  private final BuggifyPoint checkpointsEarly;

  private final BuggifyPoint blocksEarly;

  /// The size of all entries logged since the start. Never decreases.
  private long loggedBytes;

  /// The value of [#loggedBytes] when the latest checkpoint began.
  private long loggedAtBegin;

  /// The value of [#loggedBytes] when the latest successful checkpoint began.
  private long checkpointedBytes;

  private boolean inFlight;
  private int failures;
  private long stateBytes;

  /// How much the history lengthens the checkpoint interval.
  private long delayBytes;

  /// The maximum of [#delayBytes] since the last successful checkpoint. The log's limit uses this
  /// maximum, so that a shrinking history does not suddenly block appends.
  private long delayBytesMax;

  /// The lowest free capacity that the store has had since the latest checkpoint began.
  /// [#delayBytes] never exceeds it. A longer interval leaves more entries in the log, and a
  /// restart must fit those entries in memory together with the checkpoint.
  private long freeBytesMin = Long.MAX_VALUE;

  private long freeBytes = Long.MAX_VALUE;

  /// Creates the schedule for a replica that has not logged anything yet.
  ///
  /// @param configuredIntervalBytes the configured checkpoint interval, measured as the memory size
  ///   of the logged entries
  CheckpointPace(long configuredIntervalBytes, Choices choices) {
    this.configuredIntervalBytes = configuredIntervalBytes;
    this.checkpointsEarly = choices.buggify("checkpoint-soon", 0.05);
    this.blocksEarly = choices.buggify("checkpoint-awaited", 0.05);
  }

  void onLogged(long bytes) {
    loggedBytes += bytes;
  }

  void onStateSize(long bytes) {
    stateBytes = bytes;
  }

  /// Recomputes [#delayBytes] from the history's size and the store's free capacity.
  void onHistorySize(long bytes, long freeBytes) {
    this.freeBytes = freeBytes;
    freeBytesMin = Math.min(freeBytesMin, freeBytes);
    long historyIntervalBytes = bytes < HISTORY_BYTES_MIN ? 0 : HISTORY_FACTOR * bytes;
    delayBytes =
        Math.max(
            0,
            Math.min(
                Math.min(historyIntervalBytes, DELAY_FACTOR_MAX * configuredIntervalBytes)
                    - intervalBytes(),
                freeBytesMin));
    delayBytesMax = Math.max(delayBytesMax, delayBytes);
  }

  /// Returns the interval adjusted for the state's size, but not yet for the history.
  private long intervalBytes() {
    return Math.max(configuredIntervalBytes, stateBytes / STATE_DIVISOR);
  }

  /// Whether a whole interval was logged since the latest checkpoint began, or the log is full
  /// because that checkpoint failed.
  boolean isDue() {
    return loggedBytes - loggedAtBegin >= intervalBytes() + delayBytes
        || isLogFull()
        || checkpointsEarly.fires();
  }

  void onBegun() {
    loggedAtBegin = loggedBytes;
    inFlight = true;
    freeBytesMin = freeBytes;
  }

  void onEnded(boolean succeeded) {
    inFlight = false;
    failures = succeeded ? 0 : failures + 1;
    if (succeeded) {
      checkpointedBytes = loggedAtBegin;
      delayBytesMax = delayBytes;
    }
  }

  /// Returns whether the entries after the last successful checkpoint have reached their size
  /// limit. The limit normally follows from [#LAG_FACTOR] and [#LAG_BYTES_MAX], but always leaves
  /// room for at least three intervals.
  boolean isLogFull() {
    long lagMax = Math.min(LAG_FACTOR * configuredIntervalBytes, LAG_BYTES_MAX);
    return loggedBytes - checkpointedBytes >= Math.max(lagMax, 3 * intervalBytes() + delayBytesMax);
  }

  /// Whether the log is full, and no checkpoint can be expected to make room.
  boolean isStuck() {
    return isLogFull() && keepsFailing();
  }

  boolean keepsFailing() {
    return failures >= FAILURES_MAX;
  }

  /// Whether appends must wait for the checkpoint in flight.
  boolean blocksAppends() {
    return inFlight && (isLogFull() || blocksEarly.fires());
  }
}
