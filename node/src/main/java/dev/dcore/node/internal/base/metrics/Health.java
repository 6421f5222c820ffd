package dev.dcore.node.internal.base.metrics;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.internal.replica.voters.VoterList.Voter;
import dev.dcore.kernel.internal.replica.voters.VotersReport;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.Implementation;
import dev.dcore.node.monitoring.MonitoringProvider;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// The result of a health check on a node, for process supervisors and orchestrators.
///
/// @param reasons messages that explain why the node is unhealthy, or an empty list if it is
///   healthy
public record Health(List<String> reasons) {
  /// How long a node that is only busy may take. Our deployment files give a probe five seconds.
  private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(4);

  /// The timeout of a store that is not known to have a leader. It is shorter than the default
  /// timeout of a Kubernetes probe, which is one second.
  private static final Duration TIMEOUT = Duration.ofMillis(800);

  /// Reads an arbitrary key. Only getting a response matters.
  private static final byte[] ANY_READ = KvMessages.QUERIES.encode(new KvQuery.Get(new byte[1], 0));

  public Health {
    reasons = List.copyOf(reasons);
  }

  public boolean ok() {
    return reasons.isEmpty();
  }

  private static Health unhealthy(String reason) {
    return new Health(List.of(reason));
  }

  /// The liveness check: whether the node's event loop responds. It does not depend on other nodes,
  /// so an agent that fails it should be restarted.
  public static Health live(Node node) {
    try {
      var _ = await(node::health);
      return new Health(List.of());
    } catch (CompletionException e) {
      return unhealthy(
          e.getCause() instanceof TimeoutException
              ? node.name()
                  + " is not responding: its event loop is stuck, or the machine is overloaded"
              : reason(e));
    }
  }

  /// Checks whether the node has joined its cluster since it started.
  public static Health started(Node node) {
    Phase phase = node.phase();
    if (phase.compareTo(Phase.UP) >= 0) {
      return new Health(List.of());
    }
    String detail = node.phaseDetail();
    return unhealthy(
        node.name()
            + " is "
            + phase.name().toLowerCase(Locale.ROOT)
            + (detail.isEmpty() ? "" : ": " + detail));
  }

  /// The readiness check: whether the node should receive work. A node is ready if all of these
  /// hold:
  ///
  /// - It has joined the cluster, and is neither draining nor leaving.
  /// - Its applications are running.
  /// - Its replica of the shared store has every write that was acknowledged before the check.
  /// - It has the vote that belongs to its name, if there is one.
  /// - It has copied the replicated data, if the cluster has any.
  /// - The cluster does not contain a second replicated store.
  /// - Its external coordinator, if it has one, accepts writes.
  public static Health ready(Node node) {
    Health live = live(node);
    if (!live.ok()) {
      return live;
    }
    String rejection = node.credentials().flatMap(_ -> node.security().rejection()).orElse(null);
    if (rejection != null) {
      return unhealthy(rejection);
    }
    if (node.phase() != Phase.UP) {
      Health started = started(node);
      return started.ok()
          ? unhealthy(
              node.name()
                  + " is "
                  + node.phase().name().toLowerCase(Locale.ROOT)
                  + " and takes no new work")
          : started;
    }
    Health singleStoreCheck = oneStore(node);
    if (!singleStoreCheck.ok()) {
      return singleStoreCheck;
    }
    Health replica = node.replica().map(Health::caughtUp).orElseGet(() -> new Health(List.of()));
    Health vote = replica.ok() ? hasItsVoteAndData(node) : replica;
    Health stores = vote.ok() ? checkCoordinator(node, TIMEOUT) : vote;
    return stores.ok() ? applicationsRunning(node) : stores;
  }

  private static Health hasItsVoteAndData(Node node) {
    try {
      VotersReport report = await(() -> node.ask(new VotersReport.Ask()));
      if (!report.pendingVote().isEmpty()) {
        return unhealthy(report.pendingVote());
      }
      var missing = await(() -> node.ask(new Questions.AskMissingCopy()));
      if (missing.isPresent() && missing.get().inUse()) {
        return unhealthy(missing.get().reason());
      }
      // The replicated data follows a vote a moment later. Until then, no other disk may be lost.
      List<Voter> keepers = await(() -> node.ask(new Questions.AskKeepers())).orElse(List.of());
      return keepers.isEmpty()
              || report.copying(keepers).stream().noneMatch(it -> it.name().equals(node.name()))
          ? new Health(List.of())
          : unhealthy(node.name() + " has its vote, but is still copying the replicated data");
    } catch (CompletionException e) {
      return unhealthy(reason(e));
    }
  }

  /// Checks that the node's external coordinator, if it has one, accepts a write within this time.
  private static Health checkCoordinator(Node node, Duration timeout) {
    return new Health(
        Implementation.of(MonitoringProvider.class).probeCoordinator(node, timeout).stream()
            .toList());
  }

  /// Checks that the node knows of no replicated store in its cluster other than its own.
  public static Health oneStore(Node node) {
    try {
      String conflict = await(() -> node.ask(new Founding.AskConflict()));
      return conflict.isEmpty() ? new Health(List.of()) : unhealthy(conflict);
    } catch (CompletionException _) {
      return new Health(List.of()); // The node has no replica, or is not responding.
    }
  }

  /// Checks that the applications which should run on every node are running here. Such an
  /// application is recognized by a negative `share()`, because it has no partition index. Other
  /// applications are ignored.
  private static Health applicationsRunning(Node node) {
    return new Health(
        node.applications().list().stream()
            .filter(each -> each.share() < 0 && !each.state().equals("running"))
            .map(
                each ->
                    "the application "
                        + each.name()
                        + " is not running"
                        + (each.note().isEmpty() ? "" : ": " + each.note()))
            .toList());
  }

  private static Health caughtUp(Group group) {
    // Check this first. If the local replica has stopped, the leader would answer the read below,
    // which would hide the failure.
    Health runningCheck = replicaRunning(group);
    if (!runningCheck.ok()) {
      return runningCheck;
    }
    try {
      // Allow at least half an election timeout, which is enough for the read's two round trips.
      long millis = Math.max(TIMEOUT.toMillis(), group.electionTimeout().toMillis() / 2);
      CompletableFuture<?> read =
          Upkeep.prioritized(() -> group.query(ANY_READ, ReadLevel.FOLLOWER));
      var _ = read.copy().orTimeout(millis, TimeUnit.MILLISECONDS).handle((_, _) -> true).join();
      // A replica that still hears its leader may only be busy.
      boolean busy = !read.isDone() && await(group::status).raft().leader() != null;
      var _ =
          read.orTimeout(busy ? BUSY_TIMEOUT.toMillis() - millis : 0, TimeUnit.MILLISECONDS).join();
      // A snapshot serves reads before it is durable, and only then tells the replica who votes.
      GroupAnswer.Status status = await(group::status);
      return status.state() > Math.max(status.raft().lastIndex(), status.raft().commit())
          ? unhealthy("this replica is still saving the copy of the store that it has received")
          : new Health(List.of());
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException) {
        return unhealthy(
            "the store does not confirm that this replica is up to date: it has no leader, or the"
                + " replica is still catching up");
      }
      // An error other than a timeout is not a failure in itself, because a user's state machine
      // may not understand the query. Only check that the replica is still running.
      return replicaRunning(group);
    }
  }

  private static Health replicaRunning(Group group) {
    try {
      String stopped = await(group::status).stopped();
      return stopped.isEmpty() ? new Health(List.of()) : unhealthy(stopped);
    } catch (CompletionException e) {
      return unhealthy(reason(e));
    }
  }

  private static <T> T await(Supplier<CompletableFuture<T>> query) {
    return Upkeep.prioritized(query::get)
        .orTimeout(BUSY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private static String reason(CompletionException failure) {
    Throwable cause = failure.getCause();
    return String.valueOf(cause == null ? failure.getMessage() : cause.getMessage());
  }
}
