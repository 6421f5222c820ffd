package dev.dcore.kernel.internal.replica.restore;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Collections;
import java.util.List;

/// Describes one *era* of a store. Each restore from a backup begins a new era, with a new Raft
/// group. Replicas send each other this record, so that a replica that was not restored learns that
/// its data is outdated.
///
/// @param group the number of the era's Raft group
/// @param lineage the store's id, which is the same in all its eras; 0 if unknown
/// @param position the log index at which the era began; 0 for a store that was never restored
/// @param voters the era's current voters; empty if the sender does not know them
/// @param formerVoters the voters listed in the restored backup; set only if the backup had no
///   lineage
/// @param formerGroup the older group that the sender still belongs to, if it is relaying an era
///   that it has not joined, or the group that it has taken over. Otherwise it is 0
/// @param held whether the sender has this era's data
public record StoreEra(
    long group,
    long lineage,
    long position,
    List<NodeId> voters,
    List<NodeId> formerVoters,
    long formerGroup,
    boolean held) {
  public static final RecordCodec<StoreEra> CODEC =
      RecordCodec.<StoreEra>of("store-era")
          .fixed(1, StoreEra::group)
          .fixed(2, StoreEra::lineage)
          .number(3, StoreEra::position)
          .record(4, Configuration.CODEC, era -> Configuration.of(era.voters))
          .record(5, Configuration.CODEC, era -> Configuration.of(era.formerVoters))
          .fixed(6, StoreEra::formerGroup)
          .flag(7, StoreEra::held)
          .build(
              in ->
                  new StoreEra(
                      in.number(1),
                      in.number(2),
                      in.number(3),
                      in.record(4, Configuration.CODEC).voters(),
                      in.record(5, Configuration.CODEC).voters(),
                      in.number(6),
                      in.flag(7)));

  public StoreEra {
    voters = List.copyOf(voters);
    formerVoters = List.copyOf(formerVoters);
  }

  /// Returns an era whose voters are unknown.
  public static StoreEra of(long group, long lineage, long position) {
    return new StoreEra(group, lineage, position, List.of(), List.of(), 0, false);
  }

  /// Returns a copy for a replica that relays this era without having its data.
  ///
  /// @param ownGroup the older group to which that replica still belongs
  public StoreEra relayedBy(long ownGroup) {
    return new StoreEra(group, lineage, position, voters, formerVoters, ownGroup, false);
  }

  /// Returns whether this is a later era of the same store as `earlier`.
  ///
  /// Eras of one store normally have the same lineage, but backups of format 1 have none. Two eras
  /// therefore also count as related if they have a voter in common. This works because a node id
  /// can appear in two Raft groups only as the result of a restore.
  public boolean supersedes(StoreEra earlier) {
    boolean related =
        (lineage != 0 && lineage == earlier.lineage)
            || formerGroup == earlier.group
            || !Collections.disjoint(voters, earlier.voters)
            || !Collections.disjoint(formerVoters, earlier.voters);
    return related && group != earlier.group && position > earlier.position;
  }
}
