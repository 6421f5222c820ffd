/// Finds the first voters of a replicated store, so that no operator has to type their ids.
/// [Founding] bootstraps them among nodes that know only their names or their number; start there.
///
/// The bootstrap is single-decree Paxos (Lamport, *Paxos Made Simple*, 2001), whose value is the
/// list of voters:
///
/// - section 2.2, proposal numbers: [Round]
/// - section 2.2, prepare and accept requests: [Proposal]
/// - section 2.2, the acceptor: [AcceptorState]
/// - section 2.2, the proposer: [Founding], which collects the responses in a [Census]
/// - sections 2.3 and 2.4, the learner and the distinguished proposer: [Founding]
///
/// `GroupSetup` in `node.internal.store` creates the service, and `NodeRuntime` starts it with
/// [Surroundings.Attach]. The decision is the answer to [Founding.AskVoters]. The documentation of
/// `kernel.internal.replica` follows it from there to the first election.
///
/// Unlike in the paper, the acceptors are not known in advance, so [Founding] uses larger quorums
/// and a third phase. Three more classes have no counterpart there. [RestoreRules] adds the rules
/// for a restore from backup. [KnownHolders] prevents a second bootstrap while the store's voters
/// are away. [SecondStoreDetector] warns if a cluster has two stores nonetheless.
///
/// Invariant: this package never changes the voters of a running store; only Raft's log does.
@NullMarked
package dev.dcore.kernel.internal.replica.bootstrap;

import org.jspecify.annotations.NullMarked;
