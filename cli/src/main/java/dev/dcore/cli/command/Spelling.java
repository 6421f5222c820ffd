package dev.dcore.cli.command;

import java.util.Collection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Suggests corrections for mistyped words.
public final class Spelling {
  private Spelling() {}

  /// Returns the known word with the smallest edit distance, allowing one edit per three letters.
  /// Falls back to the first word that starts with `typed`.
  ///
  /// @return null if no word is close
  static @Nullable String closest(String typed, Collection<String> known) {
    String word = typed.toLowerCase(Locale.ROOT);
    int letters = (int) word.chars().filter(Character::isLetterOrDigit).count();
    if (letters < 2) {
      return null;
    }
    String closest = null;
    int smallestDistance = Math.max(1, letters / 3) + 1;
    for (String each : known) {
      int edits = editDistance(word, each.toLowerCase(Locale.ROOT));
      if (edits < smallestDistance) {
        smallestDistance = edits;
        closest = each;
      }
    }
    return closest != null
        ? closest
        : known.stream()
            .filter(each -> each.toLowerCase(Locale.ROOT).startsWith(word))
            .findFirst()
            .orElse(null);
  }

  /// Returns `, did you mean WORD?`, or an empty string.
  public static String suggestion(String typed, Collection<String> known) {
    String closest = closest(typed, known);
    return closest == null ? "" : ", did you mean " + closest + "?";
  }

  /// Returns the restricted Damerau-Levenshtein distance: the number of insertions, deletions,
  /// substitutions and swaps of adjacent letters.
  static int editDistance(String typed, String candidate) {
    int[][] distance = new int[typed.length() + 1][candidate.length() + 1];
    for (int i = 0; i <= typed.length(); i++) {
      for (int j = 0; j <= candidate.length(); j++) {
        if (i == 0 || j == 0) {
          distance[i][j] = i + j;
          continue;
        }
        boolean same = typed.charAt(i - 1) == candidate.charAt(j - 1);
        int change = distance[i - 1][j - 1] + (same ? 0 : 1);
        distance[i][j] = Math.min(change, 1 + Math.min(distance[i - 1][j], distance[i][j - 1]));
        boolean swapped =
            i > 1
                && j > 1
                && typed.charAt(i - 1) == candidate.charAt(j - 2)
                && typed.charAt(i - 2) == candidate.charAt(j - 1);
        if (swapped) {
          distance[i][j] = Math.min(distance[i][j], distance[i - 2][j - 2] + 1);
        }
      }
    }
    return distance[typed.length()][candidate.length()];
  }
}
