package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Configures the Raft group that a node belongs to, and how the node's replica uses disk and
/// memory.
///
/// @param voters the initial voters, which must be the same on every node of the group. Log entries
///   may change them later. A replica that is not listed is a learner. If the list is empty, this
///   node is the only voter.
/// @param replica whether the node has a replica; otherwise it is only a client
/// @param machine the state machine that applies the entries. It must be the same on every node.
/// @param checkpointBytes how many bytes of new entries, measured in memory, trigger a checkpoint.
///   This bounds the size of the log.
public record GroupConfig(
    List<NodeId> voters,
    boolean replica,
    StateMachine machine,
    RaftConfig raft,
    LogConfig log,
    CheckpointConfig checkpoints,
    ReplicatedState.Config state,
    long checkpointBytes) {
  /// A placeholder list of voters, used until the bootstrap has chosen the real ones. Node ids are
  /// random, so no real node has the id in this list.
  private static final List<NodeId> AWAITED = List.of(new NodeId(-1, -1));

  /// The default of `checkpointBytes`. An entry stays in the log until two later checkpoints exist,
  /// so the log takes three times this size on disk, or more if writes outpace checkpoints. A
  /// smaller value would cost too much I/O. At half this size, a busy store with a small state
  /// writes as many bytes to checkpoints as to its log.
  private static final long CHECKPOINT_BYTES = 16L << 20;

  /// The default log settings. The maximum record size is chosen to hold the largest command, an
  /// etcd request, together with its session and term.
  private static final LogConfig LOG =
      new LogConfig(
          LogConfig.DEFAULT.directory(),
          4 << 20,
          LogConfig.DEFAULT.batchBytes(),
          EtcdLimits.LARGEST.requestBytesMax() + (4 << 10),
          LogConfig.DEFAULT.policy());

  /// The capacity of a node's private store; see [#ofOwnStore].
  private static final long OWN_BYTES_MAX = 40L << 20;

  /// @throws IllegalArgumentException if the list of voters is invalid
  public GroupConfig {
    voters = Configuration.of(voters).voters();
  }

  /// Builds a store's complete state machine. It combines the key-value machine, the built-in
  /// machines for access control, queues, topics, limiters and quotas, and the given additional
  /// machines.
  public static StateMachine everyStore(
      KvMachine keyValues, SortedMap<String, ? extends StateMachine> others) {
    SortedMap<String, StateMachine> all = new TreeMap<>(others);
    all.put(AccessMachine.NAME, new AccessMachine());
    all.put(QueueMachine.NAME, new QueueMachine());
    all.put(TopicMachine.NAME, new TopicMachine());
    all.put(LimiterMachine.NAME, new LimiterMachine());
    all.put(QuotaMachine.NAME, new QuotaMachine(all));
    return new NamedMachines(keyValues, all);
  }

  /// Returns the default configuration of an agent.
  public static GroupConfig of(List<NodeId> voters) {
    return new GroupConfig(
        voters,
        true,
        everyStore(new KvMachine(StoreLimits.DEFAULT), new TreeMap<>()),
        RaftConfig.DEFAULT,
        LOG,
        CheckpointConfig.DEFAULT,
        ReplicatedState.Config.DEFAULT,
        CHECKPOINT_BYTES);
  }

  /// Returns the configuration of a node's private store, which is not replicated. Its capacity is
  /// small, so that it fits easily in any agent's heap.
  public static GroupConfig ofOwnStore() {
    StoreLimits small = StoreLimits.DEFAULT.withStateBytes(OWN_BYTES_MAX);
    return of(List.of()).withMachine(everyStore(new KvMachine(small), new TreeMap<>()));
  }

  public GroupConfig withCheckpointBytes(long bytes) {
    return new GroupConfig(voters, replica, machine, raft, log, checkpoints, state, bytes);
  }

  public GroupConfig withLog(LogConfig other) {
    return new GroupConfig(
        voters, replica, machine, raft, other, checkpoints, state, checkpointBytes);
  }

  public GroupConfig withRaft(RaftConfig other) {
    return new GroupConfig(
        voters, replica, machine, other, log, checkpoints, state, checkpointBytes);
  }

  /// Returns the configuration of a node that is only a client of the group.
  public GroupConfig withoutReplica() {
    return new GroupConfig(voters, false, machine, raft, log, checkpoints, state, checkpointBytes);
  }

  public GroupConfig withMachine(StateMachine other) {
    return new GroupConfig(voters, replica, other, raft, log, checkpoints, state, checkpointBytes);
  }

  /// Returns a configuration whose initial voters are chosen at run time, by the bootstrap
  /// protocol.
  public GroupConfig awaitingVoters() {
    return withVoters(AWAITED);
  }

  public boolean awaitsVoters() {
    return voters.equals(AWAITED);
  }

  public GroupConfig withVoters(List<NodeId> others) {
    return new GroupConfig(
        others, replica, machine, raft, log, checkpoints, state, checkpointBytes);
  }
}
