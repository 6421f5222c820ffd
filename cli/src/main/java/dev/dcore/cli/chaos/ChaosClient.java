package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.cluster.AgentRestart;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.Chaos;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.operations.chaos.ChaosApi;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFault;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFaults;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Heal;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Healed;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Inject;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Injected;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Injects faults through the admin API. Each request goes to one agent, which forwards it to the
/// others. If forwarding to an agent fails, this client calls that agent directly. The direct call
/// works because injected faults never block the admin API's chaos requests.
final class ChaosClient {
  /// Request timeout. It exceeds the time that the forwarding agent waits for the other agents.
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private final Agents agents;

  ChaosClient(Agents agents) {
    this.agents = agents;
  }

  /// Injects a fault for the given duration.
  ///
  /// @return the injected fault, whose `missing` field lists the agents that could not be notified
  Injected begin(Fault fault, Duration duration, boolean force)
      throws CommandFailed, InterruptedException {
    String text = fault.toString();
    Injected injected =
        call(agents.any(fault.victim()), ChaosApi.INJECT, new Inject(text, duration, force, null));
    Inject direct = new Inject(text, duration, false, injected.id());
    List<String> missing = notify(injected.missing(), ChaosApi.INJECT, direct);
    return new Injected(injected.id(), injected.fault(), injected.lasts(), missing);
  }

  /// Ends all faults.
  Healed heal() throws CommandFailed, InterruptedException {
    Healed healed = call(agents.any(), ChaosApi.HEAL, new Heal(false));
    return new Healed(healed.name(), notify(healed.missing(), ChaosApi.HEAL, new Heal(true)));
  }

  ActiveFaults list() throws CommandFailed, InterruptedException {
    return call(agents.any(), ChaosApi.LIST, None.NONE);
  }

  boolean isRunning(String name) throws CommandFailed {
    return agents.known().recorded().stream().anyMatch(each -> each.name().equals(name));
  }

  /// Waits for a killed agent to exit, which it does only after notifying the others. Returns at
  /// once for a remote agent, whose process cannot be observed.
  void awaitExit(String name) throws CommandFailed, InterruptedException {
    Optional<RecordedNode> node =
        ClusterFile.read(agents.directory()).flatMap(cluster -> cluster.node(name));
    if (node.isPresent() && !AgentRestart.awaitExit(agents.directory(), node.get())) {
      throw new CommandFailed(name + " was asked to stop, but is still running");
    }
  }

  /// Kills an agent if it is running, and restarts it.
  void restart(String name) throws CommandFailed, InterruptedException {
    if (isRunning(name)) {
      var _ = begin(new Fault.Kill(name), Chaos.LASTS, true);
    }
    start(name);
  }

  /// Starts a killed agent, and applies the active faults to it.
  void start(String name) throws CommandFailed, InterruptedException {
    AgentRestart.start(agents.directory(), name);
    List<ActiveFault> active = call(agents.any(name), ChaosApi.LIST, None.NONE).faults();
    for (AdminClient started : agents.known().recorded()) {
      for (ActiveFault fault : active) {
        if (started.name().equals(name) && !name.equals(fault.victim())) {
          Duration remaining = fault.left().isPositive() ? fault.left() : Duration.ofMillis(1);
          var _ =
              call(
                  started,
                  ChaosApi.INJECT,
                  new Inject(fault.fault(), remaining, false, fault.id()));
        }
      }
    }
  }

  /// Sends the request directly to the `missing` agents, which the forwarding agent could not
  /// reach. Only agents on this machine are called.
  ///
  /// @return the names of the agents that have still not received the request
  private <Q> List<String> notify(List<String> missing, Endpoint<Q, ?> endpoint, Q request)
      throws CommandFailed {
    List<String> remaining = new ArrayList<>(missing);
    for (AdminClient agent :
        missing.isEmpty() ? List.<AdminClient>of() : agents.known().recorded()) {
      if (missing.contains(agent.name())) {
        try {
          var _ = Caller.of(agent.within(TIMEOUT)).call(endpoint, request);
          remaining.remove(agent.name());
        } catch (IOException _) {
          // The agent is unreachable, so it stays in the result.
        }
      }
    }
    return remaining;
  }

  private static <Q, A> A call(AdminClient agent, Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return AgentCalls.callVerbatim(agent.within(TIMEOUT), endpoint, request);
  }
}
