package dev.dcore.bench.kv;

import dev.dcore.bench.process.Dcore;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.operations.chaos.ChaosApi;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.KvApi;
import dev.dcore.sim.costs.Link;
import dev.dcore.sim.costs.Regions;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Three agents that run the replicated store in a network namespace, with simulated wide-area
/// latency. The first agent is the leader. The agents inject the delays themselves, as with `dcore
/// chaos net`, because many kernels lack netem.
final class DelayedAgents implements AutoCloseable {
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration FAULT_DURATION = Duration.ofHours(1);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /// Used as both key and value. It has the same length as the keys and values in the simulator's
  /// workload.
  private static final byte[] BYTES = "12345678".getBytes(StandardCharsets.US_ASCII);

  private final List<Agent> agents;
  private final List<Child> running = new ArrayList<>();
  private long term;

  DelayedAgents(Dcore dcore, Namespace namespace) throws TestbedFailed {
    this.agents =
        Agent.at(
            dcore.root(),
            dcore.scratch().resolve("delayed"),
            namespace,
            KvPlace.HOST,
            1,
            KvSystem.NODES);
  }

  void start() throws TestbedFailed, InterruptedException {
    List<String> voters = new ArrayList<>();
    for (Agent agent : agents) {
      voters.add(agent.voter());
    }
    for (Agent agent : agents) {
      List<String> others =
          agents.stream().filter(each -> !each.equals(agent)).map(Agent::address).toList();
      List<String> command = new ArrayList<>(agent.command(others, voters));
      command.add("--chaos");
      running.add(
          Child.start(agent.name(), command, agent.home().resolveSibling(agent.name() + ".out")));
    }
    for (int node = 0; node < agents.size(); node++) {
      int target = node;
      var _ =
          Child.await(
              "the first write",
              Agent.START_MAX,
              running,
              () -> Optional.of(measureLatencies(target, false, 1)));
      for (long end = System.nanoTime() + WARM_UP.toNanos(); System.nanoTime() < end; ) {
        var _ = measureLatencies(node, false, 20);
        var _ = measureLatencies(node, true, 100);
      }
    }
  }

  /// Returns the network links between the regions that `placement` names. The links are simplified
  /// so that [#place] can reproduce them: one-way delays are rounded to whole milliseconds, and
  /// there is no jitter and no delay within a region.
  static Regions links(String placement) {
    Regions regions = Regions.of(placement);
    List<String> names = regions.names();
    List<Link> links = new ArrayList<>();
    for (int from = 0; from < names.size(); from++) {
      for (int to = 0; to < names.size(); to++) {
        long millis = from == to ? 0 : oneWayMillis(regions, from, to);
        links.add(new Link(Duration.ofMillis(2 * millis).toNanos(), 0, 0));
      }
    }
    return new Regions(names, links);
  }

  private static long oneWayMillis(Regions regions, int from, int to) {
    return Math.round(regions.link(from, to).roundTripNanos() / 2e6);
  }

  /// Makes the first agent the leader, and delays the links as if one agent were in each region.
  void place(Regions links) throws TestbedFailed, InterruptedException {
    for (Agent agent : agents) {
      var _ = call(agent, ChaosApi.HEAL, new ChaosApi.Heal(true));
    }
    term =
        Child.await(
            "the transfer of leadership", Agent.START_MAX, running, this::ensureFirstAgentLeads);
    for (int from = 0; from < agents.size(); from++) {
      for (int to = 0; to < agents.size(); to++) {
        if (from != to) {
          String direction = agents.get(from).name() + "->" + agents.get(to).name();
          String fault = "net " + direction + " --delay " + oneWayMillis(links, from, to) + "ms";
          var inject = new ChaosApi.Inject(fault, FAULT_DURATION, true, null);
          var _ = call(agents.get(from), ChaosApi.INJECT, inject);
        }
      }
    }
  }

  /// Returns the current term if the first agent is the leader. Otherwise asks the leader to
  /// transfer leadership to that agent, and returns empty.
  private Optional<Long> ensureFirstAgentLeads() throws TestbedFailed {
    Agent first = agents.getFirst();
    for (Agent agent : agents) {
      var status = agent.group();
      if (status.leads() && agent.equals(first)) {
        return Optional.of(status.term());
      } else if (status.leads()) {
        var _ = call(agent, GroupApi.TRANSFER, new GroupApi.Transfer(first.name()));
      }
    }
    return Optional.empty();
  }

  /// Checks that the first agent has remained the leader.
  ///
  /// @throws TestbedFailed if there has been an election since [#place] was called
  void requireLeader() throws TestbedFailed {
    if (agents.getFirst().group().term() != term) {
      throw new TestbedFailed("the leader changed during the run; retry on an idle machine");
    }
  }

  /// Sends `count` reads or writes to one agent, one at a time, and returns their latencies in
  /// milliseconds.
  List<Double> measureLatencies(int node, boolean reads, int count) throws TestbedFailed {
    return agents
        .get(node)
        .ask(
            client -> {
              Caller caller = Caller.of(client.within(REQUEST_TIMEOUT));
              List<Double> millis = new ArrayList<>();
              while (millis.size() < count) {
                long startNanos = System.nanoTime();
                operate(caller, reads);
                millis.add((System.nanoTime() - startNanos) / 1e6);
              }
              return millis;
            });
  }

  private static void operate(Caller caller, boolean reads) throws IOException {
    if (reads) {
      var _ = caller.call(KvApi.GET, new KvApi.Get(BYTES, ReadLevel.LINEARIZABLE));
    } else {
      var _ = caller.call(KvApi.PUT, new KvApi.Put(BYTES, KvApi.Expiry.NONE, BYTES));
    }
  }

  private static <Q, A> A call(Agent agent, Endpoint<Q, A> endpoint, Q request)
      throws TestbedFailed {
    return agent.ask(client -> Caller.of(client.within(REQUEST_TIMEOUT)).call(endpoint, request));
  }

  @Override
  public void close() {
    running.forEach(Child::close);
  }
}
