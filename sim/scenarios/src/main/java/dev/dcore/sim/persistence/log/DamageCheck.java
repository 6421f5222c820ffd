package dev.dcore.sim.persistence.log;

import static dev.dcore.sim.persistence.log.LogHistory.require;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.Inspection.SegmentFacts;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.log.Recovered;
import dev.dcore.sim.persistence.DiskDamage;
import dev.dcore.sim.persistence.DiskFault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks how a write-ahead log reacts when its files have been damaged in one place. The log may
/// truncate records that were never synced. But if the files still prove that a lost record was
/// synced, the log must report corruption.
///
/// Any of the following is *proof of a sync*:
///
/// - A later batch of records. Each batch stores `durableThrough`, the last record that was known
///   to be synced when the batch was written. A *mark* is an empty batch that stores only that.
/// - The header of a segment that begins after the record.
///
/// The checker works out which proofs survive from the log's history, and from an inspection of the
/// files before the damage. It accepts these outcomes:
///
/// - The log reports corruption at the damaged place, and has reason to believe that the data was
///   synced. Besides the proofs above, it suffices that a segment header is damaged, that the log's
///   prefix was truncated, or that an earlier recovery copied the record to a new segment.
/// - The log reports a missing segment. This happens if the damage destroys the header of the only
///   segment. It also happens if the damage destroys a truncation record, so that the log expects a
///   segment that was deleted on purpose.
/// - The log reports a truncation at the damaged place, and no proof of a sync survives.
/// - The log reports nothing, and no record is missing.
/// - The log reports nothing, because a whole sector was destroyed that held the missing records
///   and all evidence of them. The files then look as if the records had never been written, so
///   only another replica could detect the loss. A flipped bit, in contrast, always leaves
///   evidence.
///
/// @param history what was appended to the log and acknowledged. This check does not modify it
/// @param before the result of inspecting the files before the damage
record DamageCheck(LogHistory history, DiskDamage.Done damage, Inspection before) {
  private static final int SECTOR_BYTES_MIN = 512;

  /// The size of a mark.
  private static final int MARK_BYTES = 64;

  DamageCheck(LogHistory history, DiskDamage.Done damage) {
    this(history, damage, history.inspected());
  }

  /// Checks the result of reopening the damaged log, and returns the label under which the report
  /// counts this outcome.
  String outcome(LogProcess process, LogEffect effect) {
    return switch (effect) {
      case LogEffect.Corrupt(String file, long offset, long sequence, String reason) ->
          checkCorrupt(file, offset, sequence, reason);
      case LogEffect.Opened(Recovered found) -> checkOpened(process, found);
      default ->
          throw new AssertionError("the log neither opened nor reported corruption: " + effect);
    };
  }

  private String checkCorrupt(String file, long offset, long sequence, String reason) {
    require(
        sequence >= 1 && sequence <= history.last() + 1,
        "reported record " + sequence + " as damaged, but the last record is " + history.last());
    require(
        sequence <= before.durableThrough()
            || RotCheck.matchesDamage(damage, file, offset)
            || offset == 0
            || before.firstSequence() > 1
            || rewritten(sequence),
        "record "
            + sequence
            + " is reported as corrupt, but is neither damaged nor known to be synced");
    boolean exists =
        before.others().contains(file)
            || before.segments().stream().anyMatch(segment -> segment.file().equals(file));
    if (exists) {
      require(
          RotCheck.matchesDamage(damage, file, offset),
          wrongLocationMessage("corrupt", file, offset, reason));
      return "reported as corrupt";
    }
    require(
        before.firstSequence() > 1 || before.segments().size() == 1,
        file + " is reported as missing, although no segment was ever deleted");
    return "reported as a missing segment";
  }

  /// Returns whether a completed recovery rewrote this record.
  private boolean rewritten(long sequence) {
    return before.segments().getLast().rewrittenThrough() >= sequence;
  }

  private String checkOpened(LogProcess process, Recovered found) {
    long last = found.lastSequence();
    require(last <= history.last(), "record " + last + " was never appended");
    List<LogRecord> read = process.read(found.firstSequence());
    history.onRead(
        found.firstSequence(), last, Invariant.present(read, "the recovered log cannot be read"));
    Recovered.@Nullable Truncated atDamage = null;
    for (Recovered.Truncated truncation : found.truncated()) {
      if (RotCheck.matchesDamage(damage, truncation.file(), truncation.offset())
          || containsDamage(truncation)) {
        atDamage = truncation;
      } else {
        require(
            wasTorn(truncation),
            wrongLocationMessage(
                "truncated", truncation.file(), truncation.offset(), truncation.reason()));
      }
    }
    if (last >= history.acknowledged()) {
      return atDamage == null ? "nothing missing" : "reported as truncated, nothing missing";
    }
    requireNoProofOfSync(
        last + 1, atDamage == null || atDamage.sequence() != last + 1 ? 0 : atDamage.offset());
    require(
        damage.fault() != DiskFault.BIT_FLIPPED || process.log().doubtful(),
        "record "
            + (last + 1)
            + " was corrupted after its sync, but the log treats it as a torn write");
    if (atDamage != null) {
      return "reported as truncated, with records that were not known to be synced";
    }
    requireDamageCovers(last + 1);
    // The log could not detect the loss, because no trace of the records remains.
    return "as if never written: nothing after the damaged sector shows it";
  }

  /// Returns whether the truncated tail was left by an earlier crash, and not by the damage.
  private boolean wasTorn(Recovered.Truncated truncation) {
    boolean tornBefore =
        before.truncated().stream()
            .anyMatch(
                other ->
                    other.file().equals(truncation.file())
                        && other.offset() == truncation.offset());
    boolean wasIntact =
        before.segments().stream()
            .anyMatch(
                segment ->
                    segment.file().equals(truncation.file())
                        && segment.lastSequence() >= truncation.sequence());
    return tornBefore || (!truncation.file().equals(damage.file()) && !wasIntact);
  }

  /// Returns whether the damage begins inside the truncated range. That range may extend into the
  /// unwritten space after the end of the log.
  private boolean containsDamage(Recovered.Truncated truncation) {
    return truncation.file().equals(damage.file())
        && truncation.offset() <= damage.offset()
        && damage.offset() < truncation.offset() + truncation.bytes();
  }

  private String wrongLocationMessage(String what, String file, long offset, String reason) {
    return "reported "
        + what
        + " at "
        + file
        + " "
        + offset
        + " ("
        + reason
        + "), not at "
        + damage;
  }

  /// Requires that no surviving data proves that the first missing record was synced.
  ///
  /// @param from a lower bound of that record's offset
  private void requireNoProofOfSync(long missing, long from) {
    long damageEnd = damage.offset() + damage.bytes();
    String knownSynced =
        "record " + missing + " was known to be synced, but is not reported as corrupt: ";
    for (SegmentFacts segment : before.segments()) {
      require(
          segment.firstSequence() <= missing || segment.file().equals(damage.file()),
          knownSynced + segment.file() + " begins after it");
    }
    SegmentFacts lastSegment = before.segments().getLast();
    require(
        before.durableThrough() < missing
            || lastSegment.lastSequence() > before.durableThrough()
            || (lastSegment.file().equals(damage.file())
                && damageEnd > lastSegment.usedBytes() - MARK_BYTES),
        knownSynced + "the mark at the end of " + lastSegment.file() + " proves the sync");
    for (long sequence = missing; sequence <= before.lastSequence(); sequence++) {
      require(
          !history.provesSynced(sequence, missing, from, damageEnd),
          knownSynced + "record " + sequence + " was appended after the sync");
    }
  }

  /// Requires that the damage covers whole sectors that may have held the missing record.
  private void requireDamageCovers(long missing) {
    String gone = "record " + missing + " is missing, but the log reported nothing";
    require(damage.bytes() >= SECTOR_BYTES_MIN, gone);
    for (SegmentFacts segment : before.segments()) {
      if (segment.firstSequence() <= missing && missing <= segment.lastSequence()) {
        require(segment.file().equals(damage.file()), gone);
        long earliest = history.bytes(segment.firstSequence(), missing);
        long latest = segment.usedBytes() - history.bytes(missing, segment.lastSequence() + 1);
        require(
            earliest < damage.offset() + damage.bytes() && latest >= damage.offset(),
            gone + ", and the damage was elsewhere");
      }
    }
  }
}
