package dev.dcore.checks.agents;

import dev.dcore.node.client.DcoreClient;
import java.nio.file.Path;

/// A simulated client of the agent n3 that runs on the jars of any tested release.
final class LoadedClient {
  private LoadedClient() {}

  /// @param arguments a token, and a prefix that it may write
  public static void main(String[] arguments) throws Exception {
    var agent = new DcoreClient.Agent("n3:8000", arguments[0]);
    try (var client = DcoreClient.connect(Path.of(Cluster.AUTHORITY, "authority.pem"), agent)) {
      Bursts bursts = new Bursts(arguments[1]);
      bursts.ofClient(client);
      bursts.failingJobs(client);
    }
  }
}
