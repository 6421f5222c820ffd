package dev.dcore.io.persistence;

import dev.dcore.kernel.persistence.DiskEvent;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Hands completed disk reads to the [LogCursor]s that wait for them. Closing the log fails all
/// waits. Guarded by the log's lock.
final class CursorReads {
  private final ReentrantLock lock;
  private final Condition changed;

  /// Maps the ticket (request id) of each completed read to its result, until a cursor collects it.
  private final Map<Long, DiskEvent> completed = new HashMap<>();

  private boolean closed;

  /// Creates an instance that shares the log's lock.
  ///
  /// @param changed the condition that is signalled whenever a disk operation completes
  CursorReads(ReentrantLock lock, Condition changed) {
    this.lock = lock;
    this.changed = changed;
  }

  ReentrantLock lock() {
    return lock;
  }

  /// Stores the result of a completed read until its cursor collects it.
  void onCompleted(DiskEvent event) {
    completed.put(event.ticket(), event);
  }

  void close() {
    closed = true;
  }

  void checkOpen() throws IOException {
    if (closed) {
      throw new IOException("the log is closed");
    }
  }

  /// Returns the condition that is signalled whenever the log changes.
  Condition changed() {
    return changed;
  }

  /// Waits for the read with this ticket to complete, and returns its result.
  DiskEvent await(long ticket) throws IOException {
    DiskEvent event = completed.remove(ticket);
    while (event == null) {
      checkOpen();
      changed.awaitUninterruptibly();
      event = completed.remove(ticket);
    }
    return event;
  }
}
