package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import java.util.List;

/// The messages with which [Stable] agrees on a sequence of member lists, called views
/// (`StableView`). Each view has one Paxos instance, which decides the next membership change,
/// called a [Cut]. A view is identified by `lineage`, the id of its sequence, and `number`, its
/// position in that sequence. The first five messages implement Paxos. The others disseminate
/// decided views.
public sealed interface StableMessage {
  /// Phase 1a: asks the acceptor to reject lower ballots, and to report the value that it has
  /// accepted.
  record Prepare(long lineage, long number, long ballot) implements StableMessage {
    public Prepare {
      Ballot.require(ballot);
    }
  }

  /// Phase 1b: the acceptor promises to reject lower ballots.
  ///
  /// @param accepted the ballot in which the sender accepted `cut`, or 0 if it has accepted nothing
  record Promise(long lineage, long number, long ballot, long accepted, Cut cut)
      implements StableMessage {
    public Promise {
      Ballot.require(ballot);
      if (accepted != Ballot.NONE) {
        Ballot.require(accepted);
      }
    }
  }

  /// Phase 2a: asks the acceptor to accept the cut.
  ///
  /// @param bound whether the proposer had to adopt this cut from a promise. Such a cut may already
  ///   have been chosen, so an acceptor must not reject it just because it has no evidence of its
  ///   own for the change
  record Accept(long lineage, long number, long ballot, boolean bound, Cut cut)
      implements StableMessage {
    public Accept {
      Ballot.require(ballot);
    }
  }

  /// Phase 2b: confirms that the sender has accepted the cut proposed in this ballot.
  record Accepted(long lineage, long number, long ballot) implements StableMessage {
    public Accepted {
      Ballot.require(ballot);
    }
  }

  /// Rejects a ballot, because the acceptor has promised a higher one.
  record Refused(long lineage, long number, long promised) implements StableMessage {
    public Refused {
      Ballot.require(promised);
    }
  }

  /// Announces the sender's view.
  ///
  /// @param lineage the view's lineage, or 0 if the sender has no view
  /// @param ballot the ballot that decided this view, or 0 if the sender was not the proposer. A
  ///   receiver that accepted that ballot already has the cut, and need not fetch it
  record Announce(long lineage, long number, long ballot) implements StableMessage {}

  /// Requests the cuts that were decided after the sender's view. If the receiver does not have
  /// them, it sends its whole view instead.
  ///
  /// @param lineage the lineage of the sender's view, or 0 if it has none
  record Pull(long lineage, long number) implements StableMessage {}

  /// Decided cuts, in order.
  ///
  /// @param number the view that the first cut applies to
  record Cuts(long lineage, long number, List<Cut> cuts) implements StableMessage {
    public Cuts {
      cuts = List.copyOf(cuts);
    }
  }

  /// A complete view, encoded with [StableMessages#VIEW]. Decoding is left to the [ViewFactory], so
  /// that simulated nodes can share one decoded instance.
  record WholeView(byte[] body) implements StableMessage {}
}
