package dev.dcore.kernel.replica;

import dev.dcore.kernel.configuration.Change;
import dev.dcore.kernel.configuration.ConfigurationKeys;
import dev.dcore.kernel.configuration.KeyState;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMachine;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.transport.MalformedFrame;
import java.util.ArrayList;
import java.util.List;

/// The writes that take the settings of a backup into the new era.
///
/// A pending change is refused, because its proposer may have been told after the backup that it
/// failed. Change numbers continue above the era. Every setting's state gets a new revision, so a
/// proposal or a decision from before the restore fails its comparison. The restore itself makes
/// these writes, so they hold for programs of every release.
final class RestoredSettings {
  private static final String REASON = "it was still pending in the backup";

  private RestoredSettings() {}

  /// @param state in its new era
  /// @return one transaction for each setting
  static List<KvMutation> writes(StateHistory state) {
    List<KvMutation> writes = new ArrayList<>();
    KeyRange left = ConfigurationKeys.ALL;
    while (true) {
      KvQuery scan = new KvQuery.Scan(left, Integer.MAX_VALUE, false, 0);
      KvAnswer.Found page = (KvAnswer.Found) KvMachine.query(scan, state);
      for (KvItem item : page.items()) {
        List<KvOp> steps = steps(item, state.era());
        if (!steps.isEmpty()) {
          writes.add(new KvMutation.Txn(List.of(), steps, List.of()));
        }
      }
      if (!page.more()) {
        return writes;
      }
      left = left.after(page.items().getLast().key());
    }
  }

  private static List<KvOp> steps(KvItem item, long era) {
    ConfigurationKeys key = ConfigurationKeys.parse(item.key());
    if (key == null || !key.isState()) {
      return List.of();
    }
    KeyState state;
    try {
      state = KeyState.CODEC.decode(item.value());
    } catch (MalformedFrame _) {
      return List.of(); // A user has put other bytes there.
    }
    List<KvOp> steps = new ArrayList<>();
    Change pending = state.proposed();
    if (pending.number() != 0) {
      byte[] past = ConfigurationKeys.past(key.name(), pending.number());
      steps.add(new KvOp.Put(past, Change.CODEC.encode(refused(pending))));
      state = new KeyState(pending.number(), state.current(), Change.NONE, state.judges());
    }
    steps.add(new KvOp.Put(item.key(), KeyState.CODEC.encode(state.inEra(era))));
    return steps;
  }

  private static Change refused(Change change) {
    return new Change(
        change.number(),
        change.id(),
        change.by(),
        change.atMillis(),
        change.deletes(),
        change.restores(),
        Change.RESTORE,
        REASON);
  }
}
