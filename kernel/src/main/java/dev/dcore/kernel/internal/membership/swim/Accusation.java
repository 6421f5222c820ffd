package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;

/// A gossip message (rumor) stating that another member is suspect, is dead, was forced to leave,
/// or was removed from the member list. It corresponds to SWIM's Suspect and Confirm messages
/// (section 4.2). An accusation applies to one incarnation only, so the target can refute it by
/// announcing a higher incarnation in a [Claim], SWIM's Alive message.
///
/// @param target the accused member
/// @param incarnation the target's incarnation, as the accuser knew it
/// @param verdict the state that the accuser asserts
/// @param accuser the member whose probe of the target failed. That member keeps the [Evidence].
///   For a forced leave, it is the member that received the operator's command
public record Accusation(NodeId target, long incarnation, Verdict verdict, NodeId accuser)
    implements Rumor {
  private static final int BYTES_MAX = 64;

  /// @throws IllegalArgumentException if the incarnation is out of range
  public Accusation {
    if (!Incarnation.valid(incarnation)) {
      throw new IllegalArgumentException("incarnation " + incarnation + " is out of range");
    }
  }

  /// Creates an accusation that the target is suspect or dead.
  ///
  /// @param fatal true if the suspicion has timed out, so that the target is declared dead
  public Accusation(NodeId target, long incarnation, boolean fatal, NodeId accuser) {
    this(target, incarnation, fatal ? Verdict.DEAD : Verdict.SUSPECTED, accuser);
  }

  /// Returns whether the verdict is more than a suspicion.
  public boolean fatal() {
    return verdict != Verdict.SUSPECTED;
  }

  /// Returns the state that the accuser asserts.
  public MemberState state() {
    return verdict.state();
  }

  @Override
  public NodeId subject() {
    return target;
  }

  /// Any verdict stronger than a suspicion replaces all earlier rumors about the target. Suspicions
  /// of the same incarnation from different accusers are all kept, because they confirm each other.
  @Override
  public boolean replaces(Rumor older) {
    return fatal()
        || switch (older) {
          case Claim _ -> true;
          case Accusation other -> other.incarnation < incarnation || other.accuser.equals(accuser);
          case GrayReport _ -> false;
        };
  }

  @Override
  public int bytesMax() {
    return BYTES_MAX;
  }

  /// What one member can assert about another. Only a member itself can assert that it is alive.
  public enum Verdict {
    /// A probe of the target failed.
    SUSPECTED(MemberState.SUSPECT),
    /// The suspicion timed out at some member.
    DEAD(MemberState.DEAD),
    /// An operator forced the target to leave.
    LEFT(MemberState.LEFT),
    /// The target was *reaped*, that is, removed from the member list some time after it died or
    /// left. Members reap at different times, so this verdict is sent to those that still list the
    /// target, to make their lists converge.
    FORGOTTEN(MemberState.LEFT);

    private final MemberState state;

    Verdict(MemberState state) {
      this.state = state;
    }

    /// Returns the member state that corresponds to this verdict.
    public MemberState state() {
      return state;
    }
  }
}
