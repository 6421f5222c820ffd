package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Api;
import java.util.Locale;

/// A change in one node's view of the membership.
///
/// @param kind what changed
/// @param member the member after the change
/// @param accuser the name of the member that reported `member` as unreachable, or empty if there
///   is none
@Api
public record MemberEvent(Kind kind, Member member, String accuser) {
  /// Creates an event without an accuser.
  public MemberEvent(Kind kind, Member member) {
    this(kind, member, "");
  }

  /// The kinds of change. A change of a member's `state` is always reported as one of the kinds
  /// from `JOINED` to `REVIVED`.
  public enum Kind {
    /// A new member joined, or a member that had left restarted.
    JOINED,
    /// The member is suspected to have failed, because another member could not reach it. It has a
    /// limited time to refute the suspicion.
    SUSPECTED,
    /// The member refuted the suspicion.
    REFUTED,
    /// The member did not refute a suspicion in time, and was declared dead.
    DIED,
    /// The member announced that it was shutting down.
    LEFT,
    /// The member had been declared dead, and announced that it is alive.
    REVIVED,
    /// The member restarted before any other member declared it dead.
    RESTARTED,
    /// The member's address, phase or metadata changed.
    UPDATED,
    /// The member was removed from the list because it died or left long ago.
    REAPED,
    /// The member was removed from the list because a new member took its name after it had died or
    /// left.
    REPLACED;

    private final String label = name().toLowerCase(Locale.ROOT);

    /// Returns the name in lower case, as used in traces and JSON.
    public String label() {
      return label;
    }
  }
}
