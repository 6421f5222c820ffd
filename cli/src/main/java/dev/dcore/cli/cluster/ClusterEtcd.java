package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Client;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.node.internal.audit.IssuedCertificates;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Handles the `--etcd` options of `dcore up`, which make the agents serve etcd's API. It also
/// prints an etcdctl command that connects to the cluster.
final class ClusterEtcd {
  private static final int FIRST_PORT_MAX = 65_535 - ClusterPlan.NODES_MAX;

  /// The name in the etcd client certificate that `up` issues for the local user.
  private static final String CLIENT = "local";

  @Option(
      names = "--etcd",
      paramLabel = "PORT",
      description = {
        "Serves etcd's v3 API on 127.0.0.1: n1 on this port, n2 on the next, and so on; 0 turns "
            + "it off (default: the previous setting, initially off).",
        "Clients need TLS and a certificate. `up` issues one and prints the etcdctl command."
      })
  private @Nullable Integer port;

  @Option(
      names = "--etcd-insecure",
      description =
          "Serves etcd's API without TLS. Any user of this machine can read and write all keys.")
  private boolean insecure;

  @Mixin private EtcdSettings settings = new EtcdSettings();

  void check() throws CommandFailed {
    Integer firstPort = port;
    if (firstPort != null && (firstPort < 0 || firstPort > FIRST_PORT_MAX)) {
      throw CommandFailed.usage(
          "--etcd takes a port from 1 to " + FIRST_PORT_MAX + ", or 0 for none, not " + firstPort);
    }
    if (insecure && (firstPort == null || firstPort == 0)) {
      throw CommandFailed.usage("--etcd-insecure requires --etcd PORT");
    }
    if (!settings.arguments().isEmpty()) {
      if (firstPort == null || firstPort == 0) {
        throw CommandFailed.usage(settings.arguments().getFirst() + " requires --etcd PORT");
      }
      // Build the options only to validate them.
      var _ = settings.options(insecure);
    }
  }

  /// Returns the cluster's configuration with these options applied. The options can change only
  /// while no agent is running.
  ///
  /// @param securing whether the agents are about to get certificates
  ClusterFile applyTo(ClusterFile cluster, ClusterPlan plan, boolean securing)
      throws CommandFailed {
    Integer firstPort = port;
    if (firstPort == null
        || (firstPort == cluster.etcd()
            && insecure == cluster.etcdInsecure()
            && settings.arguments().equals(cluster.etcdOptions()))) {
      return cluster;
    }
    if (firstPort > 0 && !cluster.coordinator().equals("raft")) {
      throw CommandFailed.usage(
          "--etcd serves the agents' own replicated store: use the coordinator raft, not "
              + cluster.coordinator());
    }
    if (firstPort > 0
        && settings.options(insecure).security().hasTls()
        && !cluster.guarded()
        && !securing) {
      throw CommandFailed.usage(
          "--etcd needs certificates, and these agents have none: add --etcd-insecure");
    }
    if (plan.anyRunning()) {
      throw ClusterPlan.needsDown("the running agents " + describeEtcdSettings(cluster));
    }
    ClusterFile changed =
        cluster.withEtcd(firstPort, insecure).withEtcdOptions(settings.arguments());
    for (RecordedNode node : changed.nodes()) {
      int nodePort = changed.etcdPort(node.name());
      if (nodePort > 0 && !FreePorts.isFree(nodePort)) {
        throw new CommandFailed(
            "the etcd port " + nodePort + " is in use: choose another with --etcd");
      }
    }
    return changed;
  }

  private static String describeEtcdSettings(ClusterFile cluster) {
    return cluster.etcd() == 0
        ? "do not serve etcd's API"
        : "serve etcd's API from port "
            + cluster.etcd()
            + (hasTls(cluster) ? " with TLS" : " without TLS")
            + (cluster.etcdOptions().isEmpty()
                ? ""
                : ", " + String.join(" ", cluster.etcdOptions()));
  }

  private static boolean hasTls(ClusterFile cluster) {
    return !cluster.etcdInsecure() && !EtcdSettings.isPlaintext(cluster.etcdOptions());
  }

  /// Prints the etcdctl command for a cluster that serves the API.
  static void announce(Path dataDirectory, PrintStream out) throws CommandFailed {
    ClusterFile cluster = ClusterFile.read(dataDirectory).orElse(null);
    if (cluster == null || cluster.etcd() == 0) {
      return;
    }
    String urlPrefix = (hasTls(cluster) ? "https://" : "http://") + FreePorts.HOST + ":";
    String command =
        cluster.names().stream()
            .map(name -> urlPrefix + cluster.etcdPort(name))
            .collect(Collectors.joining(",", "etcdctl --endpoints ", ""));
    if (cluster.etcdInsecure()) {
      System.err.println(
          "warning: etcd's API has no TLS, so any user of this machine can read and write all keys");
    } else if (!hasTls(cluster)) {
      command += " --user NAME";
    } else {
      Path files = ensureClientCertificate(cluster, dataDirectory);
      command +=
          option("--cacert", files.resolve(Client.AUTHORITY))
              + option("--cert", files.resolve(Client.CERTIFICATE))
              + option("--key", files.resolve(Client.KEY));
    }
    out.println();
    out.println(command + " endpoint status");
  }

  private static String option(String name, Path file) {
    return " " + name + " " + Output.quoted(file.toString());
  }

  /// Issues a certificate for the local client, unless the existing one has at least a third of its
  /// lifetime left.
  ///
  /// @return the directory with the certificate files
  private static Path ensureClientCertificate(ClusterFile cluster, Path dataDirectory)
      throws CommandFailed {
    Path authority = dataDirectory.resolve(Credentials.DIRECTORY);
    Path files = dataDirectory.resolve(Client.DIRECTORY).resolve(CLIENT);
    try {
      Instant minExpiry = Instant.now().plus(Authority.VALID.dividedBy(3));
      if (!Client.isIn(files, Authority.load(authority), minExpiry)) {
        X509Certificate issued =
            new Client(cluster.cluster(), CLIENT).issue(authority, Authority.VALID, files);
        List<Path> agents =
            cluster.nodes().stream()
                .map(agent -> agent.directory(dataDirectory).resolve(Credentials.DIRECTORY))
                .toList();
        IssuedCertificates.record(agents, "client", CLIENT, issued, Instant.now());
      }
      return files;
    } catch (IOException e) {
      throw new CommandFailed(
          "the agents are running, but no etcd client certificate was issued: " + e.getMessage(),
          e);
    }
  }
}
