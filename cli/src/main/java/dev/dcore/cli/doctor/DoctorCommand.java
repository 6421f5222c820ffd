package dev.dcore.cli.doctor;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.diagnostics.MachineChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

/// `dcore doctor`.
@Command(
    name = "doctor",
    description = {
      "Diagnoses problems and suggests fixes.",
      "Checks this machine, the data directory and its agents. With --agent, checks only those "
          + "agents, which may be remote. Exits 1 if it finds an error."
    })
public final class DoctorCommand extends AskingCommand {
  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    List<Finding> findings =
        new ArrayList<>(isRemote() ? new RemoteChecks(agents).check() : checkLocally());
    findings.replaceAll(this::withDirectory);
    System.out.print(render(findings, output.json()));
    return isHealthy(findings) ? 0 : 1;
  }

  /// Returns whether to check agents only through their API. `--agent` always selects this mode.
  /// `DCORE_AGENT` selects it only if the data directory has no agents, because otherwise the
  /// problem may be in that directory.
  private boolean isRemote() {
    Path directory = agents.directory();
    boolean hasAgents =
        DataDirectory.isOfOneAgent(directory) || Files.exists(directory.resolve(ClusterFile.NAME));
    return agents.options().hasOption() || (!agents.options().listed().isEmpty() && !hasAgents);
  }

  private List<Finding> checkLocally() throws InterruptedException {
    List<Finding> findings = new ArrayList<>(MachineChecks.run(Scheduler.SYSTEM));
    findings.addAll(new DirectoryChecks(agents.directory()).check());
    cluster()
        .ifPresent(cluster -> findings.addAll(new AgentChecks(agents.directory()).check(cluster)));
    return findings;
  }

  /// Adds `--data-dir` to the commands that the finding suggests.
  private Finding withDirectory(Finding finding) {
    String message = DataDirectory.inCommands(agents.directory(), finding.sentence());
    return new Finding(finding.level(), finding.check(), message);
  }

  /// Formats the findings as JSON, or as a table with one line per finding. In JSON, `findings`
  /// lists them, and `well` is true if none is an error.
  static String render(List<Finding> findings, boolean json) {
    if (json) {
      JsonObject report =
          new JsonObject().with("well", isHealthy(findings)).with("findings", findings);
      return Output.prettyJson(report) + "\n";
    }
    List<List<String>> rows = new ArrayList<>();
    for (Finding finding : findings) {
      rows.add(List.of(finding.level().label(), finding.check(), finding.sentence()));
    }
    long errors = count(findings, Finding.Level.WRONG);
    long notes = count(findings, Finding.Level.NOTE);
    String summary;
    if (errors > 0) {
      summary = errors == 1 ? "1 problem found" : errors + " problems found";
    } else if (notes > 0) {
      summary =
          "no errors found, but read the " + (notes == 1 ? "note" : notes + " notes") + " above";
    } else {
      summary = "no problems found";
    }
    return Output.table(rows) + "\n" + summary + "\n";
  }

  private static boolean isHealthy(List<Finding> findings) {
    return count(findings, Finding.Level.WRONG) == 0;
  }

  private static long count(List<Finding> findings, Finding.Level level) {
    return findings.stream().filter(each -> each.level() == level).count();
  }

  /// Returns the cluster to check. Returns empty if its files are unreadable, which
  /// [DirectoryChecks] has already reported.
  private Optional<ClusterFile> cluster() {
    try {
      Optional<ClusterFile> recorded = ClusterFile.read(agents.directory());
      return recorded.isPresent() ? recorded : standaloneAgentAsCluster();
    } catch (CommandFailed | IOException _) {
      return Optional.empty();
    }
  }

  /// If the directory belongs to a standalone agent started by `dcore agent`, describes that agent
  /// as a single-node cluster.
  private Optional<ClusterFile> standaloneAgentAsCluster() throws IOException {
    return AgentFacts.read(agents.directory())
        .map(
            facts ->
                new ClusterFile(
                    facts.cluster(),
                    "",
                    List.of(new RecordedNode(facts.name(), facts.address(), facts.admin(), null)),
                    List.of(),
                    List.of(),
                    0,
                    "",
                    false));
  }
}
