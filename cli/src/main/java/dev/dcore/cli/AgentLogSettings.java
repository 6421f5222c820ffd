package dev.dcore.cli;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.logging.LogLevel;
import dev.dcore.cli.logging.Logging;
import java.util.Map;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// Applies the `--log-format` and `--log-level` options of `dcore agent`. The format is read before
/// the command starts, so that errors in other options already use that format. The level is reread
/// on every SIGHUP.
///
/// @param arguments the command-line arguments, starting with the command's name
record AgentLogSettings(String[] arguments, Map<String, String> environment) {
  /// Sets up the log format and the SIGHUP handler. Does nothing unless the command is `agent`.
  void install() {
    if (arguments.length > 0 && arguments[0].equals("agent")) {
      Logging.captureStandardError(this::format);
      Hangups.handle(this::reload);
    }
  }

  Logging.Format format() {
    boolean json = Settings.find("--log-format", arguments, environment).equalsIgnoreCase("json");
    return json ? Logging.Format.JSON : Logging.Format.TEXT;
  }

  private synchronized void reload() {
    try {
      Logging.change(level());
    } catch (CommandFailed e) {
      LoggerFactory.getLogger(AgentLogSettings.class)
          .warn("the log level is unchanged: {}", e.getMessage());
    }
  }

  /// The level that the agent would have if it were started now.
  LogLevel level() throws CommandFailed {
    CommandLine commandLine = Main.commandLine(arguments);
    try {
      return commandLine
          .parseArgs(Settings.read(commandLine, arguments, environment).arguments())
          .subcommand()
          .commandSpec()
          .findOption("--log-level")
          .getValue();
    } catch (ParameterException parseError) {
      throw CommandFailed.usage(WrongArguments.message(parseError));
    }
  }
}
