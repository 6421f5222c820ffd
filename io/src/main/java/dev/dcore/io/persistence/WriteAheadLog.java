package dev.dcore.io.persistence;

import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogFiles;
import dev.dcore.kernel.internal.storage.log.LogInput;
import dev.dcore.kernel.internal.storage.log.LogReader;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.Recovered;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A durable, ordered log in one directory. Thread-safe.
///
/// ```java
/// try (var log = WriteAheadLog.open(directory, LogConfig.DEFAULT)) {
///   log.append(bytes).durable().join();
/// }
/// ```
///
/// An append copies the bytes and returns. It blocks only while the disk is so far behind that the
/// log's buffers are full. Each record belongs to a numbered *stream*, which can be truncated
/// independently. A record's *sequence* is its position in the whole log, and its *index* is its
/// position in its stream.
///
/// This class wraps the state machine [Log], which processes one input per *step*. Steps run under
/// a lock, on the thread of the caller or of the disk.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class WriteAheadLog implements AutoCloseable {
  /// The number that identifies the log among the users of its disk.
  private static final int OWNER = 1;

  /// This bit is set in the id ("ticket") of each disk request from a cursor. It distinguishes
  /// these requests from the log's own.
  private static final long CURSOR_TICKETS = 1L << 62;

  /// The number of times to spin for the lock before blocking. The spins take about as long as
  /// parking and unparking a thread.
  private static final int LOCK_TRIES = 500;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final SecureRandom RANDOM = new SecureRandom();

  /// Runs the timers of all logs, such as those for periodic syncs and group commit delays.
  private static final ScheduledExecutorService TIMER =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("dcore-log-timer").factory());

  /// The futures of the records from `first` through `last`, which are written in one batch.
  private static final class Group {
    final RecordFuture.Batch durable;
    final long first;
    long last;

    Group(long first, Executor callbacks) {
      this.first = first;
      this.durable = new RecordFuture.Batch(callbacks);
    }
  }

  private final DirectoryLock directoryLock;
  private final FileDisk disk;
  private final LogFiles files;
  private final Log log;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Runs the futures' dependent actions on a virtual thread, one at a time and in log order, so
  /// that they need no lock. If an action sets the thread's interrupt flag, the flag is cleared
  /// before the next action.
  private final Executor callbacks =
      new ThreadPoolExecutor(
          0,
          1,
          0,
          TimeUnit.NANOSECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofVirtual().name("dcore-log-callback").factory());

  // The following fields are guarded by the lock.
  /// The groups that are not yet acknowledged, oldest first.
  private final ArrayDeque<Group> groups = new ArrayDeque<>();

  /// Disk completion events that could not be processed on arrival, because a step was running or
  /// the log was opening.
  private final ArrayDeque<DiskEvent> deferred = new ArrayDeque<>();

  /// Acknowledged groups whose waiters are woken once the lock is released.
  private final List<Group> acknowledged = new ArrayList<>();

  private @Nullable Recovered recovered;

  /// Why the log could not be opened.
  private @Nullable IOException failure;

  /// Why the log accepts no more appends.
  private @Nullable LogUnavailable unavailable;

  private final CursorReads reads = new CursorReads(lock, changed);
  private long cursors;
  private boolean closed;

  /// Whether a step has thrown, so that the log's state cannot be trusted.
  private boolean broken;

  private boolean closing;

  private WriteAheadLog(Path directory, LogConfig config, DirectoryLock directoryLock) {
    this.directoryLock = directoryLock;
    this.disk = new FileDisk("log", directory, this::onDisk);
    this.files = new LogFiles(disk, OWNER, config.withDirectory(""), this::onResult);
    this.log = files.log();
  }

  /// Opens the log in a directory, or creates one. Returns when all existing records are verified
  /// and durable.
  ///
  /// @param config the settings; their `directory` is ignored
  /// @throws LogDamaged if durable data is missing or corrupt
  /// @throws IOException if the directory is in use, or its files belong to another cluster or
  ///   cannot be read
  public static WriteAheadLog open(Path directory, LogConfig config) throws IOException {
    LogIdentity randomIdentity = new LogIdentity(RANDOM.nextLong(), RANDOM.nextLong(), "");
    return open(directory, config, randomIdentity, true);
  }

  /// Opens the log in a directory and checks its identity.
  ///
  /// @param identity the expected identity, which a new log is given
  /// @param adopt whether to accept a log that has another id but belongs to the same cluster
  /// @hidden
  @Internal
  public static WriteAheadLog open(
      Path directory, LogConfig config, LogIdentity identity, boolean adopt) throws IOException {
    DirectoryLock directoryLock = DirectoryLock.acquire(directory);
    WriteAheadLog opened = new WriteAheadLog(directory, config, directoryLock);
    try {
      opened.open(identity, adopt);
      return opened;
    } catch (Throwable e) {
      opened.closeDisk();
      throw e;
    }
  }

  private void open(LogIdentity identity, boolean adopt) throws IOException {
    step(new LogInput.Open(identity, adopt));
    lock.lock();
    try {
      processDeferred();
      while (opening()) {
        changed.await();
        processDeferred();
      }
      IOException cause = failure;
      if (cause != null) {
        throw cause;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while opening the log");
    } finally {
      lock.unlock();
    }
  }

  private boolean opening() {
    return recovered == null && failure == null;
  }

  /// Returns what recovery found when the log was opened.
  public Recovered recovered() {
    return Invariant.present(recovered, "the log must be open");
  }

  /// Appends a record to stream 0.
  public Appended append(byte[] bytes) {
    return append(0, bytes);
  }

  /// Appends a record to a stream.
  ///
  /// @param stream from 0 to 65,535
  /// @param bytes copied before this returns
  public Appended append(int stream, byte[] bytes) {
    lock();
    try {
      if (bytes.length > log.recordBytesMax()) {
        throw new IllegalArgumentException(
            "a record of "
                + bytes.length
                + " bytes is too large; the limit is "
                + log.recordBytesMax());
      }
      if (!log.accepts(stream, bytes.length)) {
        awaitRoom(() -> log.accepts(stream, bytes.length));
      }
      return record(new LogInput.Append(stream, 0, bytes, 0, bytes.length));
    } finally {
      unlock();
    }
  }

  /// Discards the stream's records from an index on, so that its next record gets that index.
  public Appended truncateSuffix(int stream, long from) {
    return truncation(stream, new LogInput.TruncateSuffix(stream, from));
  }

  /// Marks the stream's records up to and including index `through` as no longer needed. A segment
  /// file is reclaimed when no stream needs any of its records.
  public Appended truncatePrefix(int stream, long through) {
    return truncation(stream, new LogInput.TruncatePrefix(stream, through));
  }

  /// Returns a cursor that starts at the given sequence. Pass [Recovered#firstSequence] to read the
  /// whole log.
  public LogCursor read(long from) {
    lock.lock();
    try {
      LogReader reader = new LogReader(log, from, disk::buffer);
      return new LogCursor(reads, disk, CURSOR_TICKETS | ++cursors, reader);
    } finally {
      lock.unlock();
    }
  }

  /// Returns the sequence up to which all records are as durable as the sync policy requires.
  public long acknowledged() {
    lock.lock();
    try {
      return log.acknowledged();
    } finally {
      lock.unlock();
    }
  }

  /// Syncs all appended records and closes the log.
  ///
  /// @throws LogUnavailable if the log had already failed
  @Override
  public void close() throws IOException {
    lock.lock();
    boolean first = !closing;
    try {
      closing = true;
      if (first) {
        run(new LogInput.Close());
      }
      while (!closed) {
        changed.awaitUninterruptibly();
      }
    } finally {
      unlock();
    }
    if (!first) {
      return;
    }
    closeDisk();
    LogUnavailable cause = unavailable;
    if (cause != null && cause.fate() == LogUnavailable.Fate.UNKNOWN) {
      throw cause;
    }
  }

  private Appended truncation(int stream, LogInput input) {
    lock.lock();
    try {
      if (!log.knows(stream)) {
        throw new IllegalArgumentException("stream " + stream + " has no records");
      }
      awaitRoom(() -> log.acceptsTruncation(stream));
      return record(input);
    } finally {
      unlock();
    }
  }

  private Appended record(LogInput input) {
    if (!appendable()) {
      return refused();
    }
    long sequence = log.nextSequence();
    Group group = groups.peekLast();
    // Start a new group if the last group's batch has already been handed to the disk.
    if (group == null || group.first <= log.sealed()) {
      group = new Group(sequence, callbacks);
      groups.add(group);
    }
    group.last = sequence;
    Appended appended = new Appended(sequence, group.durable.add());
    run(input);
    return appended;
  }

  private void awaitRoom(BooleanSupplier accepted) {
    while (appendable() && !accepted.getAsBoolean()) {
      changed.awaitUninterruptibly();
    }
  }

  private boolean appendable() {
    return !broken && log.appendable();
  }

  private Appended refused() {
    RecordFuture.Batch failed = new RecordFuture.Batch(callbacks);
    Appended appended = new Appended(0, failed.add());
    LogUnavailable cause = unavailable;
    failed.fail(
        new LogUnavailable(
            LogUnavailable.Fate.NOT_WRITTEN,
            cause == null ? "the log is closed" : String.valueOf(cause.getMessage())));
    return appended;
  }

  private void step(LogInput input) {
    lock.lock();
    try {
      run(input);
    } finally {
      unlock();
    }
  }

  private void onTimer() {
    step(new LogInput.Wake());
  }

  private void onDisk(DiskEvent event) {
    lock();
    try {
      if (!files.owns(event)) {
        reads.onCompleted(event);
      } else if (lock.getHoldCount() > 1 || opening()) {
        // Defer the event in two cases. First, if the disk rejected an operation immediately, we
        // are still inside the step that submitted it, and steps must not nest. Second, while the
        // log is opening, the thread in open() handles the event and verifies the records. That
        // leaves this disk thread free to continue reading.
        deferred.add(event);
        changed.signalAll();
      } else {
        runGuarded(() -> files.onDisk(System.nanoTime(), event));
        processDeferred();
      }
      if (!opening()) {
        changed.signalAll();
      }
    } finally {
      unlock();
    }
  }

  private void run(LogInput input) {
    runGuarded(() -> files.step(System.nanoTime(), input));
    processDeferred();
  }

  /// Runs a step. If it throws, because of a bug or a lack of memory, the log stops and fails all
  /// waiters.
  private void runGuarded(Runnable step) {
    if (broken) {
      return;
    }
    try {
      step.run();
    } catch (Throwable bug) {
      broken = true;
      failure = new IOException("the log has stopped: " + bug, bug);
      fail(LogUnavailable.Fate.UNKNOWN, "the log has stopped: " + bug + "; open it again");
      onClosed();
      changed.signalAll();
    }
  }

  private void processDeferred() {
    for (DiskEvent event = deferred.poll(); event != null; event = deferred.poll()) {
      DiskEvent next = event;
      runGuarded(() -> files.onDisk(System.nanoTime(), next));
    }
  }

  /// Spins before parking. The lock is held only for microseconds, so spinning is cheaper.
  private void lock() {
    for (int tries = 0; tries < LOCK_TRIES; tries++) {
      if (lock.tryLock()) {
        return;
      }
      Thread.onSpinWait();
    }
    lock.lock();
  }

  /// Releases the lock, and then wakes the callers whose records were acknowledged.
  private void unlock() {
    if (lock.getHoldCount() > 1 || acknowledged.isEmpty()) {
      lock.unlock();
      return;
    }
    List<Group> ready = List.copyOf(acknowledged);
    acknowledged.clear();
    lock.unlock();
    ready.forEach(group -> group.durable.wake());
  }

  private void onResult(long nowNanos, LogEffect result) {
    switch (result) {
      case LogEffect.Acknowledged(long through) -> {
        for (Group group = groups.peek();
            group != null && group.last <= through;
            group = groups.peek()) {
          group.durable.succeed();
          acknowledged.add(groups.remove());
        }
      }
      case LogEffect.WakeAt(long nanos) -> {
        var _ = TIMER.schedule(this::onTimer, nanos - nowNanos, TimeUnit.NANOSECONDS);
      }
      case LogEffect.Opened(Recovered found) -> recovered = found;
      case LogEffect.Inspected _ -> Invariant.check(false, "an inspection was not requested");
      case LogEffect.Corrupt corrupt -> failure = new LogDamaged(corrupt);
      case LogEffect.Refused(String reason) -> failure = new IOException(reason);
      case LogEffect.Full(long _, String reason) ->
          fail(LogUnavailable.Fate.NOT_WRITTEN, "the disk is full: " + reason);
      case LogEffect.Poisoned(long _, String reason) ->
          fail(LogUnavailable.Fate.UNKNOWN, reason + "; open the log again");
      case LogEffect.Closed _ -> onClosed();
      case LogEffect.Operation _ -> Invariant.check(false, "LogFiles must handle disk operations");
    }
  }

  private void onClosed() {
    closed = true;
    reads.close();
  }

  private void fail(LogUnavailable.Fate fate, String reason) {
    LogUnavailable cause = new LogUnavailable(fate, reason);
    unavailable = cause;
    groups.forEach(group -> group.durable.fail(cause));
    groups.clear();
  }

  private void closeDisk() throws IOException {
    // The directory is unlocked after the disk's last operation, even if the wait below times out.
    disk.close(directoryLock::release);
    if (!Uninterruptibly.await(() -> disk.awaitClosed(CLOSE_TIMEOUT))) {
      throw new IOException(
          "the disk does not respond; the log's files stay locked until it recovers");
    }
  }
}
