package dev.dcore.kernel.store;

import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A state machine's keys as they are. An array that was handed over is never modified.
public interface StateReader {
  /// The position of the last entry that is in it. After a restore positions take up to 53 bits: do
  /// not shift, multiply or narrow them.
  long position();

  /// The logical time: what the latest entry brought. Of no relation to any clock of this node.
  long nowNanos();

  /// The position at which the last restore began the store, or 0 if it was never restored.
  ///
  /// It is higher than every position from before that restore. A counter that others remember
  /// continues at least here, so that no number is given twice.
  default long era() {
    return 0;
  }

  /// The logical time at which the [#era] began. Leases that were granted after the backup are
  /// unknown here, and may last for their whole time from then on.
  default long eraNanos() {
    return 0;
  }

  /// Bytes of all keys and values together, without those of clients' sessions, and each key
  /// counted with [StoreLimits#KEY_OVERHEAD_BYTES]. For [StateMachine#refusal] commands that are
  /// not applied yet count as if they only added to that.
  long heldBytes();

  /// Most bytes that [#heldBytes] may reach before a command that adds to it is refused: as many as
  /// fit the memory of the leader and its followers.
  default long heldBytesMax() {
    return Long.MAX_VALUE;
  }

  /// @return null when there is no such key
  @Nullable Entry entry(byte[] key);

  /// Keys of a range, in their order; [KeyRange#after] the last one goes on.
  ///
  /// @param limit how many at most
  List<Entry> list(KeyRange range, int limit, OrderedView.Order order);

  /// @return null when there is no such key
  default byte @Nullable [] get(byte[] key) {
    Entry entry = entry(key);
    return entry == null ? null : entry.value();
  }
}
