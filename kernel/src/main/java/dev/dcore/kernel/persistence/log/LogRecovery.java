package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.Inspection.SegmentFacts;
import dev.dcore.kernel.persistence.log.SegmentDirectory.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Finds out what a log's directory holds. It only reads.
///
/// 1. Every segment's header is read ([SegmentDirectory]).
/// 2. The tip is the newest segment that counts ([NewestSegment]).
/// 3. From the tip back, each header names the segment before it; each ends where the next begins.
/// 4. All of these are read in order, and every batch is checked. In all but the tip, damage is
///    corruption, since a segment begins when those before it are synced.
/// 5. What follows the last batch of the tip is searched for headers. The highest `durableThrough`
///    of all is what was synced for sure: when the log ends before that, it is corrupt there. What
///    it has beyond that is whole but may be nowhere but in the system's memory; what follows is a
///    torn write, and so is what an attempt read that is not there any more. Unless that lacks a
///    sector, it may as well be damage to records that were synced. When the tip has a [Seal], the
///    segment after it is lost, and when there is no tip, but a file that was made ahead, the whole
///    log is. A tip that is shorter than its header says, and has no zeros after its last batch,
///    has lost its end.
final class LogRecovery {
  private enum Stage {
    HEADERS,
    TIP,
    BATCHES,
    ENDED
  }

  private final LogConfig config;
  private final Operations operations;
  private final IntFunction<ByteBuffer> memory;
  private final SegmentDirectory directory;
  private final LogSalvage.@Nullable Finder salvage;

  private Stage stage = Stage.HEADERS;
  private int next;
  private @Nullable SegmentScan scan;
  private @Nullable NewestSegment search;

  // What it finds.
  private final List<Segment> segments = new ArrayList<>();
  private final StreamTable streams = new StreamTable();
  private long start = 1;
  private long durable;
  private @Nullable LogEffect failure;

  private final List<Recovered.Truncated> truncated = new ArrayList<>();
  private boolean doubtful;

  /// @param expected whose log it should be; null when any will do
  /// @param adopt whether another id of the same cluster will do
  /// @param salvage takes what is intact, also after damage; null when damage ends it
  LogRecovery(
      LogConfig config,
      Operations operations,
      IntFunction<ByteBuffer> memory,
      @Nullable LogIdentity expected,
      boolean adopt,
      LogSalvage.@Nullable Finder salvage) {
    this.salvage = salvage;
    this.config = config;
    this.operations = operations;
    this.memory = memory;
    this.directory = new SegmentDirectory(config, operations, memory, expected, adopt);
  }

  void begin() {
    directory.begin();
  }

  boolean ended() {
    return stage == Stage.ENDED;
  }

  /// Why the log cannot be opened; null when it can.
  @Nullable LogEffect failure() {
    return failure;
  }

  /// Null when any would do and there is none.
  @Nullable LogIdentity identity() {
    return directory.identity();
  }

  /// The log, oldest segment first; none when there was no log.
  List<Segment> segments() {
    return segments;
  }

  /// Of [#segments], those that hold something that was synced for sure.
  int needed() {
    boolean tipNeeded = !segments.isEmpty() && segments.getLast().firstSequence() <= durable;
    return segments.isEmpty() || tipNeeded ? segments.size() : segments.size() - 1;
  }

  StreamTable streams() {
    return streams;
  }

  /// The first sequence that counts.
  long start() {
    return start;
  }

  /// Synced for sure.
  long durable() {
    return durable;
  }

  /// Whole and in order.
  long last() {
    return segments.isEmpty() ? 0 : segments.getLast().nextSequence() - 1;
  }

  List<Recovered.Truncated> truncated() {
    return truncated;
  }

  /// Whether anything that was [#truncated] may have been synced.
  boolean doubtful() {
    return doubtful;
  }

  SegmentScan scan() {
    return Invariant.present(scan, "a recovery that found a log has scanned it");
  }

  /// Of a file of the directory.
  long bytes(long ordinal) {
    return Invariant.present(directory.entries().get(ordinal), "a file that is there").bytes();
  }

  /// The ordinals of all files that are not part of the log, in ascending order.
  List<Long> leftovers() {
    List<Long> others = new ArrayList<>(directory.entries().keySet());
    segments.subList(0, needed()).forEach(segment -> others.remove(segment.ordinal()));
    return others;
  }

  SegmentDirectory directory() {
    return directory;
  }

  /// All of it, for people.
  Inspection inspection() {
    List<String> others = new ArrayList<>();
    directory.entries().values().forEach(entry -> others.add(entry.path()));
    segments.forEach(segment -> others.remove(segment.file()));
    List<Inspection.SegmentFacts> facts =
        segments.stream().map(each -> SegmentFacts.of(each, bytes(each.ordinal()))).toList();
    return new Inspection(identity(), start, durable, last(), facts, others, truncated, failure);
  }

  void on(DiskEvent event) {
    if (failure != null) {
      return;
    }
    if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
      refuse(reason);
    } else if (stage == Stage.HEADERS) {
      directory.on(event);
      String refused = directory.refused();
      if (refused != null) {
        refuse(refused);
      } else if (directory.ended()) {
        onHeaders();
      }
    } else if (event instanceof DiskEvent.Filled(long _, int bytes)) {
      scan().filled(bytes);
      goOn();
    } else {
      Invariant.check(false, "a recovery only reads");
    }
  }

  private NewestSegment search() {
    return Invariant.present(search, "it begins when the headers are read");
  }

  private void onHeaders() {
    int largest = config.batchBytesMax();
    long longest = 0;
    for (Entry entry : directory.entries().values()) {
      if (entry.header() != null) {
        largest = Math.max(largest, entry.header().batchBytesMax());
      }
      longest = Math.max(longest, entry.bytes());
    }
    scan = new SegmentScan(memory, (largest + 7) & -8, longest);
    search = new NewestSegment(directory, scan());
    stage = Stage.TIP;
    search().begin();
    onSearched();
  }

  private void onSearched() {
    if (!search().ended()) {
      goOn();
      return;
    }
    Segment tip = search().tip();
    if (tip != null) {
      segments.add(tip);
    }
    LogEffect why = search().failure();
    if (why != null && (salvage == null || tip == null)) {
      fail(why);
      return;
    }
    stage = Stage.BATCHES;
    if (tip == null) {
      onBatches();
    } else {
      addBefore(tip.header());
      nextBatches();
    }
  }

  private void addBefore(SegmentHeader tip) {
    for (SegmentHeader at = tip; at.firstSequence() > 1; ) {
      Entry before = directory.entries().get(at.previous());
      if (before == null || !before.begun()) {
        return;
      }
      segments.addFirst(directory.segment(before));
      at = segments.getFirst().header();
    }
  }

  private void nextBatches() {
    Segment segment = segments.get(next);
    long last =
        next + 1 < segments.size() ? segments.get(next + 1).firstSequence() - 1 : Long.MAX_VALUE;
    durable = Math.max(durable, segment.header().durableThrough());
    start = Math.max(start, segment.header().start());
    if (salvage != null) {
      // This segment may lack some of what it repeats, since it was damaged.
      durable = Math.max(durable, segment.header().rewrittenThrough());
    }
    scan()
        .chain(
            segment,
            segment.place(segment.firstSequence()),
            bytes(segment.ordinal()),
            last,
            salvage == null
                ? (header, runs, buffer, _) -> onBatch(segment, header, runs, buffer)
                : salvage.in(segment));
    goOn();
  }

  private void onBatch(Segment segment, BatchHeader header, RecordRuns runs, ByteBuffer buffer) {
    segment.add(header.bytes(), header.checksum(), runs);
    for (int run = 0; run < runs.count(); run++) {
      int stream = runs.stream(run);
      if (runs.is(run, RecordKind.DATA)) {
        streams.data(stream, runs.first(run), runs.last(run));
      } else if (runs.is(run, RecordKind.TRUNCATE_SUFFIX)) {
        streams.truncateSuffix(stream, runs.first(run));
      } else if (runs.is(run, RecordKind.TRUNCATE_PREFIX)) {
        start = Math.max(start, streams.decode(RecordFormat.payload(buffer, runs.place(run))));
      }
    }
  }

  private void onScanned() {
    Segment segment = segments.get(next);
    durable = Math.max(durable, scan().marks());
    next++;
    if (next == segments.size()) {
      onBatches();
      return;
    }
    Segment following = segments.get(next);
    if (salvage != null) {
      salvage.in(segment).skipped(following.firstSequence() - segment.nextSequence());
      nextBatches();
    } else if (segment.nextSequence() != following.firstSequence()) {
      fail(scan().corrupt());
    } else if (segment.chain() != following.header().chain()) {
      String why = "it does not continue " + segment.file();
      fail(new LogEffect.Corrupt(following.file(), 0, following.firstSequence(), why));
    } else {
      nextBatches();
    }
  }

  private void onBatches() {
    if (!segments.isEmpty()) {
      Segment first = segments.getFirst();
      Segment tip = segments.getLast();
      if (scan().next() > 0) {
        fail(search().lostBehind(tip));
        return;
      }
      if (first.firstSequence() > start && salvage == null) {
        fail(incomplete(first));
        return;
      }
      if (last() < durable || scan().cutShort()) {
        fail(scan().corrupt());
        return;
      }
      if (scan().torn()) {
        truncated.add(scan().cut());
        doubtful = !scan().cutOff();
      }
      dropDead();
    }
    addAttempts();
    stage = Stage.ENDED;
  }

  /// What was torn in an attempt may be more than a crash during it left. What one read and is not
  /// there any more was not synced, or was damaged.
  private void addAttempts() {
    for (NewestSegment.InterruptedRecovery attempt : search().attempts()) {
      if (attempt.torn()) {
        truncated.add(attempt.cut());
        doubtful |= !attempt.cutOff();
      }
    }
    for (NewestSegment.InterruptedRecovery attempt : search().attempts()) {
      long read = attempt.header().rewrittenThrough();
      if (truncated.isEmpty() && read > last()) {
        long lost = attempt.header().repeats();
        boolean inTip = !segments.isEmpty() && lost == segments.getLast().ordinal();
        String why = "an earlier recovery read it through record " + read;
        doubtful = true;
        truncated.add(
            new Recovered.Truncated(
                Segment.path(config.directory(), lost),
                inTip ? scan().end() : 0,
                last() + 1,
                0,
                why));
      }
    }
  }

  /// A segment is not there that was needed when the last intact batch was written. When its file
  /// is gone as well, and the end of the log is not whole, it was dropped by a truncation that
  /// stood there, and that was synced first: the damage is at the end.
  private LogEffect.Corrupt incomplete(Segment first) {
    long missing = first.header().previous();
    List<NewestSegment.InterruptedRecovery> attempts = search().attempts();
    NewestSegment.InterruptedRecovery blamed =
        NewestSegment.InterruptedRecovery.blamed(attempts, last());
    if (directory.entries().containsKey(missing)) {
      return directory.corrupt(missing, start);
    }
    if (blamed != null) {
      return blamed.corrupt();
    }
    if (scan().torn()) {
      return scan().corrupt();
    }
    return attempts.isEmpty() ? directory.corrupt(missing, start) : attempts.getFirst().corrupt();
  }

  /// A segment that was dropped may be back, when a crash came before its directory was synced.
  private void dropDead() {
    while (segments.size() > 1 && segments.get(1).firstSequence() <= start) {
      segments.removeFirst();
    }
  }

  /// Asks for what the scan wants next, or goes on when it has ended.
  private void goOn() {
    SegmentScan current = scan();
    while (current.wantsRead()) {
      ask(current.read());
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
      case HEADERS, ENDED -> Invariant.check(false, "a scan in stage " + stage);
    }
  }

  private void refuse(String reason) {
    fail(new LogEffect.Refused(reason));
  }

  private void fail(LogEffect why) {
    stage = Stage.ENDED;
    failure = why;
  }

  private void ask(DiskOperation operation) {
    operations.ask(Operations.Part.RECOVERY, operation);
  }
}
