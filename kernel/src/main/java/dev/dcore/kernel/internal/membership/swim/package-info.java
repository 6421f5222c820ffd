/// Membership by SWIM (Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style
/// Process Group Membership Protocol", DSN 2002) with the extensions of Lifeguard (Dadgar,
/// Phillips, Currey, DSN 2018). Start with [Swim], then [Prober] and [View].
///
/// | source | idea | class |
/// |---|---|---|
/// | SWIM 3.1 | ping, ping-req, ack | [Prober], [PingResponder] |
/// | SWIM 4.1 | infection-style dissemination | [RumorQueue], [Pings] |
/// | SWIM 4.2 | suspicion and refutation | [View], [Suspicions], [Self] |
/// | SWIM 4.2 | incarnations, override rules | [MemberTable] |
/// | SWIM 4.3 | round-robin probe targets | [ProbeOrder], [ProbeSchedule] |
/// | Lifeguard IV-A | local health multiplier, nack | [LocalHealth], [PingResponder] |
/// | Lifeguard IV-B | dynamic suspicion timeout | [Suspicion] |
/// | Lifeguard IV-C | buddy system | [Pings] |
/// | memberlist | dedicated gossip rounds | [Gossiper] |
/// | memberlist | join, push/pull (here by digests) | [AntiEntropy], [Reconciler] |
/// | Serf | reaping, name conflicts | [Reaper], [IdentityConflicts] |
/// | | local pauses, gray failures | [PauseDetector], [GrayFailureDetector] |
///
/// A [Claim] is SWIM's Alive message, or a member's announcement that it leaves. An [Accusation] is
/// a Suspect or Confirm message. A [Rumor] is any gossiped update, and a *relay* is the receiver of
/// a ping-req. A member is *live*, or *participates*, while it is alive or suspect, and is *gone*
/// once it is dead or has left. A *slot* is a member's row in the [MemberTable], and its *rank* is
/// its incarnation and state as one comparable number.
///
/// Invariant: this package never revives a member except on that member's own claim of a higher
/// incarnation.
@NullMarked
package dev.dcore.kernel.internal.membership.swim;

import org.jspecify.annotations.NullMarked;
