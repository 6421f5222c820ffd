package dev.dcore.cli.security;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.node.security.SecurityApi;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore join-token`.
@Command(
    name = "join-token",
    aliases = "token",
    description = {
      "Makes tokens with which machines join a protected cluster.",
      "`dcore agent --join HOST:PORT --join-token-file FILE` uses one, and gets a certificate."
    },
    subcommands = TokenCommand.Create.class)
public final class TokenCommand extends CommandGroup {
  TokenCommand() {
    super("choose a command: create");
  }

  /// `dcore join-token create`.
  @Command(
      name = "create",
      description = {
        "Prints a token.",
        "A machine that has it can join the cluster until it expires: keep it like a password."
      })
  static final class Create extends SecurityCommand {
    @Option(
        names = {"--ttl", "--expires"},
        paramLabel = "TIME",
        defaultValue = "1h",
        description = "How long machines can join with it (default: ${DEFAULT-VALUE}).")
    private Duration expires = Duration.ofHours(1);

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          call(agents.any(), SecurityApi.CREATE_TOKEN, new SecurityApi.CreateToken(expires)),
          SecurityApi.JoinToken::token);
    }
  }
}
