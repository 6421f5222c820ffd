package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Word;
import dev.dcore.etcd.EtcdDoor;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Holds the etcd options of `dcore agent`, and runs `EtcdDoor`, the server that implements etcd's
/// API. Without `--etcd`, the server is never initialised and starts no thread.
final class AgentEtcd implements AutoCloseable {
  @Option(
      names = "--etcd",
      paramLabel = "[ADDRESS:]PORT",
      converter = Word.class,
      description = {
        "Serves etcd's v3 API on this port (default: off). ADDRESS defaults to 127.0.0.1.",
        "By default, clients need TLS and a certificate from `dcore certs client`."
      })
  private @Nullable String listenAddress;

  @Option(
      names = "--etcd-insecure",
      description =
          "Serves etcd's API without TLS, on loopback only. Any user of this machine can read "
              + "and write all keys.")
  private boolean insecure;

  @Mixin private EtcdSettings settings = new EtcdSettings();

  private @Nullable EtcdDoor server;

  /// Binds the port early, so that a port conflict is reported before the node starts.
  ///
  /// @param coordinator the value of `--coordinator`
  AgentEtcd listen(@Nullable String coordinator) throws CommandFailed {
    String addressText = listenAddress;
    if (addressText == null) {
      if (insecure) {
        throw CommandFailed.usage("--etcd-insecure requires --etcd");
      }
      if (!settings.arguments().isEmpty()) {
        throw CommandFailed.usage(settings.arguments().getFirst() + " requires --etcd");
      }
      return this;
    }
    // Build the options only to validate them.
    var _ = settings.options(insecure);
    if (coordinator != null) {
      throw CommandFailed.usage(
          "--etcd serves the agents' own replicated store, so remove --coordinator");
    }
    InetSocketAddress address = ListenOption.address("--etcd", addressText);
    if (insecure && !address.getAddress().isLoopbackAddress()) {
      throw CommandFailed.usage(
          "--etcd-insecure is for loopback only: use 127.0.0.1 instead of "
              + address.getHostString()
              + ", or use certificates or passwords");
    }
    try {
      server = EtcdDoor.listen(address);
    } catch (IOException e) {
      throw new CommandFailed(
          "the etcd port "
              + addressText
              + " is in use or not an address of this machine: choose another with --etcd",
          e);
    }
    return this;
  }

  /// Adds the etcd listener's host to the agent's certificate.
  ///
  /// @param hasCertificate whether the agent will have a certificate
  void prepare(NodeBuilder builder, boolean hasCertificate) throws CommandFailed {
    String addressText = listenAddress;
    if (addressText == null || !settings.options(insecure).security().hasTls()) {
      return;
    }
    if (!hasCertificate) {
      throw new CommandFailed(
          "--etcd needs TLS, and the agent has no certificate: set one up (see "
              + "docs/operation/security.md), or add --etcd-insecure");
    }
    builder.hosts(ListenOption.address("--etcd", addressText).getHostString());
  }

  /// Starts serving etcd's API. If that fails, this method closes the agent and throws.
  void serve(Agent agent) throws CommandFailed {
    EtcdDoor boundServer = server;
    if (boundServer == null) {
      return;
    }
    try {
      boundServer.serve(agent.node(), settings.options(insecure));
    } catch (IllegalArgumentException | IllegalStateException e) {
      agent.close();
      throw new CommandFailed("--etcd: " + e.getMessage(), e);
    }
    // Register the metrics in the background, because creating the registry would delay startup.
    Thread.startVirtualThread(() -> boundServer.bindTo(agent.metrics().registry()));
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
  }
}
