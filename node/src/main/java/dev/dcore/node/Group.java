package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.persistence.BackupFile;
import dev.dcore.io.runtime.ClosedReplica;
import dev.dcore.io.runtime.OfflineGroup;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.consensus.Quorum;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.persistence.checkpoint.CheckpointConfig;
import dev.dcore.kernel.persistence.checkpoint.CheckpointEffect;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupConfig;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.store.KvMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UserMachine;
import dev.dcore.node.store.GroupStore;
import dev.dcore.node.store.KeyTimes;
import dev.dcore.node.store.Replica;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// The consensus group that a node belongs to: one state machine, replicated. It does not matter
/// which of its nodes is asked: changes of voters, policy and leader are forwarded too.
/// Thread-safe.
///
/// Each method's future fails with [GroupFailed], which says why, or with `IllegalStateException`
/// when the node is stopped, which says why if it stopped by itself. A command that was in flight
/// when it stopped fails with a [GroupFailed] that is [GroupFailed#indeterminate].
///
/// A node takes [TooManyRequests#REQUESTS_MAX] requests at a time, and a future of the next one
/// fails with that exception. The group gets some thousand of them at a time, in their order; the
/// time that a request waits for its turn counts.
public final class Group {
  /// A failover takes a second; a majority that is gone for longer is not waited for.
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// A leader that is idle hears each voter several times a second.
  private static final long HEARD_NANOS = Duration.ofSeconds(3).toNanos();

  private final Replica replica;
  private final KeyValues keyValues;

  Group(Replica replica) {
    this.replica = replica;
    this.keyValues = new KeyValues(new GroupStore(replica), replica, replica.context().scheduler());
  }

  /// Executes a command of the state machine once, however often it has to be sent.
  ///
  /// @return what the state machine answered; done when the command is durable on a majority
  public CompletableFuture<byte[]> submit(byte[] command) {
    return submit(command, TIMEOUT);
  }

  /// As [#submit(byte[])].
  ///
  /// @param timeout after which it is given up; it may still be executed
  public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
    return replica.submit(command.clone(), timeout);
  }

  /// Reads the state machine's state.
  public CompletableFuture<byte[]> query(byte[] query, ReadLevel level) {
    return query(query, level, TIMEOUT);
  }

  /// As [#query(byte[], ReadLevel)].
  public CompletableFuture<byte[]> query(byte[] query, ReadLevel level, Duration timeout) {
    return replica.ask(query.clone(), level, timeout);
  }

  /// @deprecated Use [#query(byte[], ReadLevel)].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public CompletableFuture<byte[]> ask(byte[] query, ReadLevel level) {
    return query(query, level);
  }

  /// @deprecated Use [#query(byte[], ReadLevel, Duration)].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public CompletableFuture<byte[]> ask(byte[] query, ReadLevel level, Duration timeout) {
    return query(query, level, timeout);
  }

  /// Asks what only the leader knows, perhaps more than once: the companion of its state machine
  /// ([dev.dcore.kernel.store.StateMachine#companion]).
  public CompletableFuture<byte[]> askLeader(byte[] question) {
    return replica.askLeader(question.clone());
  }

  /// Keys and values, when the group's state machine is the one that is shipped.
  public KeyValues keyValues() {
    return keyValues;
  }

  /// Another connection to the keys and values, with leases and watches of its own; to be closed.
  public KvStore connect() {
    return new GroupStore(replica);
  }

  /// Status of this node's replica.
  public CompletableFuture<GroupAnswer.Status> status() {
    return replica.request(new GroupRequest.AskStatus(), GroupAnswer.Status.class);
  }

  /// Bytes that the store holds and may hold, as this node's replica knows them.
  public CompletableFuture<GroupAnswer.Usage> usage() {
    return replica.request(new GroupRequest.AskUsage(), GroupAnswer.Usage.class);
  }

  /// Makes these the voters. Done when a majority of the old and of the new ones have decided it.
  public CompletableFuture<Void> reconfigure(List<NodeId> voters) {
    return change(new GroupRequest.Reconfigure(voters));
  }

  /// Gives votes to some nodes and takes those of others. Unlike with [#reconfigure], of two
  /// changes at once none undoes the other: the later one fails while the first is in progress.
  public CompletableFuture<Void> changeVoters(List<NodeId> add, List<NodeId> remove) {
    return change(new GroupRequest.ChangeVoters(add, remove));
  }

  /// The voters with their tags, and whether those alive can commit a write, as this node sees
  /// them; the leader sees best. The answer computes what the store survives ([Quorum#without]).
  public CompletableFuture<Quorum> quorum() {
    return status()
        .thenCombine(
            replica
                .context()
                .command(
                    Command.ListMembers::new, Delivery.Members.class::cast, failure -> failure),
            (status, members) -> quorum(status, members.members()));
  }

  private static Quorum quorum(GroupAnswer.Status status, List<Member> members) {
    RaftStatus raft = status.raft();
    Set<NodeId> silent = new TreeSet<>();
    for (RaftStatus.Follower each : raft.followers()) {
      if (each.heardAgoNanos() > HEARD_NANOS) {
        silent.add(each.id());
      }
    }
    List<Quorum.Voter> voters = new ArrayList<>();
    for (NodeId id : raft.configuration().all()) {
      Member member =
          members.stream().filter(each -> each.id().equals(id)).findFirst().orElse(null);
      voters.add(
          member == null
              ? new Quorum.Voter(id, id.toString(), Metadata.EMPTY, false)
              : new Quorum.Voter(
                  id, member.name(), member.metadata(), member.alive() && !silent.contains(id)));
    }
    return new Quorum(raft.configuration(), voters);
  }

  /// Makes this the condition that writes must meet in addition to the majority. Fails when the
  /// voters that are alive do not meet it.
  public CompletableFuture<Void> setPolicy(QuorumPolicy policy) {
    return setPolicy(policy, false);
  }

  /// As [#setPolicy(QuorumPolicy)].
  ///
  /// @param force also when the voters that are alive do not meet it: writes wait until they do
  public CompletableFuture<Void> setPolicy(QuorumPolicy policy, boolean force) {
    return change(new GroupRequest.SetPolicy(policy, force));
  }

  /// Lets another voter lead. Fails for a node without a vote.
  public CompletableFuture<Void> transferLeadership(NodeId to) {
    return change(new GroupRequest.TransferLeadership(to));
  }

  /// Writes a checkpoint of this node's replica, in the background.
  public CompletableFuture<CheckpointEffect.Completed> checkpoint() {
    return checkpoint(1);
  }

  /// Writes as many checkpoints as let all of the log up to now go.
  public CompletableFuture<CheckpointEffect.Completed> compact() {
    return checkpoint(CheckpointConfig.KEPT_MIN);
  }

  private CompletableFuture<CheckpointEffect.Completed> checkpoint(int count) {
    return replica
        .request(new GroupRequest.Checkpoint(count), GroupAnswer.Checkpointed.class)
        .thenApply(GroupAnswer.Checkpointed::checkpoint);
  }

  /// Writes the whole state of this node's replica as it is now, on the calling thread; writes
  /// continue meanwhile. A replica can be behind: first read any key with [ReadLevel#FOLLOWER], as
  /// `dcore backup` does, and the backup has every write that was acknowledged before.
  ///
  /// @return the position of that state
  /// @throws IOException also when there is no state to be had, in one sentence
  public long backup(OutputStream to) throws IOException, InterruptedException {
    try (StateView view = replica.snapshot()) {
      BackupFile.write(view, to);
      return view.position();
    }
  }

  /// All that this node's replica holds, for when a majority is permanently lost: also the last
  /// writes that it has heard of, which may not have been acknowledged. Writes that others
  /// acknowledged without this replica are missing. A backup of it ([BackupFile#write]) says so. A
  /// replica that has stopped has an answer too, when its state is intact. The caller closes it.
  public CompletableFuture<StateView> stateAlone() {
    CompletableFuture<StateView> state = new CompletableFuture<>();
    var _ =
        replica
            .request(new GroupRequest.TakeAll(false), GroupAnswer.Snapshot.class)
            .whenComplete(
                (answer, failure) -> {
                  if (failure != null) {
                    state.completeExceptionally(failure);
                  } else if (!state.complete(answer.view())) {
                    answer.view().close(); // The caller has given up.
                  }
                });
    return state;
  }

  /// Writes a backup of [#stateAlone], of the replica that a node which does not run has in its
  /// data directory; nothing changes there.
  ///
  /// @param file replaced if it exists
  /// @return what is odd about the replica, such as a damaged log, each one sentence
  /// @throws IOException in one sentence: a node runs there, or there is no replica with an intact
  ///   state
  public static List<String> backupOffline(Path dataDirectory, Path file)
      throws IOException, InterruptedException {
    return backupOffline(dataDirectory, file, Map.of());
  }

  /// As [#backupOffline(Path, Path)], of a node with state machines in addition to keys and values.
  /// Without them the backup ends before the first of their commands that is in no checkpoint, and
  /// a note says so.
  ///
  /// @param machines by their names, as for [NodeBuilder#stateMachine(String, StateMachine)]
  public static List<String> backupOffline(
      Path dataDirectory, Path file, Map<String, ? extends StateMachine> machines)
      throws IOException, InterruptedException {
    SortedMap<String, StateMachine> named = new TreeMap<>();
    machines.forEach((name, machine) -> named.put(name, new UserMachine(machine)));
    StateMachine all = GroupConfig.everyStore(new KvMachine(StoreLimits.DEFAULT), named);
    return ClosedReplica.backup(dataDirectory, file, all);
  }

  /// @deprecated Use [#backupOffline(Path, Path)].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public static List<String> backupAlone(Path dataDirectory, Path file)
      throws IOException, InterruptedException {
    return backupOffline(dataDirectory, file);
  }

  /// @deprecated Use [#backupOffline(Path, Path, Map)].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public static List<String> backupAlone(
      Path dataDirectory, Path file, Map<String, ? extends StateMachine> machines)
      throws IOException, InterruptedException {
    return backupOffline(dataDirectory, file, machines);
  }

  /// Replaces the state on the nodes of a group, all of them at once; none of them may run.
  /// Revisions continue after all that were given before.
  ///
  /// @param voters the ids of all voters
  /// @throws IOException in one sentence: a node runs there, or the backup is damaged or of another
  ///   kind
  public static void restore(Path backup, List<Path> dataDirectories, List<NodeId> voters)
      throws IOException, InterruptedException {
    restore(backup, dataDirectories, voters, "");
  }

  /// As [#restore(Path, List, List)], for nodes that are to have their state there.
  ///
  /// @param state as for [NodeBuilder#storageEngine]
  public static void restore(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, String state)
      throws IOException, InterruptedException {
    restore(backup, dataDirectories, voters, state, 0);
  }

  /// As [#restore(Path, List, List, String)], with revisions that continue at least at a position.
  /// They continue at the wall clock in microseconds anyway, so this is for a clock that was wrong.
  ///
  /// @throws IllegalArgumentException in one sentence, when that position is negative or too high
  public static void restore(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, String state, long positionMin)
      throws IOException, InterruptedException {
    OfflineGroup.restore(backup, dataDirectories, voters, state, positionMin);
    for (Path directory : dataDirectories) {
      KeyTimes.forget(directory);
    }
  }

  private CompletableFuture<Void> change(GroupRequest request) {
    return replica.request(request, GroupAnswer.Done.class).thenApply(_ -> null);
  }
}
