package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.mvcc.JournalRetention;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.List;

/// Looks up when a key was deleted, in the history that the key-value store still retains.
public final class KvDeletions {
  private KvDeletions() {}

  /// Returns the revision that deleted a key.
  ///
  /// @return 0 if the key exists, had a lease when it was deleted, or has no deletion in the
  ///   retained history
  public static long revision(StateView state, byte[] key) {
    byte[] storageKey = KeySpace.MACHINE.in(KvLayout.data(key));
    List<Entry> last = state.versions(storageKey, 1);
    if (last.isEmpty()
        || !last.getFirst().tombstone()
        || last.getFirst().position() <= state.horizon(JournalRetention.KEYS)) {
      return 0;
    }
    long revision = last.getFirst().position();
    Entry deleted = state.get(storageKey, revision - 1);
    return deleted == null || KvLayout.leaseOfData(deleted) != 0 ? 0 : revision;
  }
}
