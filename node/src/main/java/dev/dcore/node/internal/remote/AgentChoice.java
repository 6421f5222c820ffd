package dev.dcore.node.internal.remote;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.AgentStatus;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Chooses the agent (server) for a one-off call, such as a CLI command. Not thread-safe.
///
/// A long-lived client learns from its earlier calls which agent works (see [Failover]). A command
/// has no such history, and must not risk sending its only write to a frozen agent. This class
/// therefore probes the agents with a status request first.
///
/// An agent counts as *outside* the cluster if it is leaving, and therefore refuses writes, or if
/// the cluster has locked it out. Such an agent is chosen only if no other agent responds.
public final class AgentChoice {
  /// The timeout for agents on this machine, which normally respond within milliseconds. A frozen
  /// agent must not delay a command that another can serve.
  private static final Duration LOCAL_TIMEOUT = Duration.ofMillis(1_500);

  /// The timeout for agents whose addresses the user gave. Each frozen agent delays the command by
  /// this much. It must still leave an agent enough time to answer that it has no leader.
  private static final Duration LISTED_TIMEOUT = Duration.ofSeconds(3);

  /// The timeout when no other agent is left to try. It is long because a busy machine can delay a
  /// healthy agent for seconds.
  private static final Duration LAST_RESORT_TIMEOUT = Duration.ofSeconds(10);

  private static final int UNAUTHORIZED = 401;

  /// How suitable a responding agent is for a command, best first.
  private enum Rank {
    READY,
    NOT_READY,
    LAST_CHOICE,
    OUTSIDE
  }

  /// The agents on which the current call has already failed.
  private final Set<Address> failedAgents = new HashSet<>();

  /// Requests an agent's status with a long timeout. Use it when there is no other agent to fall
  /// back on.
  public static AgentStatus greet(AdminClient agent) throws IOException {
    return probe(agent, LAST_RESORT_TIMEOUT);
  }

  private static AgentStatus probe(AdminClient agent, Duration timeout) throws IOException {
    return Caller.of(agent.within(timeout)).call(MembersApi.STATUS);
  }

  /// Returns the first agent on this machine that responds.
  ///
  /// @param lastChoice the name of an agent to try last
  /// @throws Refused if an agent rejects the token
  public static Optional<AdminClient> amongLocal(List<AdminClient> agents, String lastChoice)
      throws Refused {
    List<AdminClient> inOrder = new ArrayList<>(agents);
    inOrder.sort(
        (a, b) -> Boolean.compare(a.name().equals(lastChoice), b.name().equals(lastChoice)));
    AdminClient outside = null;
    for (AdminClient agent : inOrder) {
      AgentStatus status = probeLocal(agent, LOCAL_TIMEOUT);
      if (status != null && status.isOutside()) {
        outside = agent;
      } else if (status != null) {
        return Optional.of(agent);
      }
    }
    if (outside != null || inOrder.isEmpty()) {
      return Optional.ofNullable(outside);
    }
    AdminClient first = inOrder.getFirst();
    return probeLocal(first, LAST_RESORT_TIMEOUT) == null ? Optional.empty() : Optional.of(first);
  }

  /// Probes an agent on this machine. Returns its status, or null if it does not respond.
  private static @Nullable AgentStatus probeLocal(AdminClient agent, Duration timeout)
      throws Refused {
    try {
      return probe(agent, timeout);
    } catch (IOException e) {
      if (e instanceof Refused refused && refused.status() == UNAUTHORIZED) {
        throw new Refused(
            UNAUTHORIZED, "the agent " + agent.name() + " refuses: " + e.getMessage());
      }
      return null;
    }
  }

  /// Returns the first ready agent in the user's list, or else the best agent that responds. It
  /// skips agents that were [passed over][#passOver].
  ///
  /// @param lastChoice an agent to avoid, given by its [AdminClient#name] or its member name
  /// @param onFailure called with the reason for each agent that does not respond
  public Optional<AdminClient> amongListed(
      List<AdminClient> agents, String lastChoice, BiConsumer<AdminClient, IOException> onFailure) {
    List<AdminClient> candidates =
        agents.stream().filter(agent -> !failedAgents.contains(agent.address())).toList();
    List<AdminClient> slow = new ArrayList<>();
    BiConsumer<AdminClient, IOException> noteSlow =
        (agent, failure) -> {
          if (failure instanceof SocketTimeoutException) {
            slow.add(agent);
          }
        };
    Optional<AdminClient> best =
        best(candidates, lastChoice, LISTED_TIMEOUT, onFailure.andThen(noteSlow));
    return best.isPresent() ? best : best(slow, lastChoice, LAST_RESORT_TIMEOUT, onFailure);
  }

  private static Optional<AdminClient> best(
      List<AdminClient> agents,
      String lastChoice,
      Duration timeout,
      BiConsumer<AdminClient, IOException> onFailure) {
    Map<Rank, AdminClient> first = new EnumMap<>(Rank.class);
    for (AdminClient agent : agents) {
      try {
        first.putIfAbsent(rank(agent, probe(agent, timeout), lastChoice), agent);
      } catch (IOException e) {
        onFailure.accept(agent, e);
      }
      if (first.containsKey(Rank.READY)) {
        break;
      }
    }
    return first.values().stream().findFirst();
  }

  private static Rank rank(AdminClient agent, AgentStatus status, String lastChoice) {
    if (status.isOutside()) {
      return Rank.OUTSIDE;
    }
    if (agent.name().equals(lastChoice) || status.facts().name().equals(lastChoice)) {
      return Rank.LAST_CHOICE;
    }
    try {
      var _ = Caller.of(agent.within(LISTED_TIMEOUT)).call(DiagnosticsApi.READY);
      return Rank.READY;
    } catch (IOException _) {
      return Rank.NOT_READY;
    }
  }

  /// Records that the current call has failed on an agent, so that a retry skips that agent.
  ///
  /// @return true if the caller should retry on another agent. A retry is safe only if the call had
  ///   no effect or is idempotent. A second failure on the same agent also ends the retries
  public boolean passOver(AdminClient agent, ErrorCode failure, boolean idempotent) {
    boolean safe = failure == ErrorCode.UNAVAILABLE || (idempotent && failure.indeterminate());
    return safe && failedAgents.add(agent.address());
  }

  /// Ends the current call, so that the next may go to any agent.
  public void endCall() {
    failedAgents.clear();
  }
}
