package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.compaction.CompactionPlanner;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import java.util.List;

/// Inputs of a [KeyedLog], the on-disk part of an LSM tree. A record's *sequence* is its position
/// in the log.
@Internal
public sealed interface KeyedLogInput {
  /// Recovers the log or creates it. Send it once, as the first input.
  ///
  /// @param identity the identity that the log must have, or that a new log gets
  record Open(LogIdentity identity) implements KeyedLogInput {}

  /// Writes records as a new level-0 segment. They must be newer than all records added before.
  /// Only one `Add` may be in progress, and the caller must keep the records until it receives
  /// [KeyedLogEffect.Added].
  ///
  /// @param records the records, in any order and without duplicate versions
  /// @param through the last sequence that this batch covers. There need not be a record with that
  ///   sequence
  record Add(List<KeyedRecord> records, long through) implements KeyedLogInput {
    public Add {
      records = List.copyOf(records);
      long last = through;
      Invariant.require(
          records.stream().allMatch(each -> each.sequence() <= last),
          "no record may have a sequence above through");
    }
  }

  /// Runs the compaction that the planner chooses. Only one compaction may be in progress.
  record Compact(CompactionPlanner planner, long logicalNanos) implements KeyedLogInput {}

  /// Cancels the compaction in progress, unless its commit has begun.
  record CancelCompaction() implements KeyedLogInput {}

  /// Raises the low-water mark: all readers and replicas have advanced to at least this sequence.
  /// Compactions may then drop the versions that are needed only to read an earlier state. Until
  /// the first `Passed` input, they keep all history. A value below the current mark is ignored.
  record Passed(long lowWater) implements KeyedLogInput {}

  /// Reports that newer records have superseded `bytes` more bytes of a segment. `DeadRatioPlanner`
  /// uses the total to choose what to compact. The total is an estimate, and a crash may lose it.
  record Replaced(long segment, long bytes) implements KeyedLogInput {}

  /// Starts scanning a snapshot of all keys, in key order. If an earlier scan is paused waiting for
  /// [ScanOn], it is cancelled. Otherwise no scan may be in progress.
  record Scan() implements KeyedLogInput {}

  /// Requests the next batch of the scan.
  record ScanOn() implements KeyedLogInput {}

  /// The timer requested by [KeyedLogEffect.WakeAt] has fired.
  record Wake() implements KeyedLogInput {}

  /// Delivers the result of the file operation that a [KeyedLogEffect.Operate] requested.
  ///
  /// @param lane the activity that requested the operation, such as a compaction or a scan
  record Operated(Lane lane, FileResult result) implements KeyedLogInput {}
}
