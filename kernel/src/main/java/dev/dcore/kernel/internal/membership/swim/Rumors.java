package dev.dcore.kernel.internal.membership.swim;

import java.util.List;

/// The gossiped updates that one message carries, by type.
///
/// @param claims members' announcements that they are alive or have left
/// @param accusations verdicts on other members, such as SWIM's Suspect and Confirm
/// @param doubts reports that most direct pings to a member fail
public record Rumors(List<Claim> claims, List<Accusation> accusations, List<GrayReport> doubts) {
  public static final Rumors NONE = new Rumors(List.of(), List.of(), List.of());

  public Rumors {
    claims = List.copyOf(claims);
    accusations = List.copyOf(accusations);
    doubts = List.copyOf(doubts);
  }

  static Rumors of(List<Claim> claims, List<Accusation> accusations, List<GrayReport> doubts) {
    return claims.isEmpty() && accusations.isEmpty() && doubts.isEmpty()
        ? NONE
        : new Rumors(claims, accusations, doubts);
  }

  public boolean isEmpty() {
    return claims.isEmpty() && accusations.isEmpty() && doubts.isEmpty();
  }
}
