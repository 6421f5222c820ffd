package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.log.SegmentDirectory.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Looks for the tip, the newest segment that counts, from the newest file back.
///
/// - A file without an intact header of its own has not begun, unless a batch of its own is in it:
///   then it is damaged.
/// - A segment that recovery made counts when all that it repeats is there. If it is not, and
///   nothing says that it ever was, the crash was in that recovery, and the segment before it has
///   everything ([InterruptedRecovery]).
final class NewestSegment {
  private final SegmentDirectory directory;
  private final SegmentScan scan;

  /// Newest first.
  private final List<InterruptedRecovery> attempts = new ArrayList<>();

  private @Nullable Entry candidate;
  private @Nullable Segment tip;
  private @Nullable LogEffect failure;
  private boolean ended;

  /// @param directory whose headers are read
  /// @param scan stepped by the owner, which tells of its end ([#onScanned])
  NewestSegment(SegmentDirectory directory, SegmentScan scan) {
    this.directory = directory;
    this.scan = scan;
  }

  void begin() {
    next(directory.entries());
  }

  /// Else the scan has something to read.
  boolean ended() {
    return ended;
  }

  /// Why there is no telling where the log ends; null when there is.
  @Nullable LogEffect failure() {
    return failure;
  }

  /// Null when there is no log; after a failure the segment that it is about, if that has begun.
  @Nullable Segment tip() {
    return tip;
  }

  /// Those that do not count, newest first.
  List<InterruptedRecovery> attempts() {
    return attempts;
  }

  /// @param rest those that may still be the tip
  private void next(NavigableMap<Long, Entry> rest) {
    tip = null;
    if (rest.isEmpty()) {
      onNone();
      return;
    }
    Entry entry = rest.lastEntry().getValue();
    candidate = entry;
    if (!entry.begun()) {
      LogIdentity own = directory.identity();
      scan.search(
          entry.path(),
          entry.bytes(),
          own == null ? 0 : own.tag(),
          directory.anyIdentity(),
          entry.ordinal());
      return;
    }
    Segment segment = directory.segment(entry);
    SegmentHeader header = segment.header();
    tip = segment;
    if (header.rewrittenThrough() < header.firstSequence()) {
      ended = true;
      return;
    }
    scan.chain(
        segment,
        segment.place(header.firstSequence()),
        entry.bytes(),
        header.rewrittenThrough(),
        SegmentScan.Visitor.NONE);
  }

  /// An attempt repeats what was there when it began, so there is more than that.
  private void onNone() {
    ended = true;
    if (!attempts.isEmpty()) {
      failure = attempts.getFirst().corrupt();
    } else if (directory.lost() > 0) {
      failure = directory.corrupt(directory.lost(), 1);
    }
  }

  /// A candidate was searched, or as much of it as it repeats was read.
  void onScanned() {
    Entry entry = Invariant.present(candidate, "a candidate is read");
    Segment segment = tip;
    if (segment == null) {
      if (scan.headersBeyond() > 0) {
        fail(directory.corrupt(entry.ordinal(), scan.firstBeyond()));
      } else {
        next(directory.entries().headMap(entry.ordinal(), false));
      }
      return;
    }
    SegmentHeader header = segment.header();
    if (scan.nextSequence() > header.rewrittenThrough()) {
      ended = true;
    } else if (scan.next() > 0) {
      fail(lostBehind(segment));
    } else if (scan.marks() > header.durableThrough()) {
      fail(scan.corrupt());
    } else {
      onAttempt(new InterruptedRecovery(header, scan.cut(), scan.torn(), scan.cutOff()));
    }
  }

  /// What an attempt repeats is deleted only when all of it was repeated, and was synced before
  /// that began.
  private void onAttempt(InterruptedRecovery attempt) {
    SegmentHeader header = attempt.header();
    Entry repeated = directory.entries().get(header.repeats());
    if (repeated == null) {
      fail(attempt.corrupt());
    } else if (!repeated.begun()) {
      fail(directory.corrupt(repeated.ordinal(), header.firstSequence()));
    } else {
      attempts.add(attempt);
      next(directory.entries().headMap(header.ordinal(), false));
    }
  }

  /// The corruption to report when the successor of a segment with a [Seal] is missing or unusable.
  LogEffect.Corrupt lostBehind(Segment sealed) {
    long lost = scan.next();
    for (InterruptedRecovery attempt : attempts) {
      if (attempt.header().ordinal() == lost) {
        return attempt.corrupt();
      }
    }
    return directory.corrupt(lost, sealed.nextSequence());
  }

  private void fail(LogEffect.Corrupt why) {
    ended = true;
    failure = why;
  }

  /// A segment that recovery made and that lacks something of what it repeats: that recovery did
  /// not come to its end, or the segment was damaged since. Its header is intact, and tells what it
  /// read.
  ///
  /// @param cut where it ends
  /// @param torn whether there is anything after that; else it may just not have been written
  /// @param cutOff [SegmentScan#cutOff]
  record InterruptedRecovery(
      SegmentHeader header, Recovered.Truncated cut, boolean torn, boolean cutOff) {
    /// The one to blame when the log is incomplete, newest first; null when it is none of them.
    ///
    /// One that repeats more than the tip still holds read it from there when it was there, so the
    /// tip is to blame, or a later attempt that did come to its end.
    ///
    /// @param last what the tip still holds
    static @Nullable InterruptedRecovery blamed(List<InterruptedRecovery> attempts, long last) {
      for (InterruptedRecovery attempt : attempts) {
        if (attempt.torn() && attempt.header().rewrittenThrough() <= last) {
          return attempt;
        }
      }
      return null;
    }

    LogEffect.Corrupt corrupt() {
      return new LogEffect.Corrupt(cut.file(), cut.offset(), cut.sequence(), cut.reason());
    }
  }
}
