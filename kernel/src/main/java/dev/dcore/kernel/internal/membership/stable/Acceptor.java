package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import org.jspecify.annotations.Nullable;

/// The Paxos acceptor (Lamport, "Paxos Made Simple", 2001, section 2.2) for one `StableView`, the
/// member list that the cluster has agreed on. The value to decide is the next membership change, a
/// [Cut].
///
/// The state need not be durable. A restarted process has a new boot number, so it is not a member
/// of the view and cannot vote on it again.
///
/// Invariant: `accepted <= promised`, and neither decreases.
final class Acceptor {
  /// The highest ballot promised, or [Ballot#NONE].
  private long promised;

  /// The ballot in which [#cut] was accepted, or [Ballot#NONE].
  private long accepted;

  /// The last accepted value, or null.
  private @Nullable Cut cut;

  long promised() {
    return promised;
  }

  /// Phase 1b: promises a ballot, unless a higher one was promised.
  ///
  /// @return whether the ballot is promised
  boolean promise(long ballot) {
    if (ballot < promised) {
      return false;
    }
    promised = ballot;
    return true;
  }

  /// Phase 2b: accepts a value. The caller has checked that the ballot is not below the promised
  /// one.
  void accept(long ballot, Cut value) {
    promised = ballot;
    accepted = ballot;
    cut = value;
  }

  long accepted() {
    return accepted;
  }

  @Nullable Cut cut() {
    return cut;
  }
}
