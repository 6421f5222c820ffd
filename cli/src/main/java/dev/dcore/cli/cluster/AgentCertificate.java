package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.identity.Authority;
import dev.dcore.io.identity.Credentials;
import dev.dcore.kernel.base.TypedText;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.security.CertificateHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The options of `dcore agent` that control how the agent gets its certificate, and which host
/// names the certificate covers.
final class AgentCertificate {
  @Option(
      names = "--authority-dir",
      paramLabel = "DIR",
      description =
          "Directory that `dcore certs init` created; may be read-only. The agent issues its "
              + "own certificate with it, so it needs no join token.")
  private @Nullable Path authority;

  @Option(
      names = "--join-token-file",
      paramLabel = "FILE",
      description =
          "File with a token from `dcore join-token create`. The agent uses it to get its "
              + "certificate from a seed member.")
  private @Nullable Path joinToken;

  @Option(
      names = "--certificate-host",
      paramLabel = "HOST",
      split = ",",
      hideParamSyntax = true,
      converter = Host.class,
      description =
          "Another host name or address for the agent's certificate, such as that of a load "
              + "balancer; repeatable. The agent's own addresses are always included.")
  private List<String> hosts = List.of();

  static final class Host implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      try {
        return CertificateHosts.require(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  void check(boolean insecure) throws CommandFailed {
    if (insecure && joinToken != null) {
      throw CommandFailed.usage("--insecure and --join-token-file cannot be combined");
    }
    if (insecure && authority != null) {
      throw CommandFailed.usage("--insecure and --authority-dir cannot be combined");
    }
  }

  /// Applies these options to the node's builder.
  ///
  /// @param directory the agent's data directory
  void configure(NodeBuilder builder, Path directory) throws CommandFailed {
    builder.hosts(hosts.toArray(String[]::new));
    if (authority != null) {
      builder.authorityDirectory(authority);
    }
    Path token = joinToken;
    // Tolerate a missing token file if the agent already has a certificate or can issue its own.
    if (token != null && !(needsNoToken(directory) && Files.notExists(token))) {
      builder.joinToken(readToken(token));
    }
  }

  /// Whether the agent has a certificate or the means to get one.
  boolean isAvailable(Path directory) {
    return joinToken != null || needsNoToken(directory);
  }

  private boolean needsNoToken(Path directory) {
    Path credentialsDirectory = directory.resolve(Credentials.DIRECTORY);
    return authority != null
        || Credentials.areIn(credentialsDirectory)
        || Authority.isIn(credentialsDirectory);
  }

  private static String readToken(Path file) throws CommandFailed {
    try {
      return TypedText.decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new CommandFailed("the token file " + file + " cannot be read", e);
    }
  }
}
