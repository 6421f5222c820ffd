package dev.dcore.node.internal.store;

import dev.dcore.io.internal.backup.RestoreFiles;
import dev.dcore.io.internal.loop.IdentityDirectory;
import dev.dcore.io.internal.loop.StateKind;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.internal.replica.restore.StagedRestore;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The settings for a node's Raft group, as given to the node's builder. [#start] combines them
/// with the contents of the data directory to decide whether the node bootstraps a group, rejoins
/// one, completes a restore or runs standalone. It throws if the settings contradict each other.
///
/// @param voters the ids of the initial voters, or null if none were given
/// @param names the names of the initial voters, or empty if none were given
/// @param replica whether the node holds a replica. If false, it is only a client of the group
/// @param expected the number of nodes to wait for before bootstrapping the group, or 0 if not set
/// @param machine a state machine that replaces the key-value store, or null
/// @param machines the named state machines that run alongside the key-value store
public record GroupSetup(
    @Nullable List<NodeId> voters,
    List<String> names,
    boolean replica,
    int expected,
    @Nullable StateMachine machine,
    SortedMap<String, StateMachine> machines,
    HistoryLimits history,
    StoreTiming timing) {
  /// The configuration with which a node starts.
  ///
  /// @param group the Raft group's configuration, or null if the node has no group
  /// @param founding the factory of the bootstrap service. Every node runs that service, because it
  ///   also tells other nodes which group this node belongs to
  public record Start(@Nullable GroupConfig group, Service.Factory founding) {}

  /// Decides how the node starts, based on these settings and the contents of its data directory.
  ///
  /// @param hasSeeds whether the node was given seed addresses through which to join a cluster
  /// @param temporary whether the node is a temporary member
  /// @param learns whether the node joins the cluster's store even if these settings name none
  public Start start(
      Path directory, StateKind kind, boolean hasSeeds, boolean temporary, boolean learns)
      throws NodeFailed {
    if (machine != null && !machines.isEmpty()) {
      throw new IllegalArgumentException(
          "an unnamed state machine replaces the key-value store and cannot be combined with "
              + "others: give each of them a name");
    }
    List<NodeId> storedVoters = votersIn(directory);
    StagedRestore staged = pendingRestore(directory, storedVoters, hasSeeds);
    boolean hasMachine = machine != null || !machines.isEmpty();
    if (staged == null
        && voters == null
        && bootstrapped() == 0
        && (learns || (hasSeeds && hasMachine))) {
      return startWithOnlySeeds(directory, kind, storedVoters);
    }
    if (temporary && replica && storedVoters.isEmpty()) {
      requireNoVote(directory, staged != null);
    }
    if (staged != null) {
      // Prefer the directory's voters: the configured list may predate the restore.
      GroupConfig group = config(directory, kind, storedVoters);
      return new Start(
          storedVoters.isEmpty() ? group.awaitingVoters() : group,
          Founding.restoring(staged, bootstrapped(), storedVoters));
    }
    int given = voters == null ? names.size() : voters.size();
    if (expected > 0 && (voters != null || given > 0) && given != expected) {
      throw new IllegalArgumentException(
          "the node expects "
              + expected
              + " voters, but is given "
              + given
              + ": leave out one of the two settings");
    }
    List<NodeId> ids = voters;
    if (ids == null) {
      ids = machine == null || bootstrapped() > 0 ? storedVoters : List.of();
    }
    boolean wantsGroup = voters != null || bootstrapped() > 0 || hasMachine;
    if (!wantsGroup && ids.isEmpty()) {
      if (!history.equals(HistoryLimits.DEFAULT)) {
        throw new IllegalArgumentException(
            "only a replicated store has history settings: set voters or expect");
      }
      if (!timing.equals(StoreTiming.DEFAULT)) {
        throw new IllegalArgumentException(
            "only a replicated store has an election timeout: set voters or expect");
      }
      return new Start(null, Founding.withoutReplica());
    }
    GroupConfig group = config(directory, kind, ids);
    if (bootstrapped() > 0 && ids.isEmpty()) {
      requireNoStore(directory);
      return new Start(
          group.awaitingVoters(), names.isEmpty() ? Founding.of(expected) : Founding.named(names));
    }
    return new Start(
        replica ? group : group.withoutReplica(),
        replica && !ids.isEmpty()
            ? Founding.of(group.voters(), bootstrapped() > 0)
            : Founding.withoutReplica());
  }

  /// Returns the number of voters that a bootstrap must find, or 0 if there is none.
  private int bootstrapped() {
    return Math.max(expected, names.size());
  }

  /// Such a member never begins a store. It keeps its replica, or waits to become a learner.
  private Start startWithOnlySeeds(Path directory, StateKind kind, List<NodeId> storedVoters)
      throws NodeFailed {
    GroupConfig group = config(directory, kind, storedVoters);
    if (!storedVoters.isEmpty()) {
      return new Start(group, Founding.of(storedVoters, false));
    }
    requireNoStore(directory);
    return new Start(group.awaitingVoters(), Founding.learner());
  }

  /// Decides how a member starts that uses other members' replicas.
  ///
  /// @throws NodeFailed if the directory holds a store or has helped to bootstrap one. The cluster
  ///   may depend on its data or its vote, and would wait for a member that seems to be running
  public Start startWithoutReplica(Path directory, StateKind kind) throws NodeFailed {
    if (!votersIn(directory).isEmpty()
        || Files.exists(directory.resolve(LogConfig.DEFAULT.directory()))
        || Files.exists(directory.resolve(Founding.FILE))
        || pendingRestore(directory, List.of(), true) != null) {
      throw new NodeFailed(
          directory
              + " holds a store, which a member without a replica would abandon: start the node as"
              + " before, or with an empty directory");
    }
    return new Start(
        config(directory, kind, List.of()).withoutReplica().awaitingVoters(),
        Founding.withoutReplica());
  }

  /// Refuses to start a temporary member as one of a store's initial voters.
  private void requireNoVote(Path directory, boolean restored) throws NodeFailed {
    if (restored) {
      throw new NodeFailed(
          directory
              + " was restored from a backup, but a temporary member never votes:"
              + " restore the lasting members instead");
    }
    try {
      boolean votes =
          voters == null
              ? bootstrapped() == 0 && (machine != null || !machines.isEmpty())
              : voters.isEmpty()
                  || IdentityDirectory.find(directory).filter(voters::contains).isPresent();
      if (votes) {
        throw new IllegalArgumentException(
            "a temporary member never votes, but this node would be an initial voter:"
                + " set expect, or name other voters");
      }
    } catch (IOException e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns the pending restore in the directory, with its voters filled in from these settings.
  /// Returns null if no restore is pending, or if this node has no replica.
  private @Nullable StagedRestore pendingRestore(
      Path directory, List<NodeId> storedVoters, boolean hasSeeds) throws NodeFailed {
    try {
      StagedRestore staged = RestoreFiles.forStart(directory, !storedVoters.isEmpty()).orElse(null);
      if (staged == null || !replica) {
        return null;
      }
      int members = staged.members().size();
      if (storedVoters.isEmpty() && members > 0 && members < expected) {
        throw new NodeFailed(
            directory
                + " was restored with --members "
                + String.join(",", staged.members())
                + ", but the node expects "
                + expected
                + ": restore again with the names of all members, or start it with --expect "
                + members);
      }
      if (voters == null) {
        return names.isEmpty() ? staged.startedExpecting(expected) : staged.startedNaming(names);
      }
      if (!voters.isEmpty()) {
        return staged.startedWith(voters);
      }
      // An empty list of voters normally makes this node the only voter. But if a backup was
      // restored separately on several machines, Node.findVoters returns an empty list on each
      // machine, and each would start its own store. So a node with seeds marks its voter list as
      // unconfirmed, which makes it consult the other members before it starts the restored store.
      StagedRestore asOnlyVoter =
          staged.startedWith(IdentityDirectory.find(directory).stream().toList());
      return hasSeeds ? asOnlyVoter.unconfirmed() : asOnlyVoter;
    } catch (IOException e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private GroupConfig config(Path directory, StateKind kind, List<NodeId> ids) {
    MemoryBudget budget = Platform.current().memoryBudget();
    GroupConfig group =
        GroupConfig.of(ids)
            .withMachine(machine == null ? builtInMachines(budget, directory, kind) : machine)
            .withRaft(
                applyMemoryBudget(
                    budget,
                    RaftConfig.DEFAULT
                        .withNotice(RaftConfig.NOTICE_NANOS)
                        .withElection(timing.election().toNanos())));
    long bytes = budget.checkpointBytes();
    return group.withCheckpointBytes(
        kind.inMemory() ? bytes : Math.min(bytes, group.checkpointBytes()));
  }

  private StateMachine builtInMachines(MemoryBudget budget, Path directory, StateKind kind) {
    StoreLimits limits =
        kind.inMemory()
            ? StoreLimits.DEFAULT.withStateBytes(budget.storeBytes())
            : StoreLimits.ofDisk(diskBytes(directory));
    // A small heap has no room for the history's default minimum size. Unless the user set a size
    // (0 means unset), use the size from the memory budget.
    boolean smallHeap = kind.inMemory() && budget.historyBytes() < HistoryLimits.SHARE_BYTES_MIN;
    HistoryLimits effectiveHistory =
        smallHeap && history.bytes() == 0
            ? new HistoryLimits(history.nanos(), budget.historyBytes())
            : history;
    return GroupConfig.everyStore(
        new KvMachine(limits, WatchLimits.DEFAULT, effectiveHistory), machines);
  }

  private static RaftConfig applyMemoryBudget(MemoryBudget budget, RaftConfig raft) {
    return new RaftConfig(
        raft.electionNanos(),
        raft.heartbeatNanos(),
        raft.messageBytesMax(),
        raft.flightMessagesMax(),
        raft.flightBytesMax(),
        budget.logBytes(),
        budget.logBytes(),
        raft.noticeNanos());
  }

  private static long diskBytes(Path directory) {
    Path existing = directory.toAbsolutePath();
    for (Path parent = existing.getParent(); parent != null && Files.notExists(existing); ) {
      existing = parent;
      parent = existing.getParent();
    }
    return existing.toFile().getTotalSpace();
  }

  /// Refuses to bootstrap a group if the directory holds a standalone store. The check runs early,
  /// before other nodes count this node as a voter. A log indicates a standalone store only if
  /// there is no bootstrap file; otherwise the log is left over from an interrupted bootstrap.
  private static void requireNoStore(Path directory) throws NodeFailed {
    boolean hasLog = Files.exists(directory.resolve(LogConfig.DEFAULT.directory()));
    if (hasLog && !Files.exists(directory.resolve(Founding.FILE))) {
      throw new NodeFailed(
          directory
              + " holds a standalone store, which cannot be shared: start the node as before to "
              + "use its keys, or with an empty directory to share a store");
    }
  }

  /// Returns the initial voters of the replica in the directory, or an empty list if there is none.
  private static List<NodeId> votersIn(Path directory) {
    try {
      return IdentityDirectory.firstVoters(directory);
    } catch (IOException _) {
      return List.of(); // The node's start fails later, and reports the cause.
    }
  }
}
