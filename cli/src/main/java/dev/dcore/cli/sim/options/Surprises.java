package dev.dcore.cli.sim.options;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Draws;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A picocli mixin for `--only`, which lists the surprises to keep. A *surprise* is a random draw
/// whose outcome differs from the fault-free default.
public final class Surprises {

  @Option(
      names = "--only",
      paramLabel = "DRAWS",
      description =
          "Keeps only these random draws and disables the rest. Takes the list that "
              + "--shrink prints, such as chaos/fault-3/happens,kind; or none.")
  private @Nullable String onlyArgument;

  public Draws draws() throws CommandFailed {
    return new Draws(only());
  }

  /// Returns the full labels of the surprises to keep, or null to keep all.
  public @Nullable List<String> only() throws CommandFailed {
    try {
      return onlyArgument == null ? null : Draws.parseOnly(onlyArgument, Dialect.COMMAND);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }
}
