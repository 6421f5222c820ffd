package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.replica.bootstrap.Surroundings;
import dev.dcore.kernel.internal.replica.voters.NamedVoters;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import java.util.List;

/// The node as the bootstrap protocol sees it.
record NodeSurroundings(GroupPart group, SeedCheck seedCheck, Membership membership)
    implements Surroundings {
  @Override
  public List<String> unheard() {
    List<String> unheard = seedCheck.unreached();
    return unheard.isEmpty() && membership.delaysBootstrap()
        ? List.of("the members of an earlier seed at this address")
        : unheard;
  }

  @Override
  public void awaits(int expected) {
    membership.onAwaitingBootstrap(expected);
  }

  @Override
  public void bringsNoStore() {
    membership.onBringingNoStore();
  }

  @Override
  public List<String> silentSeeds() {
    return seedCheck.silentSeeds();
  }

  @Override
  public boolean isDismissed(NodeId member) {
    return seedCheck.isDismissed(member);
  }

  @Override
  public void blocked(String reason) {
    group.onBootstrapBlocked(reason);
  }

  @Override
  public void decided() {
    group.onBootstrapDecided();
  }

  @Override
  public long electionNanos() {
    return group.electionNanos();
  }

  @Override
  public long store() {
    return group.sharedStore();
  }

  @Override
  public List<NodeId> ledVoters() {
    return group.ledVoters();
  }

  @Override
  public VoterList announcement() {
    NamedVoters namedVoters = group.namedVoters();
    return namedVoters == null ? VoterList.NONE : namedVoters.announcement();
  }

  @Override
  public List<VoterList.Voter> knownVoters() {
    NamedVoters namedVoters = group.namedVoters();
    return namedVoters == null ? List.of() : namedVoters.votersOf(store());
  }

  @Override
  public boolean wasOnlyVoter() {
    NamedVoters namedVoters = group.namedVoters();
    return namedVoters != null
        && namedVoters.list().voters().stream()
            .map(VoterList.Voter::id)
            .toList()
            .equals(List.of(group.self()));
  }

  @Override
  public void onAnnounced(VoterList voters) {
    NamedVoters namedVoters = group.namedVoters();
    if (namedVoters != null) {
      namedVoters.onAnnounced(voters);
    }
  }

  @Override
  public List<NodeId> seeds() {
    return seedCheck.seedIds();
  }
}
