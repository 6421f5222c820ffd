package dev.dcore.cli.security;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.security.SecurityApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore access`.
@Command(
    name = "access",
    description = {
      "Grants and revokes access to the admin API of all agents.",
      "Pass a token from `dcore access grant` in --token-file or DCORE_TOKEN, on any machine."
    },
    subcommands = {
      AccessCommand.Grant.class,
      AccessCommand.ListAccess.class,
      AccessCommand.Revoke.class
    })
public final class AccessCommand extends CommandGroup {
  /// `dcore access grant`.
  @Command(
      name = "grant",
      description = {
        "Creates a token with a role or per-prefix rights, and prints it.",
        "The metrics role can read only metrics. The read role can view all data. The operate "
            + "role can also change data and members. The administer role can also take "
            + "backups, and manage voters, keys, certificates and "
            + "access. Alternatively, --read and --write limit access to the keys, locks, "
            + "queues, topics and other objects whose names start with a given prefix. The "
            + "token is shown only once, and replaces any earlier token of NAME. Client "
            + "certificates with that name get the same rights."
      })
  static final class Grant extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        converter = Word.class,
        description =
            "The person or program that holds the token, as shown by `dcore access list`.")
    private String name = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "ROLE",
        description = "One of: ${COMPLETION-CANDIDATES}.")
    private @Nullable Role role;

    @Option(
        names = "--read",
        paramLabel = "PREFIX",
        description =
            "Allows reading objects whose names have this prefix, such as shared/. To "
                + "cover only one kind of object, put the kind first, as in queues:shared/. "
                + "Repeatable.")
    private List<String> read = new ArrayList<>();

    @Option(
        names = "--write",
        paramLabel = "PREFIX",
        description = "Like --read, and also allows changes. Repeatable.")
    private List<String> write = new ArrayList<>();

    @Option(
        names = {"--ttl", "--expires"},
        paramLabel = "TIME",
        description = "How long the token is valid, such as 30d (default: until revoked).")
    private @Nullable Duration expires;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (role == null && read.isEmpty() && write.isEmpty()) {
        throw CommandFailed.usage(
            "give a ROLE (metrics, read, operate or administer), or --read or --write");
      }
      var request = new SecurityApi.GrantAccess(name, role, read, write, expires);
      var granted = AgentCalls.callVerbatim(agents.any(), SecurityApi.GRANT_ACCESS, request);
      // Print the warnings, with any terminal control characters escaped.
      Output.shown(granted).warnings().forEach(each -> System.err.println("warning: " + each));
      return output.line(granted, SecurityApi.Granted::token);
    }
  }

  /// `dcore access list`.
  @Command(name = "list", description = "Lists token holders, their roles and their rights.")
  static final class ListAccess extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          AgentCalls.callVerbatim(agents.any(), SecurityApi.LIST_ACCESS, None.NONE),
          ListAccess::text);
    }

    private static String text(SecurityApi.Holders answer) {
      if (answer.access().isEmpty()) {
        return "no access was granted\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NAME", "ROLE", "EXPIRES", "READ", "WRITE"));
      for (SecurityApi.Holder each : answer.access()) {
        rows.add(
            List.of(
                each.maker() == null ? each.name() : each.name() + " (" + each.maker() + ")",
                Output.orDash(each.role()),
                Output.orDash(each.ends()),
                prefixes(each.read()),
                prefixes(each.write())));
      }
      boolean showPrefixes =
          answer.access().stream().anyMatch(each -> each.role() == null || !each.write().isEmpty());
      return Output.table(
          showPrefixes ? rows : rows.stream().map(row -> row.subList(0, 3)).toList());
    }

    private static String prefixes(List<String> prefixes) {
      return prefixes.isEmpty() ? "-" : String.join(" ", prefixes);
    }
  }

  /// `dcore access revoke`.
  @Command(
      name = "revoke",
      description = {
        "Revokes a token on all agents, almost immediately.",
        "Also invalidates the dashboard URLs and join tokens that NAME created. Client "
            + "certificates with that name lose their rights."
      })
  static final class Revoke extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        converter = Word.class,
        description = "The holder of the token.")
    private String name = "";

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          AgentCalls.callVerbatim(
              agents.any(), SecurityApi.REVOKE_ACCESS, new SecurityApi.RevokeAccess(name)),
          Revoke::text);
    }

    private static String text(SecurityApi.RevokedAccess answer) {
      return answer.remains().isEmpty()
          ? answer.revoked() + " no longer has access"
          : "the token of %s is revoked, but:\n  %s"
              .formatted(answer.revoked(), String.join("\n  ", answer.remains()));
    }
  }
}
