package dev.dcore.cli.store;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore quorum`.
@Command(
    name = "quorum",
    description = {
      "Shows which losses the store survives, and sets conditions.",
      "A write always needs the disks of a majority of the voters. A policy adds "
          + "conditions on their tags `zone`, `role` and `weight`."
    },
    subcommands = {
      QuorumCommand.Show.class,
      QuorumCommand.WhatIf.class,
      QuorumCommand.SetPolicy.class
    })
public final class QuorumCommand extends CommandGroup {
  private static final String ROUTE = "/v1/quorum";
  private static final int BAD_REQUEST = 400;

  QuorumCommand() {
    super("choose a command: show, what-if or set");
  }

  /// Asks the leader when it is one of the recorded agents: it hears which voters answer.
  private static JsonObject ask(
      AgentOptions agents, boolean changes, AgentOptions.Question<JsonObject> question)
      throws CommandFailed, InterruptedException {
    return answer(
        answer(agents.any(), any -> StoreLeader.find(any, ROUTE, agents.beside(any), changes)),
        question);
  }

  private static <T> T answer(AdminClient agent, AgentOptions.Question<T> question)
      throws CommandFailed, InterruptedException {
    return AgentOptions.ask(
        agent,
        question,
        refused ->
            refused.status() == BAD_REQUEST
                ? CommandFailed.usage(String.valueOf(refused.getMessage()))
                : AgentOptions.refused(refused));
  }

  private static String text(JsonObject quorum) throws IOException {
    String leader = quorum.textOrNull("leader");
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("VOTER", "ZONE", "ROLE", "WEIGHT", "STATE"));
    for (JsonObject voter : quorum.list("voters")) {
      String alive = voter.text("name").equals(leader) ? "leads" : "alive";
      rows.add(
          List.of(
              voter.text("name"),
              Output.orDash(voter.textOrNull("zone")),
              Output.orDash(voter.textOrNull("role")),
              String.valueOf(voter.number("weight")),
              voter.flag("alive") ? alive : "gone"));
    }
    String now = Output.table(rows) + "policy: " + quorum.text("policy") + "\n";
    if (!quorum.flag("writes")) {
      return now + "writes wait: " + quorum.text("why") + "\n";
    }
    return now
        + "writes go on: "
        + quorum.text("why")
        + "\n"
        + losses("writes go on after the loss of one of: ", quorum.texts("survives"))
        + losses("writes stop with the loss of one of: ", quorum.texts("stopsWithout"));
  }

  private static String losses(String what, List<String> losses) {
    return losses.isEmpty() ? "" : what + String.join(", ", losses) + "\n";
  }

  /// `dcore quorum show`.
  @Command(
      name = "show",
      description = "Prints the voters, the policy, and which single losses the store survives.")
  static final class Show extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return print(output, ask(agents, false, agent -> agent.get(ROUTE)));
    }
  }

  /// `dcore quorum what-if`.
  @Command(
      name = "what-if",
      description = {
        "Says whether writes go on after a loss.",
        "It changes nothing. The exit code is 0 when they go on, and 1 when not."
      })
  static final class WhatIf extends AskingCommand {
    @Option(
        names = "--lose",
        paramLabel = "NODE|TAG=VALUE,…",
        hideParamSyntax = true,
        required = true,
        split = ",",
        converter = Word.class,
        description = "Voters that are lost, by name, id or tag, like zone=b; repeatable.")
    private List<String> lose = List.of();

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      JsonObject then = ask(agents, false, agent -> agent.get(ROUTE, "lose", lose));
      try {
        boolean writes = then.flag("writes");
        List<String> lost = then.texts("lost");
        output.line(
            then,
            _ ->
                (writes ? "writes go on" : "writes stop")
                    + (lost.isEmpty() ? "" : " without " + String.join(", ", lost))
                    + ": "
                    + then.text("why"));
        return writes ? 0 : 1;
      } catch (IOException e) {
        throw unreadable(e);
      }
    }
  }

  /// `dcore quorum set`.
  @Command(
      name = "set",
      description = {
        "Sets what a write needs beside a majority.",
        "zones=2: voters of two zones. roles=db,archive: a voter of each role. weight=5: "
            + "voters whose weights reach 5; one without the tag weighs 1. "
            + "none: the majority is enough."
      })
  static final class SetPolicy extends AskingCommand {
    @Parameters(
        arity = "1..*",
        paramLabel = "CONDITION",
        converter = Word.class,
        description = "zones=N, roles=ROLE,…, weight=N, or several of them; or none.")
    private List<String> conditions = List.of();

    @Option(
        names = "--force",
        description = "Also when the voters that are alive do not meet it: writes wait.")
    private boolean force;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      String policy = String.join(" ", conditions);
      return print(
          output,
          ask(
              agents,
              true,
              agent ->
                  force
                      ? agent.post(ROUTE, "policy", policy, "force", "true")
                      : agent.post(ROUTE, "policy", policy)));
    }
  }

  private static int print(Output output, JsonObject quorum) throws CommandFailed {
    try {
      return output.lines(quorum, QuorumCommand::text);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static CommandFailed unreadable(IOException e) {
    return new CommandFailed("the agent's answer cannot be read: " + e.getMessage(), e);
  }
}
