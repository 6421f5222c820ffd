package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.LogSizes;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Group commit: records that are appended while a sync is in flight are batched, and share the
/// next sync. A large batch is written early, so that only its sync remains.
///
/// Each record has a *sequence*, its number in the log. When a new segment begins (a *rotation*),
/// this class also writes the old segment's [Seal], which names the new one.
///
/// Invariants of an open log:
///
/// - `synced <= submitted < nextSequence`, and `written <= submitted`.
/// - A sync counts only for the writes that were submitted before it.
/// - A batch's header never claims more than `synced` as durable.
final class GroupCommit {
  /// The number of batch buffers: one filling, one being written, and two queued, so that a segment
  /// rotation does not block writers at once.
  static final int BATCHES_MAX = 4;

  /// A batch of this size is written even while a sync is in flight. For a smaller one, the extra
  /// header and system call would cost more than the wait.
  private static final int WRITE_AHEAD_BYTES = 64 << 10;

  private final LogConfig config;
  private final Operations operations;
  private final IntFunction<ByteBuffer> allocator;
  private final ZeroFill zeroFill;
  private final CRC32C crc = new CRC32C();
  private final CommitDelay delay = new CommitDelay();

  /// Buffers of the regular size that are not in use.
  private final ArrayDeque<Batch> free = new ArrayDeque<>();

  /// The only buffer for a record that exceeds the regular size; allocated on first use.
  private @Nullable Batch large;

  private boolean largeFree = true;

  /// The number of regular buffers, at most [#BATCHES_MAX].
  private int allocated;

  /// Batches that are not yet submitted, oldest first. New records go into the last one.
  private final ArrayDeque<Batch> waiting = new ArrayDeque<>();

  /// Batches whose write is in flight, oldest first.
  private final ArrayDeque<Batch> writing = new ArrayDeque<>();

  /// The segment being written; null until the log is open.
  private @Nullable Segment tail;

  private long nextSequence;

  /// The last sequence whose write has been submitted to the disk.
  private long submitted;

  /// The last sequence whose write has completed.
  private long written;

  private boolean syncing;

  /// The number of disk operations that must complete before `synced` can advance. Besides the sync
  /// itself, this counts any write that zero-fills the file. After a rotation, it also counts the
  /// write and sync of the [Seal].
  private int syncOperationsPending;

  /// The value of `submitted` when the current sync was submitted.
  private long syncCovers;

  /// The last sequence that is durable.
  private long synced;

  /// The highest sequence that the tail segment records as durable, in the `durableThrough` field
  /// of a header. It never exceeds `synced`.
  private long marked;

  /// The submission time of the oldest write that no sync covers yet.
  private long firstUnsyncedNanos;

  private long lastWriteNanos;

  GroupCommit(
      LogConfig config,
      Operations operations,
      IntFunction<ByteBuffer> allocator,
      ZeroFill zeroFill) {
    this.zeroFill = zeroFill;
    this.config = config;
    this.operations = operations;
    this.allocator = allocator;
  }

  /// Checks the invariants of an open log.
  void checkInvariants() {
    Invariant.check(
        synced <= submitted && written <= submitted,
        "only submitted records can be written or synced");
    Invariant.check(submitted < nextSequence, "only appended records can be submitted");
    Invariant.check(
        !waiting.isEmpty() || submitted == nextSequence - 1,
        "every record must be waiting or submitted");
    Invariant.check(
        !syncing || syncOperationsPending > 0, "a sync must have an operation in flight");
  }

  /// Directs later batches to this segment, and seals the previous one.
  ///
  /// @param durable the log's last sequence, which must be synced
  void switchTo(Segment segment, long durable) {
    Invariant.check(quiescent(), "all records must be synced before a new segment begins");
    if (tail == null) {
      nextSequence = durable + 1;
      submitted = durable;
      written = durable;
      synced = durable;
    } else {
      Invariant.check(durable == synced, "a segment must begin after the last synced record");
      submitForSync(Seal.of(tail, segment.ordinal(), allocator));
      submitForSync(new DiskOperation.Sync(tail.file()));
    }
    tail = segment;
    marked = segment.header().durableThrough();
  }

  long nextSequence() {
    return nextSequence;
  }

  long written() {
    return written;
  }

  long synced() {
    return synced;
  }

  /// Returns whether no write or sync is in flight, and all submitted records are synced.
  boolean quiescent() {
    return writing.isEmpty() && !syncing && synced == submitted;
  }

  /// Returns whether any batch has not been submitted yet.
  boolean queued() {
    return !waiting.isEmpty();
  }

  /// Returns the last submitted sequence. Later records go into other batches.
  long submitted() {
    return submitted;
  }

  boolean accepts(int length) {
    if (length > config.payloadBytesMax()) {
      return false;
    }
    Batch last = waiting.peekLast();
    if (last != null && last.fits(length)) {
      return true;
    }
    return fitsRegularBuffer(length) ? !free.isEmpty() || allocated < BATCHES_MAX : largeFree;
  }

  private boolean fitsRegularBuffer(int length) {
    return BatchHeader.BYTES + LogSizes.recordBytes(length) <= config.batchBytes();
  }

  void append(int stream, RecordKind kind, long index, byte[] bytes, int offset, int length) {
    Batch batch = waiting.peekLast();
    if (batch == null || !batch.fits(length)) {
      batch = acquireBuffer(length);
      batch.begin(nextSequence);
      waiting.add(batch);
    }
    batch.put(stream, kind, index, bytes, offset, length);
    nextSequence++;
  }

  private Batch acquireBuffer(int length) {
    if (!fitsRegularBuffer(length)) {
      Invariant.check(largeFree, "the buffer for large records is in use");
      largeFree = false;
      if (large == null) {
        large = new Batch(allocator.apply(config.batchBytesMax() + BatchHeader.BYTES));
      }
      return large;
    }
    Batch batch = free.poll();
    if (batch == null) {
      Invariant.check(allocated < BATCHES_MAX, "no batch buffer is available");
      allocated++;
      batch = new Batch(allocator.apply(config.batchBytes() + BatchHeader.BYTES));
    }
    return batch;
  }

  /// Submits the writes and the sync that are due.
  ///
  /// @param flush whether to write and sync everything without delay
  /// @return false if the segment has no room for the next batch
  boolean advance(long nowNanos, boolean flush) {
    boolean room = true;
    while (room && !waiting.isEmpty() && (flush || due(nowNanos, waiting.getFirst()))) {
      Batch next = waiting.getFirst();
      room = tail().fits(next.length());
      if (room) {
        waiting.remove();
        write(nowNanos, next);
      }
    }
    if (!syncing && submitted > synced && (flush || !room || syncDue(nowNanos))) {
      sync(nowNanos);
    }
    return room;
  }

  private boolean due(long nowNanos, Batch first) {
    if (!syncing && delay.shouldWait(nowNanos, nextSequence - 1 - submitted)) {
      return false;
    }
    boolean busy = config.policy().acknowledgesSynced() ? syncing : !writing.isEmpty();
    return !busy
        || waiting.size() > 1
        || first.length() >= Math.min(WRITE_AHEAD_BYTES, config.batchBytes() / 2);
  }

  private boolean syncDue(long nowNanos) {
    SyncPolicy policy = config.policy();
    return switch (policy.kind()) {
      case EVERY_APPEND -> true;
      case EVERY -> nowNanos - firstUnsyncedNanos >= policy.nanos();
      case OS -> false;
    };
  }

  private void write(long nowNanos, Batch batch) {
    Invariant.check(batch.firstSequence() == submitted + 1, "batches must be written in order");
    if (submitted == (syncing ? syncCovers : synced)) {
      firstUnsyncedNanos = nowNanos;
    }
    lastWriteNanos = nowNanos;
    Segment segment = tail();
    ByteBuffer bytes = batch.bytes();
    int length = bytes.position();
    bytes.limit(length);
    int checksum =
        BatchHeader.encode(
            bytes,
            crc,
            segment.header().identity().tag(),
            segment.ordinal(),
            Math.toIntExact(segment.end()),
            batch.records(),
            batch.firstSequence(),
            synced,
            segment.chain(),
            batch.runs().soleStream());
    marked = synced;
    long offset = segment.end();
    segment.add(length, checksum, batch.runs());
    Invariant.check(
        segment.end() <= segment.header().capacity(), "a batch must fit into its segment");
    bytes.limit(bytes.capacity());
    submitted = Math.max(submitted, batch.lastSequence());
    writing.add(batch);
    bytes.flip();
    DiskOperation.Write zeros = zeroFill.onBatch(segment, length);
    if (zeros != null) {
      submitForSync(zeros);
    }
    operations.submit(
        Operations.Part.BATCHES, new DiskOperation.Write(segment.file(), offset, bytes));
  }

  /// Handles the completion of the oldest write.
  void onWritten() {
    Invariant.check(!writing.isEmpty(), "no write is in flight");
    Batch batch = writing.remove();
    written = Math.max(written, batch.lastSequence());
    if (batch == large) {
      largeFree = true;
    } else {
      free.add(batch);
    }
  }

  /// Handles the completion of one of the operations counted in `syncOperationsPending`. `synced`
  /// advances only when all of them have completed.
  void onSynced(long nowNanos) {
    Invariant.check(syncOperationsPending > 0, "no sync is in flight");
    syncOperationsPending--;
    if (syncOperationsPending > 0 || !syncing) {
      return;
    }
    Invariant.check(syncCovers >= synced, "the synced sequence must not decrease");
    syncing = false;
    if (config.policy().acknowledgesSynced()) {
      delay.onSynced(nowNanos, syncCovers - synced, nextSequence - 1 - syncCovers);
    }
    synced = syncCovers;
  }

  /// Writes a *mark*: an empty batch whose header records how much of the log is durable. Does
  /// nothing if the last batch already recorded the current value of `synced`.
  ///
  /// @return whether a mark was submitted
  boolean mark(long nowNanos) {
    if (!markable()) {
      return false;
    }
    Batch batch = acquireBuffer(0);
    batch.begin(nextSequence);
    write(nowNanos, batch);
    return true;
  }

  /// Syncs all submitted writes, including a mark.
  void sync(long nowNanos) {
    Invariant.check(!syncing, "only one sync may be in flight");
    delay.onSync(nowNanos);
    syncing = true;
    syncCovers = submitted;
    submitForSync(new DiskOperation.Sync(tail().file()));
  }

  /// Submits an operation that must complete before `synced` can advance.
  private void submitForSync(DiskOperation operation) {
    syncOperationsPending++;
    operations.submit(Operations.Part.SYNC, operation);
  }

  /// Returns when a write or sync becomes due without further input, or `Long.MAX_VALUE` if never.
  long dueNanos() {
    SyncPolicy policy = config.policy();
    if (!waiting.isEmpty() && !syncing && delay.untilNanos() > 0) {
      return delay.untilNanos();
    }
    boolean waits = policy.kind() == SyncPolicy.Kind.EVERY && submitted > synced && !syncing;
    return waits ? firstUnsyncedNanos + policy.nanos() : Long.MAX_VALUE;
  }

  /// Returns whether a mark is needed and there is room for it.
  boolean markable() {
    return marked < synced && waiting.isEmpty() && tail().fits(BatchHeader.BYTES) && accepts(0);
  }

  /// Returns when the last batch was submitted.
  long lastWriteNanos() {
    return lastWriteNanos;
  }

  /// Discards the records that have not been submitted.
  void drop() {
    waiting.clear();
    nextSequence = submitted + 1;
  }

  Segment tail() {
    return Invariant.present(tail, "the log is not open");
  }

  /// A reusable buffer that collects the records of one write to the write-ahead log. The first
  /// [BatchHeader#BYTES] bytes are reserved for the header, and the records have consecutive
  /// sequence numbers.
  private static final class Batch {
    private final ByteBuffer bytes;
    private final RecordRuns runs = new RecordRuns();
    private long firstSequence;

    /// @param bytes the backing buffer. It must have room for the largest batch, plus one header's
    ///   length of zeros that marks the end of the log.
    Batch(ByteBuffer bytes) {
      this.bytes = bytes;
    }

    /// Empties the buffer to start a new batch.
    ///
    /// @param sequence the sequence number of the first record to be added
    void begin(long sequence) {
      bytes.clear().position(BatchHeader.BYTES);
      runs.clear();
      firstSequence = sequence;
    }

    int records() {
      return runs.records();
    }

    long firstSequence() {
      return firstSequence;
    }

    long lastSequence() {
      return firstSequence + runs.records() - 1;
    }

    /// Returns a run-length summary of the records in this batch.
    RecordRuns runs() {
      return runs;
    }

    /// Returns the size in bytes, including the header.
    int length() {
      return bytes.position();
    }

    boolean fits(int length) {
      return LogSizes.recordBytes(length) <= bytes.remaining() - BatchHeader.BYTES;
    }

    void put(int stream, RecordKind kind, long index, byte[] payload, int offset, int length) {
      runs.add(stream, kind, index, bytes.position());
      RecordFormat.write(bytes, stream, kind, index, payload, offset, length);
    }

    ByteBuffer bytes() {
      return bytes;
    }
  }
}
