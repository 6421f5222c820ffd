package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.LogEnd;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogSalvage;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Scans a damaged Raft log for its intact entries, and for an upper bound on where the log ended.
///
/// Only a *run* of consecutive entries that continues from the checkpoint is usable. If damage
/// follows the run, the replica may have acknowledged further entries that are now unreadable.
///
/// Invariant: [#end] is at or after every entry that this replica has acknowledged, except for
/// entries that a leader has since overwritten.
final class SalvagedLog implements LogSalvage.Finds {
  private final Disk disk;
  private final LogSalvage salvage;
  private final Ballot ballot;
  private final long checkpointIndex;
  private final LongConsumer onDone;

  /// The consecutive entries since the last gap.
  private List<Entry> run = new ArrayList<>();

  /// The usable entries, starting with the checkpoint's last entry. They come from the latest run
  /// that contains that entry.
  private List<Entry> usable = List.of();

  /// An upper bound on the log's last index.
  private long lastIndex;

  /// The term of the last entry that was read. If [#termKnown] is true, this is also the term at
  /// [#lastIndex].
  private long lastTerm;

  private boolean termKnown = true;
  private boolean ended;

  /// Creates the scanner. Call [#begin] to start it.
  ///
  /// @param ballot the saved term and vote. This replica has acknowledged no entry of a later term
  /// @param checkpointIndex the index of the checkpoint's last entry
  /// @param onDone a callback that is called once, with the current time, when the scan has ended
  SalvagedLog(
      SharedDisk disk,
      LogConfig config,
      LogIdentity identity,
      Ballot ballot,
      long checkpointIndex,
      LongConsumer onDone) {
    this.disk = disk.of(this::onDisk);
    this.salvage = new LogSalvage(config, identity, this.disk::buffer, this);
    this.ballot = ballot;
    this.checkpointIndex = checkpointIndex;
    this.onDone = onDone;
  }

  void begin() {
    salvage.begin(this::carryOut);
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    salvage.on(event, this::carryOut);
    if (salvage.ended() && !ended) {
      ended = true;
      endRun();
      onDone.accept(nowNanos);
    }
  }

  private void carryOut(LogEffect effect) {
    if (effect instanceof LogEffect.Operation(long ticket, var operation)) {
      operation.carryOut(disk, ticket);
    }
  }

  @Override
  public void record(LogRecord record) {
    if (record.stream() != GroupLog.STREAM) {
      return;
    }
    long index = record.index();
    while (!run.isEmpty() && run.getLast().index() >= index) {
      run.removeLast();
    }
    if (record.truncation()) {
      lastIndex = Math.min(lastIndex, index - 1);
      termKnown = !run.isEmpty();
      lastTerm = run.isEmpty() ? lastTerm : run.getLast().term();
      return;
    }
    Entry entry;
    try {
      entry = Entry.of(index, record.bytes());
    } catch (IllegalArgumentException _) {
      lost(1);
      return;
    }
    boolean follows = !run.isEmpty() && run.getLast().index() + 1 == index;
    if (!follows || entry.kind() == Entry.Kind.SNAPSHOT) {
      endRun();
    }
    if (index < checkpointIndex) {
      run.clear();
    }
    run.add(entry);
    lastIndex = index;
    lastTerm = entry.term();
    termKnown = true;
  }

  /// Called for unreadable records. Each may have been an entry, so each raises the upper bound by
  /// one. One of them may also have been a snapshot marker, which makes the log jump to the
  /// checkpoint's index. The bound is therefore first raised to that index.
  @Override
  public void lost(long records) {
    endRun();
    lastIndex = Math.max(lastIndex, checkpointIndex) + records;
    termKnown = false;
  }

  private void endRun() {
    long first = Math.max(1, checkpointIndex);
    if (!run.isEmpty() && run.getFirst().index() <= first && run.getLast().index() >= first) {
      usable = run.subList((int) (first - run.getFirst().index()), run.size());
    }
    run = new ArrayList<>();
  }

  /// An upper bound on the log's end before the damage; null if none is known.
  @Nullable LogEnd end() {
    if (!salvage.endIsKnown() || lastIndex == 0 || (!termKnown && ballot.lost())) {
      return null;
    }
    return new LogEnd(termKnown ? lastTerm : Math.max(ballot.term(), lastTerm), lastIndex);
  }

  /// Returns the intact entries that follow the checkpoint's last entry.
  List<Entry> after(Boundary state) {
    if (usable.isEmpty() || state.index() != checkpointIndex) {
      return List.of();
    }
    if (checkpointIndex == 0) {
      return usable;
    }
    return usable.getFirst().term() == state.term() ? usable.subList(1, usable.size()) : List.of();
  }
}
