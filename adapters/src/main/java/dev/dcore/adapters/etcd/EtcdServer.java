package dev.dcore.adapters.etcd;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.annotations.Internal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Configures a local etcd server, for development and tests. The caller starts the process.
///
/// @param directory the data directory
/// @param port the client port, on loopback
/// @param index this server's position in `peers`
/// @param peers the peer ports of all servers, on loopback
@Internal
public record EtcdServer(Path directory, int port, int index, List<Integer> peers) {
  public EtcdServer {
    peers = List.copyOf(peers);
  }

  /// A standalone server. Nothing connects to its peer port, so any port will do.
  public EtcdServer(Path directory, int port) {
    this(directory, port, 0, List.of(0));
  }

  /// The command that starts the server. It needs `etcd`, from Debian's package `etcd-server`.
  public List<String> command() {
    String clientUrl = "http://" + endpoint();
    return List.of(
        "etcd",
        "--name=" + index,
        "--data-dir=" + directory,
        // Without compaction, old revisions would eventually fill etcd's storage quota.
        "--auto-compaction-retention=1h",
        "--listen-client-urls=" + clientUrl,
        "--advertise-client-urls=" + clientUrl,
        "--listen-peer-urls=" + peerUrl(index),
        "--initial-advertise-peer-urls=" + peerUrl(index),
        "--initial-cluster="
            + IntStream.range(0, peers.size())
                .mapToObj(each -> each + "=" + peerUrl(each))
                .collect(Collectors.joining(",")));
  }

  private String peerUrl(int index) {
    return "http://127.0.0.1:" + peers.get(index);
  }

  /// The client address, as `HOST:PORT`.
  public String endpoint() {
    return "127.0.0.1:" + port;
  }

  /// Waits until the server responds.
  ///
  /// @throws KvStoreFailed on timeout
  public void awaitReady(Duration timeout) throws KvStoreFailed, InterruptedException {
    awaitReady(KvServers.of(List.of(endpoint()), ""), timeout);
  }

  static void awaitReady(KvServers servers, Duration timeout)
      throws KvStoreFailed, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      try {
        new EtcdConnector().connect(servers).close();
        return;
      } catch (KvStoreFailed e) {
        if (System.nanoTime() - began > timeout.toNanos()) {
          throw e;
        }
      }
    }
  }
}
