package dev.dcore.cli.command;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A command that only groups subcommands, and fails if none is given.
public abstract class CommandGroup extends HelpOption implements Runnable {

  @Spec private @Nullable CommandSpec spec;

  @Override
  public void run() {
    CommandSpec commandSpec = spec;
    if (commandSpec != null) {
      // Aliases are keys too, so take each subcommand's own name.
      List<String> names =
          commandSpec.subcommands().values().stream()
              .map(CommandLine::getCommandName)
              .distinct()
              .toList();
      String choices = String.join(", ", names).replaceFirst(", (?=[^,]*$)", " or ");
      throw new ParameterException(commandSpec.commandLine(), "choose a command: " + choices);
    }
  }
}
