package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.util.Arrays;

/// A member's statement that it is alive or has left: SWIM's Alive message (section 4.2), with the
/// member's name, address and metadata ([Profile]). Only the member itself creates a claim. Others
/// forward its bytes unchanged, and decode the body only if the claim is new to them.
///
/// @param left whether the member has left
/// @param body an encoded [Profile]; must not be modified
public record Claim(NodeId id, long incarnation, boolean left, byte[] body) implements Rumor {
  private static final int FIXED_BYTES_MAX = 40;

  /// The largest plausible jump in a node's boot number. The boot number counts the node's starts,
  /// and forms the high bits of its incarnation. It legitimately jumps after a data directory is
  /// restored from a backup, but only by the number of restarts since the backup.
  private static final long BOOT_LEAP_MAX = 1 << 16;

  /// @throws IllegalArgumentException if a component is invalid
  public Claim {
    if (id.equals(NodeId.NONE)) {
      throw new IllegalArgumentException("a claim's id is missing");
    }
    if (!Incarnation.valid(incarnation)) {
      throw new IllegalArgumentException("incarnation " + incarnation + " is out of range");
    }
    if (body.length > Profile.BYTES_MAX) {
      throw new IllegalArgumentException("the profile is too large: " + body.length + " bytes");
    }
  }

  /// Returns the state that the member claims.
  public MemberState state() {
    return left ? MemberState.LEFT : MemberState.ALIVE;
  }

  /// Returns whether a member's incarnation can plausibly have grown from `from` to `to`.
  /// Implausible claims must be rejected. To refute a claim, a member needs a higher incarnation,
  /// so a forged claim with the maximum incarnation could never be refuted.
  static boolean reachable(long from, long to) {
    return Incarnation.boot(to) - Incarnation.boot(from) <= BOOT_LEAP_MAX;
  }

  @Override
  public NodeId subject() {
    return id;
  }

  /// A claim supersedes all earlier rumors about its member.
  @Override
  public boolean replaces(Rumor older) {
    return true;
  }

  @Override
  public int bytesMax() {
    return FIXED_BYTES_MAX + body.length;
  }

  /// Compares the body by content.
  @Override
  public boolean equals(Object other) {
    return other instanceof Claim claim
        && claim.id.equals(id)
        && claim.incarnation == incarnation
        && claim.left == left
        && Arrays.equals(claim.body, body);
  }

  @Override
  public int hashCode() {
    return id.hashCode() * 31 + Long.hashCode(incarnation);
  }
}
