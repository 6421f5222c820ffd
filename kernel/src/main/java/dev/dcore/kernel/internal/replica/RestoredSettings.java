package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys;
import dev.dcore.kernel.internal.recipes.configuration.KeyState;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.store.StateHistory;
import java.util.ArrayList;
import java.util.List;

/// Adjusts the cluster's dynamic configuration ([ConfigurationKeys]) during a restore from backup,
/// so that a change proposed before the restore cannot take effect afterwards. This class computes
/// the necessary writes. For each setting:
///
/// - A change that is pending in the backup is marked as refused. It may have failed after the
///   backup was taken, and must not succeed now.
/// - Future changes are numbered above the log position at which the restored store begins (its
///   *era*), so no change number is reused.
/// - The [KeyState] is rewritten with a new revision, so a compare-and-set from before the restore
///   fails.
///
/// These writes are part of the restore, so the guarantee holds whichever version the clients run.
final class RestoredSettings {
  private static final String REASON = "it was still pending in the backup";

  private RestoredSettings() {}

  /// Returns one transaction for each setting.
  ///
  /// @param state the restored state, which is already at the new era's log position
  static List<KvMutation> writes(StateHistory state) {
    List<KvMutation> writes = new ArrayList<>();
    KeyRange remaining = ConfigurationKeys.ALL;
    while (true) {
      KvQuery scan = new KvQuery.Scan(remaining, Integer.MAX_VALUE, false, 0);
      KvAnswer.Found page = (KvAnswer.Found) KvMachine.query(scan, state);
      for (KvItem item : page.items()) {
        List<KvOp> operations = operations(item, state.era());
        if (!operations.isEmpty()) {
          writes.add(new KvMutation.Txn(List.of(), operations, List.of()));
        }
      }
      if (!page.more()) {
        return writes;
      }
      remaining = remaining.after(page.items().getLast().key());
    }
  }

  private static List<KvOp> operations(KvItem item, long era) {
    ConfigurationKeys key = ConfigurationKeys.parse(item.key());
    if (key == null || !key.isState()) {
      return List.of();
    }
    KeyState state;
    try {
      state = KeyState.CODEC.decode(item.value());
    } catch (MalformedFrame _) {
      return List.of(); // A user has overwritten this key with unrelated data.
    }
    List<KvOp> operations = new ArrayList<>();
    SettingChange pending = state.proposed();
    // The number 0 means that no change is pending. Move a pending change into the setting's
    // history.
    if (pending.number() != 0) {
      byte[] historyKey = ConfigurationKeys.past(key.name(), pending.number());
      operations.add(new KvOp.Put(historyKey, SettingChange.CODEC.encode(refused(pending))));
      state = new KeyState(pending.number(), state.current(), SettingChange.NONE, state.judges());
    }
    operations.add(new KvOp.Put(item.key(), KeyState.CODEC.encode(state.inEra(era))));
    return operations;
  }

  private static SettingChange refused(SettingChange change) {
    return new SettingChange(
        change.number(),
        change.id(),
        change.by(),
        change.atMillis(),
        change.deletes(),
        change.restores(),
        SettingChange.RESTORE,
        REASON);
  }
}
