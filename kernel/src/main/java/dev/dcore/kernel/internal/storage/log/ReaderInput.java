package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.persistence.DiskEvent;

/// Inputs of a [LogReader].
public sealed interface ReaderInput {
  /// Reads the next records. Only one request may be in flight.
  record Next() implements ReaderInput {}

  /// The disk read that the reader requested has completed.
  record Disk(DiskEvent event) implements ReaderInput {}
}
