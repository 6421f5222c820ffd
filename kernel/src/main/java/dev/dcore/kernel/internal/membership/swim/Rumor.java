package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.identity.NodeId;

/// An update about one member that is spread by gossip. HashiCorp's memberlist calls it a
/// broadcast.
public sealed interface Rumor permits Claim, Accusation, GrayReport {
  /// Returns the member that the rumor is about.
  NodeId subject();

  long incarnation();

  /// Returns whether this rumor makes a queued one obsolete.
  ///
  /// @param older an earlier rumor about the same member
  boolean replaces(Rumor older);

  /// Returns an upper bound on the rumor's encoded size, in bytes.
  int bytesMax();
}
