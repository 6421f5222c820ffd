package dev.dcore.cli.sim.script;

import java.util.ArrayList;
import java.util.List;

/// A line diff between the expected and the actual output of a `dcore sim script` directive.
final class Difference {
  private Difference() {}

  /// Returns all lines in order, prefixed with `- ` if missing, `+ ` if unexpected, and two spaces
  /// if they are in the longest common subsequence.
  ///
  /// @return an empty list if the outputs are equal
  static List<String> of(List<String> expected, List<String> actual) {
    if (expected.equals(actual)) {
      return List.of();
    }
    int shorter = Math.min(expected.size(), actual.size());
    int prefixLength = 0;
    while (prefixLength < shorter && expected.get(prefixLength).equals(actual.get(prefixLength))) {
      prefixLength++;
    }
    int suffixLength = 0;
    while (suffixLength < shorter - prefixLength
        && expected.reversed().get(suffixLength).equals(actual.reversed().get(suffixLength))) {
      suffixLength++;
    }
    List<String> lines = new ArrayList<>();
    expected.subList(0, prefixLength).forEach(line -> lines.add("  " + line));
    lines.addAll(
        diffMiddle(
            expected.subList(prefixLength, expected.size() - suffixLength),
            actual.subList(prefixLength, actual.size() - suffixLength)));
    actual
        .subList(actual.size() - suffixLength, actual.size())
        .forEach(line -> lines.add("  " + line));
    return lines;
  }

  /// Diffs by dynamic programming, with memory proportional to the product of the two lengths.
  private static List<String> diffMiddle(List<String> expected, List<String> actual) {
    // common[i][j] is the length of the longest common subsequence of expected[i..] and
    // actual[j..].
    int[][] common = new int[expected.size() + 1][actual.size() + 1];
    for (int i = expected.size() - 1; i >= 0; i--) {
      for (int j = actual.size() - 1; j >= 0; j--) {
        common[i][j] =
            expected.get(i).equals(actual.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    List<String> lines = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < expected.size() || j < actual.size()) {
      boolean both = i < expected.size() && j < actual.size();
      if (both && expected.get(i).equals(actual.get(j))) {
        lines.add("  " + expected.get(i++));
        j++;
      } else if (j == actual.size() || (both && common[i + 1][j] >= common[i][j + 1])) {
        lines.add("- " + expected.get(i++));
      } else {
        lines.add("+ " + actual.get(j++));
      }
    }
    return lines;
  }
}
