package dev.dcore.kernel.internal.membership.former;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import java.util.Map;
import java.util.Set;

/// What has become of the members of one name.
///
/// @param longAgo whether the cluster will soon forget them, so that whatever is kept for their
///   return must be deleted now
public record Fate(Kind kind, boolean longAgo) {
  public enum Kind {
    LIVE,
    /// Dead or left, and expected back; or not known at all.
    ABSENT,
    /// No longer listed, but not written off.
    REAPED,
    WRITTEN_OFF
  }

  /// Asks for the fate of each name.
  public record Ask(Set<String> names) implements Question<Map<String, Fate>> {}

  /// Tells the reliable channels that a member is written off. It has no answer.
  ///
  /// @param aliases the member's id, and its name unless another member has taken it
  /// @param forgotten whether the record of the write-off has now expired
  public record Notice(NodeId id, Set<String> aliases, boolean forgotten)
      implements Question<Boolean> {}
}
