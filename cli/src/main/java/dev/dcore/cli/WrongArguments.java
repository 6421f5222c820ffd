package dev.dcore.cli;

import dev.dcore.cli.command.Spelling;
import dev.dcore.kernel.internal.base.ShownText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Builds the message for a usage error: what is wrong, what the user may have meant, and where to
/// find help.
final class WrongArguments {
  /// Maps commands familiar from other tools to their equivalents here.
  private static final Map<String, String> EQUIVALENTS =
      Map.ofEntries(
          Map.entry("dcore get", "kv get"),
          Map.entry("dcore put", "kv put"),
          Map.entry("dcore set", "kv put"),
          Map.entry("dcore start", "up"),
          Map.entry("dcore stop", "down"),
          Map.entry("dcore --version", "version"),
          Map.entry("dcore kv set", "put"),
          Map.entry("dcore kv rm", "delete"),
          Map.entry("dcore kv ls", "list"),
          Map.entry("dcore lease renew", "keep-alive"));

  private WrongArguments() {}

  /// Cuts off the arguments after the first unknown subcommand. Otherwise a later `--help` would
  /// show the parent's help instead of an error. Commands with positional parameters are left
  /// alone.
  static String[] upToUnknownCommand(CommandLine commandLine, String[] arguments) {
    CommandLine command = commandLine;
    for (int i = 0; i < arguments.length; i++) {
      if (command.getSubcommands().isEmpty() || arguments[i].startsWith("-")) {
        break;
      }
      CommandLine next = command.getSubcommands().get(arguments[i]);
      if (next == null) {
        boolean takesPositionals = !command.getCommandSpec().positionalParameters().isEmpty();
        return takesPositionals ? arguments : Arrays.copyOf(arguments, i + 1);
      }
      command = next;
    }
    return arguments;
  }

  /// Returns the error message, on one line.
  static String message(ParameterException error) {
    CommandLine command = error.getCommandLine();
    String message = describe(error, command);
    String help = command.getCommandSpec().qualifiedName() + " --help";
    return ShownText.of(message) + (message.endsWith("?") ? " See " : "; see ") + help;
  }

  private static String describe(ParameterException error, CommandLine command) {
    List<String> unknown = command.getUnmatchedArguments();
    // An argument may be missing only because it was misspelt, so report unknown arguments first.
    boolean misspelt =
        error instanceof MissingParameterException || error instanceof UnmatchedArgumentException;
    if (misspelt && !unknown.isEmpty()) {
      // Report only the first unknown argument. The others are usually its values or options.
      return describeUnknown(unknown, command.getCommandSpec());
    }
    List<String> values = values(error.getArgSpec());
    String value = error.getValue();
    if (!misspelt && value != null && !values.isEmpty()) {
      return name(error.getArgSpec())
          + " must be "
          + String.join(" or ", values)
          + ", not '"
          + value
          + "'"
          + Spelling.suggestion(value, values);
    }
    // picocli repeats "option" for KEY=VALUE options, and prefixes some messages with "Error:".
    return asTyped(String.valueOf(error.getMessage()), error)
        .replace("option option", "option")
        .replaceFirst("^Error: M", "m");
  }

  /// Restores the spelling that the user typed. picocli always reports an option's longest name.
  private static String asTyped(String message, ParameterException error) {
    ParseResult parsed = error.getCommandLine().getParseResult();
    if (parsed != null && error.getArgSpec() instanceof OptionSpec option) {
      for (String argument : parsed.originalArgs()) {
        String name = argument.replaceFirst("(?s)=.*", "");
        if (name.startsWith("--") && List.of(option.names()).contains(name)) {
          return message.replace("'" + option.longestName() + "'", "'" + name + "'");
        }
      }
    }
    return message;
  }

  private static String describeUnknown(List<String> words, CommandSpec command) {
    String typed = words.getFirst();
    String equivalent = EQUIVALENTS.get(command.qualifiedName() + " " + typed);
    if (typed.startsWith("-") && typed.length() > 1) {
      String option = typed.replaceFirst("=.*", "");
      List<String> options =
          command.options().stream()
              .filter(each -> !each.hidden())
              .flatMap(each -> Stream.of(each.names()))
              .toList();
      return "unknown option '" + option + "'" + suggestion(equivalent, option, options);
    }
    if (!command.subcommands().isEmpty() && command.positionalParameters().isEmpty()) {
      List<String> commands = new ArrayList<>(command.subcommands().keySet());
      if (command.parent() == null) {
        if (CompletionCommand.LAUNCHER_COMMANDS.contains(typed)) {
          return "'" + typed + "' is only available in a source checkout";
        }
        commands.addAll(CompletionCommand.LAUNCHER_COMMANDS);
      }
      return "unknown command '" + typed + "'" + suggestion(equivalent, typed, commands);
    }
    if (typed.endsWith(".jar") && command.findOption("--class-path") != null) {
      return "unexpected argument '" + typed + "': put the class path in quotes, as in 'lib/*'";
    }
    String option = option(words, command);
    return "unexpected argument '"
        + typed
        + "'"
        + (option.isEmpty() ? "" : ", did you mean " + option + "?");
  }

  private static String suggestion(@Nullable String equivalent, String typed, List<String> known) {
    return equivalent == null
        ? Spelling.suggestion(typed, known)
        : ", did you mean " + equivalent + "?";
  }

  /// Guesses which option the user meant by an unexpected argument: an option name without its
  /// dashes, or a value without its option. Returns "" if there is no guess.
  private static String option(List<String> words, CommandSpec command) {
    String typed = words.getFirst();
    if (command.findOption("--" + typed) != null) {
      return "--" + String.join(" ", words);
    }
    if (!command.positionalParameters().isEmpty()) {
      return "";
    }
    if (command.findOption("--ttl") != null) {
      return "--ttl " + typed;
    }
    return command.findOption("--agent") == null ? "" : "--agent " + typed;
  }

  /// Returns the allowed values of a boolean or enum argument, or an empty list for any other type.
  private static List<String> values(@Nullable ArgSpec argument) {
    if (argument != null && argument.typeInfo().isBoolean()) {
      return List.of("true", "false");
    }
    return argument != null && argument.typeInfo().isEnum()
        ? Stream.of(argument.type().getEnumConstants()).map(String::valueOf).toList()
        : List.of();
  }

  private static String name(@Nullable ArgSpec argument) {
    return argument instanceof OptionSpec option
        ? option.longestName()
        : argument == null ? "" : argument.paramLabel();
  }
}
