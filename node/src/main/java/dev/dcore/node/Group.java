package dev.dcore.node;

import dev.dcore.io.internal.loop.ClosedReplica;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.UserMachine;
import dev.dcore.kernel.store.HistoryUsage;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.internal.base.Fakes;
import dev.dcore.node.internal.base.Implementation;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The Raft group that a node belongs to. The group replicates one state machine. You can call any
/// node of the group, because requests are forwarded to the leader. That includes changes of
/// voters, policy and leadership. Thread-safe.
///
/// Futures fail with [GroupFailed], or with `IllegalStateException` if the node is stopped. If the
/// node stopped because of a failure, the message gives the cause. If the node stops while a
/// command is in flight, the command fails with a [GroupFailed] and its outcome is unknown
/// ([GroupFailed#indeterminate]).
///
/// A node accepts [TooManyRequests#REQUESTS_MAX] requests in flight, and further requests fail with
/// [TooManyRequests]. The node submits only a few thousand requests to the group at a time, and
/// queues the rest in order. Time spent in that queue counts toward a request's timeout.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public abstract class Group {
  /// The default timeout of a request. It is long enough for a request to survive a failover, which
  /// takes about a second, but not a prolonged loss of the majority. Requests use the larger of
  /// this value and four times the [election timeout][#electionTimeout].
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Constructor for the implementation and for test fakes.
  protected Group() {}

  /// Submits a command to the state machine. The command is applied only once, even if it has to be
  /// resent.
  ///
  /// @return the state machine's response, available once the command is durable on a majority
  public abstract CompletableFuture<byte[]> submit(byte[] command);

  /// Like [#submit(byte\[\])], with an explicit timeout.
  ///
  /// @param timeout how long to wait; a command that times out may still be applied
  public abstract CompletableFuture<byte[]> submit(byte[] command, Duration timeout);

  /// Runs a read-only query against the state machine.
  public abstract CompletableFuture<byte[]> query(byte[] query, ReadLevel level);

  /// Like [#query(byte\[\], ReadLevel)], with an explicit timeout.
  public abstract CompletableFuture<byte[]> query(byte[] query, ReadLevel level, Duration timeout);

  /// Queries the state machine's [companion][dev.dcore.kernel.store.StateMachine#companion], the
  /// unreplicated state that exists only on the leader. The question may be delivered more than
  /// once.
  public abstract CompletableFuture<byte[]> askLeader(byte[] question);

  /// Returns this node's [election timeout][NodeBuilder#electionTimeout]. A failover can take up to
  /// two election timeouts, so a lease needs a longer time to live than that to survive a failover.
  public abstract Duration electionTimeout();

  /// Returns the status of this node's replica.
  public abstract CompletableFuture<GroupAnswer.Status> status();

  /// Returns how much history of the key-value store this node's replica retains.
  public abstract CompletableFuture<HistoryUsage> history();

  /// Replaces the set of voters. Completes when a majority of the old voters and a majority of the
  /// new voters have committed the change, and the new ones have copied the replicated data types.
  public abstract CompletableFuture<Void> reconfigure(List<NodeId> voters);

  /// Adds and removes voters. Concurrent calls cannot overwrite each other's changes, as they can
  /// with [#reconfigure]. A call fails if another change is still in progress.
  public abstract CompletableFuture<Void> changeVoters(List<NodeId> add, List<NodeId> remove);

  /// Lets the running replicas continue the store after a majority of its voters has stopped for
  /// good. Call it once, on any member. Completes when the store accepts writes again.
  ///
  /// If the voters stopped gracefully while these replicas ran, no acknowledged write is lost. In
  /// all other respects this acts like a restore: for example, leases end. The call fails while any
  /// other member with a replica is unreachable and not [written off][Node#writeOff]. It writes off
  /// the voters that have left, so make sure that none has restarted behind a partition.
  public CompletableFuture<Void> takeOver() {
    throw Fakes.notOverridden(this);
  }

  /// Transfers leadership to another voter, and completes once that voter leads. Fails if the
  /// target is not a voter, or does not take over within a few election timeouts.
  public abstract CompletableFuture<Void> transferLeadership(NodeId to);

  /// Writes a checkpoint of this node's replica, in the background.
  public abstract CompletableFuture<CheckpointEffect.Completed> checkpoint();

  /// Writes as many checkpoints as are needed before all existing log entries can be deleted.
  public abstract CompletableFuture<CheckpointEffect.Completed> compact();

  /// Writes a backup of the current state of this node's replica. The backup also contains the
  /// node's access grants, revoked credentials and replicated data types. This method runs on the
  /// calling thread, and does not block writes.
  ///
  /// A replica can lag. To include every write that has been acknowledged so far, first read any
  /// key with [ReadLevel#FOLLOWER], which waits for the replica to catch up. `dcore backup` does
  /// this.
  ///
  /// @return the revision of the backed-up state
  /// @throws IOException if writing fails, or the replica has no readable state
  public abstract long backup(OutputStream out) throws IOException, InterruptedException;

  /// Backs up the replica in the data directory of a stopped node. The backup contains everything
  /// in the replica, plus the node's access grants, revoked credentials and replicated data types.
  /// The directory is not modified.
  ///
  /// The backup can differ from the committed state, and is marked to show this. It includes the
  /// latest writes that the replica received, even if they were never acknowledged, and lacks
  /// acknowledged writes that never reached this replica.
  ///
  /// @param file the backup file to write. An existing file is replaced
  /// @return warnings about the replica, for example that its log is damaged
  /// @throws IOException if a node is running in the directory, or there is no replica with an
  ///   intact state
  public static List<String> backupOffline(Path dataDirectory, Path file)
      throws IOException, InterruptedException {
    return backupOffline(dataDirectory, file, Map.of());
  }

  /// Like [#backupOffline(Path, Path)], for a node that has named state machines as well as keys
  /// and values. The machines are needed to replay the log after the last checkpoint. If you omit a
  /// machine, the replay stops at the first command for that machine, and a warning says that the
  /// backup ends at that point.
  ///
  /// @param machines the state machines by name, as for [NodeBuilder#stateMachine(String,
  ///   StateMachine)]
  public static List<String> backupOffline(
      Path dataDirectory, Path file, Map<String, ? extends StateMachine> machines)
      throws IOException, InterruptedException {
    SortedMap<String, StateMachine> named = new TreeMap<>();
    machines.forEach((name, machine) -> named.put(name, new UserMachine(machine)));
    StateMachine combined = GroupConfig.everyStore(new KvMachine(StoreLimits.DEFAULT), named);
    return ClosedReplica.backup(dataDirectory, file, combined);
  }

  /// Restores a backup into the data directories of stopped nodes, replacing their state. New
  /// revisions are higher than any issued before.
  ///
  /// Either call this method once with all directories, or call it on each machine with the same
  /// backup. The restored store becomes available when all voters have started and agreed on its
  /// first revision. A majority of the voters is enough if one call restored all directories and
  /// the nodes are started with [NodeBuilder#voters].
  ///
  /// @param voters the IDs of all voters. If the nodes are started with [NodeBuilder#expect], they
  ///   discover each other, and it is enough for each machine to pass its own ID
  /// @throws IOException if a node is running in one of the directories, or the backup is damaged
  ///   or of the wrong kind
  public static void restore(Path backup, List<Path> dataDirectories, List<NodeId> voters)
      throws IOException, InterruptedException {
    restore(backup, dataDirectories, voters, "");
  }

  /// Like [#restore(Path, List, List)], with an explicit storage engine.
  ///
  /// @param storageEngine the storage engine, as for [NodeBuilder#storageEngine]
  public static void restore(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, String storageEngine)
      throws IOException, InterruptedException {
    restore(backup, dataDirectories, voters, storageEngine, 0);
  }

  /// Like [#restore(Path, List, List, String)], but revisions resume at `revisionMin` or higher. A
  /// restore always derives a minimum revision from the wall clock, so you need this only if a
  /// clock was wrong.
  ///
  /// @throws IllegalArgumentException if `revisionMin` is negative or too high
  public static void restore(
      Path backup,
      List<Path> dataDirectories,
      List<NodeId> voters,
      String storageEngine,
      long revisionMin)
      throws IOException, InterruptedException {
    Implementation.of(NodeProvider.class)
        .restore(backup, dataDirectories, voters, storageEngine, revisionMin);
  }
}
