package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// MicroRaft's storage on a simulated disk. By contract, its calls block until the data is durable.
/// Virtual time cannot pass within a call, so they return immediately instead, and the caller must
/// suspend the node and hold back its output while the store is [#busy].
final class MicroRaftStore implements RaftStore {
  static final String FILE = "microraft";

  private final Disk disk;
  private final Consumer<TraceEvent> trace;
  private final boolean honest;
  private final Set<Long> syncs = new LinkedHashSet<>();
  private final TreeMap<Long, LogEntry> log = new TreeMap<>();
  private final TreeMap<Long, Integer> snapshotTerms = new TreeMap<>();
  private final Set<Long> contradicted = new LinkedHashSet<>();
  private long offset;
  private boolean fresh;
  private long lastTicket = 1_000;

  /// @param found the file's current contents; new records are appended after them
  /// @param syncs false for a store that only pretends to sync
  MicroRaftStore(Disk disk, MicroRaftRecords found, boolean syncs, Consumer<TraceEvent> trace) {
    this.honest = syncs;
    this.disk = disk;
    this.trace = trace;
    this.offset = found.end();
    found.entries().forEach(entry -> log.put(entry.getIndex(), entry));
    var snapshot = found.snapshot();
    if (snapshot != null) {
      snapshotTerms.put(snapshot.getIndex(), snapshot.getTerm());
    }
  }

  boolean busy() {
    return !syncs.isEmpty();
  }

  /// Syncs the recovered file, because a killed process may have left it only in the page cache.
  /// First truncates it after the last valid record, so that partly overwritten leftovers cannot be
  /// mistaken for a record.
  void secure() {
    disk.truncate(ticket(true), FILE, offset);
    sync();
    fresh = true;
  }

  /// @return whether the disk still works
  boolean onDisk(DiskEvent event) {
    if (syncs.remove(event.ticket()) && fresh) {
      // The directory is synced only now, because the file must exist first.
      fresh = false;
      disk.syncDirectory(ticket(true), Disk.ROOT);
    }
    return !(event instanceof DiskEvent.Failed);
  }

  /// Converts an entry to the format of our own log.
  static Entry entry(LogEntry entry) {
    byte[] operation = (byte[]) entry.getOperation();
    Entry.Kind kind = operation.length == 0 ? Entry.Kind.NOOP : Entry.Kind.COMMAND;
    return new Entry(entry.getIndex(), entry.getTerm(), kind, operation);
  }

  @Nullable LogEntry get(long index) {
    return log.get(index);
  }

  List<LogEntry> after(long index) {
    return List.copyOf(log.tailMap(index, false).values());
  }

  /// Whether the snapshot that was installed at this index replaced an entry of another term.
  boolean contradicted(long index) {
    return contradicted.contains(index);
  }

  int snapshotTerm(long index) {
    return snapshotTerms.get(index);
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {
    write(MicroRaftRecords.begun());
    sync();
    fresh = true;
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {
    // The members are the same in every run, so they need not be stored.
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) {
    MicroRaftEndpoint voted = (MicroRaftEndpoint) state.getVotedFor();
    write(MicroRaftRecords.term(state.getTerm(), voted == null ? 0 : voted.number()));
    sync();
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      write(MicroRaftRecords.entry(entry));
      log.put(entry.getIndex(), entry);
      trace.accept(new RaftTrace.Appended(entry(entry)));
    }
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    write(MicroRaftRecords.chunk(chunk));
    snapshotTerms.put(chunk.getIndex(), chunk.getTerm());
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    write(MicroRaftRecords.truncation(index));
    log.tailMap(index, true).clear();
    trace.accept(new RaftTrace.Truncated(index));
  }

  @Override
  public void truncateLogEntriesUntil(long index) {
    LogEntry last = log.get(index);
    Integer term = snapshotTerms.get(index);
    if (last != null && term != null && last.getTerm() != term) {
      contradicted.add(index);
    }
    log.headMap(index, true).clear();
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    // Recovery ignores old chunks.
  }

  @Override
  public void flush() {
    sync();
  }

  private void write(byte[] record) {
    disk.write(ticket(false), FILE, offset, record);
    offset += record.length;
  }

  private void sync() {
    if (!honest) {
      return;
    }
    disk.sync(ticket(true), FILE);
  }

  private long ticket(boolean awaited) {
    long ticket = ++lastTicket;
    if (awaited) {
      syncs.add(ticket);
    }
    return ticket;
  }
}
