package dev.dcore.node.internal.audit;

import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// A node's audit log, with one JSON object per line. Thread-safe.
///
/// [#record] only queues an entry, so an event loop may call it. A background thread formats and
/// writes the entries in batches, without syncing. If that thread falls behind, entries are dropped
/// and counted.
///
/// Refused calls are logged too, and even an unauthenticated caller can make any number of them.
/// They must not push the records of real changes out of the log. Refusals therefore have their own
/// queue limit, and a quota in `audit.log`. Refusals beyond the quota go to `audit-overflow.log`.
public final class AuditLog {
  /// Size at which a log file is rotated: about 50,000 lines.
  static final long FILE_BYTES_MAX = 10L << 20;

  private static final int FILES = 10;
  private static final int OVERFLOW_FILES = 2;

  /// How long entries are batched. A crash of the process loses the current batch.
  private static final Duration BATCH_DELAY = Duration.ofMillis(20);

  /// After [#dropClientWrites], clients' writes are only counted. The count is written to the log
  /// after this delay.
  private static final Duration COUNT_DELAY = Duration.ofSeconds(1);

  /// Maximum heap size of the queued entries for changes. This is about 25,000 entries, enough to
  /// ride out a brief disk stall at the store's full write rate.
  static final int CHANGES_BYTES_MAX = 8 << 20;

  static final int REFUSALS_BYTES_MAX = 1 << 20;

  /// Maximum number of refusals written to `audit.log` per [#QUOTA_PERIOD]. At this rate, refusals
  /// alone take two days to fill the log.
  static final int QUOTA_LINES = 60;

  private static final int QUOTA_CHARS = 32 << 10;
  private static final Duration QUOTA_PERIOD = Duration.ofMinutes(1);

  /// The entries that wait for the writer.
  private static final class Batch {
    final List<AuditEntry> entries = new ArrayList<>();
    int changesBytes;
    int refusalsBytes;
    long droppedChanges;
    long droppedRefusals;
  }

  private final Scheduler scheduler;
  private final Object queueLock = new Object();
  private final AtomicLong unloggedWrites = new AtomicLong();
  private volatile boolean droppingClientWrites;

  // Guarded by `queueLock`. That lock is never held during disk I/O.
  private Batch batch = new Batch();
  private boolean scheduled;

  // Guarded by this.
  private final LogFiles main;
  private final LogFiles overflow;
  private final LineFormat format = new LineFormat();
  private BooleanSupplier keepOpen = () -> false;
  private long periodStartNanos;
  private int quotaLines;
  private int quotaChars;

  public AuditLog(Path directory, Scheduler scheduler) {
    this(directory, scheduler, FILE_BYTES_MAX);
  }

  AuditLog(Path directory, Scheduler scheduler, long fileBytesMax) {
    this.scheduler = scheduler;
    this.main = new LogFiles(directory.resolve("audit.log"), FILES, fileBytesMax);
    this.overflow =
        new LogFiles(directory.resolve("audit-overflow.log"), OVERFLOW_FILES, fileBytesMax);
  }

  /// Adds a line for a call that has ended. Never blocks. The caller must not use the entry again.
  public void record(Actor actor, AuditEntry entry) {
    entry.actor = actor;
    entry.at = scheduler.now();
    entry.addLeaseKeysToNames();
    int bytes = entry.heapBytes();
    boolean needsTimer;
    synchronized (queueLock) {
      if (entry.mayHaveChanged()) {
        if (batch.changesBytes < CHANGES_BYTES_MAX) {
          batch.changesBytes += bytes;
          batch.entries.add(entry);
        } else {
          batch.droppedChanges++;
        }
      } else if (batch.refusalsBytes < REFUSALS_BYTES_MAX) {
        batch.refusalsBytes += bytes;
        batch.entries.add(entry);
      } else {
        batch.droppedRefusals++;
      }
      needsTimer = !scheduled;
      scheduled = true;
    }
    if (needsTimer) {
      scheduler.after(BATCH_DELAY).execute(this::onTimer);
    }
  }

  /// Stops logging the successful writes of Java clients, and only counts them as dropped. The
  /// change of mode is itself logged.
  public void dropClientWrites() {
    record(
        new Actor(Actor.OWNER, Role.ADMINISTER, null, Actor.Via.AGENT, "", ""),
        new AuditEntry("audit.drop-client-writes", true));
    droppingClientWrites = true;
  }

  /// Counts a Java client's successful write, if [#dropClientWrites] was called. Never blocks.
  ///
  /// @return false if the write was not counted, and the caller must pass it to [#record]
  public boolean countsClientWrite() {
    if (!droppingClientWrites) {
      return false;
    }
    if (unloggedWrites.getAndIncrement() == 0) {
      scheduler.after(COUNT_DELAY).execute(this::onTimer);
    }
    return true;
  }

  /// Notes that lines before now may be missing.
  synchronized void reportGap(String reason) {
    main.addNotice(LineFormat.gap(scheduler.now(), reason));
  }

  /// Declares that an earlier run created the log file. If the file is missing, a gap is reported.
  synchronized void expectFile() {
    main.expectFile();
  }

  /// Calls [#flush], and returns whether every entry was either written or reported in the files as
  /// lost.
  synchronized boolean flushCompletely() {
    flush();
    return Stream.of(main, overflow)
        .allMatch(each -> each.unreported() == 0 && each.unwrittenNotices().isEmpty());
  }

  /// Keeps the files open between batches while the condition holds. The caller must call
  /// [#closeFiles] periodically, so that a deleted file's space is freed, and once more after the
  /// condition becomes false.
  synchronized void keepOpenWhile(BooleanSupplier condition) {
    keepOpen = condition;
  }

  synchronized void closeFiles() {
    main.closeNewest();
    overflow.closeNewest();
  }

  /// Writes all recorded entries, and closes the files. Blocks on the disk.
  public synchronized void flush() {
    writeBatch();
    closeFiles();
  }

  private synchronized void onTimer() {
    writeBatch();
    if (!keepOpen.getAsBoolean()) {
      closeFiles();
    }
  }

  private void writeBatch() {
    Batch pending;
    synchronized (queueLock) {
      pending = batch;
      batch = new Batch();
      scheduled = false;
    }
    Instant now = scheduler.now();
    StringBuilder line = new StringBuilder();
    for (AuditEntry entry : pending.entries) {
      line.setLength(0);
      format.entry(line, entry);
      (entry.mayHaveChanged() || tryUseQuota(line.length()) ? main : overflow).add(line, now);
    }
    main.onDropped(pending.droppedChanges + unloggedWrites.getAndSet(0));
    overflow.onDropped(pending.droppedRefusals);
    main.flush(now);
    overflow.flush(now);
  }

  private boolean tryUseQuota(int chars) {
    long now = scheduler.nanoTime();
    if (quotaLines == 0 || now - periodStartNanos > QUOTA_PERIOD.toNanos()) {
      periodStartNanos = now;
      quotaLines = 0;
      quotaChars = 0;
    }
    if (quotaLines == QUOTA_LINES || quotaChars + chars > QUOTA_CHARS) {
      return false;
    }
    quotaLines++;
    quotaChars += chars;
    return true;
  }

  /// Searches all entries recorded so far, without blocking the writer.
  Search search(AuditApi.Filter filter) throws IOException {
    flush();
    Search search = new Search(filter, scheduler.now());
    for (LogFiles series : List.of(main, overflow)) {
      List<FileChannel> files;
      synchronized (this) {
        series.noteIfMissing(scheduler.now());
        series.unwrittenNotices().forEach(search::onLine);
        search.onDropped(series.unreported());
        files = series.open();
      }
      search.read(files);
    }
    return search;
  }
}
