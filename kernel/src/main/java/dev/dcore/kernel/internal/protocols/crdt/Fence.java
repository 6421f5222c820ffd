package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;

/// Keeps this member out of read and write quorums. The member is excluded in two cases:
///
/// - The member is stopping, and is transferring its data to other members ([HandOver]). The
///   transfer must include every write that the member has acknowledged, so it must not acknowledge
///   any more.
/// - The member is *away*: it has completed that transfer, and has not yet [caught up][CatchUp] on
///   the writes made since. This state is stored under [Formats#AWAY_KEY], so it survives a
///   restart.
final class Fence {
  private final Member self;
  private final Storage storage;
  private final Roster roster;
  private boolean handingOver;
  private boolean away;

  Fence(Member self, Storage storage, Roster roster) {
    this.self = self;
    this.storage = storage;
    this.roster = roster;
  }

  void onLoaded() {
    away = storage.get(Formats.AWAY_KEY) != null;
  }

  boolean excludesFromQuorums() {
    return handingOver || isAway();
  }

  boolean isHandingOver() {
    return handingOver;
  }

  /// Returns whether this member is away. It checks the list of replicas ([Roster]) as well as the
  /// local flag. Another member can write this one off in that list, which does not set the flag.
  boolean isAway() {
    return away || roster.hasDeparted(self.name(), self.id());
  }

  void setHandingOver(boolean value) {
    handingOver = value;
  }

  void setAway(boolean value) {
    if (away != value) {
      away = value;
      storage.put(Formats.AWAY_KEY, value ? new byte[] {1} : null);
    }
  }
}
