package dev.dcore.kernel.internal.storage.log;

/// Counters of a log since it was opened.
///
/// @param records the records written, including the log's internal records
/// @param payloadBytes the payload bytes of those records
/// @param batches the batches written, including the empty ones that only record how far the log is
///   synced
/// @param writtenBytes the bytes of those batches, including headers and padding
/// @param syncs the syncs of batches
public record LogCounts(
    long records, long payloadBytes, long batches, long writtenBytes, long syncs) {
  /// Returns the difference between these counters and earlier ones.
  public LogCounts since(LogCounts earlier) {
    return new LogCounts(
        records - earlier.records,
        payloadBytes - earlier.payloadBytes,
        batches - earlier.batches,
        writtenBytes - earlier.writtenBytes,
        syncs - earlier.syncs);
  }
}
