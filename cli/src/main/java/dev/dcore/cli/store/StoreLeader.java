package dev.dcore.cli.store;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.node.Group;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.Led;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Finds the leader of the replicated store. Some commands need to contact the leader, because only
/// the leader knows the state of the other replicas.
public final class StoreLeader {
  /// How long to wait for an agent to confirm that it is the leader. A leader that is unresponsive
  /// for longer will soon be replaced in an election.
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);

  private StoreLeader() {}

  /// Asks an agent who the leader is, and returns a client for that leader.
  ///
  /// @param candidates the clients among which to look for the leader
  /// @param awaitElection whether to wait for an election to finish, up to the write timeout
  /// @return the leader's client, or `initialAgent` if the leader is not among `candidates`
  public static AdminClient find(
      AdminClient initialAgent, List<AdminClient> candidates, boolean awaitElection)
      throws IOException, InterruptedException {
    return find(initialAgent, GroupApi.STATUS, None.NONE, candidates, awaitElection);
  }

  /// Like [#find(AdminClient, List, boolean)], using another endpoint that names the leader.
  static <Q> AdminClient find(
      AdminClient initialAgent,
      Endpoint<Q, ? extends Led> statusEndpoint,
      Q request,
      List<AdminClient> candidates,
      boolean awaitElection)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + (awaitElection ? Group.TIMEOUT.toNanos() : 0);
    Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofMillis(400));
    while (true) {
      String name = Caller.of(initialAgent).call(statusEndpoint, request).leader();
      Optional<AdminClient> reportedLeader =
          candidates.stream().filter(each -> each.name().equals(name)).findFirst();
      // A leader that is not among `candidates` either runs on another machine or has just stopped.
      // If several agents are running locally, assume that it has stopped, and wait for a new
      // leader. Otherwise assume that it is remote.
      boolean remote = name != null && reportedLeader.isEmpty() && candidates.size() < 2;
      if (remote
          || System.nanoTime() >= deadline
          || (reportedLeader.isPresent()
              && confirmsLeadership(reportedLeader.get(), statusEndpoint, request))) {
        return reportedLeader.orElse(initialAgent);
      }
      Thread.sleep(backoff.next(deadline - System.nanoTime()));
    }
  }

  private static <Q> boolean confirmsLeadership(
      AdminClient agent, Endpoint<Q, ? extends Led> statusEndpoint, Q request) {
    try {
      return agent
          .name()
          .equals(Caller.of(agent.within(CONFIRM_TIMEOUT)).call(statusEndpoint, request).leader());
    } catch (IOException _) {
      return false; // The remaining voters will elect a new leader.
    }
  }
}
