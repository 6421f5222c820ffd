package dev.dcore.cli.store;

import dev.dcore.node.Group;
import dev.dcore.node.admin.AdminClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Finds the agent that leads the replicated store. Only that one knows how the other replicas
/// stand.
public final class StoreLeader {
  private static final Duration POLL = Duration.ofMillis(100);

  /// A leader that is silent for so long is being replaced.
  private static final Duration ANSWER = Duration.ofSeconds(2);

  private StoreLeader() {}

  /// @param route answers with the name of the `leader`
  /// @param others the agents that can be asked beside `asked`
  /// @param waits whether to wait through an election, as long as a write would
  /// @return `asked` when there is no leader, or the leader is none of the others
  public static AdminClient find(
      AdminClient asked, String route, List<AdminClient> others, boolean waits)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + (waits ? Group.TIMEOUT.toNanos() : 0);
    while (true) {
      String name = asked.get(route).textOrNull("leader");
      Optional<AdminClient> named =
          others.stream().filter(each -> each.name().equals(name)).findFirst();
      // Among the agents of one directory, a leader that does not run has just ended.
      boolean elsewhere = name != null && named.isEmpty() && others.size() < 2;
      if (elsewhere
          || System.nanoTime() >= deadline
          || (named.isPresent() && leads(named.get(), route))) {
        return named.orElse(asked);
      }
      Thread.sleep(POLL);
    }
  }

  private static boolean leads(AdminClient agent, String route) {
    try {
      return agent.name().equals(agent.within(ANSWER).get(route).textOrNull("leader"));
    } catch (IOException _) {
      return false; // The others will elect another one.
    }
  }
}
