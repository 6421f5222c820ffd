package dev.dcore.sim.persistence.log;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogFiles;
import dev.dcore.kernel.internal.storage.log.LogInput;
import dev.dcore.kernel.internal.storage.log.LogReader;
import dev.dcore.kernel.internal.storage.log.ReaderEffect;
import dev.dcore.kernel.internal.storage.log.ReaderInput;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.persistence.log.LogHistory.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One simulated process that uses a write-ahead log. It offers blocking operations, records each
/// request and acknowledgement in the [LogHistory], and checks each recovery against it.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class LogProcess {
  /// The log's identity in all runs.
  public static final LogIdentity IDENTITY = new LogIdentity(0x1234, 0x5678, "crash");

  private static final int LOG_OWNER_ID = 1;

  /// The top byte of a disk operation's id identifies its owner: 1 is the log, and 2 the reader.
  private static final long READER_OPERATION_ID = 2L << 56;

  private final CrashMachine machine;
  private final LogHistory history;
  private final LogFiles files;
  private final Disk disk;
  private @Nullable LogEffect openResult;
  private @Nullable Inspection inspected;
  private @Nullable LogEffect ended;
  private @Nullable Reading reading;
  private long wakeAtNanos = Long.MAX_VALUE;

  /// Starts a process on the machine's disk.
  public LogProcess(CrashMachine machine, LogConfig config, LogHistory history) {
    this(machine, config, history, _ -> {});
  }

  /// Starts a process whose disk operations are observed.
  ///
  /// @param observer a callback for each disk operation that the log requests
  LogProcess(
      CrashMachine machine,
      LogConfig config,
      LogHistory history,
      Consumer<DiskOperation> observer) {
    this.machine = machine;
    this.history = history;
    this.disk = machine.open(this::onDisk);
    LogFiles.Results results =
        new LogFiles.Results() {
          @Override
          public void accept(long nowNanos, LogEffect effect) {
            onEffect(effect);
          }

          @Override
          public void asked(DiskOperation operation) {
            observer.accept(operation);
          }
        };
    this.files = new LogFiles(disk, LOG_OWNER_ID, config, results);
  }

  /// Opens the log.
  ///
  /// @return [LogEffect.Opened], [LogEffect.Corrupt] or [LogEffect.Refused]
  public LogEffect open() {
    step(new LogInput.Open(IDENTITY, false));
    machine.await(() -> openResult != null);
    return Invariant.present(openResult, "opening the log gave no result");
  }

  /// Inspects the log's files without changing them.
  Inspection inspect() {
    step(new LogInput.Inspect());
    machine.await(() -> inspected != null);
    return Invariant.present(inspected, "inspecting the log gave no result");
  }

  /// Opens the log, and checks the recovery and all records against the history.
  public LogEffect.Opened openAndCheck() {
    if (!(open() instanceof LogEffect.Opened opened)) {
      throw new AssertionError("the log does not open: " + openResult);
    }
    check(opened);
    return opened;
  }

  /// Checks a recovery and all records against the history.
  void check(LogEffect.Opened opened) {
    long first = opened.found().firstSequence();
    long last = opened.found().lastSequence();
    boolean writable = opened.found().readOnly().isEmpty();
    if (writable) {
      history.onOpened(opened.found());
      requireStreams(last);
    } else {
      history.onOpenedReadOnly(opened.found());
    }
    List<LogRecord> read = read(first);
    if (read != null && writable) {
      history.onRead(first, last, read);
    }
  }

  private void requireStreams(long last) {
    history
        .streams(last)
        .forEach(
            (stream, expectedRange) -> {
              LogHistory.require(
                  log().firstIndex(stream) == expectedRange.first()
                      && log().lastIndex(stream) == expectedRange.last(),
                  "stream "
                      + stream
                      + " has "
                      + log().firstIndex(stream)
                      + " to "
                      + log().lastIndex(stream)
                      + ", not "
                      + expectedRange);
            });
  }

  Log log() {
    return files.log();
  }

  /// Returns whether the log can accept appends, now or later.
  boolean appendable() {
    return ended == null && log().appendable();
  }

  /// Returns the effect that stopped or closed the log, or null if it is still running.
  @Nullable LogEffect ended() {
    return ended;
  }

  /// Appends a record, waiting until the log has room.
  ///
  /// @return false if the log has stopped accepting appends
  public boolean append(int stream, byte[] bytes) {
    if (!awaitRoom(stream, bytes.length)) {
      return false;
    }
    long index = log().lastIndex(stream) + 1;
    history.onRequested(log().nextSequence(), Kind.DATA, stream, index, bytes);
    step(new LogInput.Append(stream, bytes));
    return true;
  }

  /// Removes the end of a stream. Returns false if the log has stopped accepting appends.
  ///
  /// @param from the first index to remove
  public boolean truncateSuffix(int stream, long from) {
    if (!awaitTruncationRoom(stream)) {
      return false;
    }
    history.onRequested(log().nextSequence(), Kind.SUFFIX_TRUNCATED, stream, from, new byte[0]);
    step(new LogInput.TruncateSuffix(stream, from));
    return true;
  }

  /// Removes the beginning of a stream. Returns false if the log has stopped accepting appends.
  ///
  /// @param through the last index to remove
  public boolean truncatePrefix(int stream, long through) {
    if (!awaitTruncationRoom(stream)) {
      return false;
    }
    history.onRequested(log().nextSequence(), Kind.PREFIX_TRUNCATED, stream, through, new byte[0]);
    step(new LogInput.TruncatePrefix(stream, through));
    return true;
  }

  private boolean awaitRoom(int stream, int bytes) {
    machine.await(() -> !appendable() || log().accepts(stream, bytes));
    return appendable();
  }

  private boolean awaitTruncationRoom(int stream) {
    machine.await(() -> !appendable() || log().acceptsTruncation(stream));
    return appendable();
  }

  /// Waits until all requested records are acknowledged.
  ///
  /// @return false if the log stopped first
  public boolean awaitAll() {
    long last = history.last();
    machine.await(() -> ended != null || history.acknowledged() >= last);
    return ended == null;
  }

  /// Stays idle long enough for the log to write a *mark*, an empty batch that records how far it
  /// is synced.
  void idle() {
    machine.pass(Duration.ofMillis(300));
  }

  /// Closes the log cleanly.
  public void close() {
    step(new LogInput.Close());
    machine.await(() -> ended instanceof LogEffect.Closed);
  }

  /// Reads all records, starting at the given sequence number. Returns null if the disk failed
  /// during the read.
  @Nullable List<LogRecord> read(long from) {
    Reading read = new Reading(from);
    reading = read;
    read.next();
    machine.await(() -> read.finished);
    reading = null;
    return read.failed ? null : read.records;
  }

  private void step(LogInput input) {
    files.step(machine.nowNanos(), input);
  }

  private void onDisk(DiskEvent event) {
    if (files.owns(event)) {
      files.onDisk(machine.nowNanos(), event);
    } else if (reading != null) {
      reading.step(new ReaderInput.Disk(event));
    }
  }

  private void onEffect(LogEffect effect) {
    switch (effect) {
      case LogEffect.Opened _, LogEffect.Corrupt _, LogEffect.Refused _ -> openResult = effect;
      case LogEffect.Acknowledged(long through) -> history.onAcknowledged(through);
      case LogEffect.WakeAt(long nanos) -> wakeAt(nanos);
      case LogEffect.Full(long through, String _) -> {
        history.onNotWritten(through);
        ended = effect;
      }
      case LogEffect.Poisoned _, LogEffect.Closed _ -> ended = effect;
      case LogEffect.Inspected(Inspection found) -> inspected = found;
      case LogEffect.Operation _ ->
          Invariant.check(false, "LogFiles should have executed this disk operation");
    }
  }

  private void wakeAt(long nanos) {
    wakeAtNanos = nanos;
    machine.at(
        nanos,
        () -> {
          if (wakeAtNanos == nanos) {
            step(new LogInput.Wake());
          }
        });
  }

  /// Drives one reader to the end of the log.
  private final class Reading {
    private final LogReader reader;
    private final List<LogRecord> records = new ArrayList<>();
    private boolean finished;
    private boolean failed;

    Reading(long from) {
      this.reader = new LogReader(log(), from, disk::buffer);
    }

    void next() {
      step(new ReaderInput.Next());
    }

    void step(ReaderInput input) {
      List<ReaderEffect> effects = new ArrayList<>();
      reader.step(machine.nowNanos(), input, effects::add);
      effects.forEach(this::onEffect);
    }

    private void onEffect(ReaderEffect effect) {
      switch (effect) {
        case ReaderEffect.Operation(var operation) -> operation.carryOut(disk, READER_OPERATION_ID);
        case ReaderEffect.Records(List<LogRecord> read) -> {
          records.addAll(read);
          next();
        }
        case ReaderEffect.Dropped _ -> next();
        case ReaderEffect.AtEnd _ -> finished = true;
        case ReaderEffect.Damaged damaged -> {
          LogHistory.require(
              machine.disk().failing(), "a recovered record cannot be read: " + damaged);
          failed = true;
          finished = true;
        }
      }
    }
  }
}
