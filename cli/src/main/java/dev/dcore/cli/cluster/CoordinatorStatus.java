package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.endpoints.Caller;
import dev.dcore.node.remote.RemoteApi;
import dev.dcore.node.remote.RemoteApi.Describe;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reports whether an agent's external coordinator, which is etcd or ZooKeeper, accepts its writes.
///
/// @param problem the reason why writes fail, or null if they succeed
public record CoordinatorStatus(String name, @Nullable String problem) {
  /// The time allowed for the agent's response, in addition to the time that the agent waits for
  /// the coordinator's servers.
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  /// Asks an agent to check its coordinator.
  ///
  /// @param timeout how long the agent waits for the coordinator's servers
  /// @return empty if the agent has no external coordinator
  /// @throws IOException if the agent does not respond
  public static Optional<CoordinatorStatus> fetch(AdminClient agent, Duration timeout)
      throws IOException {
    String name =
        Caller.of(agent.within(RESPONSE_TIMEOUT))
            .call(RemoteApi.COORDINATOR, Describe.UNCHECKED)
            .coordinator();
    if (!ClusterFile.isElsewhere(name)) {
      return Optional.empty();
    }
    AdminClient client = agent.within(timeout.plus(RESPONSE_TIMEOUT));
    var check = Caller.of(client).call(RemoteApi.COORDINATOR, new Describe(timeout)).check();
    return Optional.of(new CoordinatorStatus(name, check == null ? null : check.problem()));
  }

  JsonObject json() {
    return new JsonObject().with("name", name).with("problem", problem);
  }
}
