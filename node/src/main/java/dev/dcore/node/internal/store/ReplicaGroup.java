package dev.dcore.node.internal.store;

import static dev.dcore.node.internal.base.CallFuture.handedOut;

import dev.dcore.io.internal.backup.BackupExtras;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.raft.Quorum;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.replica.restore.TakeOver;
import dev.dcore.kernel.internal.replica.voters.VoterList.Voter;
import dev.dcore.kernel.internal.replica.voters.VotersReport;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.HistoryUsage;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// Implements the API's [Group] by turning each call into a request to this node's [ReplicaClient].
/// It copies the callers' arrays, so they may reuse them. Thread-safe.
public final class ReplicaGroup extends Group {
  /// A voter that has not responded for this long counts as down. Even an idle leader gets several
  /// responses a second.
  private static final long UNRESPONSIVE_NANOS = Duration.ofSeconds(3).toNanos();

  /// A change of voters waits a minute for them to copy the replicated data.
  private static final int COPY_POLLS_MAX = 300;

  private static final Duration COPY_POLL = Duration.ofMillis(200);

  private static final String NOT_COPIED =
      "the voters have changed, but the new ones have not yet copied the replicated data: keep the"
          + " former voters running until `dcore crdt status --json` no longer lists them";

  /// A transfer gets one election timeout to begin the election, and one to win it. This margin
  /// covers slow disks, and the time until the news arrives.
  private static final Duration TRANSFER_MARGIN = Duration.ofSeconds(2);

  private static final Duration TRANSFER_POLL = Duration.ofMillis(50);

  private static final String NOT_TAKEN_OVER =
      "the voter has not taken over the leadership: check with `dcore voters` that it is running"
          + " and has caught up";

  private final ReplicaClient replica;

  ReplicaGroup(ReplicaClient replica) {
    this.replica = replica;
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command) {
    return submit(command, replica.timeout());
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
    return handedOut(
        replica
            .holders()
            .write(fence -> replica.submit(command.clone(), fence, timeout), GroupFailed::new));
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] query, ReadLevel level) {
    return query(query, level, replica.timeout());
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] query, ReadLevel level, Duration timeout) {
    return handedOut(replica.ask(query.clone(), level, timeout));
  }

  @Override
  public CompletableFuture<byte[]> askLeader(byte[] question) {
    return handedOut(replica.askLeader(question.clone()));
  }

  @Override
  public Duration electionTimeout() {
    return replica.timing().election();
  }

  @Override
  public CompletableFuture<GroupAnswer.Status> status() {
    return replica.request(new GroupRequest.AskStatus(), GroupAnswer.Status.class);
  }

  /// Returns the store's size and capacity in bytes, according to this node's replica.
  public CompletableFuture<GroupAnswer.Usage> usage() {
    return replica.request(new GroupRequest.AskUsage(), GroupAnswer.Usage.class);
  }

  @Override
  public CompletableFuture<HistoryUsage> history() {
    return replica
        .request(new GroupRequest.TakeSnapshot(), GroupAnswer.Snapshot.class)
        .thenApply(
            snapshot -> {
              try (StateView view = snapshot.view()) {
                return HistoryUsage.of(view);
              }
            })
        .copy();
  }

  @Override
  public CompletableFuture<Void> reconfigure(List<NodeId> voters) {
    Set<NodeId> wanted = new TreeSet<>(voters);
    return changeVoters(new GroupRequest.Reconfigure(voters), wanted::equals);
  }

  @Override
  public CompletableFuture<Void> changeVoters(List<NodeId> add, List<NodeId> remove) {
    List<NodeId> added = List.copyOf(add);
    List<NodeId> removed = remove.stream().filter(id -> !added.contains(id)).toList();
    return changeVoters(
        new GroupRequest.ChangeVoters(add, remove),
        ids -> ids.containsAll(added) && Collections.disjoint(ids, removed));
  }

  /// Also waits for the replicated data, because the caller may delete the former voters next.
  private CompletableFuture<Void> changeVoters(GroupRequest request, Predicate<Set<NodeId>> isNew) {
    return change(request).thenCompose(_ -> awaitKeepers(isNew, COPY_POLLS_MAX));
  }

  private CompletableFuture<Void> awaitKeepers(Predicate<Set<NodeId>> isNew, int pollsLeft) {
    if (pollsLeft == 0) {
      return CompletableFuture.failedFuture(new GroupFailed(ErrorCode.INDETERMINATE, NOT_COPIED));
    }
    Executor later = replica.context().scheduler().after(COPY_POLL);
    return replica
        .context()
        .ask(new Questions.AskKeepers())
        .thenCombine(
            replica.context().ask(new VotersReport.Ask()),
            (keepers, report) -> keepers.map(it -> hasMoved(it, report, isNew)).orElse(true))
        .thenCompose(
            done ->
                done
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.completedFuture(pollsLeft - 1)
                        .thenComposeAsync(left -> awaitKeepers(isNew, left), later));
  }

  /// A retried change may remove nobody, while voters from its first attempt still hold the data.
  private static boolean hasMoved(
      List<Voter> keepers, VotersReport report, Predicate<Set<NodeId>> isNew) {
    return !keepers.isEmpty()
        && keepers.size() == report.voters().size()
        && report.copying(keepers).isEmpty()
        && isNew.test(new TreeSet<>(keepers.stream().map(Voter::id).toList()));
  }

  @Override
  public CompletableFuture<Void> takeOver() {
    return replica
        .context()
        .ask(new TakeOver())
        .thenAccept(
            refusal -> {
              if (!refusal.isEmpty()) {
                throw new CompletionException(new GroupFailed(refusal.code(), refusal.sentence()));
              }
            });
  }

  /// Returns the voters with their tags, and whether the live voters can commit a write. This is
  /// the local node's view; the leader's is the most accurate. Use [Quorum#without] to compute
  /// which failures the store would survive.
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
    Set<NodeId> unresponsive = new TreeSet<>();
    for (RaftStatus.Follower each : raft.followers()) {
      if (each.heardAgoNanos() > UNRESPONSIVE_NANOS) {
        unresponsive.add(each.id());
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
                  id,
                  member.name(),
                  member.metadata(),
                  member.alive() && !unresponsive.contains(id)));
    }
    return new Quorum(raft.configuration(), voters);
  }

  /// Sets the quorum policy, a condition that writes must meet in addition to a majority. Fails if
  /// the live voters do not meet it.
  ///
  /// @param force whether to set the policy even if the live voters do not meet it; writes then
  ///   wait until they do
  public CompletableFuture<Void> setPolicy(QuorumPolicy policy, boolean force) {
    return change(new GroupRequest.SetPolicy(policy, force));
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId to) {
    // The leader answers when the transfer begins, and abandons it after one election timeout.
    Duration patience = replica.timing().election().multipliedBy(2).plus(TRANSFER_MARGIN);
    return change(new GroupRequest.TransferLeadership(to))
        .thenCompose(_ -> awaitLeader(to, patience.dividedBy(TRANSFER_POLL)));
  }

  private CompletableFuture<Void> awaitLeader(NodeId wanted, long pollsLeft) {
    return status()
        .thenCompose(
            status -> {
              if (wanted.equals(status.raft().leader())) {
                return CompletableFuture.completedFuture(null);
              } else if (pollsLeft == 0) {
                return CompletableFuture.failedFuture(
                    new GroupFailed(ErrorCode.FAILED_PRECONDITION, NOT_TAKEN_OVER));
              }
              Executor later = replica.context().scheduler().after(TRANSFER_POLL);
              return CompletableFuture.runAsync(() -> {}, later)
                  .thenCompose(_ -> awaitLeader(wanted, pollsLeft - 1));
            });
  }

  @Override
  public CompletableFuture<CheckpointEffect.Completed> checkpoint() {
    return checkpoint(1);
  }

  @Override
  public CompletableFuture<CheckpointEffect.Completed> compact() {
    // The log is retained back to the oldest checkpoint, so replace all retained checkpoints.
    return checkpoint(CheckpointConfig.KEPT_MIN);
  }

  private CompletableFuture<CheckpointEffect.Completed> checkpoint(int count) {
    return replica
        .request(new GroupRequest.Checkpoint(count), GroupAnswer.Checkpointed.class)
        .thenApply(GroupAnswer.Checkpointed::checkpoint);
  }

  @Override
  public long backup(OutputStream to) throws IOException, InterruptedException {
    try (StateView view = replica.snapshot()) {
      BackupExtras extras = replica.backups().extras(true);
      BackupFormat.write(view, extras, to);
      if (extras.lacks().isEmpty()) {
        replica.backups().onTaken();
      }
      return view.position();
    }
  }

  /// Returns a view of everything in this node's replica, without consulting other replicas. Use it
  /// to recover after the permanent loss of a majority. The caller must close the view.
  ///
  /// The view can differ from the committed state. It includes the latest writes that the replica
  /// received, even if they were never acknowledged, and lacks acknowledged writes that never
  /// reached this replica. A backup made from the view is marked to show this. This method also
  /// works on a stopped replica whose state is intact.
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

  private CompletableFuture<Void> change(GroupRequest request) {
    return replica.request(request, GroupAnswer.Done.class).thenApply(_ -> null);
  }
}
