package dev.dcore.cli.crdt;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.crdt.CrdtApi.Forgotten;
import dev.dcore.node.internal.crdt.CrdtApi.ReplicaInfo;
import dev.dcore.node.internal.crdt.CrdtApi.ReplicaStatus;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.None;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// The subcommands of `dcore crdt` that inspect and remove replicas.
final class ReplicaCommands {
  private ReplicaCommands() {}

  /// `dcore crdt status`.
  @Command(
      name = "status",
      description = {
        "Compares an agent's replica with the other replicas.",
        "BEHIND is the number of updates that the other member is missing, and AHEAD is "
            + "the number that this agent is missing. Both date from their last comparison. "
            + "AGREED is the time since the agent last had all of "
            + "that member's data."
      })
  static final class Status extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          AgentCalls.callStore(agents.any(), CrdtApi.STATUS, None.NONE), Status::text);
    }

    private static String text(ReplicaStatus status) {
      if (!status.active()) {
        return "no update has reached " + status.agent() + " yet\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("REPLICA", "STATE", "BEHIND", "AHEAD", "AGREED"));
      for (ReplicaInfo each : status.replicas()) {
        Duration agreed = each.agreedMillis();
        rows.add(
            each.member().equals(status.agent())
                ? List.of(each.member(), "self", "-", "-", "-")
                : List.of(
                    each.member(),
                    each.reachable() ? "reachable" : "unreachable",
                    Long.toString(each.behind()),
                    Long.toString(each.ahead()),
                    agreed == null ? "-" : TypedSpan.text(agreed.toMillis()) + " ago"));
      }
      return "%s has %s in %d KiB, digest %s; quorums count %s\n"
              .formatted(
                  status.agent(),
                  Output.count(status.objects(), "object"),
                  Math.ceilDiv(status.bytes(), 1_024),
                  status.digest(),
                  Output.count(status.configured(), "replica"))
          + Output.table(rows);
    }
  }

  /// `dcore crdt forget`.
  @Command(
      name = "forget",
      description = {
        "Removes a permanently lost member from the replicas.",
        "Stop the member first.",
        Forget.RISK
      })
  static final class Forget extends AskingCommand {
    static final String RISK =
        "If a forgotten member returns, its updates can be lost unless they had reached "
            + "a remaining replica. If two forgotten members overwrote the same key, the key "
            + "can lose its old value too. To keep such keys, bring the members back one at a "
            + "time, and wait after each until `dcore crdt status` shows the"
            + " same digest on all replicas.";

    @Parameters(index = "0", paramLabel = "MEMBER", description = "Name of the member.")
    private String member = "";

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      AdminClient agent = agents.any(member);
      Forgotten answer = AgentCalls.callStore(agent, CrdtApi.FORGET, new CrdtApi.Forget(member));
      if (!answer.forgotten()) {
        throw new CommandFailed(
            ErrorCode.NOT_FOUND,
            "\"" + member + "\" is not a replica; `dcore crdt status` lists the replicas");
      }
      System.err.println(RISK);
      return output.line(answer, _ -> "forgot " + ShownText.of(member) + quorumWarning(agent));
    }

    /// Returns a warning if `--crdt-replicas` exceeds the number of remaining replicas, or else an
    /// empty string. With too few replicas, calls with consistency `all` keep failing even though
    /// the member was forgotten.
    private String quorumWarning(AdminClient agent) {
      try {
        ReplicaStatus status = Caller.of(agent).call(CrdtApi.STATUS);
        return status.agent().equals(member) || status.configured() <= status.replicas().size()
            ? ""
            : "; quorums still count "
                + Output.count(status.configured(), "replica")
                + " until a new agent joins, or the agents restart with a lower --crdt-replicas";
      } catch (IOException _) {
        return ""; // The member is forgotten anyway.
      }
    }
  }
}
