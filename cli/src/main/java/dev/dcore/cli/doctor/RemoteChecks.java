package dev.dcore.cli.doctor;

import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Runs the checks of `dcore doctor` on the agents that `--agent` lists. Each agent checks its own
/// machine and data directory. Anything that could not be checked is reported as a finding too.
final class RemoteChecks {
  /// The maximum number of unchecked members that are listed by name. If there are more, only their
  /// count is shown.
  private static final int NAMES_MAX = 8;

  private final Agents agents;
  private final AgentChecks checks;
  private final List<Finding> findings = new ArrayList<>();
  private final Set<String> checkedAgents = new TreeSet<>();
  private final Set<String> alive = new TreeSet<>();

  RemoteChecks(Agents agents) {
    this.agents = agents;
    this.checks = new AgentChecks(agents.directory(), true);
  }

  /// Checks each listed agent, and returns the findings.
  ///
  /// @throws CommandFailed on a usage error in the agent options
  List<Finding> check() throws CommandFailed {
    for (String entry : agents.options().listed()) {
      try {
        check(agents.named(entry));
      } catch (CommandFailed e) {
        // Rethrow usage errors. Any other failure has exit code 1, and becomes a finding.
        if (e.exitCode() != 1) {
          throw e;
        }
        findings.add(Finding.wrong(entry, String.valueOf(e.getMessage())));
      } catch (IOException e) {
        findings.add(AgentChecks.unchecked(entry, e));
      }
    }
    findings.addAll(checks.conclude(checkedAgents.size() == agents.options().listed().size()));
    alive.removeAll(checkedAgents);
    if (!alive.isEmpty()) {
      String others =
          alive.size() > NAMES_MAX ? alive.size() + " members" : String.join(", ", alive);
      findings.add(
          Finding.ok(
              "agents", "not checked: " + others + "; to check an agent, add it to --agent"));
    }
    return findings;
  }

  private void check(AdminClient client) throws IOException {
    Caller agent = Caller.of(client);
    String name = Output.shown(agent.call(MembersApi.STATUS)).facts().name();
    if (checkedAgents.add(name)) {
      agent.call(MembersApi.MEMBERS).stream()
          .filter(MemberInfo::alive)
          .forEach(member -> alive.add(member.name()));
      checkMachine(name, agent);
      checks.check(name, client);
    }
  }

  private void checkMachine(String name, Caller agent) {
    try {
      for (Finding each : Output.shown(agent.call(DiagnosticsApi.DOCTOR))) {
        findings.add(
            new Finding(each.level(), each.check(), "on " + name + ": " + each.sentence()));
      }
    } catch (IOException e) {
      findings.add(
          Finding.note(
              name,
              "the machine and the data directory of %s were not checked (%s): run doctor there, with --data-dir"
                  .formatted(name, e.getMessage())));
    }
  }
}
