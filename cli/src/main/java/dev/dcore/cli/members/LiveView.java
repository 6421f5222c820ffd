package dev.dcore.cli.members;

import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.Change;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Prints the live output of `dcore up` and `dcore monitor`: the membership changes that one agent
/// sees. If that agent stops, the view switches to another agent, and begins by printing the new
/// agent's member list.
///
/// @param interrupted a check for whether the user has interrupted the command
/// @param deadlineNanos when to stop, as a `System.nanoTime()` value, or `Long.MAX_VALUE` for no
///   deadline
public record LiveView(
    Agents agents, boolean json, BooleanSupplier interrupted, long deadlineNanos) {
  /// How long to wait for `dcore down` to update `cluster.json` after the last agent exits.
  private static final Duration CLUSTER_FILE_UPDATE_DELAY = Duration.ofMillis(200);

  /// Prints changes until the deadline, or until no agent is running.
  ///
  /// @return the exit code 0. It is not an error if `dcore down` stopped the cluster.
  public int show() throws CommandFailed, InterruptedException {
    String previousAgent = "";
    while (true) {
      Optional<AdminClient> agent = next(previousAgent);
      if (isOver()) {
        return 0;
      }
      if (agent.isEmpty()) {
        return reportNoAgents();
      }
      previousAgent = agent.get().name();
      String why = follow(agent.get());
      if (why == null || isOver()) {
        return 0;
      }
      System.err.println(previousAgent + " stopped answering: " + why);
    }
  }

  /// Prints the changes that one agent sees.
  ///
  /// @return why the stream failed, or null at the deadline
  @Nullable String follow(AdminClient agent) {
    try (Events<Change> events = Caller.of(agent).stream(MembersApi.CHANGES, None.NONE)) {
      Change change = events.next(deadlineNanos);
      while (change != null) {
        System.out.println(json ? Output.json(change) : ChangeText.of(change, agent.name()));
        System.out.flush();
        change = events.next(deadlineNanos);
      }
      return null;
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private boolean isOver() {
    return interrupted.getAsBoolean() || System.nanoTime() >= deadlineNanos;
  }

  /// Waits for an agent that responds, and returns empty if none is running.
  ///
  /// @param previousAgent the name of an agent to avoid if possible, or "" for no preference
  private Optional<AdminClient> next(String previousAgent)
      throws CommandFailed, InterruptedException {
    Optional<AdminClient> found = agents.answering(previousAgent);
    Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
    while (found.isEmpty() && !isOver() && !agents.known().recorded().isEmpty()) {
      Thread.sleep(backoff.next());
      found = agents.answering(previousAgent);
    }
    return found;
  }

  private int reportNoAgents() throws CommandFailed, InterruptedException {
    Thread.sleep(CLUSTER_FILE_UPDATE_DELAY);
    boolean stopped =
        ClusterFile.read(agents.directory()).stream()
            .flatMap(cluster -> cluster.nodes().stream())
            .allMatch(node -> node.process() == null);
    if (stopped) {
      System.err.println("the cluster was stopped by `dcore down`");
      return 0;
    }
    throw new CommandFailed("all agents have exited: see their logs in " + agents.directory());
  }
}
