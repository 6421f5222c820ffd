/// The stable view: an agreed member list that changes rarely and in numbered steps, for
/// applications that rebalance on it. It follows Rapid (Suresh et al., "Stable and Consistent
/// Membership at Scale with Rapid", USENIX ATC 2018), but takes its evidence from SWIM and decides
/// by classic Paxos (Lamport, "Paxos Made Simple", 2001). Start with [Stable].
///
/// A *view* is Rapid's configuration, a *cut* is the change to the next view, and a *lineage* is a
/// chain of views. The *weak view* is SWIM's member list. A *process* is one run of a node.
///
/// | paper | idea | class |
/// |---|---|---|
/// | Rapid 4.1 | alerts about unreachable members | [Doubts] |
/// | Rapid 4.2 | multi-process cut detection | [CutDetector], `Cut` |
/// | Rapid 4.3, Paxos 2.2 | consensus on the view change | [Proposal], [Acceptor], [Ballot] |
/// | Paxos 2.3 | learning the decision | [ViewDissemination], [HeldView] |
/// | Paxos 2.4 | the distinguished proposer | [Proposer] |
/// | | founding a lineage | [Bootstrap], [QuorumLoss] |
/// | | damping of flapping members | [Probation] |
///
/// The guarantees, which `docs/reference/membership-details.md` describes in full, are:
///
/// - Two processes that hold a view with the same lineage and number hold the same view.
/// - Changing a view takes a majority of its members, so an evenly split cluster cannot change it.
/// - A restarted node is a different member, so votes need not be durable.
/// - A member accepts a new cut only if its own observations support the cut. The exception is a
///   cut that phase 1 of Paxos recovers, because that cut may already have been chosen.
/// - A proposer votes last, so at least two members have evidence for every cut, unless the view
///   has only one member. Two mistaken members can still evict a healthy one.
///
/// The guarantees have limits. A node's view may be out of date. If a majority of the members die,
/// the view cannot change until enough of them return or an operator removes them. Views of
/// different lineages need not be consistent with each other.
///
/// Invariant: this package never lets a process vote in a view that does not list its id and boot
/// number.
@NullMarked
package dev.dcore.kernel.internal.membership.stable;

import org.jspecify.annotations.NullMarked;
