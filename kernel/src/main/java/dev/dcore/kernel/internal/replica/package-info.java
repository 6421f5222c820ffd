/// A replica of a Raft group, which connects the Raft protocol to its storage and its state
/// machine. A node's unreplicated store runs as a single-member group. Start with [GroupReplica],
/// which composes the other classes.
///
/// Invariant: this package never sends a vote or an acknowledgement before the state that it
/// depends on is durable.
///
/// The classes follow Ongaro's *Consensus: Bridging Theory and Practice*, listed here by section:
///
/// ```text
/// 3.8     persisted state and restarts       BallotSlots, GroupDisk, Recovery, CommitHint
/// 5.1     snapshots and log compaction       CheckpointPace, SnapshotServer, SnapshotInstaller
/// 6.3     retries of commands                CommandRetries
/// 6.4     read-only queries                  RequestServer, GroupCallers
/// 10.2.1  the leader writes in parallel      GroupLog
/// 10.2.2  batching and pipelining            GroupProposer, SessionOrder, ResultBudget
/// ```
///
/// A *ballot* is Raft's term and vote. A *checkpoint* is a snapshot on this node's disk. A
/// *boundary* is a snapshot's last index, term and configuration. A state's *position* is its
/// applied index. An *era* is the life of a store between two restores. The *command version*
/// determines which commands the log may contain, so that replicas of different releases can work
/// together.
///
/// ## One write
///
/// `KeyValues.put` passes through `StoredKeyValues`, `GroupStore` and `ReplicaClient` in
/// `node.internal.store`, and reaches the node's loop as a `Command.Submit`. `StoreCalls` hands it
/// to [dev.dcore.kernel.internal.store.client.Client], which numbers it within its session and
/// sends it to the leader. There, `StoreCalls` passes it through `GroupPart` to
/// [GroupReplica#request]:
///
/// 1. [RequestServer#request] admits the call, and [GroupCallers#add] queues it.
/// 2. At the end of the loop's turn, [GroupProposer#onTurnEnded] proposes the batch to Raft.
/// 3. [RaftDriver] steps Raft, whose effects arrive in `GroupReplica.onEffect`.
///    [GroupCallers#onAnswer] records the entry's index and term for the caller. [GroupLog#append]
///    writes the entry, and [GroupLog#send] replicates it in parallel.
/// 4. [GroupLog#onAcknowledged] reports the local sync. A follower then sends the acknowledgement
///    that [GroupLog#send] has held back, and the leader counts its own copy towards the quorum.
/// 5. Once Raft commits the entry, [EntryApplier#applyBatch] applies it, and
///    [GroupCallers#onApplied] answers the caller.
///
/// The reply returns to the client on the caller's node. `StoreCalls` delivers the outcome as a
/// `Delivery.Completed`, with which `ResponseRouter` completes the caller's future.
/// `sim/paths/put.txt` shows a real trace of these steps.
///
/// ## One snapshot installation
///
/// Raft's side of the exchange is in `SnapshotSender` and `Follower`, in `kernel.internal.raft`.
///
/// 1. A follower needs entries that are no longer in memory. [CatchUpReader#read] looks for them on
///    the disk.
/// 2. If they are compacted, [SnapshotServer#serve] pins an immutable view of the leader's state,
///    and Raft offers it as a snapshot. The follower pulls it chunk by chunk through
///    [SnapshotServer#read].
/// 3. On the follower, [SnapshotInstaller#stage] writes each chunk to a file.
/// 4. After the last chunk, [SnapshotInstaller#beginLoading] starts to replace the state in memory.
///    `GroupReplica.advanceInstall` drives the loading and the next step.
/// 5. [DurableInstall#advance] writes checkpoints until every retained one holds the snapshot, and
///    truncates the log. Only then does Raft acknowledge the snapshot.
///
/// ## One bootstrap
///
/// 1. The first voters are configured, or `bootstrap.Founding` agrees on them and `NodeRuntime`
///    passes them to `GroupPart.useVoters`. `GroupPart` then calls [GroupReplica#open].
/// 2. [GroupDisk#open] loads the ballot, the checkpoint and the log, and finds them empty.
/// 3. [Recovery#onLogRead] derives the group's number from the voters ([GroupOrigin#of]), and
///    `GroupReplica.start` starts Raft.
/// 4. The first election saves the group's number and voters with each voter's first ballot
///    ([GroupIdentity#saveBallot]).
/// 5. The leader commits a no-op entry, and [GroupProposer#onWoken] proposes the command version
///    that the voters support.
///
/// Old stored formats are listed in `migration`.
///
/// A restore uses [GroupRestore] while the node is stopped. [EraExchange] and [Succession] move the
/// replicas that were not restored into the new group.
@NullMarked
package dev.dcore.kernel.internal.replica;

import org.jspecify.annotations.NullMarked;
