package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.log.SegmentDirectory.Entry;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// The stage of [LogRecovery] that finds the *tip*, the newest valid segment. It examines the files
/// from newest to oldest, and skips two kinds of files that a crash can leave behind:
///
/// - A segment that was never started. Its file has no intact header with its segment number.
/// - An incomplete copy. Recovery copies unsynced records into a new segment ([TailRewrite]), and
///   may crash while doing so ([InterruptedRecovery]). The source segment then still has the
///   records.
///
/// Corruption can make a valid segment look like either kind, so each such file is scanned first.
/// It is reported as corrupt in these cases:
///
/// - It has no header, but contains a batch of records with its segment number. Batches are written
///   only after the header is durable.
/// - It is an incomplete copy, but a [Seal] (an end marker that names the next segment) or a later
///   batch header shows that the copy was once complete.
final class NewestSegment {
  private final SegmentDirectory directory;
  private final SegmentScan scan;

  /// The interrupted recoveries that were skipped, newest first.
  private final List<InterruptedRecovery> attempts = new ArrayList<>();

  /// The file being examined.
  private @Nullable Entry candidate;

  private @Nullable Segment tip;
  private @Nullable LogEffect failure;
  private boolean ended;

  /// Prepares the search.
  ///
  /// @param directory the log's directory, which must already have read all segment headers
  /// @param scan the scanner for segment files. The caller drives it, and calls [#onScanned]
  ///   whenever a scan ends
  NewestSegment(SegmentDirectory directory, SegmentScan scan) {
    this.directory = directory;
    this.scan = scan;
  }

  void begin() {
    examineNewest(directory.entries());
  }

  /// Returns false while the search waits for a scan.
  boolean ended() {
    return ended;
  }

  /// Returns the corruption that prevented the search from finding the end of the log, or null if
  /// there is none.
  @Nullable LogEffect failure() {
    return failure;
  }

  /// Returns the tip, or null if there is no log. After a failure, returns the segment that was
  /// being examined, if it has a valid header.
  @Nullable Segment tip() {
    return tip;
  }

  List<InterruptedRecovery> attempts() {
    return attempts;
  }

  /// Starts examining the newest of the remaining files.
  ///
  /// @param remaining the files that have not been examined yet, by segment number
  private void examineNewest(NavigableMap<Long, Entry> remaining) {
    tip = null;
    if (remaining.isEmpty()) {
      onNoTip();
      return;
    }
    Entry entry = remaining.lastEntry().getValue();
    candidate = entry;
    if (!entry.started()) {
      LogIdentity logIdentity = directory.identity();
      scan.startSearch(
          entry.path(),
          entry.bytes(),
          logIdentity == null ? 0 : logIdentity.tag(),
          directory.anyIdentity(),
          entry.ordinal());
      return;
    }
    Segment segment = directory.segment(entry);
    SegmentHeader header = segment.header();
    tip = segment;
    // A segment without copied records needs no further check.
    if (header.rewrittenThrough() < header.firstSequence()) {
      ended = true;
      return;
    }
    scan.startChain(
        segment,
        segment.locate(header.firstSequence()),
        entry.bytes(),
        header.rewrittenThrough(),
        SegmentScan.Visitor.NONE);
  }

  /// Handles a directory without a tip. The log is reported as corrupt if an interrupted recovery
  /// or a preallocated file shows that a log existed.
  private void onNoTip() {
    ended = true;
    if (!attempts.isEmpty()) {
      failure = attempts.getFirst().corrupt();
    } else if (directory.lostOrdinal() > 0) {
      failure = directory.corrupt(directory.lostOrdinal(), 1);
    }
  }

  /// Accepts, skips or rejects the candidate file once its scan has ended.
  void onScanned() {
    Entry entry = Invariant.present(candidate, "no file is being examined");
    Segment segment = tip;
    if (segment == null) {
      if (scan.headersBeyond() > 0) {
        fail(directory.corrupt(entry.ordinal(), scan.firstBeyond()));
      } else {
        examineNewest(directory.entries().headMap(entry.ordinal(), false));
      }
      return;
    }
    SegmentHeader header = segment.header();
    if (scan.nextSequence() > header.rewrittenThrough()) {
      ended = true;
    } else if (scan.nextOrdinal() > 0) {
      // The scan found a seal, which names a later segment.
      fail(missingSuccessor(segment));
    } else if (scan.durableThroughMax() > header.durableThrough()) {
      fail(scan.corrupt());
    } else {
      onIncompleteCopy(
          new InterruptedRecovery(header, scan.tornTail(), scan.torn(), scan.tornForCertain()));
    }
  }

  /// Handles an incomplete copy. The source segment is deleted only after the copy is durable. So
  /// if the source is missing, the copy was complete and has been corrupted since.
  private void onIncompleteCopy(InterruptedRecovery attempt) {
    SegmentHeader header = attempt.header();
    Entry source = directory.entries().get(header.rewrites());
    if (source == null) {
      fail(attempt.corrupt());
    } else if (!source.started()) {
      fail(directory.corrupt(source.ordinal(), header.firstSequence()));
    } else {
      attempts.add(attempt);
      examineNewest(directory.entries().headMap(header.ordinal(), false));
    }
  }

  /// Returns the corruption to report if a segment's [Seal] names a successor that is missing or
  /// unusable.
  LogEffect.Corrupt missingSuccessor(Segment sealed) {
    long lost = scan.nextOrdinal();
    for (InterruptedRecovery attempt : attempts) {
      if (attempt.header().ordinal() == lost) {
        return attempt.corrupt();
      }
    }
    return directory.corrupt(lost, sealed.nextSequence());
  }

  private void fail(LogEffect.Corrupt corruption) {
    ended = true;
    failure = corruption;
  }

  /// An incomplete copy made by [TailRewrite]: the segment has an intact header, but lacks some of
  /// the copied records. Either the recovery that wrote it crashed, or it was corrupted later.
  ///
  /// @param tornTail where the segment's valid batches end
  /// @param torn whether any data follows the valid batches
  /// @param tornForCertain whether the first invalid batch is known never to have been written
  ///   completely; see [SegmentScan#tornForCertain]
  record InterruptedRecovery(
      SegmentHeader header, Recovered.Truncated tornTail, boolean torn, boolean tornForCertain) {
    /// Returns the newest incomplete copy whose invalid tail may have held the log's missing
    /// records, or null if there is none.
    ///
    /// A copy is ruled out if its source had more records than the tip has now. In that case, the
    /// damage is in the tip, or in the copy that a later recovery completed.
    ///
    /// @param last the last sequence (record number) that the tip still holds
    static @Nullable InterruptedRecovery findSuspect(
        List<InterruptedRecovery> attempts, long last) {
      for (InterruptedRecovery attempt : attempts) {
        if (attempt.torn() && attempt.header().rewrittenThrough() <= last) {
          return attempt;
        }
      }
      return null;
    }

    LogEffect.Corrupt corrupt() {
      return new LogEffect.Corrupt(
          tornTail.file(), tornTail.offset(), tornTail.sequence(), tornTail.reason());
    }
  }
}
