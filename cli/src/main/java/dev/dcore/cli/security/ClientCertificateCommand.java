package dev.dcore.cli.security;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Client;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.audit.IssuedCertificates;
import dev.dcore.node.internal.security.IssuedNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore certs client`.
@Command(
    name = "client",
    description = {
      "Issues or renews a certificate for a client of etcd's API.",
      "Writes client.pem, client-key.pem and authority.pem. The holder can read and write all "
          + "keys, but cannot join the cluster or use the admin API. To revoke it, run "
          + "`dcore certs revoke NAME --unseen`."
    })
final class ClientCertificateCommand implements Callable<Integer> {
  /// Maximum value of `--ttl`, equal to the lifetime of a certificate authority.
  private static final Duration TTL_MAX = Duration.ofDays(3650);

  @Mixin private Output output = new Output();
  @Mixin private DataDirectory data = new DataDirectory();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      converter = Word.class,
      description = "The client's name, which must differ from those of the agents.")
  private String name = "";

  @Option(
      names = "--authority",
      paramLabel = "DIR",
      description =
          "Directory with the authority's key (default: credentials in the data directory).")
  private @Nullable Path authority;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for the files (default: clients/NAME in the data directory).")
  private @Nullable Path out;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "How long the certificate is valid (default: 365d).")
  private Duration ttl = Authority.VALID;

  @Override
  public Integer call() throws CommandFailed {
    if (!ttl.isPositive() || ttl.compareTo(TTL_MAX) > 0) {
      throw CommandFailed.usage("--ttl takes a positive time of at most 3650d");
    }
    Path issuer = authority == null ? data.path().resolve(Credentials.DIRECTORY) : authority;
    if (!Authority.isIn(issuer)) {
      throw new CommandFailed(
          issuer
              + " does not hold the authority's key: run this on an agent that `dcore certs show`"
              + " marks as an issuer, or name the directory with --authority");
    }
    try {
      Authority signer = Authority.load(issuer);
      Client client = new Client(signer.cluster(), name);
      Path to = out == null ? defaultClientDirectory() : out;
      List<Path> copies = authorityDirectories(issuer);
      reserveName(copies);
      X509Certificate issued = client.issue(issuer, ttl, to);
      IssuedCertificates.record(copies, "client", name, issued, Instant.now());
      Instant expiry = issued.getNotAfter().toInstant();
      CertsCommand.warnIfExpired(signer);
      return output.line(
          new JsonObject()
              .with("name", name)
              .with("directory", to.toString())
              .with("ends", expiry.toString()),
          _ -> "wrote the certificate of " + name + " into " + to + "; it expires at " + expiry);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns the client's default directory. Fails if a case-insensitive file system maps it to the
  /// directory of another client.
  private Path defaultClientDirectory() throws CommandFailed, IOException {
    Path requestedPath = data.path().resolve(Client.DIRECTORY).resolve(name);
    Path actualPath =
        Files.exists(requestedPath)
            ? requestedPath.toRealPath(LinkOption.NOFOLLOW_LINKS)
            : requestedPath;
    if (!String.valueOf(actualPath.getFileName()).equals(name)) {
      throw new CommandFailed(
          actualPath
              + " belongs to another client: choose another name, or a directory with --out");
    }
    return requestedPath;
  }

  /// Returns all directories that hold the CA's key. There can be several, because every agent
  /// started by `dcore up` has a copy and can issue certificates.
  private List<Path> authorityDirectories(Path issuer) throws CommandFailed, IOException {
    List<Path> copies = new ArrayList<>(List.of(issuer));
    Optional<ClusterFile> cluster =
        authority == null ? ClusterFile.read(data.path()) : Optional.empty();
    for (ClusterFile.RecordedNode agent : cluster.map(ClusterFile::nodes).orElse(List.of())) {
      copies.add(agent.directory(data.path()).resolve(Credentials.DIRECTORY));
    }
    return copies;
  }

  private void reserveName(List<Path> copies) throws IOException {
    List<IssuedNames> issuers = copies.stream().map(IssuedNames::new).toList();
    for (IssuedNames each : issuers) {
      each.requireFreeForClient(name);
    }
    for (IssuedNames each : issuers) {
      each.addClient(name);
    }
  }
}
