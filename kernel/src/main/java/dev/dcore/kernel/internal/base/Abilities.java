package dev.dcore.kernel.internal.base;

import java.util.List;
import java.util.stream.Stream;

/// The capabilities of a replica, which depend on its release and its memory. Followers report them
/// to the Raft leader. This record can also describe what several replicas have in common.
///
/// @param version the newest command version that the replica supports, or 0 if not reported
/// @param heldBytesMax the size of the largest state that fits in the replica's memory, or 0 if not
///   reported
/// @param features the additional features that the replica can execute, each as `name/version`
///   without spaces. Support for a version implies support for all earlier ones
public record Abilities(int version, long heldBytesMax, List<String> features) {
  public static final Abilities UNKNOWN = new Abilities(0, 0, List.of());

  /// Returns the needed features that this replica does not support.
  public List<String> lacking(List<String> needed) {
    return needed.stream().filter(each -> !supports(each)).toList();
  }

  /// Returns the features that both lists support.
  public static List<String> common(List<String> first, List<String> second) {
    if (first.equals(second)) {
      return first;
    }
    Abilities one = new Abilities(0, 0, first);
    Abilities other = new Abilities(0, 0, second);
    return Stream.concat(first.stream(), second.stream())
        .distinct()
        .filter(each -> one.supports(each) && other.supports(each))
        .toList();
  }

  private boolean supports(String feature) {
    String name = feature.substring(0, feature.lastIndexOf('/') + 1);
    return features.stream()
        .anyMatch(
            supported ->
                supported.startsWith(name) && isVersionAtLeast(supported, feature, name.length()));
  }

  /// Returns whether the version in `supported` is at least the version in `other`. Both versions
  /// are decimal numbers that start at index `from`, so the longer string has the higher version.
  private static boolean isVersionAtLeast(String supported, String other, int from) {
    return supported.length() == other.length()
        ? supported.substring(from).compareTo(other.substring(from)) >= 0
        : supported.length() > other.length();
  }
}
