package dev.dcore.sim.campaign.seeds;

import dev.dcore.kernel.internal.base.ShownText;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/// Recognizes a system property that was meant to be one of the [SeedProperties].
final class PropertyNames {
  /// The property with the addresses that a node joins.
  private static final String ADDRESSES = "dcore.seeds";

  private static final Pattern LIKE_OURS =
      Pattern.compile("(?i)dcore\\.(seeds?[._-]?[a-z].*|races\\..*|times|fresh|shard|shrink|runs)");

  private PropertyNames() {}

  /// @throws IllegalArgumentException if the name is unknown, and resembles one of ours
  static void check(String name, String value) {
    if (SeedProperties.NAMES.contains(name) || name.matches("dcore\\.seeds[.\\[]\\d+]?")) {
      return;
    } else if (name.equals(ADDRESSES)) {
      if (value.matches("\\d+")) {
        throw new IllegalArgumentException(
            name
                + " does not select a simulation's seeds: use "
                + SeedProperties.SEED
                + " or "
                + SeedProperties.TIMES);
      }
      return;
    }
    String unknown = "there is no property " + ShownText.of(name);
    for (String known : SeedProperties.NAMES) {
      if (isTypo(name.toLowerCase(Locale.ROOT), known)) {
        throw new IllegalArgumentException(unknown + ": did you mean " + known + "?");
      }
    }
    if (LIKE_OURS.matcher(name).matches()) {
      throw new IllegalArgumentException(
          unknown + ": use one of " + String.join(", ", SeedProperties.NAMES));
    }
  }

  /// Whether the names differ by at most one character, or by the order of two neighbours. A name
  /// with another first word, such as `core.seed`, is someone else's.
  private static boolean isTypo(String typed, String known) {
    int start = Arrays.mismatch(typed.toCharArray(), known.toCharArray());
    if (start < "dc".length()) {
      return start < 0;
    }
    int typedEnd = typed.length();
    int knownEnd = known.length();
    while (Math.min(typedEnd, knownEnd) > start
        && typed.charAt(typedEnd - 1) == known.charAt(knownEnd - 1)) {
      typedEnd--;
      knownEnd--;
    }
    StringBuilder swapped = new StringBuilder(known.substring(start, knownEnd)).reverse();
    return Math.max(typedEnd, knownEnd) - start <= 1
        || typed.substring(start, typedEnd).contentEquals(swapped);
  }
}
