package dev.dcore.sim.consensus;

import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.persistence.RestoredRaftState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The file of a MicroRaft node: a sequence of records that ends at the first torn or corrupt one.
///
/// ```text
/// offset  0        4          8      9
///         +--------+----------+------+----------+
///         | length | checksum | type | payload  |      big endian; CRC-32C of type and payload
///         +--------+----------+------+----------+
/// T term:4 voted:4 (0 for none)              E index:8 term:4 operation
/// X from:8                                   B (the node has started)
/// S index:8 term:4 part:4 parts:4, then for each operation: length:4 operation
/// ```
final class MicroRaftRecords {
  private static final int FRAME_BYTES = 8;
  private static final DefaultRaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final int size;
  private final TreeMap<Long, LogEntry> log = new TreeMap<>();
  private final TreeMap<Long, TreeMap<Integer, SnapshotChunk>> snapshots = new TreeMap<>();
  private boolean begun;
  private int term;
  private int votedFor;
  private int end;

  /// @param size the number of nodes in the group
  private MicroRaftRecords(int size) {
    this.size = size;
  }

  static byte[] begun() {
    return frame(new byte[] {'B'});
  }

  /// @param votedFor 0 if the node has not voted
  static byte[] term(int term, int votedFor) {
    return frame(ByteBuffer.allocate(9).put((byte) 'T').putInt(term).putInt(votedFor).array());
  }

  static byte[] entry(LogEntry entry) {
    byte[] operation = (byte[]) entry.getOperation();
    return frame(
        ByteBuffer.allocate(13 + operation.length)
            .put((byte) 'E')
            .putLong(entry.getIndex())
            .putInt(entry.getTerm())
            .put(operation)
            .array());
  }

  static byte[] truncation(long from) {
    return frame(ByteBuffer.allocate(9).put((byte) 'X').putLong(from).array());
  }

  static byte[] chunk(SnapshotChunk chunk) {
    List<byte[]> operations = operations(chunk.getOperation());
    int bytes = operations.stream().mapToInt(each -> 4 + each.length).sum();
    ByteBuffer out = ByteBuffer.allocate(21 + bytes);
    out.put((byte) 'S').putLong(chunk.getIndex()).putInt(chunk.getTerm());
    out.putInt(chunk.getSnapshotChunkIndex()).putInt(chunk.getSnapshotChunkCount());
    operations.forEach(each -> out.putInt(each.length).put(each));
    return frame(out.array());
  }

  private static byte[] frame(byte[] body) {
    return ByteBuffer.allocate(FRAME_BYTES + body.length)
        .putInt(body.length)
        .putInt(checksum(body))
        .put(body)
        .array();
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  static MicroRaftRecords read(byte[] file, int size) {
    MicroRaftRecords records = new MicroRaftRecords(size);
    ByteBuffer in = ByteBuffer.wrap(file);
    while (in.remaining() >= FRAME_BYTES) {
      int length = in.getInt();
      int checksum = in.getInt();
      if (length < 1 || length > in.remaining()) {
        break;
      }
      byte[] body = new byte[length];
      in.get(body);
      if (checksum(body) != checksum) {
        break;
      }
      records.take(ByteBuffer.wrap(body));
      records.end = in.position();
    }
    return records;
  }

  private void take(ByteBuffer in) {
    switch (in.get()) {
      case 'B' -> begun = true;
      case 'T' -> {
        term = in.getInt();
        votedFor = in.getInt();
      }
      case 'E' -> {
        long index = in.getLong();
        int of = in.getInt();
        log.tailMap(index, true).clear();
        log.put(
            index,
            MODELS
                .createLogEntryBuilder()
                .setIndex(index)
                .setTerm(of)
                .setOperation(rest(in, in.remaining()))
                .build());
      }
      case 'X' -> log.tailMap(in.getLong(), true).clear();
      case 'S' -> takeChunk(in);
      default -> throw new AssertionError("a record of an unknown type");
    }
  }

  private void takeChunk(ByteBuffer in) {
    long index = in.getLong();
    int of = in.getInt();
    int part = in.getInt();
    int parts = in.getInt();
    List<byte[]> operations = new ArrayList<>();
    while (in.hasRemaining()) {
      operations.add(rest(in, in.getInt()));
    }
    snapshots
        .computeIfAbsent(index, _ -> new TreeMap<>())
        .put(
            part,
            MODELS
                .createSnapshotChunkBuilder()
                .setIndex(index)
                .setTerm(of)
                .setSnapshotChunkIndex(part)
                .setSnapshotChunkCount(parts)
                .setOperation(operations)
                .setGroupMembersView(members(size))
                .build());
    LogEntry replaced = log.get(index);
    if (snapshots.get(index).size() == parts && replaced != null && replaced.getTerm() != of) {
      // A complete snapshot discards a log that conflicts with it (Raft paper, figure 13, step 7).
      log.clear();
    }
  }

  private static byte[] rest(ByteBuffer in, int bytes) {
    byte[] rest = new byte[bytes];
    in.get(rest);
    return rest;
  }

  /// The offset just past the last valid record.
  int end() {
    return end;
  }

  int term() {
    return term;
  }

  int votedFor() {
    return votedFor;
  }

  /// The newest complete snapshot, or null.
  @Nullable SnapshotEntry snapshot() {
    for (Map.Entry<Long, TreeMap<Integer, SnapshotChunk>> each :
        snapshots.descendingMap().entrySet()) {
      List<SnapshotChunk> chunks = new ArrayList<>(each.getValue().values());
      if (chunks.size() == chunks.getFirst().getSnapshotChunkCount()) {
        return MODELS
            .createSnapshotEntryBuilder()
            .setIndex(each.getKey())
            .setTerm(chunks.getFirst().getTerm())
            .setSnapshotChunks(chunks)
            .setGroupMembersView(members(size))
            .build();
      }
    }
    return null;
  }

  /// The entries after the snapshot.
  List<LogEntry> entries() {
    SnapshotEntry snapshot = snapshot();
    long after = snapshot == null ? 0 : snapshot.getIndex();
    return new ArrayList<>(log.tailMap(after, false).values());
  }

  /// Null for a node that has never run.
  @Nullable RestoredRaftState state(MicroRaftEndpoint self) {
    return begun
        ? new RestoredRaftState(
            MODELS
                .createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(self)
                .setVoting(true)
                .build(),
            members(size),
            MODELS
                .createRaftTermPersistentStateBuilder()
                .setTerm(term)
                .setVotedFor(votedFor == 0 ? null : new MicroRaftEndpoint(votedFor))
                .build(),
            snapshot(),
            entries())
        : null;
  }

  static RaftGroupMembersView members(int size) {
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(0)
        .setMembers(MicroRaftEndpoint.all(size))
        .setVotingMembers(MicroRaftEndpoint.all(size))
        .build();
  }

  @SuppressWarnings("unchecked")
  static List<byte[]> operations(Object chunk) {
    return (List<byte[]>) chunk;
  }
}
