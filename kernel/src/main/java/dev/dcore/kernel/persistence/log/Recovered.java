package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.annotations.Api;
import java.util.List;

/// The result of opening a write-ahead log. A record's *sequence* is its number in the log.
///
/// @param anew whether a new log was created, because no existing log was found
/// @param identity the log's identity
/// @param firstSequence the sequence of the first record, or `lastSequence + 1` if the log is empty
/// @param lastSequence the sequence of the last record; all records are durable
/// @param rewritten the number of records that were rewritten because they may not have been synced
/// @param truncated the partly written data that was discarded. It was left by a crash during an
///   append or during an earlier recovery
/// @param readOnly the reason why the log is read-only, or an empty string if it accepts appends
@Api
public record Recovered(
    boolean anew,
    LogIdentity identity,
    long firstSequence,
    long lastSequence,
    long rewritten,
    List<Truncated> truncated,
    String readOnly) {
  public Recovered {
    truncated = List.copyOf(truncated);
  }

  /// A torn (partly written) tail that recovery cut off. None of it was known to be synced.
  ///
  /// @param offset the offset of the first discarded byte
  /// @param sequence the sequence of the first discarded record
  /// @param bytes the length of the discarded data, measured from the offset
  public record Truncated(String file, long offset, long sequence, long bytes, String reason) {}
}
