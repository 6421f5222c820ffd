package dev.dcore.cli.security;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.node.internal.security.SecurityApi;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore join-token`.
@Command(
    name = "join-token",
    description = {
      "Creates tokens that let machines join a secured cluster.",
      "`dcore agent --join HOST:PORT --join-token-file FILE` uses a token to get a certificate."
    },
    subcommands = TokenCommand.Create.class)
public final class TokenCommand extends CommandGroup {
  /// `dcore join-token create`.
  @Command(
      name = "create",
      description = {
        "Creates a join token and prints it.",
        "Any machine with the token can join the cluster until the token expires. Treat it "
            + "like a password."
      })
  static final class Create extends AskingCommand {
    @Option(
        names = {"--ttl", "--expires"},
        paramLabel = "TIME",
        defaultValue = "1h",
        description =
            "How long the join token is valid (default: ${DEFAULT-VALUE}). It cannot "
                + "outlive the access token that this command uses.")
    private Duration expires = Duration.ofHours(1);

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          AgentCalls.callVerbatim(
              agents.any(), SecurityApi.CREATE_TOKEN, new SecurityApi.CreateToken(expires)),
          SecurityApi.JoinToken::token);
    }
  }
}
