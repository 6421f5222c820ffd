package dev.dcore.node.internal.coordination.schedules;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import dev.dcore.node.TextTransaction;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the run history of one schedule in the key-value store, so that a new leader can resume
/// it. A *tick* is a time that a cron expression matches.
///
/// Each schedule has two keys:
///
/// ```text
/// dcore/scheduled/NAME        the latest tick whose run has started, such as 2026-01-01T03:00:00Z
/// dcore/scheduled-run/NAME    the last run, as STATE BEGAN ENDED TOKEN INSTANCE
/// ```
///
/// STATE is `running`, `succeeded` or `failed`. While a run is in progress, ENDED equals BEGAN.
/// Before the first run, STATE is `none` and BEGAN is the time at which the first leader was
/// elected. [SchedulesFeature] reports this record. A value that cannot be parsed is treated as
/// absent.
///
/// ## Instances without an application name
///
/// The NAME of a Spring method normally starts with the application's name. An instance without one
/// stores its tick under an [unqualified name][ScheduledName]. This class copies each tick to that
/// key, so that such an instance does not run the tick again. It also skips any tick that such an
/// instance has run.
///
/// Several applications can have the same unqualified name, and must not mistake each other's
/// copies for runs of such an instance. A third key tells the two apart:
///
/// ```text
/// dcore/scheduled-copy/UNQUALIFIED    COPY ORIGINAL
/// ```
///
/// COPY is the latest tick that was copied to the unqualified key. ORIGINAL is the latest tick that
/// actually ran under the unqualified name.
///
/// Nothing is copied if the access token has no permission for the unqualified name.
public final class RunHistory {
  private static final Logger LOG = LoggerFactory.getLogger(RunHistory.class);

  /// How far the stored tick may be ahead of the tick being claimed. A larger gap means that a
  /// clock was wrong, and causes a warning.
  static final Duration SKEW_MAX = Duration.ofMinutes(1);

  static final String RUN = "dcore/scheduled-run/";
  static final String TICK = "dcore/scheduled/";
  private static final String NONE = "none";

  /// The time that means "no tick" or "no run".
  static final Instant NEVER = Instant.EPOCH;

  /// The history from which a new leader resumes. Each time may be [#NEVER].
  ///
  /// @param tick the latest tick whose run has begun
  /// @param began the start of the last run
  /// @param ended the end of the last run
  /// @param since the time from which missed ticks are caught up. Earlier ones are skipped.
  record Snapshot(Instant tick, Instant began, Instant ended, Instant since) {}

  private final String runKey;
  private final String tickKey;
  private final String unqualifiedKey;
  private final String copyKey;
  private final Supplier<Dcore> dcore;

  /// Whether ticks are also read and copied under the unqualified name.
  private volatile boolean copyingEnabled;

  private interface TransactionBody<T> {
    T apply(TextTransaction keys, boolean copying) throws DcoreException, InterruptedException;
  }

  public RunHistory(ScheduledName name, Supplier<Dcore> dcore) {
    this.runKey = RUN + name.text();
    this.tickKey = TICK + name.text();
    this.unqualifiedKey = TICK + name.unqualified();
    this.copyKey = "dcore/scheduled-copy/" + name.unqualified();
    this.dcore = dcore;
    this.copyingEnabled = name.isQualified();
  }

  /// Reads the history, and writes an initial record if the schedule has none.
  Snapshot open(Instant now, long fencingToken) throws DcoreException, InterruptedException {
    String initialRecord = line(NONE, now, now, fencingToken);
    return transact(
        (keys, copying) -> {
          Optional<String> stored = keys.get(runKey);
          if (stored.isEmpty()) {
            keys.put(runKey, initialRecord);
          }
          String run = stored.orElse(initialRecord);
          Instant tick = latestTick(keys, copying);
          return run.startsWith(NONE)
              ? new Snapshot(tick, NEVER, NEVER, parseTime(run, 1))
              : new Snapshot(tick, parseTime(run, 1), parseTime(run, 2), parseTime(run, 1));
        });
  }

  /// Records the start of a run that was not triggered by a cron tick.
  void begin(Instant began, long fencingToken) throws DcoreException, InterruptedException {
    dcore.get().keyValues().put(runKey, running(began, fencingToken));
  }

  /// Records the start of the run for `tick`, and returns true. Returns false if a run for that
  /// tick or a later one has already begun.
  ///
  /// It is safe to retry with the same arguments if the outcome is unknown, because the retry
  /// recognizes the record of the first attempt.
  public boolean claim(Instant tick, Instant began, long fencingToken)
      throws DcoreException, InterruptedException {
    String run = running(began, fencingToken);
    Optional<Instant> conflictingTick =
        transact(
            (keys, copying) -> {
              Instant latest = latestTick(keys, copying);
              if (latest.isBefore(tick)) {
                keys.put(tickKey, tick.toString());
                keys.put(runKey, run);
                if (copying) {
                  copy(tick, keys);
                }
                return Optional.empty();
              }
              // Check whether an earlier attempt of this same claim wrote the record.
              boolean isRetry = latest.equals(tick) && keys.get(runKey).equals(Optional.of(run));
              return isRetry ? Optional.empty() : Optional.of(latest);
            });
    if (conflictingTick.isPresent() && conflictingTick.get().isAfter(tick.plus(SKEW_MAX))) {
      LOG.warn(
          "The tick {} is skipped, because {} has already run: if a clock was wrong, delete {}",
          tick,
          conflictingTick.get(),
          copyingEnabled ? String.join(", ", tickKey, unqualifiedKey, copyKey) : tickKey);
    }
    return conflictingTick.isEmpty();
  }

  /// Records the end of a run, unless a later leader has already begun another run.
  void end(Instant began, Instant ended, long fencingToken, boolean succeeded)
      throws DcoreException, InterruptedException {
    String run = line(succeeded ? "succeeded" : "failed", began, ended, fencingToken);
    var _ = dcore.get().keyValues().compareAndSet(runKey, running(began, fencingToken), run);
  }

  /// Runs `change` in a transaction. If permission is denied, retries without the keys of the
  /// unqualified name.
  private <T> T transact(TransactionBody<T> change) throws DcoreException, InterruptedException {
    if (copyingEnabled) {
      try {
        return dcore.get().keyValues().transact(keys -> change.apply(keys, true));
      } catch (DcoreException e) {
        if (e.code() != ErrorCode.PERMISSION_DENIED) {
          throw e;
        }
      }
    }
    T result = dcore.get().keyValues().transact(keys -> change.apply(keys, false));
    // The transaction succeeded without the unqualified keys, so any denial above was caused by
    // them.
    copyingEnabled = false;
    return result;
  }

  private Instant latestTick(TextTransaction keys, boolean copying)
      throws DcoreException, InterruptedException {
    Instant tick = parseTime(keys.get(tickKey).orElse(""), 0);
    return copying ? later(tick, latestUnqualifiedRun(keys)) : tick;
  }

  /// Returns the latest tick that really ran under the unqualified name, ignoring ticks that were
  /// only copied there.
  private Instant latestUnqualifiedRun(TextTransaction keys)
      throws DcoreException, InterruptedException {
    Instant tick = parseTime(keys.get(unqualifiedKey).orElse(""), 0);
    String copied = keys.get(copyKey).orElse("");
    return tick.equals(parseTime(copied, 0)) ? parseTime(copied, 1) : tick;
  }

  private void copy(Instant tick, TextTransaction keys)
      throws DcoreException, InterruptedException {
    if (tick.isAfter(parseTime(keys.get(unqualifiedKey).orElse(""), 0))) {
      keys.put(copyKey, tick + " " + latestUnqualifiedRun(keys));
      keys.put(unqualifiedKey, tick.toString());
    }
  }

  private String running(Instant began, long fencingToken) {
    return line("running", began, began, fencingToken);
  }

  private String line(String state, Instant began, Instant ended, long fencingToken) {
    return state + " " + began + " " + ended + " " + fencingToken + " " + dcore.get().name();
  }

  /// Parses the word at the given index as a time. Returns `NEVER` if it is missing or malformed.
  static Instant parseTime(String line, int index) {
    String[] words = line.strip().split(" ", -1);
    try {
      return index < words.length ? Instant.parse(words[index]) : NEVER;
    } catch (DateTimeParseException _) {
      return NEVER;
    }
  }

  public static Instant later(Instant first, Instant second) {
    return first.isAfter(second) ? first : second;
  }
}
