package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.storage.log.LogReader;
import dev.dcore.kernel.internal.storage.log.ReaderEffect;
import dev.dcore.kernel.internal.storage.log.ReaderInput;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/// Reads Raft entries from the log on disk, for lagging followers that need entries that are no
/// longer in memory. Each follower has its own cursor, so the next read for a follower continues
/// where the previous one ended.
///
/// Invariant: a read returns consecutive entries of the current log, never ones that a later leader
/// has overwritten. An empty result means that the entries cannot be read, so the follower needs a
/// snapshot.
final class CatchUpReader {
  /// Maximum number of idle cursors to keep. Each takes a few hundred KiB, and is cheap to
  /// recreate.
  private static final int IDLE_MAX = 4;

  private final class Cursor {
    private final LogReader reader;
    // The id of this cursor's disk requests, which matches each completion to its cursor.
    private final long ticket = ++lastTicket;
    private final Deque<Entry> readAhead = new ArrayDeque<>();
    private RaftEffect.ReadLog request;
    private long nextIndex;
    private boolean idle;

    private Cursor(LogReader reader, RaftEffect.ReadLog request) {
      this.reader = reader;
      this.request = request;
      this.nextIndex = request.from();
    }

    /// Returns whether this cursor can be reused for a read that starts at index `from`. It cannot
    /// be reused if a later leader has overwritten the entries in its read-ahead buffer.
    private boolean continuesAt(long from) {
      Entry last = readAhead.peekLast();
      return idle && nextIndex == from && (last == null || terms.term(last.index()) == last.term());
    }

    private void onRecord(LogRecord record) {
      long index = readAhead.isEmpty() ? nextIndex : readAhead.getLast().index() + 1;
      if (record.stream() == GroupLog.STREAM && !record.truncation() && record.index() == index) {
        Entry entry = Entry.of(index, record.bytes());
        if (entry.term() == terms.term(index) && entry.kind() != Entry.Kind.SNAPSHOT) {
          readAhead.add(entry);
        }
      }
    }

    private List<Entry> entries() {
      List<Entry> entries = new ArrayList<>();
      long bytes = 0;
      for (Entry entry = readAhead.peek();
          entry != null && entry.index() <= request.through();
          entry = readAhead.peek()) {
        bytes += entry.bytes();
        if (bytes > request.bytesMax() && !entries.isEmpty()) {
          break;
        }
        entries.add(readAhead.remove());
        nextIndex++;
      }
      return entries;
    }
  }

  private final Supplier<Log> log;
  private final EntryTerms terms;
  private final Disk disk;
  private final ObjLongConsumer<RaftInput.LogRead> answer;
  private final Map<NodeId, Cursor> cursors = new LinkedHashMap<>();
  private long lastTicket;

  /// @param answer receives the result of each read, with the current time
  CatchUpReader(
      SharedDisk disk,
      Supplier<Log> log,
      EntryTerms terms,
      ObjLongConsumer<RaftInput.LogRead> answer) {
    this.disk = disk.of(this::onDisk);
    this.log = log;
    this.terms = terms;
    this.answer = answer;
  }

  void read(long nowNanos, RaftEffect.ReadLog request) {
    long first = log.get().firstIndex(GroupLog.STREAM);
    // Compacted entries cannot be served. Neither can the oldest remaining entry, because Raft also
    // needs the term of the entry before it.
    if (request.from() <= first && first > 1) {
      answer(nowNanos, request, List.of());
      return;
    }
    Cursor cursor = cursors.remove(request.to());
    if (cursor == null || !cursor.continuesAt(request.from())) {
      // Each entry takes one log record. If the log holds only entries, the requested entry is
      // therefore exactly at this sequence number. If the log also holds other records, the entry
      // comes later, and the cursor scans forward to it.
      long sequence = log.get().start() + request.from() - first;
      cursor = new Cursor(new LogReader(log.get(), sequence, disk::buffer), request);
    }
    cursor.request = request;
    cursor.idle = false;
    evictIdle();
    cursors.put(request.to(), cursor);
    serve(nowNanos, cursor);
  }

  private void evictIdle() {
    List<NodeId> idle = new ArrayList<>();
    cursors.forEach((follower, cursor) -> idle.addAll(cursor.idle ? List.of(follower) : List.of()));
    if (idle.size() >= IDLE_MAX) {
      cursors.remove(idle.getFirst());
    }
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    for (Cursor cursor : List.copyOf(cursors.values())) {
      if (cursor.ticket == event.ticket()) {
        cursor.reader.step(
            nowNanos, new ReaderInput.Disk(event), effect -> carryOut(nowNanos, cursor, effect));
      }
    }
  }

  private void serve(long nowNanos, Cursor cursor) {
    if (cursor.readAhead.isEmpty()) {
      cursor.reader.step(
          nowNanos, new ReaderInput.Next(), effect -> carryOut(nowNanos, cursor, effect));
    } else {
      cursor.idle = true;
      answer(nowNanos, cursor.request, cursor.entries());
    }
  }

  private void carryOut(long nowNanos, Cursor cursor, ReaderEffect effect) {
    switch (effect) {
      case ReaderEffect.Operation(var operation) -> operation.carryOut(disk, cursor.ticket);
      case ReaderEffect.Records(List<LogRecord> records) -> {
        records.forEach(cursor::onRecord);
        serve(nowNanos, cursor);
      }
      case ReaderEffect.Dropped _ -> serve(nowNanos, cursor);
      // Report the entries as unreadable, so that the follower gets a snapshot. Any damage is
      // repaired when this node restarts.
      case ReaderEffect.AtEnd _, ReaderEffect.Damaged _ -> {
        cursors.remove(cursor.request.to());
        answer(nowNanos, cursor.request, List.of());
      }
    }
  }

  private void answer(long nowNanos, RaftEffect.ReadLog request, List<Entry> entries) {
    long term = terms.term(request.from() - 1);
    answer.accept(new RaftInput.LogRead(request.to(), request.from(), term, entries), nowNanos);
  }
}
