package dev.dcore.cli;

import dev.dcore.cli.cluster.AgentMemory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.MemorySize;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.ParseResult;

/// Prints the flags that an agent's JVM needs, one per line, for the launcher script. This class
/// reads the arguments, environment variables and configuration file exactly as the agent will, so
/// the script does not have to parse them.
final class AgentJvm {
  private AgentJvm() {}

  /// Prints the flags.
  ///
  /// @param arguments the command-line arguments of `dcore`, starting with `agent`
  static void main(String[] arguments) {
    try {
      flags(System.getenv(), arguments).forEach(System.out::println);
    } catch (CommandFailed _) {
      // Print no flags. The agent will fail on the same setting and report the error.
    }
  }

  /// Returns the JVM flags, or an empty list if the options are invalid or ask for help.
  static List<String> flags(Map<String, String> environment, String... arguments)
      throws CommandFailed {
    ParseResult parsed = Settings.preview(Main.commandLine(arguments), arguments, environment);
    if (parsed == null) {
      return List.of();
    }
    return AgentMemory.of(
            parsed.matchedOptionValue("--memory", new MemorySize(0)).bytes(),
            parsed.matchedOptionValue("--state", ""),
            parsed.matchedOptionValue("--data-dir", null))
        .jvmFlags(parsed.hasMatchedOption("--voters") || parsed.hasMatchedOption("--expect"));
  }
}
