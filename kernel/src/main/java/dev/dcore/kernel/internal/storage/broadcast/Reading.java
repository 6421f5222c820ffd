package dev.dcore.kernel.internal.storage.broadcast;

import java.util.List;

/// The result of a subscriber's read at its cursor: either the next messages, or a gap if they are
/// not available.
public sealed interface Reading<M> {
  /// The next messages, in order and without omissions; empty if there are none yet.
  ///
  /// @param next the cursor for the next read
  record Messages<M>(List<M> messages, Cursor next) implements Reading<M> {
    public Messages {
      messages = List.copyOf(messages);
    }
  }

  /// The publisher does not have the messages at this cursor. The subscriber must take a snapshot
  /// and resume from the snapshot's cursor. If the snapshot is older than `to`, the next read
  /// returns another gap.
  ///
  /// @param from the requested cursor
  /// @param to the cursor of the oldest message that the publisher's current incarnation retains
  record Gap<M>(Cursor from, Cursor to) implements Reading<M> {}
}
