package dev.dcore.cli;

import dev.dcore.cli.command.Output;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/// `dcore completion`.
@Command(
    name = "completion",
    description = "Prints a shell completion script for bash and zsh.",
    footer = {"", "To enable completion in the current shell:", "  source <(./dcore completion)"})
final class CompletionCommand implements Callable<Integer> {
  /// The commands that the launcher script either implements itself or runs with a larger class
  /// path. They may not be registered with picocli in this JVM, so they are added to the completion
  /// script by name.
  static final List<String> LAUNCHER_COMMANDS =
      List.of(
          "bench",
          "check",
          "test",
          "soak",
          "example",
          "fmt",
          "pictures",
          "install",
          "javadoc",
          "dist",
          "jdk",
          "help");

  /// The supported shells. Both use the same completion script.
  enum Shell {
    BASH,
    ZSH;

    /// The spelling on the command line.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Mixin private Output output = new Output();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "SHELL",
      description = "bash or zsh; both use the same script.")
  @SuppressWarnings("UnusedVariable") // Declared only so that picocli validates it.
  private @Nullable Shell shell;

  @Override
  public Integer call() {
    CommandLine commandLine = Main.commandLine();
    LAUNCHER_COMMANDS.stream()
        .filter(name -> !commandLine.getSubcommands().containsKey(name))
        .forEach(name -> commandLine.addSubcommand(name, CommandSpec.create()));
    String script = AutoComplete.bash("dcore", commandLine);
    System.out.print(output.json() ? Output.json(Map.of("script", script)) + "\n" : script);
    return 0;
  }
}
