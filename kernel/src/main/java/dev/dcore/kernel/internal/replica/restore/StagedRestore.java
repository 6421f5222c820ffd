package dev.dcore.kernel.internal.replica.restore;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// The record that a restore leaves in a node's data directory. A restore has two steps. First the
/// backup is *staged*, that is, loaded into each member's directory. At their next start, the
/// members agree on an [Era]: the first log position, term and voters of the restored store. This
/// record holds the lower bounds for that position and term, and the intended voters.
///
/// Invariant: the node begins an era only if this record [#allows] it. The era is therefore ahead
/// of every state that the directory has ever held.
///
/// @param backup the digest of the backup file
/// @param known the highest log position in the backup or in any data that the backup replaced
/// @param knownTerm the highest Raft term in the backup or in any data that the backup replaced
/// @param floor the lowest position at which the era may begin. It is greater than `known`
/// @param members the names of the initial voters, if the operator gave them
/// @param voters the ids of the initial voters, as far as they were known at staging time
/// @param complete whether a single command staged the backup for all these voters. If so, they all
///   have the same record, and need not consult each other
public record StagedRestore(
    long backup,
    long known,
    long knownTerm,
    long floor,
    List<String> members,
    List<NodeId> voters,
    boolean complete) {
  public static final RecordCodec<StagedRestore> CODEC =
      RecordCodec.<StagedRestore>of("staged-restore")
          .fixed(1, StagedRestore::backup)
          .number(2, StagedRestore::known)
          .number(3, StagedRestore::knownTerm)
          .number(4, StagedRestore::floor)
          .text(5, staged -> String.join(",", staged.members))
          .record(6, Configuration.CODEC, staged -> Configuration.of(staged.voters))
          .flag(7, StagedRestore::complete)
          .build(
              in ->
                  new StagedRestore(
                      in.number(1),
                      in.number(2),
                      in.number(3),
                      in.number(4),
                      in.text(5).isEmpty() ? List.of() : List.of(in.text(5).split(",", -1)),
                      in.record(6, Configuration.CODEC).voters(),
                      in.flag(7)));

  /// How far a restored store's Raft term is set ahead of the highest known term. An old log may
  /// contain entries with terms above that of its checkpoint. This margin exceeds any such
  /// difference, so no old entry is mistaken for a new one.
  public static final long TERM_LEAD = 1L << 20;

  public StagedRestore {
    members = members.stream().distinct().sorted().toList();
    voters = Configuration.of(voters).voters();
  }

  /// Returns this record adjusted for a node that is started with a list of voter ids. The list
  /// replaces the recorded voters, and `complete` stays true only if the two are equal.
  ///
  /// If the restore recorded member names, the list is treated as empty. Its ids may be outdated,
  /// because a member that is restored into a new directory gets a new id.
  public StagedRestore startedWith(List<NodeId> listed) {
    List<NodeId> voterIds = members.isEmpty() ? Configuration.of(listed).voters() : List.of();
    return with(voterIds, complete && voterIds.equals(voters));
  }

  /// Returns this record adjusted for a node that is started without a list of voters. `complete`
  /// becomes false, because nothing confirms that the restore covered all directories.
  ///
  /// The recorded voters are dropped if they may be only some of the members. That is the case if
  /// there are fewer than expected, or just one, since other members may have been restored
  /// separately.
  ///
  /// @param expected the number of nodes that this node expects, or 0 if that is not configured
  public StagedRestore startedExpecting(int expected) {
    return with(voters.size() >= Math.max(2, expected) ? voters : List.of(), false);
  }

  /// Returns this record adjusted for a node that is started with the voters' names. They apply
  /// unless the restore has named members of its own, or has listed enough voters by id. Restored
  /// members that have only seeds know nothing but those ids.
  public StagedRestore startedNaming(List<String> names) {
    if (members.isEmpty() && voters.size() >= Math.max(2, names.size())) {
      return unconfirmed();
    }
    return new StagedRestore(
        backup, known, knownTerm, floor, members.isEmpty() ? names : members, List.of(), false);
  }

  /// Returns a copy that is not complete, so the node must consult the other members before it
  /// begins an era.
  public StagedRestore unconfirmed() {
    return with(voters, false);
  }

  private StagedRestore with(List<NodeId> voterIds, boolean confirmed) {
    return new StagedRestore(backup, known, knownTerm, floor, members, voterIds, confirmed);
  }

  /// Returns how many initial voters are specified, by name or by id. 0 means that any members may
  /// become the voters.
  public int named() {
    return Math.max(members.size(), voters.size());
  }

  /// Returns the earliest era that this directory allows. A [#complete] restore uses exactly this
  /// era.
  public Era earliest() {
    return new Era(backup, floor, knownTerm + TERM_LEAD, voters);
  }

  /// Whether the era belongs to this backup, and begins after everything that this directory has
  /// held.
  public boolean allows(Era era) {
    return era.backup() == backup && era.position() >= floor && era.term() > knownTerm;
  }
}
