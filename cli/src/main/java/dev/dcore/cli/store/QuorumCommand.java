package dev.dcore.cli.store;

import static dev.dcore.node.internal.store.GroupApi.WhatIf.NOTHING_LOST;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.QuorumStatus;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore quorum`.
@Command(
    name = "quorum",
    description = {
      "Shows the store's fault tolerance and sets quorum policies.",
      "A write must always be durable on a majority of the voters. A policy adds conditions "
          + "on the voters' `zone`, `role` and `weight` tags."
    },
    subcommands = {
      QuorumCommand.Show.class,
      QuorumCommand.WhatIf.class,
      QuorumCommand.SetPolicy.class
    })
public final class QuorumCommand extends CommandGroup {
  private static final int BAD_REQUEST = 400;

  /// Sends the request to the leader if it runs in the local cluster, or else to any agent. The
  /// leader is preferred because only it knows which voters respond.
  private static <Q> QuorumStatus callLeader(
      Agents agents, Endpoint<Q, QuorumStatus> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    boolean isWrite = !endpoint.isIdempotent();
    AdminClient leader =
        callAgent(
            agents.any(),
            firstAgent ->
                StoreLeader.find(
                    firstAgent,
                    GroupApi.QUORUM,
                    NOTHING_LOST,
                    agents.known().inSameCluster(firstAgent),
                    isWrite));
    return callAgent(leader, agent -> Caller.of(agent).call(endpoint, request));
  }

  private static <T> T callAgent(AdminClient agent, AgentCalls.Question<T> question)
      throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agent,
        question,
        refused ->
            refused.status() == BAD_REQUEST
                ? CommandFailed.usage(String.valueOf(refused.getMessage()))
                : AgentCalls.refused(refused));
  }

  private static String text(QuorumStatus quorum) {
    String leader = quorum.leader();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("VOTER", "ZONE", "ROLE", "WEIGHT", "STATE"));
    for (GroupApi.Voter voter : quorum.voters()) {
      String alive = voter.name().equals(leader) ? "leads" : "alive";
      rows.add(
          List.of(
              voter.name(),
              Output.orDash(voter.zone()),
              Output.orDash(voter.role()),
              String.valueOf(voter.weight()),
              voter.alive() ? alive : "gone"));
    }
    String overview = Output.table(rows) + "policy: " + quorum.policy() + "\n";
    if (!quorum.writes()) {
      return overview + "writes are blocked: " + quorum.why() + "\n";
    }
    return overview
        + "writes are available: "
        + quorum.why()
        + "\n"
        + losses("writes continue after losing any one of: ", quorum.survives())
        + losses("writes stop after losing any one of: ", quorum.stopsWithout());
  }

  private static String losses(String label, List<String> losses) {
    return losses.isEmpty() ? "" : label + String.join(", ", losses) + "\n";
  }

  /// `dcore quorum show`.
  @Command(
      name = "show",
      description =
          "Prints the voters, the policy, and the single failures that the store survives.")
  static final class Show extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(callLeader(agents, GroupApi.QUORUM, NOTHING_LOST), QuorumCommand::text);
    }
  }

  /// `dcore quorum label-if`.
  @Command(
      name = "what-if",
      description = {
        "Checks whether writes would continue after losing some voters.",
        "Changes nothing. Exits 0 if writes would continue, and 1 otherwise."
      })
  static final class WhatIf extends AskingCommand {
    @Option(
        names = "--lose",
        paramLabel = "NODE|TAG=VALUE,…",
        hideParamSyntax = true,
        required = true,
        split = ",",
        converter = Word.class,
        description = "Voters to treat as lost, by name, ID or tag, such as zone=b; repeatable.")
    private List<String> lose = List.of();

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QuorumStatus statusAfterLoss = callLeader(agents, GroupApi.QUORUM, new GroupApi.WhatIf(lose));
      output.line(statusAfterLoss, WhatIf::text);
      return statusAfterLoss.writes() ? 0 : 1;
    }

    private static String text(QuorumStatus statusAfterLoss) {
      return (statusAfterLoss.writes() ? "writes continue" : "writes stop")
          + (statusAfterLoss.lost().isEmpty()
              ? ""
              : " without " + String.join(", ", statusAfterLoss.lost()))
          + ": "
          + statusAfterLoss.why();
    }
  }

  /// `dcore quorum set`.
  @Command(
      name = "set",
      description = {
        "Sets the quorum policy: what a write needs in addition to a majority.",
        "zones=2: voters in two zones. roles=db,archive: a voter with each role. weight=5: "
            + "voters with a total weight of at least 5; an untagged voter weighs 1. none: a "
            + "majority is enough."
      })
  static final class SetPolicy extends AskingCommand {
    @Parameters(
        arity = "1..*",
        paramLabel = "CONDITION",
        converter = Word.class,
        description = "One or more of zones=N, roles=ROLE,… and weight=N; or none.")
    private List<String> conditions = List.of();

    @Option(
        names = "--force",
        description =
            "Sets the policy even if the live voters cannot meet it, which blocks writes.")
    private boolean force;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      GroupApi.SetPolicy set = new GroupApi.SetPolicy(String.join(" ", conditions), force);
      return output.lines(callLeader(agents, GroupApi.SET_POLICY, set), QuorumCommand::text);
    }
  }
}
