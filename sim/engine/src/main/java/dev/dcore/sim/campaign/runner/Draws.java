package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.runtime.RunChoices;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds the `--only` option, which overrides the random draws of a simulated run. A *draw* is one
/// random decision of the simulator. Normally the seed alone determines every draw.
///
/// @param only the labels of the draws that stay random, or null if all do. Every other draw takes
///   the value that causes no fault.
public record Draws(@Nullable List<String> only) {
  /// The default, which overrides nothing, so that the seed determines every draw.
  public static final Draws ALL = new Draws(null);

  private static final String NONE = "none";

  /// Returns a new [RunChoices] that applies these overrides to one run.
  public RunChoices newChoices() {
    return only == null ? RunChoices.plain() : RunChoices.only(only);
  }

  /// Parses the value of `--only`. A label without a slash inherits the previous label's prefix:
  /// `chaos/fault-3/happens,kind` means `chaos/fault-3/happens` and `chaos/fault-3/kind`.
  ///
  /// @throws IllegalArgumentException if the text is not such a list
  public static List<String> parseOnly(String text, Dialect dialect) {
    List<String> labels = new ArrayList<>();
    String currentPrefix = "";
    for (String word : text.equals(NONE) ? List.<String>of() : List.of(text.split(",", -1))) {
      int end = word.lastIndexOf('/');
      currentPrefix = end < 0 ? currentPrefix : word.substring(0, end + 1);
      String surprise = end < 0 ? currentPrefix + word : word;
      if (!surprise.matches("[^/#]+(/[^/#]+)+(#\\d{1,18})?")) {
        throw new IllegalArgumentException(
            dialect.option("only")
                + " takes draws as "
                + dialect.either("--shrink", "a failed test")
                + " prints them, not \""
                + word
                + '"');
      }
      labels.add(surprise);
    }
    return labels;
  }

  /// Returns the options that reproduce these draws.
  public List<String> options(Dialect dialect) {
    return only == null ? List.of() : List.of(dialect.option("only", text(only)));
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
