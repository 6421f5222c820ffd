package dev.dcore.sim.searched;

import dev.dcore.sim.searched.Founder.Cue;
import dev.dcore.sim.searched.Founder.Standing;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import java.util.List;
import java.util.function.Consumer;

/// A search in which nodes bootstrap a store. Nodes that discover the first node late may propose
/// different voters than it does.
///
/// @param expected the number of voters that each node waits for
/// @param scripts each node's cues, which start over after a restart
record FoundingSearch(int expected, List<List<Cue>> scripts) implements Consumer<Trial> {
  @Override
  public void accept(Trial trial) {
    SimulatedCluster cluster = trial.start(host -> new Founder(host, this));
    cluster.always(
        "all that belong to a store name the same voters",
        () -> begun(cluster).stream().map(Standing::voters).distinct().count() <= 1);
    cluster.always(
        "a store counts only when a majority of its voters belongs to it",
        () -> begun(cluster).stream().allMatch(it -> !it.settled() || hasMajority(it, cluster)));
    cluster.sometimes("a store counts", () -> begun(cluster).stream().anyMatch(Standing::settled));
  }

  private static List<Standing> begun(SimulatedCluster cluster) {
    return cluster.services(Founder.class).stream()
        .map(Founder::standing)
        .filter(Standing::begun)
        .toList();
  }

  /// A node that is down is not checked until it has restarted.
  private static boolean hasMajority(Standing store, SimulatedCluster cluster) {
    long missing =
        cluster.services(Founder.class).stream()
            .filter(each -> store.voters().contains(each.id) && !each.standing().begun())
            .count();
    return 2 * missing < store.voters().size();
  }
}
