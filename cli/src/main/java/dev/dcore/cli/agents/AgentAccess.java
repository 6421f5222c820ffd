package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.Trust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the token and the certificate authority (CA) that a command needs to connect to an agent.
final class AgentAccess {
  /// Matches a valid token: one word of printable ASCII. Anything else would corrupt the HTTP
  /// request.
  private static final Pattern TOKEN = Pattern.compile("[!-~]{1,1000}");

  private final AgentOptions options;

  AgentAccess(AgentOptions options) {
    this.options = options;
  }

  /// Returns the CA with which to verify the agent, or null to use plain HTTP.
  ///
  /// TLS is used if the user asks for HTTPS or passes `--authority`. It is also used for a remote
  /// agent if a CA is found in `DCORE_AUTHORITY` or the data directory. Over plain HTTP,
  /// [AdminClient] sends the token to a remote agent only if that agent runs with `--insecure`.
  ///
  /// @param https whether the user explicitly asked for HTTPS
  @Nullable Trust trust(Address address, boolean https) throws CommandFailed {
    String variable = AgentOptions.authorityInEnvironment();
    Path defaultFile =
        variable.isEmpty()
            ? options.directory().path().resolve(Credentials.DIRECTORY).resolve(Trust.FILE)
            : Path.of(variable);
    Path explicitFile = options.authority();
    boolean hasAuthority = explicitFile != null || !variable.isEmpty() || Files.exists(defaultFile);
    if (!https && explicitFile == null && (!hasAuthority || isLoopback(address))) {
      return null;
    }
    if (!hasAuthority) {
      throw new CommandFailed(
          "the cluster's authority is not known: add --authority with the file "
              + Trust.FILE
              + " from any agent's credentials directory");
    }
    try {
      return Trust.in(explicitFile == null ? defaultFile : explicitFile);
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private static boolean isLoopback(Address address) {
    InetAddress host = new InetSocketAddress(address.host(), address.port()).getAddress();
    return host != null && host.isLoopbackAddress();
  }

  /// Creates a client for a local agent.
  ///
  /// @param facts the agent's recorded details, such as its name and admin address
  /// @param home the agent's data directory
  AdminClient client(AgentFacts facts, Path home) throws CommandFailed {
    Path tokenFile = options.tokenFile();
    Path file = tokenFile == null ? home.resolve(AdminServer.TOKEN_FILE) : tokenFile;
    if (tokenFile == null && Files.isSymbolicLink(file)) {
      throw new CommandFailed(
          file + " is a symbolic link: name the file that it points to with --token-file");
    }
    return new AdminClient(facts.name(), Address.parse(facts.admin()), token(file))
        .recordedIn(home);
  }

  static String token(Path file) throws CommandFailed {
    try {
      String token = AdminClient.token(file);
      if (TOKEN.matcher(token).matches()) {
        return token;
      }
      throw noToken(file);
    } catch (TypedText.NotUtf8 e) {
      throw new CommandFailed(file + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new CommandFailed(
          "the token file " + file + " cannot be read: run as the user who started the agent", e);
    }
  }

  private static CommandFailed noToken(Path file) {
    return new CommandFailed(
        file
            + " holds no token: name the file "
            + AdminServer.TOKEN_FILE
            + " in the agent's data directory");
  }

  /// Returns the token in `DCORE_TOKEN`, or empty if the variable is unset or malformed.
  static Optional<String> tokenInEnvironment() {
    String token = AgentOptions.tokenInEnvironment();
    return TOKEN.matcher(token).matches() ? Optional.of(token) : Optional.empty();
  }
}
