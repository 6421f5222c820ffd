package dev.dcore.cli;

import static java.util.function.Predicate.not;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.HelpOption;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.cli.logging.Logging;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.sim.base.UnsupportedJvm;
import java.io.File;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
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
    description = "A library, server and simulator for distributed systems.",
    commandListHeading = "",
    footer = {"", "`dcore help COMMAND` shows the options of a command."})
public final class Main extends HelpOption implements Runnable {
  private static final Map<String, Class<?>> COMMANDS = CommandList.commands();

  /// The width of `--agent=HOST:PORT|NAME`, so that its description starts on the same line.
  private static final int LONG_OPTION_WIDTH = 22;

  @Spec private @Nullable CommandSpec spec;

  private Main() {}

  public static void main(String[] arguments) {
    int exitCode;
    try {
      requireUtf8(System.getProperty("sun.jnu.encoding", "UTF-8"), arguments);
      new AgentLogSettings(arguments, System.getenv()).install();
      exitCode = execute(System.getenv(), arguments);
    } catch (CommandFailed e) {
      exitCode = onFailure(e, String.valueOf(e.getMessage()));
    }
    Logging.flush();
    System.out.flush();
    // `System.exit` opens every jar in search of a logger, which takes a fifth of a command's time.
    if (exitCode != 0 || !exitsWhenMainReturns()) {
      System.exit(exitCode);
    }
  }

  /// Rejects an argument that the JVM has not decoded as UTF-8. The JVM uses the locale's encoding,
  /// and puts a replacement character where that fails.
  static void requireUtf8(String encoding, String... arguments) throws CommandFailed {
    // Windows hands over characters, not bytes, so its code page misreads nothing.
    boolean asciiOnly = !encoding.equals("UTF-8") && File.separatorChar == '/';
    for (int i = 0; i < arguments.length; i++) {
      if (asciiOnly && arguments[i].chars().anyMatch(c -> c >= 0x80)) {
        throw CommandFailed.usage(
            "argument "
                + (i + 1)
                + " is not ASCII, and the locale's encoding is "
                + encoding
                + ": install a UTF-8 locale such as C.UTF-8");
      }
      if (arguments[i].indexOf('\uFFFD') >= 0) {
        throw CommandFailed.usage(
            "argument "
                + (i + 1)
                + " is not UTF-8: write a key as base64:DATA, and pass a value on the standard input");
      }
    }
  }

  private static boolean exitsWhenMainReturns() {
    StackTraceElement[] callers = Thread.currentThread().getStackTrace();
    return callers[callers.length - 1].getClassName().equals(Main.class.getName())
        && Thread.getAllStackTraces().keySet().stream().filter(not(Thread::isDaemon)).count() == 1;
  }

  static int execute(Map<String, String> environment, String... rawArguments) {
    return execute(environment, UnaryOperator.identity(), rawArguments);
  }

  /// Runs a command and returns its exit code.
  ///
  /// @param resolve a function that resolves the value of each path argument, including default
  ///   values
  static int execute(
      Map<String, String> environment, UnaryOperator<Path> resolve, String... rawArguments) {
    String[] arguments =
        rawArguments.length > 0 && rawArguments[0].equals("help")
            ? toHelpOption(rawArguments)
            : rawArguments;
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

  /// Rewrites `help kv put` to `kv put --help`.
  private static String[] toHelpOption(String[] rawArguments) {
    String[] arguments = Arrays.copyOfRange(rawArguments, 1, rawArguments.length + 1);
    arguments[rawArguments.length - 1] = "--help";
    return arguments;
  }

  /// Returns a command line with all commands, including those of other modules.
  public static CommandLine commandLine() {
    CommandLine commandLine = withCommands(COMMANDS.values());
    for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
      commandLine.addSubcommand(provider.command());
    }
    commandLine.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, new CommandList());
    return configure(commandLine);
  }

  /// Returns a command line with only the command that the arguments name, or with all commands if
  /// the name is unknown.
  static CommandLine commandLine(String... arguments) {
    Class<?> commandType = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
    return commandType == null ? commandLine() : configure(withCommands(List.of(commandType)));
  }

  /// Creates a command line with the given commands of this module. The duration converter applies
  /// only to these commands, so commands that other modules add later keep their own syntax.
  private static CommandLine withCommands(Collection<Class<?>> commands) {
    CommandLine commandLine = new CommandLine(new Main());
    commands.forEach(commandLine::addSubcommand);
    return commandLine.registerConverter(Duration.class, new SpanConverter());
  }

  private static CommandLine configure(CommandLine commandLine) {
    return commandLine
        .setUsageHelpAutoWidth(true)
        .setUsageHelpLongOptionsMaxWidth(LONG_OPTION_WIDTH)
        .registerConverter(int.class, wholeNumber(Integer::valueOf))
        .registerConverter(Integer.class, wholeNumber(Integer::valueOf))
        .registerConverter(long.class, wholeNumber(Long::valueOf))
        .registerConverter(Long.class, wholeNumber(Long::valueOf))
        .registerConverter(Path.class, Main::path)
        .setCaseInsensitiveEnumValuesAllowed(true)
        // A value that begins with @ is literal text, even if a file has that name.
        .setExpandAtFiles(false)
        .setParameterExceptionHandler((error, _) -> onUsage(error));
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
      // Reject an empty path, which can come from an unset variable in a script. Java would treat
      // it as the current directory.
      throw new TypeConversionException("the path is empty: name a file or directory");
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
    CommandSpec commandSpec = spec;
    if (commandSpec != null) {
      commandSpec.commandLine().usage(System.out);
    }
  }

  private static int onUsage(ParameterException error) {
    System.err.println("dcore: " + WrongArguments.message(error));
    return 2;
  }

  private static int onFailure(CommandFailed commandFailure, String message) {
    System.err.println("dcore: " + ShownText.of(message));
    return commandFailure.exitCode();
  }

  private static int onFailure(Exception failure, CommandLine command, Settings settings) {
    if (Interrupts.isEnding()) {
      return 1; // A signal is ending the process, and its handler sets the exit code.
    }
    if (failure instanceof CommandFailed commandFailure) {
      Path directory = command.getParseResult().matchedOptionValue("--data-dir", null);
      String message = settings.withOrigin(String.valueOf(commandFailure.getMessage()));
      if (directory != null) {
        message = DataDirectory.inCommands(directory, message);
      }
      printJsonError(command, commandFailure.code(), message);
      return onFailure(commandFailure, message);
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnsupportedJvm) {
        return onFailure(new CommandFailed(String.valueOf(cause.getMessage())), command, settings);
      }
    }
    Logging.printTrace(
        "dcore: "
            + command.getCommandSpec().name()
            + ": internal error; please report the trace below",
        failure);
    printJsonError(command, ErrorCode.INDETERMINATE, "internal error: " + failure);
    return 1;
  }

  private static void printJsonError(CommandLine command, ErrorCode code, String message) {
    for (CommandSpec mixin : command.getCommandSpec().mixins().values()) {
      if (mixin.userObject() instanceof Output output) {
        output.failure(code, message);
      }
    }
  }
}
