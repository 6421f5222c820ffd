package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.mvcc.KeySpace;
import dev.dcore.kernel.store.mvcc.KvLayout;
import dev.dcore.kernel.store.mvcc.LeaseKind;
import java.util.ArrayList;
import java.util.List;

/// Converts keys and values from the layout of the former standalone store ([KvStateMachine]) to
/// that of [KvMachine], preserving their revisions and versions. A key with an expiry time gets a
/// lease of its own for the remaining time.
@Internal
public final class FormerKeys {
  private FormerKeys() {}

  /// Converts a state, and returns all its records in the new layout.
  ///
  /// @param state a state that a [KvStateMachine] wrote
  public static List<Entry> adopted(StateView state) {
    List<Entry> converted = new ArrayList<>();
    for (Entry entry : state.list(KeyRange.ALL, Integer.MAX_VALUE, Order.ASCENDING)) {
      long lease = 0;
      if (entry.expiresAtNanos() != StateStore.NEVER) {
        // Each log entry of the old store wrote one key, so the key's log position can serve as a
        // unique lease id.
        lease = entry.position();
        long remainingNanos = Math.max(1, entry.expiresAtNanos() - state.nowNanos());
        byte[] record = new Lease(lease, remainingNanos, lease, 1).encode();
        converted.add(withMetadataOf(entry, LeaseKind.NATIVE.lease(lease), record));
        converted.add(
            withMetadataOf(
                entry, LeaseKind.NATIVE.attached(lease, entry.key()), KvLayout.attachment(true)));
      }
      converted.add(
          withMetadataOf(
              entry,
              KvLayout.data(entry.key()),
              KvLayout.value(entry.value(), LeaseKind.NATIVE, lease)));
    }
    return converted;
  }

  private static Entry withMetadataOf(Entry entry, byte[] key, byte[] value) {
    return new Entry(
        KeySpace.MACHINE.in(key),
        value,
        entry.position(),
        entry.createdPosition(),
        entry.version(),
        StateStore.NEVER);
  }
}
