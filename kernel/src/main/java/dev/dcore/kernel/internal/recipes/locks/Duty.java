package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import java.util.List;

/// A reconciliation task that works on keys shared by several programs. One example is assigning
/// resources to owners.
///
/// A [Controller] passes every key change to the duty, and repeatedly asks it what to write. Each
/// such call is a *review*. The duty therefore need not remember its earlier writes: if one fails
/// or loses a race with another program, the next review decides again from the current keys.
///
/// Each write has a *subject*, a label that the duty chooses to identify what is being changed. At
/// most one write per subject is in flight.
public interface Duty {
  /// The subject that is passed to `onFailure` if the program lacks permission to open a session.
  String SESSION = "session";

  /// Called when a key is first seen or has changed. If the controller's watch has missed changes,
  /// all keys are delivered again, in order. After the store has been restored from a backup, the
  /// keys' revisions may be lower than before.
  ///
  /// @param item the key's current state. A deleted key has version 0 and an empty value.
  void onKey(KvItem item);

  /// Decides what to write. Called after the first complete scan, and then after each change.
  void review(long nowNanos, Writes writes);

  /// Returns the parts of the controller's range that the duty needs now, by default all of it.
  /// Keys that are no longer needed are reported as deleted. Changes arrive in order only within a
  /// part.
  default List<KeyRange> ranges() {
    return List.of(KeyRange.ALL);
  }

  /// Called when a write has failed. The duty decides again after a pause. If the code is
  /// indeterminate, the write may still take effect.
  default void onFailure(String subject, ErrorCode code, String reason) {}

  /// Accepts the writes of one review.
  interface Writes {
    /// The lease of this program's session, or 0 if it has none.
    long lease();

    /// Returns the latest store revision that the controller has seen. If the store's watches
    /// report every change, the duty has seen all changes up to that revision.
    default long revision() {
      return 0;
    }

    /// Returns whether these keys have been read, and lie within one of the [Duty#ranges].
    default boolean sees(KeyRange keys) {
      return true;
    }

    /// Returns whether a write for this subject can start now. If not, the controller runs another
    /// review once the write becomes possible.
    boolean free(String subject);

    /// Returns true if no write for this subject is in flight.
    boolean isOver(String subject);

    /// Starts a write if the subject is [#free], and otherwise does nothing.
    ///
    /// @param change a transaction that changes a key in the controller's range. The keys may have
    ///   changed by the time it is executed, so it must check the revision of every key that the
    ///   decision was based on.
    default void write(String subject, KvMutation.Txn change) {
      write(subject, change, Fence.NONE);
    }

    /// Like [#write(String, KvMutation.Txn)], on behalf of a holder. The write fails with
    /// [ErrorCode#LOCK_LOST] unless the store still has the fence's grants.
    void write(String subject, KvMutation.Txn change, Fence fence);

    /// Requests another review no later than this time.
    void wakeAt(long nanos);
  }
}
