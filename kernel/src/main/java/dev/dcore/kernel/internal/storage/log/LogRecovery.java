package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.log.Inspection.SegmentFacts;
import dev.dcore.kernel.internal.storage.log.SegmentDirectory.Entry;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.Recovered;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The read-only phase of crash recovery. It finds the valid records in a log's directory, and
/// distinguishes a torn tail (an interrupted last write) from corruption. [TailRewrite] then makes
/// the result durable.
///
/// A segment file consists of *batches*, and a batch holds the records of one write. A segment's
/// number is its *ordinal*, and a record's number is its *sequence*. Every header has a field
/// `durableThrough`: the last sequence that was known to be synced when the header was written.
///
/// Invariant: if a surviving header proves that a record was synced, recovery never truncates that
/// record. It reports corruption instead.
///
/// 1. Read the header of every segment ([SegmentDirectory]).
/// 2. Find the *tip*, the newest valid segment ([NewestSegment]).
/// 3. Follow each header's `previous` back from the tip. Each segment must end where the next
///    begins.
/// 4. Verify every batch, oldest first. An invalid batch before the tip is corruption, because a
///    segment begins only after its predecessors are synced.
/// 5. Search the rest of the tip for intact batch headers. All records up to the highest
///    `durableThrough` were certainly synced, so a log that ends earlier is corrupt.
///
/// Valid records after `durableThrough` are kept, but may exist only in the page cache. Anything
/// after them is truncated as a torn tail. If that tail contains a sector that was clearly never
/// written, it is certainly torn. Otherwise it could also consist of synced records that were
/// corrupted later, so the result is marked [#doubtful]. If no torn write can explain it, it is
/// also a [#damagedTail].
///
/// The log is also corrupt in these cases:
///
/// - The tip ends with a [Seal]. A seal proves that a newer segment existed, which is now lost.
/// - There is no tip, but a preallocated file proves that a log existed. The whole log is lost.
/// - The tip is shorter than its header says, and no zeros follow its last batch.
final class LogRecovery {
  private enum Stage {
    HEADERS,
    TIP,
    BATCHES,
    ENDED
  }

  private final LogConfig config;
  private final Operations operations;
  private final IntFunction<ByteBuffer> allocator;
  private final SegmentDirectory directory;
  private final LogSalvage.@Nullable Collector salvage;

  private Stage stage = Stage.HEADERS;

  /// The index in `segments` of the segment being verified.
  private int next;

  private @Nullable SegmentScan scan;
  private @Nullable NewestSegment search;

  // The log's segments, oldest first. This field and those below hold the results of the recovery.
  private final List<Segment> segments = new ArrayList<>();
  private final StreamTable streams = new StreamTable();
  private long start = 1;
  private long durable;
  private @Nullable LogEffect failure;

  private final List<Recovered.Truncated> truncated = new ArrayList<>();
  private boolean doubtful;
  private @Nullable LogEffect damagedTail;

  /// Prepares a recovery.
  ///
  /// @param expected the identity that the log must have; null to accept any
  /// @param adopt whether to accept a log with a different identity, provided that it belongs to
  ///   the same cluster
  /// @param salvage receives the intact records, including those that follow a corrupt part; null
  ///   to stop at the first corruption
  LogRecovery(
      LogConfig config,
      Operations operations,
      IntFunction<ByteBuffer> allocator,
      @Nullable LogIdentity expected,
      boolean adopt,
      LogSalvage.@Nullable Collector salvage) {
    this.salvage = salvage;
    this.config = config;
    this.operations = operations;
    this.allocator = allocator;
    this.directory = new SegmentDirectory(config, operations, allocator, expected, adopt);
  }

  void begin() {
    directory.begin();
  }

  boolean ended() {
    return stage == Stage.ENDED;
  }

  /// Returns why the log cannot be opened, or null if it can.
  @Nullable LogEffect failure() {
    return failure;
  }

  /// Returns the corruption at the end of the log that no torn write explains, or null.
  @Nullable LogEffect damagedTail() {
    return damagedTail;
  }

  /// Returns the log's identity, or null if none was expected and no file records one.
  @Nullable LogIdentity identity() {
    return directory.identity();
  }

  /// Returns the log's segments, oldest first; empty if there was no log.
  List<Segment> segments() {
    return segments;
  }

  /// Returns how many of the [#segments] remain part of the log. The tip is dropped if none of its
  /// records is known to be synced. All other segments remain.
  int retainedSegmentCount() {
    boolean tipNeeded = !segments.isEmpty() && segments.getLast().firstSequence() <= durable;
    return segments.isEmpty() || tipNeeded ? segments.size() : segments.size() - 1;
  }

  StreamTable streams() {
    return streams;
  }

  /// Returns the first retained sequence.
  long start() {
    return start;
  }

  /// Returns the last sequence that is known to be synced.
  long durable() {
    return durable;
  }

  /// Returns the last valid sequence.
  long last() {
    return segments.isEmpty() ? 0 : segments.getLast().nextSequence() - 1;
  }

  List<Recovered.Truncated> truncated() {
    return truncated;
  }

  /// Returns whether any [#truncated] record may have been synced.
  boolean doubtful() {
    return doubtful;
  }

  SegmentScan scan() {
    return Invariant.present(scan, "the scan has not started");
  }

  /// Returns the length of a segment file.
  long bytes(long ordinal) {
    return Invariant.present(
            directory.entries().get(ordinal), "the file is not in the directory listing")
        .bytes();
  }

  /// Returns the ordinals of all files that are not part of the log, in ascending order.
  List<Long> leftovers() {
    List<Long> others = new ArrayList<>(directory.entries().keySet());
    segments
        .subList(0, retainedSegmentCount())
        .forEach(segment -> others.remove(segment.ordinal()));
    return others;
  }

  SegmentDirectory directory() {
    return directory;
  }

  Inspection inspection() {
    List<String> others = new ArrayList<>();
    directory.entries().values().forEach(entry -> others.add(entry.path()));
    segments.forEach(segment -> others.remove(segment.file()));
    List<Inspection.SegmentFacts> facts =
        segments.stream().map(each -> SegmentFacts.of(each, bytes(each.ordinal()))).toList();
    LogEffect damage = failure == null ? damagedTail : failure;
    return new Inspection(identity(), start, durable, last(), facts, others, truncated, damage);
  }

  void on(DiskEvent event) {
    if (failure != null) {
      return;
    }
    if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
      fail(new LogEffect.Refused(reason));
    } else if (stage == Stage.HEADERS) {
      directory.on(event);
      LogEffect.Refused refused = directory.refused();
      if (refused != null) {
        fail(refused);
      } else if (directory.ended()) {
        onHeaders();
      }
    } else if (event instanceof DiskEvent.Filled(long _, int bytes)) {
      scan().filled(bytes);
      advanceScan();
    } else {
      Invariant.check(false, "expected the result of a read");
    }
  }

  private NewestSegment search() {
    return Invariant.present(search, "the search for the tip has not started");
  }

  private void onHeaders() {
    int maxBatchBytes = config.batchBytesMax();
    long maxFileBytes = 0;
    for (Entry entry : directory.entries().values()) {
      if (entry.header() != null) {
        maxBatchBytes = Math.max(maxBatchBytes, entry.header().batchBytesMax());
      }
      maxFileBytes = Math.max(maxFileBytes, entry.bytes());
    }
    // The batch size is rounded up to a multiple of 8.
    scan = new SegmentScan(allocator, (maxBatchBytes + 7) & -8, maxFileBytes);
    search = new NewestSegment(directory, scan());
    stage = Stage.TIP;
    search().begin();
    onSearched();
  }

  private void onSearched() {
    if (!search().ended()) {
      advanceScan();
      return;
    }
    Segment tip = search().tip();
    if (tip != null) {
      segments.add(tip);
    }
    LogEffect error = search().failure();
    if (error != null && (salvage == null || tip == null)) {
      fail(error);
      return;
    }
    stage = Stage.BATCHES;
    if (tip == null) {
      finish();
    } else {
      addPredecessors(tip.header());
      scanNextSegment();
    }
  }

  private void addPredecessors(SegmentHeader tip) {
    for (SegmentHeader at = tip; at.firstSequence() > 1; ) {
      Entry before = directory.entries().get(at.previous());
      if (before == null || !before.started()) {
        return;
      }
      segments.addFirst(directory.segment(before));
      at = segments.getFirst().header();
    }
  }

  private void scanNextSegment() {
    Segment segment = segments.get(next);
    long last =
        next + 1 < segments.size() ? segments.get(next + 1).firstSequence() - 1 : Long.MAX_VALUE;
    durable = Math.max(durable, segment.header().durableThrough());
    start = Math.max(start, segment.header().start());
    if (salvage != null) {
      // Count the records that an earlier recovery copied into this segment as synced, even if
      // corruption has destroyed some of them.
      durable = Math.max(durable, segment.header().rewrittenThrough());
    }
    scan()
        .startChain(
            segment,
            segment.locate(segment.firstSequence()),
            bytes(segment.ordinal()),
            last,
            salvage == null
                ? (header, runs, buffer, _) -> onBatch(segment, header, runs, buffer)
                : salvage.visitorFor(segment));
    advanceScan();
  }

  private void onBatch(Segment segment, BatchHeader header, RecordRuns runs, ByteBuffer buffer) {
    segment.add(header.bytes(), header.checksum(), runs);
    for (int run = 0; run < runs.count(); run++) {
      int stream = runs.stream(run);
      if (runs.is(run, RecordKind.DATA)) {
        streams.onAppend(stream, runs.first(run), runs.last(run));
      } else if (runs.is(run, RecordKind.TRUNCATE_SUFFIX)) {
        streams.truncateSuffix(stream, runs.first(run));
      } else if (runs.is(run, RecordKind.TRUNCATE_PREFIX)) {
        start = Math.max(start, streams.decode(RecordFormat.payload(buffer, runs.position(run))));
      }
    }
  }

  private void onScanned() {
    Segment segment = segments.get(next);
    durable = Math.max(durable, scan().durableThroughMax());
    next++;
    if (next == segments.size()) {
      finish();
      return;
    }
    Segment following = segments.get(next);
    if (salvage != null) {
      salvage.visitorFor(segment).skipped(following.firstSequence() - segment.nextSequence());
      scanNextSegment();
    } else if (segment.nextSequence() != following.firstSequence()) {
      fail(scan().corrupt());
    } else if (segment.chain() != following.header().chain()) {
      String reason = "it is not the successor of " + segment.file();
      fail(new LogEffect.Corrupt(following.file(), 0, following.firstSequence(), reason));
    } else {
      scanNextSegment();
    }
  }

  private void finish() {
    if (!segments.isEmpty()) {
      Segment first = segments.getFirst();
      Segment tip = segments.getLast();
      if (scan().nextOrdinal() > 0) {
        // The tip ends with a seal, so a newer segment has been lost.
        fail(search().missingSuccessor(tip));
        return;
      }
      if (first.firstSequence() > start && salvage == null) {
        fail(missingPredecessorError(first));
        return;
      }
      if (last() < durable || scan().fileWasTruncated()) {
        fail(scan().corrupt());
        return;
      }
      if (scan().torn()) {
        truncated.add(scan().tornTail());
        doubtful = !scan().tornForCertain();
        damagedTail = scan().damagedForCertain() ? scan().corrupt() : null;
      }
      dropTruncatedSegments();
    }
    reportInterruptedRecoveries();
    stage = Stage.ENDED;
  }

  /// Reports what earlier, interrupted recoveries left behind. Each recovery copies the log's tail
  /// to a new segment, so an interrupted one leaves an incomplete copy.
  ///
  /// Sets `doubtful` in two cases:
  ///
  /// - An incomplete copy might be corrupt rather than torn.
  /// - Records that an earlier recovery could read are now missing. They may never have been
  ///   synced, but they may also have been synced and then corrupted.
  private void reportInterruptedRecoveries() {
    for (NewestSegment.InterruptedRecovery attempt : search().attempts()) {
      if (attempt.torn()) {
        truncated.add(attempt.tornTail());
        doubtful |= !attempt.tornForCertain();
      }
    }
    for (NewestSegment.InterruptedRecovery attempt : search().attempts()) {
      long lastRead = attempt.header().rewrittenThrough();
      if (truncated.isEmpty() && lastRead > last()) {
        long sourceOrdinal = attempt.header().rewrites();
        boolean inTip = !segments.isEmpty() && sourceOrdinal == segments.getLast().ordinal();
        String reason = "an earlier recovery could read this file through record " + lastRead;
        doubtful = true;
        truncated.add(
            new Recovered.Truncated(
                Segment.path(config.directory(), sourceOrdinal),
                inTip ? scan().end() : 0,
                last() + 1,
                0,
                reason));
      }
    }
  }

  /// Returns the error to report when the segment before `first` is needed but unusable or missing.
  ///
  /// A missing file may be only a symptom. The log may have deleted it legitimately after a
  /// truncation, and then lost the truncation record through damage to the tail. So if the file is
  /// gone and the tail is invalid, the error points at the tail.
  private LogEffect.Corrupt missingPredecessorError(Segment first) {
    long missing = first.header().previous();
    List<NewestSegment.InterruptedRecovery> attempts = search().attempts();
    NewestSegment.InterruptedRecovery suspect =
        NewestSegment.InterruptedRecovery.findSuspect(attempts, last());
    if (directory.entries().containsKey(missing)) {
      return directory.corrupt(missing, start);
    }
    if (suspect != null) {
      return suspect.corrupt();
    }
    if (scan().torn()) {
      return scan().corrupt();
    }
    return attempts.isEmpty() ? directory.corrupt(missing, start) : attempts.getFirst().corrupt();
  }

  /// Drops the segments before the log's start. A deleted segment can reappear if the crash
  /// preceded the sync of its directory.
  private void dropTruncatedSegments() {
    while (segments.size() > 1 && segments.get(1).firstSequence() <= start) {
      segments.removeFirst();
    }
  }

  /// Submits the scan's next reads, or moves to the next stage if the scan has ended.
  private void advanceScan() {
    SegmentScan current = scan();
    while (current.wantsRead()) {
      submit(current.read());
    }
    if (!current.ended()) {
      return;
    }
    switch (stage) {
      case TIP -> {
        search().onScanned();
        onSearched();
      }
      case BATCHES -> onScanned();
      case HEADERS, ENDED -> Invariant.check(false, "unexpected scan in stage " + stage);
    }
  }

  private void fail(LogEffect error) {
    stage = Stage.ENDED;
    failure = error;
  }

  private void submit(DiskOperation operation) {
    operations.submit(Operations.Part.RECOVERY, operation);
  }
}
