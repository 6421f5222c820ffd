package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.errors.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/// The `--data-dir` option, as a mixin.
public final class DataDirectory {
  private static final Path DEFAULT = Path.of(".dcore");

  /// Matches a backquoted `dcore` command in a message, so that `--data-dir` can be appended to it.
  /// It does not match:
  ///
  /// - a command that already has the option;
  /// - `certs init`, which has no such option;
  /// - `certs issue`, where the option names another agent's directory;
  /// - `restore` without arguments, which is not meant to be run as printed.
  private static final Pattern COMMAND =
      Pattern.compile("`(dcore (?!certs init|certs issue|restore`|[^`]*--data-dir)[^`]+)`");

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      defaultValue = ".dcore",
      description = "The cluster's data directory (default: ${DEFAULT-VALUE}).")
  private Path path = DEFAULT;

  public Path path() {
    return path;
  }

  /// Returns the cluster recorded in this directory.
  ///
  /// @throws CommandFailed if no cluster is recorded
  public ClusterFile cluster() throws CommandFailed {
    return ClusterFile.read(path)
        .orElseThrow(() -> new CommandFailed(ErrorCode.UNAVAILABLE, noClusterMessage()));
  }

  private String noClusterMessage() {
    if (!isOfOneAgent(path)) {
      return "no cluster is recorded in " + path + ": start one with " + startCommand();
    }
    if (KnownAgents.process(path).isPresent()) {
      return path
          + " belongs to one running agent, not to a cluster started by `up`: to stop that agent,"
          + " run `dcore leave`";
    }
    // Detect a node that is embedded in a program. Every running node writes its pid to `lock`, but
    // only an agent writes `agent.log`.
    if (path.resolve("lock").toFile().length() > 0 && Files.notExists(path.resolve("agent.log"))) {
      return "the node of "
          + path
          + " runs in a program, without an admin API: call Agent.start in that program, so"
          + " that commands can reach the node";
    }
    return "the agent of "
        + path
        + " is not listening yet: wait a moment, or start it with "
        + startCommand();
  }

  /// Returns the command that starts this directory's agents, for use in error messages.
  String startCommand() {
    return isOfOneAgent(path) ? "`dcore agent`" : "`dcore up --detach`";
  }

  /// Whether the directory belongs to a single agent started with `dcore agent`.
  public static boolean isOfOneAgent(Path path) {
    return Files.exists(path.resolve("identity.0"))
        && !Files.exists(path.resolve(ClusterFile.NAME));
  }

  /// Adds `--data-dir` to the commands quoted in a message, such as `` `dcore voters` ``, so that
  /// they work as printed. Does nothing for the default directory.
  public static String inCommands(Path path, String text) {
    if (path.equals(DEFAULT)) {
      return text;
    }
    String option = " --data-dir " + Output.quoted(path.toString());
    return COMMAND.matcher(text).replaceAll("`$1" + Matcher.quoteReplacement(option) + "`");
  }
}
