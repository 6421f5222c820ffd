/// Raft: one group of voters that agree on one log. Start with [Raft], which dispatches each input
/// to the class that implements its part of the protocol.
///
/// Section numbers in this package refer to Ongaro's dissertation, *Consensus: Bridging Theory and
/// Practice* (2014):
///
/// - 3.4 and 3.6.1, leader election and the election restriction; 9.6, pre-vote: [Election]
/// - 3.5, log replication: [Replication] and [Progress] on the leader, [Follower] on the others
/// - 3.6.2, committing entries from previous terms: [Replication#maybeCommit]
/// - 3.8, persistent state: [Ballot] and [RaftLog]; with the volatile state, [RaftState]
/// - 3.10, leadership transfer: [Transfer]
/// - 4.2.1, catching up new servers; 4.3, joint consensus: [Reconfiguration], [Configuration]
/// - 4.2.3, disruptive servers: [RaftState#inLeaderLease] and [MessageFilter]
/// - 5, log compaction and InstallSnapshot: [Boundary], [SnapshotSender], [Follower]
/// - 6.4, ReadIndex: [Reads]
/// - 10.2, parallel disk writes, batching and pipelining: [Replication]
///
/// Two parts go beyond the dissertation. [LogLossRecovery] lets a node rejoin safely after it has
/// lost part of its log or its vote. [QuorumPolicy] makes a commit wait for zones, roles or weights
/// in addition to a majority.
///
/// The package does no I/O. The caller performs the [RaftEffect]s in order, and holds each message
/// back until the writes that [RaftMessage#requiredDurability] names are durable.
///
/// Invariant: this package never interprets a command, and never counts its own node's vote or
/// entry towards a majority before it is durable.
@NullMarked
package dev.dcore.kernel.internal.raft;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// - Every follower gets a new commit index within half a millisecond of the commit, plus the
//   network delay, even if nobody waits there. Otherwise a local read would be staler, and a new
//   watcher would wait for a round trip. A follower that has acknowledged the entries does not
//   reply.
// - A leader that refuses a connection, and does not answer a ping, is replaced at once. The
//   machine of a dead process refuses connections, so waiting for the timeout adds nothing. A
//   firewall refuses them too, so each voter needs its own evidence before it grants a pre-vote.
//   Reads, leases and sessions never relied on the timeout.
// - Elections wait for slow disks instead of doubling their timeout. A backoff would need several
//   terms to reach the speed of the disks, and would delay every split vote on fast ones.
// - A leader appends a client's command only behind its predecessor. The client learns of a lost
//   command after it has sent the next, so it cannot keep the order alone.
// - The calls and replies of one turn share a frame, once a busy peer has offered to read such
//   batches. The offer travels on the stream and ends with its process, so it does not depend on
//   gossip.
// - Each command has its own log entry, and entries share messages and syncs. Revisions, lease and
//   session ids, fencing tokens and the positions that state machines see are log indexes. Applying
//   a command costs several times as much as its entry, so shared entries would save little.
// - A replica without a leader listens to unknown nodes, but not to implausibly high terms. It may
//   have missed a change of voters. One message with the maximum term would end all elections.
// - Embedded members may be a majority of the voters. A cluster without agents needs their votes.
