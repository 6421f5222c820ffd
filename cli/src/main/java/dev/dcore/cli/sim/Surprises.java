package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.runtime.Forks;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A picocli mixin for `--only` and `--forks`, which modify the random choices ("draws") of a
/// simulated run. A *surprise* is a draw whose outcome differs from the fault-free default, and
/// `--only` lists the surprises to keep. A *fork* switches to a new random seed at a given virtual
/// time.
///
/// Each draw has a path-like label. In `--only`, a label without a slash inherits the previous
/// label's prefix. For example, `chaos/fault-3/happens,kind` means `chaos/fault-3/happens` and
/// `chaos/fault-3/kind`.
final class Surprises {
  private static final String NONE = "none";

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
          "Replays a run that --guided found. Takes the list that it prints with the seed, "
              + "such as 3.211:41,5.049:77.")
  private @Nullable String forks;

  Draws draws() throws CommandFailed {
    return new Draws(only(), forks());
  }

  private Forks forks() throws CommandFailed {
    try {
      return forks == null ? Forks.NONE : Forks.parse(forks);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage("--forks takes what --guided prints: " + e.getMessage());
    }
  }

  boolean isSet() {
    return onlyArgument != null || forks != null;
  }

  /// Returns the full labels of the surprises to keep, or null to keep all.
  @Nullable List<String> only() throws CommandFailed {
    if (onlyArgument == null) {
      return null;
    }
    List<String> labels = new ArrayList<>();
    String currentPrefix = "";
    for (String word :
        onlyArgument.equals(NONE) ? List.<String>of() : List.of(onlyArgument.split(",", -1))) {
      int end = word.lastIndexOf('/');
      currentPrefix = end < 0 ? currentPrefix : word.substring(0, end + 1);
      String surprise = end < 0 ? currentPrefix + word : word;
      PlanOptions.require(
          surprise.matches("[^/#]+(/[^/#]+)+(#\\d{1,18})?"),
          "--only takes draws as --shrink prints them, not \"" + word + '"');
      labels.add(surprise);
    }
    return labels;
  }

  /// Returns the command-line arguments that reproduce these draws.
  static List<String> options(Draws draws) {
    Forks forks = draws.forks();
    List<String> only = draws.only();
    List<String> words = new ArrayList<>();
    if (!forks.isEmpty()) {
      words.addAll(List.of("--forks", forks.toString()));
    }
    if (only != null) {
      words.addAll(List.of("--only", text(only)));
    }
    return words;
  }

  private static String text(List<String> only) {
    List<String> words = new ArrayList<>();
    String currentPrefix = "";
    for (String surprise : only) {
      String labelPrefix = surprise.substring(0, surprise.lastIndexOf('/') + 1);
      words.add(
          labelPrefix.equals(currentPrefix)
              ? surprise.substring(currentPrefix.length())
              : surprise);
      currentPrefix = labelPrefix;
    }
    return words.isEmpty() ? NONE : String.join(",", words);
  }
}
