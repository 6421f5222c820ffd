package dev.dcore.kernel.internal.membership.former;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import org.jspecify.annotations.Nullable;

/// An operator's statement that a member is gone for good.
///
/// @param member a name or an id
/// @param id the member's id from another source, in case the member list has long forgotten it
public record WriteOff(String member, @Nullable NodeId id) implements Question<WriteOff.Result> {
  public enum Result {
    DONE,
    UNKNOWN,
    /// Refused, because the member is alive or only suspected.
    LIVE
  }
}
