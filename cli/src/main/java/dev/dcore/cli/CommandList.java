package dev.dcore.cli;

import dev.dcore.cli.applications.AppCommand;
import dev.dcore.cli.chaos.ChaosCommand;
import dev.dcore.cli.cluster.AgentCommand;
import dev.dcore.cli.cluster.DashboardCommand;
import dev.dcore.cli.cluster.DownCommand;
import dev.dcore.cli.cluster.IdentityCommand;
import dev.dcore.cli.cluster.LogsCommand;
import dev.dcore.cli.cluster.PlanCommand;
import dev.dcore.cli.cluster.StatusCommand;
import dev.dcore.cli.cluster.UpCommand;
import dev.dcore.cli.coordination.CoordinatorCommand;
import dev.dcore.cli.coordination.ElectCommand;
import dev.dcore.cli.coordination.LimiterCommand;
import dev.dcore.cli.coordination.LockCommand;
import dev.dcore.cli.coordination.SchedulesCommand;
import dev.dcore.cli.coordination.ServiceCommand;
import dev.dcore.cli.crdt.CrdtCommand;
import dev.dcore.cli.doctor.DoctorCommand;
import dev.dcore.cli.members.AggregateCommand;
import dev.dcore.cli.members.DrainCommand;
import dev.dcore.cli.members.EventCommand;
import dev.dcore.cli.members.ExplainCommand;
import dev.dcore.cli.members.ForceLeaveCommand;
import dev.dcore.cli.members.JoinCommand;
import dev.dcore.cli.members.LeaveCommand;
import dev.dcore.cli.members.MembersCommand;
import dev.dcore.cli.members.MonitorCommand;
import dev.dcore.cli.members.OverviewCommand;
import dev.dcore.cli.members.ReachabilityCommand;
import dev.dcore.cli.members.RttCommand;
import dev.dcore.cli.members.TagsCommand;
import dev.dcore.cli.members.TopologyCommand;
import dev.dcore.cli.members.WriteOffCommand;
import dev.dcore.cli.messages.DeadLettersCommand;
import dev.dcore.cli.messages.PublishCommand;
import dev.dcore.cli.messages.QueryCommand;
import dev.dcore.cli.messages.RequestCommand;
import dev.dcore.cli.messages.SubscribeCommand;
import dev.dcore.cli.messages.TopicCommand;
import dev.dcore.cli.monitoring.MetricsCommand;
import dev.dcore.cli.queue.QueueCommand;
import dev.dcore.cli.resources.RebalanceCommand;
import dev.dcore.cli.resources.ResourceCommand;
import dev.dcore.cli.security.AccessCommand;
import dev.dcore.cli.security.AuditCommand;
import dev.dcore.cli.security.CertsCommand;
import dev.dcore.cli.security.KeysCommand;
import dev.dcore.cli.security.TokenCommand;
import dev.dcore.cli.sim.SimCommand;
import dev.dcore.cli.store.BackupCommand;
import dev.dcore.cli.store.CheckpointCommand;
import dev.dcore.cli.store.ConfigCommand;
import dev.dcore.cli.store.KvCommand;
import dev.dcore.cli.store.LeaseCommand;
import dev.dcore.cli.store.QuorumCommand;
import dev.dcore.cli.store.QuotaCommand;
import dev.dcore.cli.store.ReconcileCommand;
import dev.dcore.cli.store.RestoreCommand;
import dev.dcore.cli.store.TraceCommand;
import dev.dcore.cli.store.VotersCommand;
import dev.dcore.cli.store.WalCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/// All commands, grouped by subject. To add a command, add a line here. `dcore help` lists each
/// with the first line of its description.
final class CommandList implements IHelpSectionRenderer {
  private static final int NAME_WIDTH = 16;
  private static final int INDENT = 2;

  /// The heading for commands without a subject, such as those from a [CommandProvider].
  private static final String OTHERS = "More";

  /// A command in the list. Its name is repeated here to keep startup fast: reading the annotations
  /// of all commands would take longer than running a typical command.
  ///
  /// @param type the command's class, or null if a [CommandProvider] supplies the command
  private record Entry(String name, @Nullable Class<?> type) {}

  private record Subject(String heading, Entry... commands) {}

  private static final List<Subject> SUBJECTS =
      List.of(
          new Subject(
              "Running a cluster",
              new Entry("up", UpCommand.class),
              new Entry("down", DownCommand.class),
              new Entry("status", StatusCommand.class),
              new Entry("dashboard", DashboardCommand.class),
              new Entry("metrics", MetricsCommand.class),
              new Entry("doctor", DoctorCommand.class),
              new Entry("logs", LogsCommand.class),
              new Entry("dump", DumpCommand.class)),
          new Subject(
              "Membership",
              new Entry("members", MembersCommand.class),
              new Entry("overview", OverviewCommand.class),
              new Entry("aggregate", AggregateCommand.class),
              new Entry("explain", ExplainCommand.class),
              new Entry("monitor", MonitorCommand.class),
              new Entry("topology", TopologyCommand.class),
              new Entry("reachability", ReachabilityCommand.class),
              new Entry("rtt", RttCommand.class),
              new Entry("event", EventCommand.class),
              new Entry("force-leave", ForceLeaveCommand.class),
              new Entry("write-off", WriteOffCommand.class)),
          new Subject(
              "The store",
              new Entry("kv", KvCommand.class),
              new Entry("reconcile", ReconcileCommand.class),
              new Entry("lease", LeaseCommand.class),
              new Entry("config", ConfigCommand.class),
              new Entry("queue", QueueCommand.class),
              new Entry("quota", QuotaCommand.class),
              new Entry("voters", VotersCommand.class),
              new Entry("quorum", QuorumCommand.class),
              new Entry("backup", BackupCommand.class),
              new Entry("restore", RestoreCommand.class),
              new Entry("checkpoint", CheckpointCommand.class),
              new Entry("compact", CheckpointCommand.Compact.class),
              new Entry("trace", TraceCommand.class)),
          new Subject("Replication without a leader", new Entry("crdt", CrdtCommand.class)),
          new Subject(
              "Coordination",
              new Entry("service", ServiceCommand.class),
              new Entry("lock", LockCommand.class),
              new Entry("elect", ElectCommand.class),
              new Entry("limiter", LimiterCommand.class),
              new Entry("schedules", SchedulesCommand.class),
              new Entry("coordinator", CoordinatorCommand.class)),
          new Subject(
              "Applications",
              new Entry("app", AppCommand.class),
              new Entry("resource", ResourceCommand.class),
              new Entry("rebalance", RebalanceCommand.class),
              new Entry("drain", DrainCommand.class)),
          new Subject(
              "Messaging",
              new Entry("request", RequestCommand.class),
              new Entry("query", QueryCommand.class),
              new Entry("send", PublishCommand.Send.class),
              new Entry("publish", PublishCommand.class),
              new Entry("subscribe", SubscribeCommand.class),
              new Entry("topic", TopicCommand.class),
              new Entry("dead-letters", DeadLettersCommand.class)),
          new Subject(
              "Security",
              new Entry("certs", CertsCommand.class),
              new Entry("join-token", TokenCommand.class),
              new Entry("keyring", KeysCommand.class),
              new Entry("access", AccessCommand.class),
              new Entry("audit", AuditCommand.class)),
          new Subject(
              "Managing one agent",
              new Entry("agent", AgentCommand.class),
              new Entry("identity", IdentityCommand.class),
              new Entry("join", JoinCommand.class),
              new Entry("tags", TagsCommand.class),
              new Entry("leave", LeaveCommand.class)),
          new Subject(
              "Testing and analysis",
              new Entry("chaos", ChaosCommand.class),
              new Entry("sim", SimCommand.class),
              new Entry("bench", null),
              new Entry("plan", PlanCommand.class),
              new Entry("wal", WalCommand.class)),
          new Subject(
              "Miscellaneous",
              new Entry("version", VersionCommand.class),
              new Entry("completion", CompletionCommand.class)));

  /// Returns this module's commands, keyed by name, in the order in which `dcore help` lists them.
  static Map<String, Class<?>> commands() {
    Map<String, Class<?>> commands = new LinkedHashMap<>();
    for (Subject subject : SUBJECTS) {
      for (Entry entry : subject.commands()) {
        if (entry.type() != null) {
          commands.put(entry.name(), entry.type());
        }
      }
    }
    return commands;
  }

  @Override
  public String render(Help help) {
    Map<String, Help> remaining = new LinkedHashMap<>();
    help.subcommands().values().forEach(each -> remaining.put(each.commandSpec().name(), each));
    StringBuilder text = new StringBuilder();
    for (Subject subject : SUBJECTS) {
      Map<String, Help> commands = new LinkedHashMap<>();
      for (Entry entry : subject.commands()) {
        Help command = remaining.remove(entry.name());
        if (command != null) {
          commands.put(entry.name(), command);
        }
      }
      text.append(section(help, subject.heading(), commands));
    }
    return text.append(section(help, OTHERS, remaining)).toString();
  }

  private static String section(Help help, String subject, Map<String, Help> commands) {
    if (commands.isEmpty()) {
      return "";
    }
    int width = help.commandSpec().usageMessage().width();
    TextTable table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(NAME_WIDTH, INDENT, Column.Overflow.SPAN),
            new Column(width - NAME_WIDTH, INDENT, Column.Overflow.WRAP));
    commands.forEach(
        (name, command) -> {
          UsageMessageSpec usage = command.commandSpec().usageMessage();
          String[] lines = usage.description();
          table.addRowValues(
              help.colorScheme().commandText(name),
              help.colorScheme().text(lines.length == 0 ? "" : lines[0]));
        });
    return String.format("%n%s:%n%s", subject, table);
  }
}
