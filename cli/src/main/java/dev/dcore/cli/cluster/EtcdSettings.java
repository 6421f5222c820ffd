package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.Word;
import dev.dcore.etcd.EtcdOptions;
import dev.dcore.etcd.EtcdOptions.Security;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that configure etcd's API. Both `dcore agent` and `dcore up` accept them.
final class EtcdSettings {
  @Option(
      names = "--etcd-tls",
      paramLabel = "MODE",
      converter = Word.Kind.class,
      description =
          "TLS mode of the etcd port. With mutual (the default), clients need a "
              + "certificate. With server, they need a certificate or a password. With off, "
              + "the port serves plain HTTP, even on a non-loopback address, and clients need "
              + "a password.")
  private @Nullable String tls;

  @Option(
      names = "--etcd-tls-min-version",
      paramLabel = "VERSION",
      converter = Word.Kind.class,
      description = "Minimum TLS version that the etcd port accepts: 1.2 or 1.3 (default).")
  private @Nullable String version;

  @Option(
      names = "--etcd-max-request-bytes",
      paramLabel = "SIZE",
      converter = MemorySize.BytesConverter.class,
      description = "Maximum request size, such as 3m, from 1572864 (default) to 3670016 bytes.")
  private @Nullable Long requestBytes;

  @Option(
      names = "--etcd-max-txn-ops",
      paramLabel = "N",
      description = "Maximum number of operations in a transaction, from 128 (default) to 32768.")
  private @Nullable Integer operations;

  @Option(
      names = "--etcd-snapshot-client",
      paramLabel = "NAME",
      converter = Word.class,
      description =
          "Lets the client with this certificate back up the whole store with `etcdctl snapshot "
              + "save`. Repeatable. '*' allows all clients that can connect without a password.")
  private List<String> snapshotClients = new ArrayList<>();

  /// Validates these settings, and converts them into the server's options.
  ///
  /// @param insecure the value of `--etcd-insecure`
  EtcdOptions options(boolean insecure) throws CommandFailed {
    Security security = security(insecure);
    if (version != null && !security.hasTls()) {
      throw CommandFailed.usage("--etcd-tls-min-version requires TLS on the etcd port");
    }
    EtcdOptions options =
        EtcdOptions.DEFAULT
            .withSecurity(security)
            .withTls12(acceptsTls12())
            .withSnapshotClients(snapshotClients);
    try {
      if (requestBytes != null) {
        options = options.withMaxRequestBytes(Math.clamp(requestBytes, 0, Integer.MAX_VALUE));
      }
      return operations == null ? options : options.withMaxTxnOps(operations);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage("for etcd's API, " + e.getMessage());
    }
  }

  private Security security(boolean insecure) throws CommandFailed {
    if (tls == null) {
      return insecure ? Security.INSECURE : Security.MUTUAL_TLS;
    }
    if (insecure) {
      throw CommandFailed.usage("--etcd-insecure and --etcd-tls cannot be combined");
    }
    return switch (tls) {
      case "mutual" -> Security.MUTUAL_TLS;
      case "server" -> Security.SERVER_TLS;
      case "off" -> Security.PLAINTEXT;
      default -> throw CommandFailed.unknown("TLS mode", tls, List.of("mutual", "server", "off"));
    };
  }

  /// Returns whether the minimum version is TLS 1.2. Also accepts etcd's spelling, `TLS1.2`.
  private boolean acceptsTls12() throws CommandFailed {
    if (version == null) {
      return false;
    }
    return switch (version.replaceFirst("(?i)^tls ?v?", "")) {
      case "1.2" -> true;
      case "1.3" -> false;
      default -> throw CommandFailed.unknown("TLS version", version, List.of("1.2", "1.3"));
    };
  }

  /// Converts the options that the user gave back into command-line arguments for `dcore agent`.
  List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    add(arguments, "--etcd-tls", tls);
    add(arguments, "--etcd-tls-min-version", version);
    add(arguments, "--etcd-max-request-bytes", requestBytes);
    add(arguments, "--etcd-max-txn-ops", operations);
    snapshotClients.forEach(name -> add(arguments, "--etcd-snapshot-client", name));
    return arguments;
  }

  private static void add(List<String> arguments, String option, @Nullable Object value) {
    if (value != null) {
      arguments.add(option + "=" + value);
    }
  }

  /// Returns whether these [#arguments] turn TLS off.
  static boolean isPlaintext(List<String> arguments) {
    return arguments.contains("--etcd-tls=off");
  }
}
