package dev.dcore.cli.sim.options;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Draws;
import dev.dcore.sim.runtime.Forks;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A picocli mixin for `--only` and `--forks`, which modify the random choices ("draws") of a
/// simulated run. A *surprise* is a draw whose outcome differs from the fault-free default, and
/// `--only` lists the surprises to keep. A *fork* switches to a new random seed at a given virtual
/// time.
public final class Surprises {

  @Option(
      names = "--only",
      paramLabel = "DRAWS",
      description =
          "Keeps only these random draws and disables the rest. Takes the list that "
              + "--shrink prints, such as chaos/fault-3/happens,kind; or none.")
  private @Nullable String onlyArgument;

  @Option(
      names = "--forks",
      paramLabel = "FORKS",
      description =
          "Replays a run that --guided found in release 0.6 or earlier. Takes its list of forks, "
              + "such as 3.211:41,5.049:77.")
  private @Nullable String forks;

  public Draws draws() throws CommandFailed {
    return new Draws(only(), forks());
  }

  private Forks forks() throws CommandFailed {
    try {
      return forks == null ? Forks.NONE : Forks.parse(forks);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage("--forks is malformed: " + e.getMessage());
    }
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
