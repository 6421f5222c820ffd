package dev.dcore.kernel.internal.storage;

/// Says which keys a `StateStore` records in its journal, and how much of the journal to keep. The
/// *journal* is a long history of the changes to the keys with one prefix, ordered by log position.
///
/// A rule is passed along with a `StateBatch`. The first batch that has a rule starts the journal,
/// and all later batches must name the same prefix.
///
/// @param prefix the prefix of the keys whose puts and deletions are recorded. It must not be
///   modified.
/// @param horizon the log position up to which changes are discarded
/// @param bytesMax the size limit. The oldest changes are discarded as long as
///   `StateView.historyBytes` exceeds it.
/// @param cleanupBytes raises the limit on how much history this batch may discard. The limit
///   normally depends on the size of the batch, and this many bytes are added to it.
public record JournalRule(byte[] prefix, long horizon, long bytesMax, long cleanupBytes) {}
