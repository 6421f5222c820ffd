package dev.dcore.sim.consensus;

import dev.dcore.kernel.consensus.Entry;
import dev.dcore.kernel.consensus.RaftTrace;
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

/// MicroRaft's storage on a simulated disk. Its calls return when what they say is durable, by
/// their contract; virtual time cannot pass within a call, so they return at once, and whoever
/// drives the node runs it no further, and lets nothing out of it, while this is [#busy].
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

  /// @param found what the file holds; it goes on there
  /// @param syncs false for one that only says so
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

  /// What was read may be only in the system's memory, since a killed process leaves it there; and
  /// what is behind the last whole record is not taken for one when it is overwritten in part.
  void secure() {
    disk.truncate(ticket(true), FILE, offset);
    sync();
    fresh = true;
  }

  /// @return whether the disk still works
  boolean onDisk(DiskEvent event) {
    if (syncs.remove(event.ticket()) && fresh) {
      // Not before: the file has to be there.
      fresh = false;
      disk.syncDirectory(ticket(true), Disk.ROOT);
    }
    return !(event instanceof DiskEvent.Failed);
  }

  /// In the form of our own log.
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
    // They are the same in all runs.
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
    // Old ones are passed over.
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
