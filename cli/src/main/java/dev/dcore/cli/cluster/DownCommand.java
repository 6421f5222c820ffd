package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.ClusterLock;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.process.OperatingSystem;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `dcore down`: stops agents gracefully, and kills those that take too long.
@Command(name = "down", description = "Stops all agents of the cluster and keeps their data.")
public final class DownCommand implements Callable<Integer> {
  /// Time allowed for a graceful shutdown before the agent is killed. An agent takes up to 18
  /// seconds to finish running work, 18 to hand its responsibilities over to other agents, and 9 to
  /// leave the cluster.
  private static final Duration GRACE = Duration.ofSeconds(45);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration KILL_WAIT = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(20);

  @Mixin private Output output = new Output();
  @Mixin private DataDirectory directory = new DataDirectory();

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    // Fail before taking the lock if the directory contains no cluster.
    directory.cluster();
    try (ClusterLock _ = ClusterLock.take(directory.path())) {
      Result result = stopAll(directory.cluster(), directory.path());
      System.out.print(result.render(output.json()));
      if (!result.survivors().isEmpty()) {
        throw new CommandFailed(
            String.join(", ", result.survivors())
                + " cannot be killed: run this command as the user who started the agents");
      }
      return 0;
    }
  }

  /// The outcome of stopping one agent.
  ///
  /// @param how `left` (it shut down gracefully), `killed`, `gone` (it was not running) or
  ///   `survived` (it could not be killed)
  record Stopped(String name, @Nullable Long pid, String how) {
    JsonObject json() {
      return new JsonObject().with("name", name).with("pid", pid).with("how", how);
    }
  }

  record Result(String cluster, List<Stopped> nodes) {
    List<String> survivors() {
      return namesWithOutcome("survived");
    }

    String render(boolean asJson) {
      if (asJson) {
        JsonObject json =
            new JsonObject()
                .with("cluster", cluster)
                .with("nodes", nodes.stream().map(Stopped::json).toList());
        return Output.prettyJson(json) + "\n";
      }
      StringBuilder text = new StringBuilder();
      appendLine(text, namesWithOutcome("left"), "stopped ", "");
      appendLine(text, namesWithOutcome("killed"), "killed ", ", which did not leave in time");
      return text.isEmpty() ? "no agent was running\n" : text.toString();
    }

    private List<String> namesWithOutcome(String how) {
      return nodes.stream().filter(each -> each.how().equals(how)).map(Stopped::name).toList();
    }

    private static void appendLine(
        StringBuilder text, List<String> names, String prefix, String suffix) {
      if (!names.isEmpty()) {
        text.append(prefix).append(String.join(", ", names)).append(suffix).append('\n');
      }
    }
  }

  /// Stops every agent of the cluster, and records in the cluster file that no agent is running.
  static Result stopAll(ClusterFile cluster, Path dataDirectory)
      throws CommandFailed, InterruptedException {
    Result result = stop(cluster, cluster.nodes(), dataDirectory);
    if (cluster.coordinatedElsewhere()) {
      new LocalServer(cluster.coordinator(), dataDirectory).stop();
    }
    cluster
        .with(cluster.nodes().stream().map(node -> node.with(null)).toList())
        .write(dataDirectory);
    return result;
  }

  /// Stops the given nodes.
  static Result stop(ClusterFile cluster, List<RecordedNode> nodes, Path dataDirectory)
      throws InterruptedException {
    return stop(cluster, nodes, dataDirectory, OperatingSystem.current());
  }

  static Result stop(
      ClusterFile cluster, List<RecordedNode> nodes, Path dataDirectory, OperatingSystem system)
      throws InterruptedException {
    Map<RecordedNode, AgentProcess> running = new LinkedHashMap<>();
    for (RecordedNode node : nodes) {
      node.running(dataDirectory).ifPresent(process -> running.put(node, process));
    }
    Set<RecordedNode> timedOut =
        signalAndWait(
            running,
            dataDirectory,
            GRACE,
            (node, process) -> askToLeave(node, process, dataDirectory, system));
    Set<RecordedNode> survivors =
        signalAndWait(
            running,
            dataDirectory,
            KILL_WAIT,
            (node, process) -> {
              process.kill(node.directory(dataDirectory));
              return true;
            });
    List<Stopped> stopped = new ArrayList<>();
    for (RecordedNode node : nodes) {
      AgentProcess process = running.get(node);
      if (process == null) {
        stopped.add(new Stopped(node.name(), null, "gone"));
      } else {
        String how =
            survivors.contains(node) ? "survived" : timedOut.contains(node) ? "killed" : "left";
        stopped.add(new Stopped(node.name(), process.pid(), how));
      }
    }
    return new Result(cluster.cluster(), stopped);
  }

  /// Asks an agent to shut down: with SIGTERM, or through its admin API on Windows, which has no
  /// such signal.
  ///
  /// @return false if the agent does not answer, perhaps because it is still starting
  private static boolean askToLeave(
      RecordedNode node, AgentProcess process, Path dataDirectory, OperatingSystem system) {
    if (system != OperatingSystem.WINDOWS) {
      process.terminate(node.directory(dataDirectory));
      return true;
    }
    try {
      var _ = Caller.of(node.client(dataDirectory).within(REQUEST_TIMEOUT)).call(MembersApi.LEAVE);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// Signals each running agent to stop, and waits until all have exited.
  ///
  /// @param signal a function that signals one agent. It is called repeatedly until it returns true
  /// @return the agents that are still running after `limit`
  private static Set<RecordedNode> signalAndWait(
      Map<RecordedNode, AgentProcess> running,
      Path dataDirectory,
      Duration limit,
      BiPredicate<RecordedNode, AgentProcess> signal)
      throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    Set<RecordedNode> remaining = new LinkedHashSet<>(running.keySet());
    Set<RecordedNode> signalled = new LinkedHashSet<>();
    while (true) {
      for (RecordedNode node : remaining) {
        if (!signalled.contains(node) && signal.test(node, process(running, node))) {
          signalled.add(node);
        }
      }
      remaining.removeIf(node -> !process(running, node).runsIn(node.directory(dataDirectory)));
      if (remaining.isEmpty() || System.nanoTime() > deadline) {
        return remaining;
      }
      Thread.sleep(POLL);
    }
  }

  private static AgentProcess process(Map<RecordedNode, AgentProcess> running, RecordedNode node) {
    return Objects.requireNonNull(running.get(node));
  }
}
