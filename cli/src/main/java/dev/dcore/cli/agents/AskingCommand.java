package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/// The base class for commands that call a running agent and print its response.
public abstract class AskingCommand implements Callable<Integer> {
  @Mixin protected Output output = new Output();
  @Mixin private AgentOptions agentOptions = new AgentOptions();
  protected final Agents agents = new Agents(agentOptions);

  /// Prints the answer to a request that may have had no effect, and returns the exit code. With
  /// `--json`, the answer is printed in both cases.
  ///
  /// @param text the line to print if the request had an effect
  /// @throws CommandFailed with `otherwise`, if it had none
  protected int print(Record answer, boolean hadEffect, String text, String otherwise)
      throws CommandFailed {
    if (!hadEffect && !output.json()) {
      throw new CommandFailed(otherwise);
    }
    return output.line(answer, _ -> text) + (hadEffect ? 0 : 1);
  }
}
