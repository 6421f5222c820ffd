package dev.dcore.kernel.internal.replica.voters;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import java.util.List;

/// The voters of a store with their names, as a leader saw them committed.
///
/// @param store the number of the store's Raft group, which a restore or a takeover changes
/// @param version a commit index at which the list held. Of two lists of one store with different
///   ids, the later one has the higher version. It also grows when the leader changes
public record VoterList(long store, long version, List<Voter> voters) {
  /// The list of a member that knows of no store.
  public static final VoterList NONE = new VoterList(0, 0, List.of());

  /// @param name empty if no running replica remembers it
  public record Voter(NodeId id, String name) {
    /// Returns the name, or else the id.
    public String label() {
      return name.isEmpty() ? id.toString() : name;
    }
  }

  /// Asks for the latest list that this node knows, also from before a restart. It is answered
  /// again whenever the store or the voters change.
  public record Watch() implements Question<VoterList> {}

  public VoterList {
    voters = List.copyOf(voters);
  }

  List<NodeId> ids() {
    return voters.stream().map(Voter::id).toList();
  }
}
