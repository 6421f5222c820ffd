package dev.dcore.node.internal.etcd;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.store.ReplicaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Provides the status, member list and alarms for etcd's Maintenance and Cluster services, from
/// this node's local view. These calls need no leader. Thread-safe.
public final class EtcdMembers {
  /// The tag in which a member publishes its URL for etcd's clients.
  public static final String URL_TAG = "etcd";

  /// How often this class polls the local replica for the Raft term and the leader. This bounds how
  /// stale the response headers can be. The interval is much shorter than an election.
  private static final Duration POLL = Duration.ofMillis(100);

  /// The polling interval while there is no leader. It is shorter because clients are refused until
  /// this node notices the new leader.
  private static final Duration POLL_LEADERLESS = Duration.ofMillis(20);

  /// How long [#hasLeader()] still returns true after the leader is lost. This gives a leader that
  /// is shutting down enough time to transfer its leadership.
  private static final Duration LEADERLESS_GRACE = Duration.ofSeconds(1);

  /// The status of this member.
  ///
  /// @param leader the leader's member ID, or 0 if no leader is known
  /// @param errors the reasons why the member is unhealthy, if any
  public record Status(
      long revision,
      String version,
      long dbSize,
      long leader,
      long raftIndex,
      long raftTerm,
      long raftAppliedIndex,
      List<String> errors,
      boolean learner) {}

  /// One entry of the member list.
  ///
  /// @param name the member's name, or an empty string for a voter that this node has not
  ///   discovered
  /// @param clientUrls the URLs at which the member serves etcd's API, if any
  public record Entry(
      long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {}

  /// The member list, sorted by ID.
  public record Listed(long revision, List<Entry> members) {}

  /// The active alarms.
  ///
  /// @param noSpace whether the store is too full for a request of the maximum size. The alarm
  ///   clears automatically when keys are deleted. The leader uses the smallest capacity of any
  ///   replica for this check, while other members use their own capacity
  public record Alarms(long revision, boolean noSpace) {}

  /// The values of etcd's metrics for this member.
  ///
  /// @param leaderChanges the number of leader changes that this member has seen, counting the
  ///   first leader
  public record Figures(Status status, boolean leads, long leaderChanges, long capacityBytes) {}

  /// The timeout for reading the local replica's revision. It is short because a readable replica
  /// responds immediately.
  private static final Duration REVISION_TIMEOUT = Duration.ofSeconds(1);

  private final ReplicaClient replica;
  private final LongSupplier highestRevisionSent;

  /// A hash of the cluster's label (its name). It is the cluster ID of a store whose stored ID is
  /// marked [EtcdResponse.ClusterId#fromLabel].
  private final long labelId;

  private final NodeId self;
  private volatile long term;
  private volatile boolean hasLeader = true;

  /// When this node first found that it has no leader.
  private volatile long leaderLostNanos;

  private volatile boolean closed;
  private final AtomicReference<@Nullable NodeId> lastLeader = new AtomicReference<>();
  private final AtomicLong leaderChanges = new AtomicLong();

  EtcdMembers(ReplicaClient replica, String label, LongSupplier highestRevisionSent) {
    this.replica = replica;
    this.highestRevisionSent = highestRevisionSent;
    UUID digest = UUID.nameUUIDFromBytes(Bytes.utf8(label));
    this.labelId = positiveId(digest.getMostSignificantBits());
    this.self = replica.context().members().getFirst().id();
  }

  public CompletableFuture<Status> status() {
    return withRevision(
        revision ->
            replicaStatus().thenCombine(usage(), (raft, usage) -> status(revision, raft, usage)));
  }

  public CompletableFuture<Figures> figures() {
    return status()
        .thenCombine(
            usage(),
            (status, usage) ->
                new Figures(
                    status, status.leader == id(self), leaderChanges.get(), usage.heldBytesMax()));
  }

  private Status status(long revision, GroupAnswer.Status status, GroupAnswer.Usage usage) {
    RaftStatus raft = status.raft();
    NodeId leader = raft.leader();
    List<String> errors = new ArrayList<>();
    if (leader == null) {
      errors.add("etcdserver: no leader");
    }
    if (isFull(usage)) {
      errors.add("memberID:" + id(self) + " alarm:NOSPACE ");
    }
    if (!status.stopped().isEmpty()) {
      errors.add(status.stopped());
    }
    return new Status(
        revision,
        EtcdService.VERSION,
        usage.heldBytes(),
        leader == null ? 0 : id(leader),
        Math.max(raft.commit(), status.state()),
        raft.term(),
        status.state(),
        List.copyOf(errors),
        !raft.configuration().all().contains(self));
  }

  /// Lists the cluster's members for etcd's clients. All voters are included. Other members are
  /// included only if they serve etcd's API, and appear as learners.
  public CompletableFuture<Listed> list() {
    return withRevision(this::list);
  }

  private CompletableFuture<Listed> list(long revision) {
    return replicaStatus()
        .thenCombine(
            replica
                .context()
                .command(Command.ListMembers::new, Delivery.Members.class::cast, each -> each),
            (status, known) -> new Listed(revision, entries(status, known.members())));
  }

  private static List<Entry> entries(GroupAnswer.Status status, List<Member> known) {
    TreeSet<NodeId> unseenVoters = new TreeSet<>(status.raft().configuration().all());
    List<Entry> entries = new ArrayList<>();
    for (Member member : known) {
      String url = member.metadata().asMap().getOrDefault(URL_TAG, "");
      boolean votes = unseenVoters.remove(member.id());
      if (votes || (!url.isEmpty() && member.state() != MemberState.LEFT)) {
        entries.add(
            new Entry(
                id(member.id()),
                member.name(),
                List.of("dcore://" + member.address()),
                url.isEmpty() ? List.of() : List.of(url),
                !votes));
      }
    }
    unseenVoters.forEach(each -> entries.add(new Entry(id(each), "", List.of(), List.of(), false)));
    entries.sort(Comparator.comparingLong(Entry::id));
    return List.copyOf(entries);
  }

  public CompletableFuture<Alarms> alarms() {
    return withRevision(
        revision -> usage().thenApply(usage -> new Alarms(revision, isFull(usage))));
  }

  /// Passes the revision for a response header to `call`. This is the local replica's revision, but
  /// at least the highest revision already sent, because a follower may acknowledge a write before
  /// applying it. If the replica is unreadable, `call` still runs, so that a status request can
  /// report what is wrong.
  private <T> CompletableFuture<T> withRevision(Function<Long, CompletableFuture<T>> call) {
    byte[] query = EtcdMessages.QUERIES.encode(new EtcdRequest.Supported());
    return replica
        .ask(query, ReadLevel.LOCAL, REVISION_TIMEOUT, EtcdMessages.RESPONSES::decode, each -> each)
        .handle((response, failure) -> failure == null ? response.revision() : 0L)
        .thenCompose(applied -> call.apply(Math.max(applied, highestRevisionSent.getAsLong())));
  }

  private static boolean isFull(GroupAnswer.Usage usage) {
    return usage.heldBytes() > usage.heldBytesMax() - EtcdRules.REQUEST_BYTES_MAX;
  }

  EtcdService.Header header(long revision, EtcdResponse.ClusterId cluster) {
    return new EtcdService.Header(
        cluster.fromLabel() ? labelId : cluster.id(), id(self), revision, term);
  }

  boolean hasLeader() {
    return hasLeader
        || (!replica.context().isStopped()
            && replica.context().scheduler().nanoTime() - leaderLostNanos
                < LEADERLESS_GRACE.toNanos());
  }

  /// Keeps the term and the leader current until the service or the node stops.
  void poll() {
    var _ =
        replicaStatus()
            .whenComplete(
                (_, failure) -> {
                  if (failure != null
                      && lastLeader.get() != null
                      && ErrorCode.of(failure) == ErrorCode.UNAVAILABLE) {
                    onLeader(null); // A member without a replica has lost the one that it used.
                  }
                  if (closed || replica.context().isStopped()) {
                    onLeader(null);
                  } else {
                    Duration pause = hasLeader ? POLL : POLL_LEADERLESS;
                    replica.context().scheduler().after(pause).execute(this::poll);
                  }
                });
  }

  void close() {
    closed = true;
  }

  private CompletableFuture<GroupAnswer.Status> replicaStatus() {
    return replica
        .request(new GroupRequest.AskStatus(), GroupAnswer.Status.class)
        .thenApply(
            status -> {
              term = status.raft().term();
              onLeader(status.stopped().isEmpty() ? status.raft().leader() : null);
              return status;
            });
  }

  private void onLeader(@Nullable NodeId leader) {
    if (leader == null && hasLeader) {
      leaderLostNanos = replica.context().scheduler().nanoTime();
    } else if (leader != null && !leader.equals(lastLeader.getAndSet(leader))) {
      leaderChanges.incrementAndGet();
    }
    hasLeader = leader != null;
  }

  private CompletableFuture<GroupAnswer.Usage> usage() {
    return replica.request(new GroupRequest.AskUsage(), GroupAnswer.Usage.class);
  }

  private static long id(NodeId node) {
    return positiveId(node.high() * 31 + node.low());
  }

  /// Makes an ID positive, because 0 means none and some clients read IDs as signed numbers.
  private static long positiveId(long bits) {
    return Math.max(1, bits & Long.MAX_VALUE);
  }
}
