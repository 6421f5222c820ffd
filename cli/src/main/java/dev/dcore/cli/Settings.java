package dev.dcore.cli;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// Reads options from environment variables, such as `DCORE_DATA_DIR`, and from a configuration
/// file. This applies only to commands that have a `--config` option.
///
/// The options are inserted before the command-line arguments, so that all are parsed and validated
/// in the same way. Each option comes from a single source: the command line takes precedence over
/// the environment, and the environment over the file.
final class Settings {
  private static final String CONFIG = "--config";
  private static final String VARIABLE_PREFIX = "DCORE_";

  /// One option from a source other than the command line.
  ///
  /// @param origin where it was set: an environment variable, or a file and line number
  private record Setting(String origin, String option, String value) {
    String argument() {
      return option + "=" + value;
    }
  }

  private final CommandLine root;
  private final CommandLine command;

  /// The merged arguments: the command's name, then the settings, then the user's own arguments.
  private final List<String> arguments;

  private final List<Setting> used = new ArrayList<>();

  private Settings(CommandLine root, CommandLine command, String[] commandLineArgs) {
    this.root = root;
    this.command = command;
    this.arguments = new ArrayList<>(List.of(commandLineArgs));
  }

  /// Merges the command line with the environment variables and the configuration file.
  ///
  /// @param commandLineArgs the arguments, starting with the command's name
  /// @throws CommandFailed if a setting is invalid; the message names its source
  static Settings read(CommandLine root, String[] commandLineArgs, Map<String, String> environment)
      throws CommandFailed {
    return read(root, commandLineArgs, environment, _ -> true);
  }

  /// Parses the merged options without running the command. Returns null if the command would
  /// reject them or only show its help. If the configuration file is a pipe, it is skipped, because
  /// a pipe can be read only once.
  static @Nullable ParseResult preview(
      CommandLine root, String[] commandLineArgs, Map<String, String> environment)
      throws CommandFailed {
    return read(root, commandLineArgs, environment, Files::isRegularFile).parse();
  }

  private static Settings read(
      CommandLine root,
      String[] commandLineArgs,
      Map<String, String> environment,
      Predicate<Path> readable)
      throws CommandFailed {
    CommandLine command =
        commandLineArgs.length == 0 ? null : root.getSubcommands().get(commandLineArgs[0]);
    if (command == null || command.getCommandSpec().findOption(CONFIG) == null) {
      return new Settings(root, root, commandLineArgs);
    }
    Settings settings = new Settings(root, command, commandLineArgs);
    ParseResult parsed = settings.parse();
    if (parsed != null) {
      settings.readVariables(parsed, environment);
      parsed = settings.parse();
    }
    Path file = parsed == null ? null : parsed.matchedOptionValue(CONFIG, null);
    if (parsed != null && file != null && readable.test(file)) {
      settings.readFile(parsed, file);
    }
    return settings;
  }

  /// Returns one option's raw value, even if other options are invalid, or "" if it is not set.
  static String find(String option, String[] commandLineArgs, Map<String, String> environment) {
    String value = fromArgumentsOrEnvironment(option, commandLineArgs, environment);
    String file = fromArgumentsOrEnvironment(CONFIG, commandLineArgs, environment);
    if (!value.isEmpty() || file.isEmpty()) {
      return value;
    }
    try {
      return OptionsFile.read(Path.of(file)).stream()
          .filter(line -> line.option().equals(option))
          .map(line -> String.valueOf(line.value()))
          .findFirst()
          .orElse("");
    } catch (CommandFailed | InvalidPathException _) {
      return "";
    }
  }

  /// Returns an option's value from the command line or the environment, or "" if it is not set.
  private static String fromArgumentsOrEnvironment(
      String option, String[] commandLineArgs, Map<String, String> environment) {
    for (int i = 0; i < commandLineArgs.length; i++) {
      if (commandLineArgs[i].startsWith(option + "=")) {
        return commandLineArgs[i].substring(option.length() + 1);
      } else if (commandLineArgs[i].equals(option) && i + 1 < commandLineArgs.length) {
        return commandLineArgs[i + 1];
      }
    }
    return TypedText.word(environment.getOrDefault(variable(option), ""));
  }

  private static String variable(String option) {
    return VARIABLE_PREFIX + option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  String[] arguments() {
    return arguments.toArray(String[]::new);
  }

  /// Adds a location to an error message. If the message quotes the value of a setting, it is
  /// prefixed with the variable or the line that set the value.
  String withOrigin(String message) {
    return used.stream()
        .filter(
            each ->
                message.contains('"' + each.value + '"')
                    || message.contains(each.option + " " + each.value))
        .findFirst()
        .map(each -> each.origin + ": " + message)
        .orElse(message);
  }

  /// Parses the options so far. Returns null if the command will reject them or show its help.
  private @Nullable ParseResult parse() {
    try {
      root.parseArgs(arguments());
    } catch (ParameterException error) {
      if (!isOnlyMissingOption(error)) {
        return null;
      }
    }
    ParseResult parsed = command.getParseResult();
    return parsed.isUsageHelpRequested() ? null : parsed;
  }

  /// Whether the only error is a missing option, which another source may still supply.
  private boolean isOnlyMissingOption(ParameterException error) {
    return error instanceof MissingParameterException && command.getUnmatchedArguments().isEmpty();
  }

  /// Adds options from environment variables. Unknown `DCORE_` variables are ignored, because
  /// Kubernetes sets `DCORE_PORT` and others for a service named dcore.
  private void readVariables(ParseResult parsed, Map<String, String> environment)
      throws CommandFailed {
    for (OptionSpec option : command.getCommandSpec().options()) {
      String name = option.longestName();
      String variable = variable(name);
      String text = TypedText.word(environment.getOrDefault(variable, ""));
      if (!text.isEmpty() && !option.usageHelp() && !parsed.hasMatchedOption(option)) {
        for (String value : text.lines().toList()) {
          use(validate(new Setting(variable, name, value(option, value))));
        }
      }
    }
  }

  private void readFile(ParseResult parsed, Path file) throws CommandFailed {
    Map<String, Integer> firstLineByOption = new HashMap<>();
    for (OptionsFile.Line line : OptionsFile.read(file)) {
      String name = line.option();
      String location = OptionsFile.location(file, line.number());
      OptionSpec option = command.getCommandSpec().findOption(name);
      if (option == null) {
        // Let the parser report the unknown option.
        validate(new Setting(location, name, ""));
        continue;
      }
      if (option.usageHelp() || name.equals(CONFIG)) {
        throw CommandFailed.usage(
            location + ": " + name + " cannot be set in a file: delete the line");
      }
      Integer earlierLine = firstLineByOption.putIfAbsent(name, line.number());
      if (earlierLine != null && !option.isMultiValue()) {
        throw CommandFailed.usage(
            location
                + ": "
                + name
                + " is already set in line "
                + earlierLine
                + ": delete one of them");
      }
      String value = value(option, line.value());
      boolean isPath = option.auxiliaryTypes()[0] == Path.class;
      Setting setting =
          validate(new Setting(location, name, isPath ? resolveAgainst(file, value) : value));
      if (!parsed.hasMatchedOption(option)) {
        use(setting);
      }
    }
  }

  /// Converts a value to its command-line form.
  ///
  /// @param value null if only the name is given
  private static String value(OptionSpec option, @Nullable String value) {
    if (!option.typeInfo().isBoolean()) {
      return value == null ? "" : value;
    }
    return switch (value == null ? "true" : value.toLowerCase(Locale.ROOT)) {
      case "yes", "on", "1" -> "true";
      case "no", "off", "0" -> "false";
      // picocli would treat an empty value as true. Substitute an invalid word, so that it reports
      // an error instead.
      case "" -> "nothing";
      case String other -> other;
    };
  }

  /// Resolves a path against the configuration file's directory, so that it does not depend on the
  /// working directory. Also expands `~`, since no shell does.
  private static String resolveAgainst(Path file, String path) {
    if (path.equals("~") || path.startsWith("~/")) {
      return System.getProperty("user.home") + path.substring(1);
    }
    Path directory = file.getParent();
    boolean absolute = path.startsWith("/") || new File(path).isAbsolute();
    boolean useAsIs = path.isEmpty() || absolute || directory == null;
    return useAsIs ? path : directory + "/" + path;
  }

  private Setting validate(Setting setting) throws CommandFailed {
    try {
      root.parseArgs(command.getCommandName(), setting.argument());
    } catch (ParameterException error) {
      if (!isOnlyMissingOption(error)) {
        throw CommandFailed.usage(setting.origin + ": " + WrongArguments.message(error));
      }
    }
    return setting;
  }

  private void use(Setting setting) {
    used.add(setting);
    arguments.add(used.size(), setting.argument());
  }
}
