package dev.dcore.kernel.internal.raft;

/// The role of a node in its current term. A learner is a follower that is not a voter.
public enum Role {
  FOLLOWER,
  /// The node is checking whether it could win an election, before it increments its term. This is
  /// the pre-vote of section 9.6 of Ongaro's dissertation.
  PRE_CANDIDATE,
  CANDIDATE,
  LEADER;

  public String label() {
    return switch (this) {
      case FOLLOWER -> "follower";
      case PRE_CANDIDATE -> "pre-candidate";
      case CANDIDATE -> "candidate";
      case LEADER -> "leader";
    };
  }
}
