package dev.dcore.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import dev.dcore.cli.agents.DataDirectory;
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
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.HelpOption;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.coordination.CoordinatorCommand;
import dev.dcore.cli.coordination.ElectCommand;
import dev.dcore.cli.coordination.LockCommand;
import dev.dcore.cli.coordination.ServiceCommand;
import dev.dcore.cli.doctor.DoctorCommand;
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
import dev.dcore.cli.store.ReconcileCommand;
import dev.dcore.cli.store.RestoreCommand;
import dev.dcore.cli.store.TraceCommand;
import dev.dcore.cli.store.VotersCommand;
import dev.dcore.cli.store.WalCommand;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.base.TypedText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// The `dcore` command.
@Command(
    name = "dcore",
    description = "A research kernel for distributed systems.",
    commandListHeading = "",
    footer = {"", "`dcore help COMMAND` shows the options of a command."})
public final class Main extends HelpOption implements Runnable {
  /// All commands of this module by name: a new one is one line in [#commands]. Reading a command's
  /// annotations costs more than running it does, so only those are read that are needed.
  private static final Map<String, Class<?>> COMMANDS = commands();

  /// That of `--agent=HOST:PORT|NAME`, so that what it says begins on its line.
  private static final int LONG_OPTION_WIDTH = 22;

  @Spec private @Nullable CommandSpec spec;

  private Main() {}

  public static void main(String[] decoded) {
    int exitCode;
    try {
      String[] arguments = Arguments.read(decoded);
      exitCode = execute(System.getenv(), arguments);
    } catch (CommandFailed e) {
      exitCode = onFailure(e, String.valueOf(e.getMessage()));
    }
    System.out.flush();
    System.exit(exitCode);
  }

  static int execute(Map<String, String> environment, String... typed) {
    return execute(environment, UnaryOperator.identity(), typed);
  }

  /// @param resolve is applied to each path among the arguments and their defaults
  static int execute(
      Map<String, String> environment, UnaryOperator<Path> resolve, String... typed) {
    String[] arguments = typed.length > 0 && typed[0].equals("help") ? asksForHelp(typed) : typed;
    CommandLine commandLine =
        commandLine(arguments).registerConverter(Path.class, text -> resolve.apply(path(text)));
    Settings settings;
    try {
      settings = Settings.read(commandLine, arguments, environment);
    } catch (CommandFailed e) {
      return onFailure(e, String.valueOf(e.getMessage()));
    }
    return commandLine
        .setExecutionExceptionHandler(
            (failure, command, _) -> onFailure(failure, command, settings))
        .execute(WrongArguments.upToUnknownCommand(commandLine, settings.arguments()));
  }

  /// `help kv put` is `kv put --help`.
  private static String[] asksForHelp(String[] typed) {
    String[] arguments = Arrays.copyOfRange(typed, 1, typed.length + 1);
    arguments[typed.length - 1] = "--help";
    return arguments;
  }

  /// All commands, also those of other modules.
  public static CommandLine commandLine() {
    CommandLine commandLine = new CommandLine(new Main());
    COMMANDS.values().forEach(commandLine::addSubcommand);
    for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
      commandLine.addSubcommand(provider.command());
    }
    commandLine.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, new CommandList());
    return configured(commandLine);
  }

  /// The command line that can run these arguments: the one command that they begin with, or else
  /// all.
  static CommandLine commandLine(String... arguments) {
    Class<?> only = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
    return only == null
        ? commandLine()
        : configured(new CommandLine(new Main()).addSubcommand(only));
  }

  private static Map<String, Class<?>> commands() {
    Map<String, Class<?>> commands = new LinkedHashMap<>();
    commands.put("up", UpCommand.class);
    commands.put("down", DownCommand.class);
    commands.put("status", StatusCommand.class);
    commands.put("dashboard", DashboardCommand.class);
    commands.put("agent", AgentCommand.class);
    commands.put("identity", IdentityCommand.class);
    commands.put("plan", PlanCommand.class);
    commands.put("members", MembersCommand.class);
    commands.put("overview", OverviewCommand.class);
    commands.put("explain", ExplainCommand.class);
    commands.put("monitor", MonitorCommand.class);
    commands.put("topology", TopologyCommand.class);
    commands.put("reachability", ReachabilityCommand.class);
    commands.put("rtt", RttCommand.class);
    commands.put("event", EventCommand.class);
    commands.put("tags", TagsCommand.class);
    commands.put("request", RequestCommand.class);
    commands.put("query", QueryCommand.class);
    commands.put("send", PublishCommand.Send.class);
    commands.put("publish", PublishCommand.class);
    commands.put("subscribe", SubscribeCommand.class);
    commands.put("topic", TopicCommand.class);
    commands.put("dead-letters", DeadLettersCommand.class);
    addShared(commands);
    addTools(commands);
    return commands;
  }

  /// What members have together.
  private static void addShared(Map<String, Class<?>> commands) {
    commands.put("kv", KvCommand.class);
    commands.put("trace", TraceCommand.class);
    commands.put("reconcile", ReconcileCommand.class);
    commands.put("lease", LeaseCommand.class);
    commands.put("config", ConfigCommand.class);
    commands.put("lock", LockCommand.class);
    commands.put("elect", ElectCommand.class);
    commands.put("coordinator", CoordinatorCommand.class);
    commands.put("resource", ResourceCommand.class);
    commands.put("rebalance", RebalanceCommand.class);
    commands.put("app", AppCommand.class);
    commands.put("service", ServiceCommand.class);
    commands.put("queue", QueueCommand.class);
    commands.put("voters", VotersCommand.class);
    commands.put("quorum", QuorumCommand.class);
    commands.put("checkpoint", CheckpointCommand.class);
    commands.put("compact", CheckpointCommand.Compact.class);
    commands.put("backup", BackupCommand.class);
    commands.put("restore", RestoreCommand.class);
  }

  /// Keys of one agent, and what looks at agents or tries them.
  private static void addTools(Map<String, Class<?>> commands) {
    commands.put("certs", CertsCommand.class);
    commands.put("token", TokenCommand.class);
    commands.put("keys", KeysCommand.class);
    commands.put("access", AccessCommand.class);
    commands.put("join", JoinCommand.class);
    commands.put("drain", DrainCommand.class);
    commands.put("leave", LeaveCommand.class);
    commands.put("force-leave", ForceLeaveCommand.class);
    commands.put("doctor", DoctorCommand.class);
    commands.put("metrics", MetricsCommand.class);
    commands.put("chaos", ChaosCommand.class);
    commands.put("logs", LogsCommand.class);
    commands.put("dump", DumpCommand.class);
    commands.put("wal", WalCommand.class);
    commands.put("sim", SimCommand.class);
    commands.put("version", VersionCommand.class);
    commands.put("completion", CompletionCommand.class);
  }

  private static CommandLine configured(CommandLine commandLine) {
    return commandLine
        .setUsageHelpAutoWidth(true)
        .setUsageHelpLongOptionsMaxWidth(LONG_OPTION_WIDTH)
        .registerConverter(int.class, wholeNumber(Integer::valueOf))
        .registerConverter(Integer.class, wholeNumber(Integer::valueOf))
        .registerConverter(long.class, wholeNumber(Long::valueOf))
        .registerConverter(Long.class, wholeNumber(Long::valueOf))
        .registerConverter(Path.class, Main::path)
        .setCaseInsensitiveEnumValuesAllowed(true)
        // A value that begins with @ is text, also where a file has that name.
        .setExpandAtFiles(false)
        .setParameterExceptionHandler((wrong, _) -> onUsage(wrong));
  }

  private static <T> ITypeConverter<T> wholeNumber(Function<String, T> parse) {
    return text -> {
      try {
        return parse.apply(TypedText.word(text));
      } catch (NumberFormatException _) {
        throw new TypeConversionException("\"" + text + "\" is not a whole number, or too large");
      }
    };
  }

  private static Path path(String text) {
    if (text.isEmpty()) {
      // It would be the current directory, as when a script's variable is not set.
      throw new TypeConversionException("it is empty: name a file or directory");
    }
    try {
      return Path.of(text);
    } catch (InvalidPathException _) {
      throw new TypeConversionException(
          "this locale cannot express the file name \""
              + text
              + "\": use a UTF-8 locale such as C.UTF-8, or an ASCII name");
    }
  }

  @Override
  public void run() {
    CommandSpec own = spec;
    if (own != null) {
      own.commandLine().usage(System.out);
    }
  }

  private static int onUsage(ParameterException wrong) {
    System.err.println("dcore: " + WrongArguments.sentence(wrong));
    return 2;
  }

  private static int onFailure(CommandFailed known, String sentence) {
    System.err.println("dcore: " + ShownText.of(sentence));
    return known.exitCode();
  }

  private static int onFailure(Exception failure, CommandLine command, Settings settings) {
    if (Interrupts.isEnding()) {
      return 1; // The signal's handler gives the exit code.
    }
    if (failure instanceof CommandFailed known) {
      Path directory = command.getParseResult().matchedOptionValue("--data-dir", null);
      String sentence = settings.located(String.valueOf(known.getMessage()));
      return onFailure(
          known, directory == null ? sentence : DataDirectory.inCommands(directory, sentence));
    }
    System.err.println(
        "dcore: "
            + command.getCommandSpec().name()
            + ": internal error; please report the trace below");
    failure.printStackTrace();
    return 1;
  }
}
