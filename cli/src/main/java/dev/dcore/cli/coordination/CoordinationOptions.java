package dev.dcore.cli.coordination;

import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.remote.RemoteApi;
import dev.dcore.node.internal.security.ThisMachine;
import java.io.IOException;

/// Connects a command to the cluster's coordination store. The command's options select the
/// cluster.
final class CoordinationOptions {
  private CoordinationOptions() {}

  /// Opens the store. The connection fails over to another agent when the current one stops.
  ///
  /// @throws CommandFailed if no agent responds, or if each agent has its own standalone store and
  ///   the user has not selected one agent
  static LinearizableStore open(Agents agents) throws CommandFailed, InterruptedException {
    if (!agents.hasSingleTarget() && !describe(agents).sharesKeys()) {
      throw new CommandFailed(
          "the agents are coordinated by gossip, and each has a standalone store: choose one with "
              + "--agent, or start a cluster with --coordinator raft, etcd or zookeeper");
    }
    return connect(agents);
  }

  /// Like [#open], but rejects a cluster whose agents have standalone stores. A lock in one agent's
  /// store would not exclude the clients of other agents.
  static LinearizableStore openForLocks(Agents agents) throws CommandFailed, InterruptedException {
    RemoteApi.Coordinator coordinator = describe(agents);
    if (coordinator.shared()) {
      return connect(agents);
    }
    if (coordinator.eventual() || agents.call(MembersApi.MEMBERS).size() > 1) {
      throw new CommandFailed(
          "the agents are coordinated by gossip, which has no locks: start a cluster with"
              + " --coordinator raft, etcd or zookeeper");
    }
    return open(agents);
  }

  static RemoteApi.Coordinator describe(Agents agents) throws CommandFailed, InterruptedException {
    return agents.call(RemoteApi.COORDINATOR, RemoteApi.Describe.UNCHECKED);
  }

  private static LinearizableStore connect(Agents agents) throws CommandFailed {
    try {
      return agents.connect().coordination(name());
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns this process's client name, which appears in lists of lock holders and waiters.
  private static String name() {
    String user = System.getProperty("user.name", "");
    String host = ThisMachine.name().orElse("localhost");
    return user + "@" + host + " (process " + ProcessHandle.current().pid() + ")";
  }
}
