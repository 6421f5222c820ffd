package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import org.jspecify.annotations.Nullable;

/// What this node announces about itself: its latest Alive message ([Claim]), its [Profile] and its
/// lifecycle phase. Each refutation or change of the profile creates a new claim to gossip.
///
/// Invariants: only this class raises the node's incarnation, and never lowers it. The phase only
/// advances, except from `DRAINING` back to `UP`.
final class Self {
  /// The latest claim; null until the node has started.
  private @Nullable Claim claim;

  private Profile profile;
  private Phase phase = Phase.STARTING;
  private int stableMark;

  Self(Profile profile) {
    this.profile = profile;
  }

  /// Creates the first claim after the node has started. Its incarnation is higher than any that
  /// the node used before this start.
  void start(NodeIdentity identity, Metadata metadata) {
    profile = profile.with(metadata);
    long incarnation = Incarnation.ofBoot(identity.boot());
    claim = new Claim(identity.id(), incarnation, false, SwimMessages.PROFILE.encode(profile));
  }

  boolean started() {
    return claim != null;
  }

  NodeId id() {
    return claim().id();
  }

  Claim claim() {
    return Invariant.present(claim, "the node must have started");
  }

  Profile profile() {
    return profile;
  }

  /// Returns the current claim's incarnation and state as one comparable number, its *rank*. A
  /// rumor about this node with a higher rank must be refuted.
  long rank() {
    return MemberIndex.rank(claim().incarnation(), claim().state());
  }

  /// Returns a short hash of the agreed member list (the stable view), or 0 if this node has no
  /// such list. The hash is sent in pings and acks.
  int stableMark() {
    return stableMark;
  }

  void stableMark(int mark) {
    stableMark = mark;
  }

  Phase phase() {
    return phase;
  }

  void phase(Phase next) {
    boolean advances = next.compareTo(phase) > 0 || (phase == Phase.DRAINING && next == Phase.UP);
    Invariant.check(advances, "illegal phase transition: " + phase + " to " + next);
    phase = next;
  }

  /// Refutes a rumor that this node is suspect or dead, by creating a claim with a higher
  /// incarnation (SWIM section 4.2).
  ///
  /// @return the new claim, or null if the rumor must be forged because this node can never have
  ///   had that incarnation
  @Nullable Claim refute(long accused) {
    long next = Math.max(accused, claim().incarnation()) + 1;
    boolean plausible = Claim.reachable(claim().incarnation(), accused);
    return plausible && Incarnation.valid(next) ? renew(next, claim().left()) : null;
  }

  /// Replaces the metadata, and returns the claim that announces it.
  Claim updateMetadata(Metadata metadata) {
    return updateProfile(profile.with(metadata));
  }

  Claim drain(boolean on) {
    return updateProfile(profile.withDraining(on));
  }

  /// Creates the claim that this node has left.
  Claim leave() {
    return renew(Math.min(claim().incarnation() + 1, Incarnation.MAX), true);
  }

  /// Returns this node's entry for the member list. Its round-trip time is -1, meaning not
  /// measured.
  Member view() {
    return new Member(
        id(),
        profile.name(),
        profile.address(),
        claim().state(),
        phase,
        claim().incarnation(),
        profile.metadata(),
        profile.protocol(),
        -1);
  }

  SwimMessage.StateEntry stateEntry() {
    return new SwimMessage.StateEntry(claim(), claim().state(), NodeId.NONE);
  }

  private Claim updateProfile(Profile next) {
    profile = next;
    return renew(Math.min(claim().incarnation() + 1, Incarnation.MAX), claim().left());
  }

  private Claim renew(long incarnation, boolean left) {
    Invariant.check(incarnation >= claim().incarnation(), "the incarnation must not decrease");
    Claim next = new Claim(id(), incarnation, left, SwimMessages.PROFILE.encode(profile));
    claim = next;
    return next;
  }
}
