package dev.dcore.kernel.voters;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import java.util.List;

/// The voters of a store with their names, as last committed.
///
/// @param store the number of the store's Raft group, which a restore or a takeover changes
/// @param version grows with every change of the voters of one store
public record VoterList(long store, long version, List<Voter> voters) {
  /// The list of a member that knows of no store.
  public static final VoterList NONE = new VoterList(0, 0, List.of());

  /// @param name empty if no member has told this node yet
  public record Voter(NodeId id, String name) {}

  /// Asks for the list that this node has saved. It is answered again after every change.
  public record Watch() implements Question<VoterList> {}

  public VoterList {
    voters = List.copyOf(voters);
  }
}
