package dev.dcore.testbed.cluster;

import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.Change;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A test cluster of dcore agents that run as real processes. It follows each agent's stream of
/// membership events, and records on the inherited `board` what each agent believes about the
/// others.
public final class DcoreCluster extends RealCluster {
  /// How many JVMs start concurrently: one per core. More would only compete for the CPU, and would
  /// stay unresponsive long after binding their ports.
  private static final int STARTING_MAX = Runtime.getRuntime().availableProcessors();

  private final List<Agent> agents;
  private final Map<String, Events<Change>> eventStreams = new ConcurrentHashMap<>();

  public DcoreCluster(List<Agent> agents) {
    this.agents = List.copyOf(agents);
  }

  @Override
  public void start() throws TestbedFailed, InterruptedException {
    Agent first = agents.getFirst();
    certify();
    start(first, List.of());
    awaitListening(first);
    startAll(agents.subList(1, agents.size()), List.of(first.address()));
  }

  /// Starts every agent as a separate cluster of one member. Returns the `System.nanoTime()` at
  /// which the first was launched.
  @Override
  public long startApart() throws TestbedFailed, InterruptedException {
    certify();
    long began = System.nanoTime();
    startAll(agents, List.of());
    return began;
  }

  @Override
  public void join(String name) throws TestbedFailed {
    var first = new MembersApi.Join(agents.getFirst().address());
    var _ =
        agent(name).ask(client -> Caller.of(client.within(JOIN_MAX)).call(MembersApi.JOIN, first));
  }

  private void certify() throws TestbedFailed {
    for (Agent agent : agents) {
      agent.certify(agents.getFirst().home().resolveSibling("authority"));
    }
  }

  /// Restarts the named agents. They rejoin through the first agent that is not being restarted.
  public void restart(List<String> names) throws TestbedFailed, InterruptedException {
    Agent seed =
        agents.stream().filter(agent -> !names.contains(agent.name())).findFirst().orElseThrow();
    startAll(
        agents.stream().filter(agent -> names.contains(agent.name())).toList(),
        List.of(seed.address()));
  }

  public Agent agent(String name) {
    return agents.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  private void startAll(List<Agent> toStart, List<String> join)
      throws TestbedFailed, InterruptedException {
    for (int i = 0; i < toStart.size(); i++) {
      if (i >= STARTING_MAX) {
        awaitListening(toStart.get(i - STARTING_MAX));
      }
      start(toStart.get(i), join);
    }
  }

  private void start(Agent agent, List<String> join) throws TestbedFailed {
    @Nullable Child previousProcess = running.get(agent.name());
    if (previousProcess != null) {
      previousProcess.close();
    }
    running.put(
        agent.name(),
        Child.start(
            agent.name(),
            agent.command(join, List.of()),
            agent.home().resolveSibling(agent.name() + ".out")));
    // Start watching now. The first watch makes the agent load classes, and that time should count
    // as startup rather than distort a later measurement.
    watch(agent);
  }

  private void awaitListening(Agent agent) throws TestbedFailed, InterruptedException {
    Child process = process(agent.name());
    Child.await(
        "the start of " + agent.name(),
        Agent.START_MAX,
        List.of(process),
        () -> agent.listens(process.pid()) ? Optional.of(process) : Optional.empty());
  }

  @Override
  public void watch() {
    agents.forEach(this::watch);
  }

  @Override
  public void unwatch() {
    agents.forEach(agent -> board.forget(agent.name()));
    eventStreams.values().forEach(Events::close);
    eventStreams.clear();
  }

  @Override
  public void close() {
    unwatch();
    super.close();
  }

  /// Streams an agent's events to the board on a new thread, once the agent is listening.
  private void watch(Agent agent) {
    board.readmit(agent.name());
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                awaitListening(agent);
                try (Events<Change> events =
                    agent.ask(client -> Caller.of(client).stream(MembersApi.CHANGES, None.NONE))) {
                  eventStreams.put(agent.name(), events);
                  while (true) {
                    Change change = events.next(Long.MAX_VALUE);
                    if (change != null) {
                      change.described().forEach(member -> recordObservation(agent.name(), member));
                    }
                  }
                }
              } catch (IOException | TestbedFailed | InterruptedException e) {
                board.fail(agent.name(), String.valueOf(e.getMessage()));
              }
            });
  }

  private void recordObservation(String observer, MemberInfo member) {
    board.saw(observer, member.name(), Seen.of(member.state()));
  }
}
