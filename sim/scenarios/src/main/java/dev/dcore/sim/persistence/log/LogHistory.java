package dev.dcore.sim.persistence.log;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.log.Recovered;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The model of a write-ahead log for crash tests: all requests and acknowledgements, across the
/// restarts of one data directory. A *sequence* numbers a record in the whole log, and an *index*
/// numbers it within its *stream*, one of several logical logs that share the files. A prefix
/// truncation *releases* a stream's oldest records.
///
/// After each recovery it checks that:
///
/// - every acknowledged record survives, unless it was truncated, and no released record is read;
/// - sequences have no gaps, and each record equals what was appended, byte for byte;
/// - the surviving unacknowledged records are a prefix of those requested;
/// - each stream's index range matches its surviving appends and truncations;
/// - recovered records are durable: they count as acknowledged from then on.
@Internal
public final class LogHistory {
  /// The kind of a record.
  enum Kind {
    DATA,
    SUFFIX_TRUNCATED,
    PREFIX_TRUNCATED
  }

  /// One requested record.
  ///
  /// @param index the index of a data record, the first index that a suffix truncation removes, or
  ///   the last that a prefix truncation releases
  /// @param knownSynced the last sequence known to be synced at the time of the request
  record Request(
      long sequence, Kind kind, int stream, long index, byte[] bytes, long knownSynced) {}

  /// The live indexes of a stream, both inclusive.
  record IndexRange(long first, long last) {}

  private final SyncPolicy policy;

  /// The records that the log may hold. Sequence `n` is at index `n - 1`.
  private final List<Request> requests = new ArrayList<>();

  private @Nullable Inspection inspected;

  /// The last sequence that the next recovery must find.
  private long acknowledged;

  /// The last sequence that the latest recovery found, and so made durable.
  private long synced;

  /// Creates an empty history. The sync policy determines whether acknowledged records must survive
  /// a power loss.
  public LogHistory(SyncPolicy policy) {
    this.policy = policy;
  }

  long acknowledged() {
    return acknowledged;
  }

  /// Returns the highest sequence that the log may hold.
  long last() {
    return requests.size();
  }

  Request at(long sequence) {
    return requests.get((int) sequence - 1);
  }

  /// Returns the payload size of the records from `from`, inclusive, to `to`, exclusive.
  long bytes(long from, long to) {
    long bytes = 0;
    for (long sequence = from; sequence < to; sequence++) {
      bytes += at(sequence).bytes().length;
    }
    return bytes;
  }

  /// Returns whether the batch that contains record `sequence` proves that record `earlier` was
  /// synced, and certainly lies at or after `minProofOffset` in the file. A batch can prove this
  /// because it stores how far the log was synced when the batch was written.
  ///
  /// The model does not know the batch's exact offset. It computes a lower bound by adding up the
  /// sizes of the synced records, which all come before the batch.
  ///
  /// @param offset a lower bound for the file offset of the record `earlier`
  boolean provesSynced(long sequence, long earlier, long offset, long minProofOffset) {
    long knownSynced = at(sequence).knownSynced();
    return knownSynced >= earlier && offset + bytes(earlier, knownSynced + 1) >= minProofOffset;
  }

  void onRequested(long sequence, Kind kind, int stream, long index, byte[] bytes) {
    require(
        sequence == requests.size() + 1,
        "the record after " + requests.size() + " would have sequence " + sequence);
    requests.add(new Request(sequence, kind, stream, index, bytes, knownSynced()));
  }

  void onAcknowledged(long through) {
    require(
        through > acknowledged && through <= requests.size(),
        "record "
            + through
            + " was acknowledged, but the pending records are "
            + (acknowledged + 1)
            + " to "
            + requests.size());
    acknowledged = through;
  }

  /// Discards the requests after sequence `through`, which the log has reported as not written.
  void onNotWritten(long through) {
    require(
        through >= acknowledged,
        "the log acknowledged record " + acknowledged + ", but wrote only up to " + through);
    discardAfter(through);
  }

  /// Records a power loss, after which only the records known to be synced must survive. If the
  /// sync policy acknowledges before syncing, acknowledged records may be lost.
  void onPowerLost() {
    acknowledged = knownSynced();
  }

  /// Returns the last sequence that is known to be synced.
  long knownSynced() {
    return policy.acknowledgesSynced() ? acknowledged : synced;
  }

  /// Allows the loss of acknowledged records in a corrupted tail. Call it only if the log reported
  /// the truncation and had no evidence that the records were synced.
  void onTailCorrupted(Recovered found) {
    acknowledged = Math.min(acknowledged, found.lastSequence());
  }

  /// Checks a recovery, and adopts its result as durable.
  void onOpened(Recovered found) {
    long last = found.lastSequence();
    require(
        last >= acknowledged,
        "record " + (last + 1) + " was acknowledged and is gone" + truncationNote(found));
    require(last <= requests.size(), "record " + last + " was never appended");
    requireLiveRecordsRetained(found);
    discardAfter(last);
    acknowledged = last;
    synced = last;
  }

  /// Saves the result of inspecting the files before they are damaged.
  void onInspected(Inspection found) {
    inspected = found;
  }

  Inspection inspected() {
    return Invariant.present(inspected, "the log was not inspected before the damage");
  }

  /// Checks a read-only recovery, which may omit the records that it cannot make durable.
  void onOpenedReadOnly(Recovered found) {
    require(
        found.lastSequence() <= requests.size(), "the log has records that were never appended");
  }

  private void requireLiveRecordsRetained(Recovered found) {
    Map<Integer, IndexRange> streams = streams(found.lastSequence());
    for (Request request : requests.subList(0, (int) found.lastSequence())) {
      IndexRange range = streams.getOrDefault(request.stream(), new IndexRange(1, 0));
      boolean needed =
          request.kind() == Kind.DATA
              && request.index() >= range.first()
              && request.index() <= range.last();
      require(
          !needed || request.sequence() >= found.firstSequence(),
          "record "
              + request.sequence()
              + " is missing, although it was never truncated"
              + truncationNote(found));
    }
  }

  /// Returns the expected range of each stream if the log ends at this sequence.
  Map<Integer, IndexRange> streams(long last) {
    Map<Integer, IndexRange> streams = new TreeMap<>();
    for (Request request : requests.subList(0, (int) last)) {
      streams.compute(request.stream(), (_, range) -> rangeAfter(request, range));
    }
    return streams;
  }

  private static IndexRange rangeAfter(Request request, @Nullable IndexRange previous) {
    IndexRange range =
        previous == null ? new IndexRange(request.index(), request.index() - 1) : previous;
    return switch (request.kind()) {
      case DATA -> new IndexRange(range.first(), request.index());
      case SUFFIX_TRUNCATED ->
          new IndexRange(range.first(), Math.min(range.last(), request.index() - 1));
      case PREFIX_TRUNCATED ->
          new IndexRange(
              Math.max(range.first(), Math.min(request.index(), range.last()) + 1), range.last());
    };
  }

  /// Checks the records that a reader returned when it read from sequence `from` to the end of the
  /// log.
  ///
  /// @param last the log's last sequence
  void onRead(long from, long last, List<LogRecord> read) {
    Map<Integer, IndexRange> streams = streams(last);
    List<LogRecord> unmatched = new ArrayList<>(read);
    for (Request request : requests.subList((int) Math.min(from - 1, last), (int) last)) {
      boolean dropped =
          request.kind() == Kind.PREFIX_TRUNCATED
              || (request.kind() == Kind.DATA
                  && request.index()
                      < streams.getOrDefault(request.stream(), new IndexRange(1, 0)).first());
      if (!dropped) {
        require(!unmatched.isEmpty(), "record " + request.sequence() + " cannot be read");
        requireSame(request, unmatched.removeFirst());
      }
    }
    require(
        unmatched.isEmpty(),
        () ->
            "record " + unmatched.getFirst().sequence() + " was read, but should no longer exist");
  }

  /// Checks the records that a reader returned during appends: all must be acknowledged and
  /// unchanged.
  void onTail(List<LogRecord> read) {
    long previous = 0;
    for (LogRecord record : read) {
      require(
          record.sequence() > previous && record.sequence() <= acknowledged,
          () ->
              "record "
                  + record.sequence()
                  + " was read out of order or beyond the last acknowledged record, "
                  + acknowledged);
      previous = record.sequence();
      requireSame(at(record.sequence()), record);
    }
  }

  private static void requireSame(Request request, LogRecord record) {
    boolean same =
        record.sequence() == request.sequence()
            && record.stream() == request.stream()
            && record.index() == request.index()
            && record.truncation() == (request.kind() == Kind.SUFFIX_TRUNCATED)
            && Arrays.equals(record.bytes(), request.bytes());
    require(
        same,
        () ->
            "record "
                + request.sequence()
                + " is not what was appended: read record "
                + record.sequence()
                + " of stream "
                + record.stream()
                + " at "
                + record.index()
                + " with "
                + record.bytes().length
                + " bytes");
  }

  private void discardAfter(long last) {
    requests.subList((int) last, requests.size()).clear();
  }

  private static String truncationNote(Recovered found) {
    return found.truncated().isEmpty()
        ? ""
        : "; reported as truncated: " + found.truncated().getFirst();
  }

  static void require(boolean holds, String failureMessage) {
    if (!holds) {
      throw new AssertionError(failureMessage);
    }
  }

  private static void require(boolean holds, Supplier<String> failureMessage) {
    if (!holds) {
      throw new AssertionError(failureMessage.get());
    }
  }
}
