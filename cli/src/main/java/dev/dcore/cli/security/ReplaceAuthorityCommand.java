package dev.dcore.cli.security;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.security.AuthorityDirectory;
import dev.dcore.node.internal.security.SecurityApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore certs replace-authority`.
@Command(
    name = "replace-authority",
    description = {
      "Replaces the certificate authority, and reissues the certificates of all live agents.",
      "The contacted agent holds the new key. Afterwards, give the new authority "
          + "directory to all agents that use --authority-dir. Any other agent that was "
          + "offline needs a join token. Clients need the new authority.pem."
    })
final class ReplaceAuthorityCommand extends AskingCommand {
  /// Request timeout. Replacing the CA has four steps, and each contacts the members one at a time.
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  @Option(
      names = "--authority-dir",
      paramLabel = "DIR",
      description =
          "Directory with the new CA, created by `dcore certs init` (default: the agent "
              + "creates a CA).")
  private @Nullable Path directory;

  @Option(
      names = "--keep-old",
      description =
          "Keeps the old CA trusted, so that clients have time to switch. To finish, run the "
              + "command again without this option.")
  private boolean keepOld;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    SecurityApi.GivenAuthority suppliedAuthority = suppliedAuthority();
    AdminClient agent = agents.any();
    // Use the local cluster file only if the contacted agent belongs to that cluster.
    Optional<ClusterFile> localCluster =
        agents.known().inSameCluster(agent).isEmpty()
            ? Optional.empty()
            : ClusterFile.read(agents.directory());
    return AgentCalls.ask(
        agent.within(TIMEOUT),
        client -> {
          var answer =
              suppliedAuthority == null
                  ? Caller.of(client).call(SecurityApi.REPLACE_AUTHORITY)
                  : Caller.of(client).call(SecurityApi.SET_AUTHORITY, suppliedAuthority);
          if (localCluster.isPresent()) {
            distributeAuthority(localCluster.get(), answer.issuer(), answer.renewed());
          }
          return output.line(answer, this::text);
        },
        AgentCalls::refused);
  }

  /// Loads the CA from `--authority-dir`. Returns null if that option is absent.
  private SecurityApi.@Nullable GivenAuthority suppliedAuthority() throws CommandFailed {
    if (directory == null) {
      if (keepOld) {
        throw CommandFailed.usage("--keep-old requires --authority-dir");
      }
      return null;
    }
    try {
      return new SecurityApi.GivenAuthority(
          keepOld, new AuthorityDirectory(directory).load().pemWithKey());
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private String text(SecurityApi.NewAuthority answer) {
    return answer.issuer()
        + " has the key of the new authority, which has certified "
        + String.join(", ", answer.renewed())
        + (keepOld ? "; the old authority is still trusted" : "");
  }

  /// Distributes the new CA within a local cluster that `dcore up` started. Copies the CA's key to
  /// the cluster's directory and to every agent, and issues certificates for the stopped agents. A
  /// revoked agent stays locked out even with a new certificate, because revocation applies to the
  /// agent's name.
  private void distributeAuthority(ClusterFile cluster, String issuer, List<String> renewed)
      throws IOException {
    Path data = agents.directory();
    Optional<RecordedNode> source = cluster.node(issuer);
    if (source.isEmpty()) {
      return;
    }
    Path issuerCredentials = source.get().directory(data).resolve(Credentials.DIRECTORY);
    Authority newAuthority = Authority.load(issuerCredentials);
    newAuthority.copyTo(data.resolve(Credentials.DIRECTORY));
    Credentials.trustOnly(data.resolve(Credentials.DIRECTORY), newAuthority.pem());
    for (RecordedNode node : cluster.nodes()) {
      Path home = node.directory(data);
      Path nodeCredentials = home.resolve(Credentials.DIRECTORY);
      if (!Credentials.areIn(nodeCredentials)) {
        continue;
      }
      if (!renewed.contains(node.name())) {
        Peer peer = new Peer(cluster.cluster(), node.name(), Node.identity(home));
        Credentials.issue(issuerCredentials, peer, List.of(), nodeCredentials);
      }
      newAuthority.copyTo(nodeCredentials);
    }
  }
}
