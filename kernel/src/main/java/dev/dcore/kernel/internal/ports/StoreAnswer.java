package dev.dcore.kernel.internal.ports;

import java.util.List;

/// The answer to a request about the store on a node's own disk.
public sealed interface StoreAnswer {

  /// The size and health of the store.
  ///
  /// @param position the index of the last applied log entry
  /// @param keyAndValueBytes the size of all keys and values
  /// @param checkpoint the number of the newest complete checkpoint, or 0 if there is none
  /// @param readOnly why the store accepts no writes, or an empty string if it is writable
  /// @param notes the warnings that arose while the store was opened
  record Status(
      long position,
      long keys,
      long keyAndValueBytes,
      long checkpoint,
      long checkpointPosition,
      long logFirst,
      long logLast,
      String readOnly,
      List<String> notes)
      implements StoreAnswer {
    public Status {
      notes = List.copyOf(notes);
    }
  }

  /// The status is not available.
  record Rejected(String reason) implements StoreAnswer {}
}
