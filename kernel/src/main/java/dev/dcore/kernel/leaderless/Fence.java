package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;

/// Whether this member may take part in a quorum. It may not during its [HandOver], which must
/// include everything that it has ever acknowledged, nor from its departure until it has [caught
/// up][CatchUp]. The latter survives a restart, as [Formats#AWAY_KEY].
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

  boolean isUp() {
    return handingOver || isAway();
  }

  boolean isHandingOver() {
    return handingOver;
  }

  /// A member of release 0.3 can record another member's departure, so the roster counts too.
  boolean isAway() {
    return away || roster.hasDeparted(self.name(), self.id());
  }

  void handingOver(boolean now) {
    handingOver = now;
  }

  void away(boolean now) {
    if (away != now) {
      away = now;
      storage.put(Formats.AWAY_KEY, now ? new byte[] {1} : null);
    }
  }
}
