package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.Recovered;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The write-ahead log of one node. It is a single series of records, shared by several logical
/// logs called *streams*. A record's *sequence* is its number in the whole log, and its *index* is
/// its number in its stream.
///
/// - Opening takes two steps. [LogRecovery] reads the directory, and [TailRewrite] then rewrites
///   the records that are not known to be synced.
/// - Appends are batched by [GroupCommit]; a record is acknowledged when it is as durable as the
///   `SyncPolicy` requires.
/// - When a segment is full, it is synced completely. The next segment then begins in a file from
///   the [SegmentPreallocator], and a [Seal] in the old segment points to it.
/// - When the truncation of a prefix is durable, segments that no stream needs are deleted.
///
/// The first failed write or sync stops the log. Retrying is unsafe: the operating system may have
/// discarded the unwritten data, so a second sync can succeed although that data is lost (Rebello
/// et al., USENIX ATC 2020).
public final class Log implements Protocol<LogInput, LogEffect> {
  /// After this long without a write, the log writes a *mark*, an empty batch that records how far
  /// it is synced. Recovery can then distinguish corruption of the last records from a torn write.
  private static final long MARK_AFTER_NANOS = 100_000_000;

  private enum Stage {
    NEW,
    /// [LogRecovery] is reading the directory.
    RECOVERING,
    /// A replica's log is empty or may have lost synced records, and waits for a second `Open`.
    AWAITING_REOPEN,
    /// [TailRewrite] is creating the segment for new appends.
    REWRITING,
    OPEN,
    /// The tail segment is full. Appends are queued until the next segment's header is durable.
    ROTATING,
    /// The disk is full.
    READ_ONLY,
    /// Recovery or a disk operation has failed, or an inspection has finished.
    STOPPED,
    CLOSED
  }

  /// A prefix truncation that is not yet durable.
  ///
  /// @param sequence the sequence of the truncation record
  /// @param start the first sequence that the log will retain once that record is synced
  private record PendingTruncation(long sequence, long start) {}

  private final LogConfig config;
  private final IntFunction<ByteBuffer> allocator;
  private final Operations operations = new Operations();
  private final ZeroFill zeroFill;
  private final GroupCommit batches;
  private final SegmentPreallocator preallocator;
  private final boolean forReplica;
  private final ArrayDeque<PendingTruncation> truncations = new ArrayDeque<>();

  private Stage stage = Stage.NEW;
  private @Nullable LogRecovery recovery;
  private @Nullable TailRewrite rewrite;

  /// The live segments, oldest first. Each begins where the previous one ends.
  private List<Segment> segments = new ArrayList<>();

  /// The index range of each stream, including records that are not yet durable.
  private StreamTable streams = new StreamTable();

  /// The first retained sequence. It advances only when a truncation is durable.
  private long start = 1;

  /// The last acknowledged sequence. It never decreases.
  private long acknowledged;

  private boolean doubtful;

  /// Whether the header of `nextSegment` is written, so that only its sync remains.
  private boolean headerWritten;

  /// Whether this rotation has already retried the preallocation on a full disk.
  private boolean preallocationRetried;

  /// The segment whose header is being written or synced during a rotation.
  private @Nullable Segment nextSegment;

  private boolean closing;
  private boolean inspecting;

  /// Whether the final mark has been attempted.
  private boolean closeMarked;

  private long wakeAtNanos = Long.MAX_VALUE;

  /// @param allocator the allocator for I/O buffers; pass
  ///   [dev.dcore.kernel.persistence.Disk#buffer]
  public Log(LogConfig config, IntFunction<ByteBuffer> allocator) {
    this(config, allocator, false);
  }

  /// Creates a log. A Raft replica can recover lost records from its peers, but must know whether
  /// it may have lost any ([#doubtful]). If its log is empty or may have lost records, the first
  /// `Open` therefore only emits [LogEffect.Inspected]. Going further would erase the evidence of
  /// the loss. The owner can now record the possible loss durably, and then send a second `Open`.
  ///
  /// Any other log refuses to open if its last records are damaged in a way that no torn write
  /// explains.
  ///
  /// @param forReplica whether the log belongs to a replica
  public Log(LogConfig config, IntFunction<ByteBuffer> allocator, boolean forReplica) {
    this.config = config;
    this.allocator = allocator;
    this.forReplica = forReplica;
    this.zeroFill = new ZeroFill(config, allocator);
    this.batches = new GroupCommit(config, operations, allocator, zeroFill);
    this.preallocator = new SegmentPreallocator(config, operations, allocator);
  }

  /// Returns the sequence that the next appended record gets.
  public long nextSequence() {
    return batches.nextSequence();
  }

  /// Returns the last sequence whose batch is written or being written. Later records go into other
  /// batches.
  public long sealed() {
    return batches.submitted();
  }

  /// Returns the sequence up to which all records are as durable as the sync policy requires.
  public long acknowledged() {
    return acknowledged;
  }

  /// Returns whether the log may have lost synced records when it was opened. This is the case if
  /// recovery cut off a damaged tail, and the damage could have been corruption rather than a torn
  /// write.
  public boolean doubtful() {
    return doubtful;
  }

  /// Returns the first sequence that the log still retains.
  public long start() {
    return start;
  }

  /// Returns the segment that holds a sequence, or null if none does.
  @Nullable Segment segment(long sequence) {
    for (Segment segment : segments.reversed()) {
      if (segment.firstSequence() <= sequence) {
        return sequence < segment.nextSequence() ? segment : null;
      }
    }
    return null;
  }

  int segmentBytes() {
    return config.segmentBytes();
  }

  /// Returns the stream's first index that has not been truncated.
  public long firstIndex(int stream) {
    return streams.first(stream);
  }

  /// Returns the stream's last index, or 0 if it has none.
  public long lastIndex(int stream) {
    return streams.last(stream);
  }

  /// Returns whether a record of this length can be appended now. If not, check again after the
  /// next [LogEffect.Acknowledged]. A log that is full, failed or closed never accepts a record
  /// again.
  public boolean accepts(int stream, int length) {
    return appendable() && batches.accepts(length) && (streams.knows(stream) || streams.hasRoom());
  }

  /// Like [#accepts], but for truncating a stream that has records.
  public boolean acceptsTruncation(int stream) {
    return appendable() && streams.knows(stream) && batches.accepts(streams.bytes());
  }

  /// Returns whether the stream has ever had a record.
  public boolean knows(int stream) {
    return streams.knows(stream);
  }

  /// Returns the maximum payload size of a record.
  public int recordBytesMax() {
    return config.payloadBytesMax();
  }

  /// Returns whether the log can accept appends, now or later.
  public boolean appendable() {
    return (stage == Stage.OPEN || stage == Stage.ROTATING) && !closing;
  }

  @Override
  public void step(long nowNanos, LogInput input, Effects<LogEffect> effects) {
    operations.begin(effects);
    try {
      switch (input) {
        case LogInput.Open(LogIdentity identity, boolean adopt) -> onOpen(identity, adopt);
        case LogInput.Inspect _ -> onInspect();
        case LogInput.Append append -> onAppend(append);
        case LogInput.Written _ -> {}
        case LogInput.TruncateSuffix(int stream, long from) -> onTruncateSuffix(stream, from);
        case LogInput.TruncatePrefix(int stream, long through) -> onTruncatePrefix(stream, through);
        case LogInput.Disk(DiskEvent event) -> onDisk(nowNanos, event);
        case LogInput.Wake _ -> onWake(nowNanos);
        case LogInput.Close _ -> closing = true;
      }
      if (!(input instanceof LogInput.Append append && append.more())) {
        advance(nowNanos);
        checkInvariants();
      }
    } finally {
      operations.end();
    }
  }

  private void checkInvariants() {
    if (stage == Stage.OPEN || stage == Stage.ROTATING) {
      batches.checkInvariants();
      Invariant.check(segments.getLast() == batches.tail(), "only the last segment is written");
      Invariant.check(
          acknowledged <= batches.submitted(), "only submitted records can be acknowledged");
      Invariant.check(
          nextSegment == null || stage == Stage.ROTATING, "only a rotation has a next segment");
    }
  }

  private void onOpen(LogIdentity identity, boolean adopt) {
    if (stage == Stage.AWAITING_REOPEN) {
      rewriteTail(Invariant.present(recovery, "no recovery is in progress"));
      return;
    }
    recover(identity, adopt);
  }

  private void onInspect() {
    inspecting = true;
    recover(null, true);
  }

  private void recover(@Nullable LogIdentity expected, boolean adopt) {
    Invariant.check(stage == Stage.NEW, "the log must be opened only once");
    stage = Stage.RECOVERING;
    recovery = new LogRecovery(config, operations, allocator, expected, adopt, null);
    recovery.begin();
  }

  private void onAppend(LogInput.Append append) {
    int stream = append.stream();
    Invariant.check(stream >= 0 && stream <= 0xffff, "stream must be between 0 and 65535");
    Invariant.check(accepts(stream, append.length()), "the log cannot accept the record");
    long next = streams.last(stream) + 1;
    long index = append.index() == 0 ? next : append.index();
    boolean startsStream = !streams.knows(stream) || (streams.empty(stream) && index > next);
    Invariant.check(
        index > 0 && (index == next || startsStream), "a stream's indexes must be consecutive");
    streams.onAppend(stream, index);
    batches.append(
        stream, RecordKind.DATA, index, append.bytes(), append.offset(), append.length());
  }

  private void onTruncateSuffix(int stream, long from) {
    Invariant.check(acceptsTruncation(stream), "the log cannot accept the record");
    Invariant.check(
        from >= streams.first(stream), "a suffix truncation must begin at a retained index");
    streams.truncateSuffix(stream, from);
    batches.append(stream, RecordKind.TRUNCATE_SUFFIX, from, new byte[0], 0, 0);
  }

  private void onTruncatePrefix(int stream, long through) {
    Invariant.check(acceptsTruncation(stream), "the log cannot accept the record");
    streams.truncatePrefix(stream, through);
    long from = start;
    for (Segment segment : segments) {
      from = Math.max(from, segment.firstSequence());
      if (!segment.droppable(streams)) {
        break;
      }
    }
    truncations.add(new PendingTruncation(batches.nextSequence(), from));
    byte[] table = streams.encode(from);
    batches.append(stream, RecordKind.TRUNCATE_PREFIX, through, table, 0, table.length);
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    Operations.Part part = operations.onCompleted(event.ticket());
    switch (part) {
      case RECOVERY -> onRecovery(nowNanos, event);
      case PREPARATION -> {
        DiskEvent.Failed failure = preallocator.on(event);
        if (failure != null) {
          poison(failure.reason());
        }
      }
      case BATCHES, SYNC, ROTATION -> {
        if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
          poison(reason);
        } else if (stage != Stage.STOPPED) {
          onDone(nowNanos, part);
        }
      }
      case REMOVAL -> {
        // A file that could not be deleted is cleaned up by the next recovery.
      }
    }
  }

  private void onDone(long nowNanos, Operations.Part part) {
    switch (part) {
      case BATCHES -> batches.onWritten();
      case SYNC -> {
        batches.onSynced(nowNanos);
        reclaimSegments();
      }
      case ROTATION -> onHeader();
      case RECOVERY, PREPARATION, REMOVAL ->
          Invariant.check(false, "unexpected completion for this part of the log");
    }
    long through = config.policy().acknowledgesSynced() ? batches.synced() : batches.written();
    if (through > acknowledged) {
      acknowledged = through;
      operations.emit(new LogEffect.Acknowledged(through));
    }
  }

  private void onRecovery(long nowNanos, DiskEvent event) {
    LogRecovery recovered = Invariant.present(recovery, "no recovery is in progress");
    if (stage == Stage.RECOVERING) {
      recovered.on(event);
      LogEffect failure = recovered.failure();
      LogEffect damagedTail = recovered.damagedTail();
      if (inspecting) {
        onInspected(recovered);
        return;
      }
      if (failure != null) {
        stop(failure);
      } else if (recovered.ended()
          && forReplica
          && (recovered.doubtful() || recovered.segments().isEmpty())) {
        stage = Stage.AWAITING_REOPEN;
        operations.emit(new LogEffect.Inspected(recovered.inspection()));
      } else if (damagedTail != null) {
        stop(damagedTail);
      } else if (recovered.ended()) {
        rewriteTail(recovered);
      }
    } else if (stage == Stage.REWRITING) {
      TailRewrite tailRewrite = Invariant.present(rewrite, "no tail rewrite is in progress");
      tailRewrite.on(event);
      if (tailRewrite.ended()) {
        onTailRewritten(nowNanos, recovered, tailRewrite);
      }
    }
  }

  private void rewriteTail(LogRecovery recovered) {
    stage = Stage.REWRITING;
    rewrite = new TailRewrite(config, operations, allocator, recovered);
    rewrite.begin();
  }

  private void onInspected(LogRecovery recovered) {
    if (recovered.ended() && operations.idle()) {
      stage = Stage.STOPPED;
      closing = true;
      operations.emit(new LogEffect.Inspected(recovered.inspection()));
    }
  }

  private void onTailRewritten(long nowNanos, LogRecovery recovered, TailRewrite tailRewrite) {
    DiskEvent.Failed failure = tailRewrite.failure();
    if (failure != null && !failure.full()) {
      stop(new LogEffect.Refused(failure.reason()));
      return;
    }
    segments = new ArrayList<>(recovered.segments().subList(0, recovered.retainedSegmentCount()));
    streams = recovered.streams();
    long last = failure == null ? recovered.last() : recovered.durable();
    start = Math.min(recovered.start(), last + 1);
    acknowledged = last;
    doubtful = recovered.doubtful();
    if (failure == null) {
      trimLastSegment();
      segments.add(tailRewrite.segment());
      batches.switchTo(tailRewrite.segment(), last);
      reclaimLeftovers(recovered, tailRewrite.reused());
      prepareNext();
      batches.mark(nowNanos);
      stage = Stage.OPEN;
    } else {
      stage = Stage.READ_ONLY;
    }
    operations.emit(
        new LogEffect.Opened(
            new Recovered(
                recovered.segments().isEmpty(),
                Invariant.present(recovered.identity(), "the log's identity is unknown"),
                start,
                last,
                failure == null ? last - recovered.durable() : 0,
                recovered.truncated(),
                failure == null ? "" : failure.reason())));
    recovery = null;
    rewrite = null;
  }

  /// Frees the unused space of the last recovered segment, which receives no more writes.
  private void trimLastSegment() {
    if (!segments.isEmpty() && segments.getLast().shrinkToFit()) {
      Segment last = segments.getLast();
      operations.submit(
          Operations.Part.REMOVAL, new DiskOperation.Truncate(last.file(), last.fileBytes()));
    }
  }

  /// Deletes the files that are not part of the recovered log.
  private void reclaimLeftovers(LogRecovery recovered, @Nullable Long reusedOrdinal) {
    for (long ordinal : recovered.leftovers()) {
      if (reusedOrdinal == null || ordinal != reusedOrdinal) {
        String file = Segment.path(config.directory(), ordinal);
        operations.submit(Operations.Part.REMOVAL, new DiskOperation.Delete(file));
      }
    }
  }

  /// Starts preallocating the next segment's file. Filling it with zeros pays off only if recent
  /// batches were small.
  private void prepareNext() {
    SegmentHeader header = batches.tail().header();
    preallocator.begin(
        Segment.path(config.directory(), header.ordinal() + 1), header, zeroFill.worthwhile());
  }

  private void onWake(long nowNanos) {
    wakeAtNanos = Long.MAX_VALUE;
    if (stage == Stage.OPEN
        && batches.quiescent()
        && nowNanos - batches.lastWriteNanos() >= MARK_AFTER_NANOS) {
      batches.mark(nowNanos);
    }
  }

  private void advance(long nowNanos) {
    if (stage == Stage.OPEN && !batches.advance(nowNanos, closing)) {
      stage = Stage.ROTATING;
    }
    if (stage == Stage.ROTATING) {
      rotate(nowNanos);
    }
    if (closing) {
      close(nowNanos);
    } else if (stage == Stage.OPEN) {
      scheduleWake();
    }
  }

  private void rotate(long nowNanos) {
    if (!batches.quiescent()) {
      batches.advance(nowNanos, true);
      return;
    }
    if (nextSegment != null) {
      return;
    }
    DiskEvent.Failed full = preallocator.full();
    if (full != null && !preallocationRetried) {
      preallocationRetried = true;
      preallocator.retry();
    } else if (full != null) {
      batches.drop();
      truncations.clear();
      stage = Stage.READ_ONLY;
      operations.emit(new LogEffect.Full(batches.submitted(), full.reason()));
    } else if (preallocator.ready()) {
      beginSegment();
    }
  }

  private void beginSegment() {
    Invariant.check(
        batches.quiescent(), "a full segment must be synced before the next one begins");
    Segment tail = batches.tail();
    SegmentHeader header = SegmentHeader.after(tail, start, batches.synced(), config);
    nextSegment = new Segment(config.directory(), header, config.segmentBytes());
    headerWritten = false;
    operations.submit(
        Operations.Part.ROTATION,
        new DiskOperation.Write(preallocator.file(), 0, header.image(allocator)));
  }

  private void onHeader() {
    Invariant.check(stage == Stage.ROTATING, "a header is written only during a rotation");
    Segment segment = Invariant.present(nextSegment, "no rotation is in progress");
    if (!headerWritten) {
      headerWritten = true;
      operations.submit(Operations.Part.ROTATION, new DiskOperation.Sync(segment.file()));
      return;
    }
    nextSegment = null;
    preallocationRetried = false;
    segments.add(segment);
    batches.switchTo(segment, batches.synced());
    zeroFill.onSegment(preallocator.unwritten());
    prepareNext();
    stage = Stage.OPEN;
  }

  /// Advances the start past the durable truncations, and deletes the segments before it.
  private void reclaimSegments() {
    while (!truncations.isEmpty() && truncations.getFirst().sequence() <= batches.synced()) {
      start = Math.max(start, truncations.removeFirst().start());
    }
    Invariant.check(start <= batches.synced() + 1, "only synced records can be dropped");
    while (segments.size() > 1 && segments.get(1).firstSequence() <= start) {
      Segment dead = segments.removeFirst();
      operations.submit(Operations.Part.REMOVAL, new DiskOperation.Delete(dead.file()));
    }
  }

  private void scheduleWake() {
    long due = batches.dueNanos();
    if (batches.quiescent() && batches.markable()) {
      due = Math.min(due, batches.lastWriteNanos() + MARK_AFTER_NANOS);
    }
    if (due < wakeAtNanos) {
      wakeAtNanos = due;
      operations.emit(new LogEffect.WakeAt(due));
    }
  }

  private void close(long nowNanos) {
    boolean done =
        switch (stage) {
          case NEW, AWAITING_REOPEN, READ_ONLY, STOPPED -> true;
          case OPEN -> flushedForClose(nowNanos);
          case RECOVERING, REWRITING, ROTATING, CLOSED -> false;
        };
    if (done && operations.idle()) {
      stage = Stage.CLOSED;
      operations.emit(new LogEffect.Closed());
    }
  }

  /// Writes and syncs a final mark once all records are synced. Returns whether that has finished.
  private boolean flushedForClose(long nowNanos) {
    if (batches.queued() || !batches.quiescent()) {
      return false;
    }
    if (!closeMarked) {
      closeMarked = true;
      if (batches.mark(nowNanos)) {
        batches.sync(nowNanos);
        return false;
      }
    }
    return true;
  }

  /// Stops the log permanently after a failed write or sync.
  private void poison(String reason) {
    if (stage != Stage.STOPPED) {
      stop(new LogEffect.Poisoned(acknowledged, reason));
    }
  }

  private void stop(LogEffect failure) {
    stage = Stage.STOPPED;
    operations.emit(failure);
  }
}
