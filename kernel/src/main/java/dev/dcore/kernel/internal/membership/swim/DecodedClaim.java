package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;

/// A [Claim] (SWIM's Alive message) and its decoded body, the member's [Profile].
public record DecodedClaim(Claim claim, Profile profile) {
  /// Decodes the claim's body.
  ///
  /// @throws MalformedFrame if the body is not a valid profile
  public static DecodedClaim read(Claim claim) throws MalformedFrame {
    return new DecodedClaim(claim, SwimMessages.PROFILE.decode(claim.body()));
  }

  /// Decodes the bodies of new claims. Claims are immutable, so a simulation can share one instance
  /// among all its nodes. A thousand nodes then hold a thousand records instead of a million.
  @FunctionalInterface
  public interface Decoder {
    /// Decodes every body separately, without a cache.
    Decoder UNSHARED = DecodedClaim::read;

    /// Decodes the claim's body.
    ///
    /// @throws MalformedFrame if the body is not a valid profile
    DecodedClaim read(Claim claim) throws MalformedFrame;
  }
}
