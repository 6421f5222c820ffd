package dev.dcore.node.internal.crdt;

import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.crdt.CrdtPort.Notice;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Passes notices on, and ends each resync with a removal for every key that the listener knew and
/// the resync did not list. Confined to the subscription's thread.
final class MissedRemovals implements Consumer<Notice> {
  private final Consumer<Notice> listener;

  /// The keys that exist according to the notices since the last resync began.
  private final Set<String> present = new LinkedHashSet<>();

  /// The keys that existed before a resync, and have not been reported since.
  private final Set<String> unconfirmed = new LinkedHashSet<>();

  MissedRemovals(Consumer<Notice> listener) {
    this.listener = listener;
  }

  @Override
  public void accept(Notice notice) {
    Item item = notice.item();
    if (item == null) {
      unconfirmed.addAll(present);
      present.clear();
    } else {
      unconfirmed.remove(item.key());
      boolean _ = item.exists() ? present.add(item.key()) : present.remove(item.key());
    }
    Failures.callLogged(listener, notice);
    if (notice.complete()) {
      for (String key : unconfirmed) {
        Failures.callLogged(listener, new Notice(notice.object(), Item.absent(key), false));
      }
      unconfirmed.clear();
    }
  }
}
