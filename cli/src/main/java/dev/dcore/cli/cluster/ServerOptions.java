package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for logging in to the etcd or ZooKeeper servers that `--endpoints` names.
final class ServerOptions {
  @Option(
      names = "--endpoints-user",
      paramLabel = "NAME",
      description = "User name for these servers, if they require one.")
  private @Nullable String user;

  @Option(
      names = "--endpoints-password-file",
      paramLabel = "FILE",
      description = "File with that user's password.")
  private @Nullable Path password;

  @Option(
      names = "--endpoints-authority",
      paramLabel = "FILE",
      description = "Enables TLS, and trusts servers signed by a CA certificate in this PEM file.")
  private @Nullable Path authority;

  @Option(
      names = "--endpoints-certificate",
      paramLabel = "FILE",
      description = "PEM file with a client certificate, if the servers require one.")
  private @Nullable Path certificate;

  @Option(
      names = "--endpoints-key",
      paramLabel = "FILE",
      description = "PEM file with the client certificate's private key.")
  private @Nullable Path key;

  /// Returns these options as agent arguments; empty if no servers are named.
  List<String> arguments(List<String> endpoints) throws CommandFailed {
    List<String> arguments = new ArrayList<>();
    if (endpoints.isEmpty()) {
      if (user != null || password != null || authority != null) {
        throw CommandFailed.usage("name the servers with --endpoints");
      }
      return arguments;
    }
    arguments.addAll(List.of("--endpoints", String.join(",", endpoints)));
    if (user != null) {
      arguments.addAll(List.of("--endpoints-user", user));
    }
    add(arguments, "--endpoints-password-file", password);
    add(arguments, "--endpoints-authority", authority);
    add(arguments, "--endpoints-certificate", certificate);
    add(arguments, "--endpoints-key", key);
    return arguments;
  }

  private static void add(List<String> arguments, String option, @Nullable Path file) {
    if (file != null) {
      arguments.addAll(List.of(option, file.toAbsolutePath().toString()));
    }
  }

  /// Returns the connection settings that these options describe.
  ///
  /// @param namespace the cluster's key namespace on the servers; see [KvServers]
  KvServers servers(List<String> endpoints, String namespace) throws CommandFailed {
    return new KvServers(
        endpoints,
        namespace,
        user,
        password == null ? null : readPassword(password),
        authority,
        certificate,
        key);
  }

  private static String readPassword(Path file) throws CommandFailed {
    try {
      return TypedText.word(TypedText.decode(Files.readAllBytes(file)));
    } catch (TypedText.NotUtf8 e) {
      throw new CommandFailed(file + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new CommandFailed("the password file " + file + " cannot be read", e);
    }
  }
}
