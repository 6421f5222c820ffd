package dev.dcore.cli.security;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.audit.IssuedCertificates;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.security.IssuedNames;
import dev.dcore.node.internal.security.SecurityApi;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore certs`.
@Command(
    name = "certs",
    description = {
      "Shows, issues, renews and revokes agent certificates.",
      "To set up a cluster on several machines, run `init` and pass its directory to "
          + "`dcore agent --authority-dir`. To keep the CA key off those machines, create each "
          + "certificate with `issue` instead. Use `client` for clients of etcd's API."
    },
    subcommands = {
      CertsCommand.Show.class,
      CertsCommand.Renew.class,
      CertsCommand.Revoke.class,
      CertsCommand.Admit.class,
      ReplaceAuthorityCommand.class,
      CertsCommand.Init.class,
      CertsCommand.Issue.class,
      ClientCertificateCommand.class
    })
public final class CertsCommand extends CommandGroup {
  private static final String AUTHORITY_EXPIRED =
      Alert.AUTHORITY_EXPIRED.problem("", "") + ": " + Alert.AUTHORITY_EXPIRED.remedy();

  /// Issuing with an expired CA is no error, because the agents still accept its certificates.
  static void warnIfExpired(Authority authority) {
    if (authority.certificate().getNotAfter().toInstant().isBefore(Instant.now())) {
      System.err.println("warning: " + AUTHORITY_EXPIRED);
    }
  }

  /// `dcore certs show`.
  @Command(
      name = "show",
      description = {
        "Lists the members' certificates and when they expire.",
        "The ISSUES column is `yes` for a member that holds the CA key and can sign "
            + "certificates, and `down` "
            + "for one that holds it but is not running."
      })
  static final class Show extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      var answer = AgentCalls.callVerbatim(agents.any(), SecurityApi.CERTIFICATES, None.NONE);
      int code = output.lines(answer, Show::text);
      if (answer.authorityExpired()) {
        throw new CommandFailed(AUTHORITY_EXPIRED);
      }
      return code;
    }

    static String text(SecurityApi.CertificateList answer) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("MEMBER", "EXPIRES", "STATE", "ISSUES", "SERIAL"));
      for (SecurityApi.Certificate each : answer.certificates()) {
        rows.add(
            List.of(
                each.member(),
                each.ends().toString(),
                state(each, answer.authorityExpired()),
                issues(each),
                each.serial()));
      }
      String warning = answer.warning();
      return Output.table(rows) + (warning == null ? "" : "\n" + warning + "\n");
    }

    private static String state(SecurityApi.Certificate certificate, boolean authorityExpired) {
      if (certificate.revoked()) {
        return "revoked";
      }
      if (certificate.ends().isBefore(Instant.now())) {
        return "expired";
      }
      return authorityExpired ? "CA expired" : "good";
    }

    private static String issues(SecurityApi.Certificate certificate) {
      if (!certificate.issues()) {
        return "no";
      }
      return certificate.down() ? "down" : "yes";
    }
  }

  /// `dcore certs renew`.
  @Command(
      name = "renew",
      description = {
        "Renews the certificates of running agents.",
        "Agents also renew automatically, two thirds of the way through a certificate's lifetime."
      })
  static final class Renew extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      for (AdminClient each : agents.targets()) {
        int _ =
            output.line(
                AgentCalls.callVerbatim(each, SecurityApi.RENEW, None.NONE),
                answer -> answer.renewed() + " has a new certificate");
      }
      return 0;
    }
  }

  /// `dcore certs revoke`.
  @Command(
      name = "revoke",
      description = {
        "Revokes all certificates for an agent's name.",
        "Certificates issued later are also rejected, until you run `dcore certs admit`. "
            + "The agent still knows the datagram keys, so rotate them with `dcore keyring`."
      })
  static final class Revoke extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME|SERIAL",
        converter = Word.class,
        description = "The agent's name, or the serial number of one certificate.")
    private String certificate = "";

    @Option(
        names = "--unseen",
        description =
            "Revokes NAME even if `dcore certs show` does not list it. Use this for client "
                + "certificates.")
    private boolean unseen;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      var request = new SecurityApi.Revoke(certificate, unseen);
      return output.line(
          AgentCalls.callVerbatim(agents.any(certificate), SecurityApi.REVOKE, request),
          answer -> text(answer.revoked()));
    }

    private String text(List<String> serials) {
      return "revoked " + (serials.isEmpty() ? certificate : String.join(", ", serials));
    }
  }

  /// `dcore certs admit`.
  @Command(
      name = "admit",
      description = {
        "Readmits a revoked name by accepting certificates issued from now on.",
        "Its earlier certificates stay revoked."
      })
  static final class Admit extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        converter = Word.class,
        description = "The agent's name.")
    private String name = "";

    @Option(
        names = "--serial",
        paramLabel = "SERIAL",
        converter = Word.class,
        description = "Also accepts this certificate, even if it is older or backdated.")
    private @Nullable String serial;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          AgentCalls.callVerbatim(
              agents.any(name), SecurityApi.ADMIT, new SecurityApi.Admit(name, serial)),
          answer -> answer.admitted() + " may join again with a new certificate");
    }
  }

  /// `dcore certs init`.
  @Command(
      name = "init",
      description = {
        "Creates a certificate authority in a directory.",
        "Give agents a copy with `dcore agent --authority-dir`. Keep the directory secret."
      })
  static final class Init implements Callable<Integer> {
    @Mixin private Output output = new Output();

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory for the authority.")
    private Path directory = Path.of(".");

    @Option(
        names = "--cluster",
        paramLabel = "LABEL",
        defaultValue = "dcore",
        description = "Cluster label (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Override
    public Integer call() throws CommandFailed {
      try {
        Credentials.makeAuthority(directory, cluster);
      } catch (IOException e) {
        throw new CommandFailed(String.valueOf(e.getMessage()), e);
      }
      return output.line(
          new JsonObject().with("directory", directory.toString()),
          _ -> "created a certificate authority in " + directory);
    }
  }

  /// `dcore certs issue`.
  @Command(
      name = "issue",
      description = {
        "Issues a certificate for an agent before its first start.",
        "Writes it to the agent's data directory, which you can then copy to the agent's machine."
      })
  static final class Issue implements Callable<Integer> {
    @Mixin private Output output = new Output();

    @Parameters(
        index = "0",
        paramLabel = "NAME",
        converter = Word.class,
        description = "The agent's name.")
    private String name = "";

    @Option(
        names = "--authority",
        paramLabel = "DIR",
        required = true,
        description = "The directory created by `dcore certs init`.")
    private Path authority = Path.of(".");

    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        required = true,
        description = "The agent's data directory; created if it does not exist.")
    private Path directory = Path.of(".");

    @Option(
        names = "--cluster",
        paramLabel = "LABEL",
        defaultValue = "dcore",
        description = "Cluster label (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Option(
        names = "--host",
        paramLabel = "HOST",
        converter = Word.class,
        description =
            "Host name or address that clients use for the agent's admin API; repeatable.")
    private @Nullable List<String> hosts;

    @Override
    public Integer call() throws CommandFailed {
      Path to = directory.resolve(Credentials.DIRECTORY);
      try {
        if (!Authority.isIn(authority)) {
          throw new IOException(
              authority
                  + " has no authority: create one with `dcore certs init "
                  + authority
                  + "`");
        }
        IssuedNames names = new IssuedNames(authority);
        names.requireFreeForAgent(name);
        Peer node = new Peer(cluster, name, Node.identity(directory));
        Credentials.issue(authority, node, hosts == null ? List.of() : hosts, to);
        names.addAgent(name);
        X509Certificate issued = Credentials.load(to).chain().getFirst();
        IssuedCertificates.record(List.of(authority), "agent", name, issued, Instant.now());
        warnIfExpired(Authority.load(authority));
      } catch (IOException e) {
        throw new CommandFailed(String.valueOf(e.getMessage()), e);
      }
      return output.line(
          new JsonObject().with("name", name).with("directory", to.toString()),
          _ -> "wrote the certificate of " + name + " into " + to);
    }
  }
}
