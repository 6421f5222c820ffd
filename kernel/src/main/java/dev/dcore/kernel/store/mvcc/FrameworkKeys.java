package dev.dcore.kernel.store.mvcc;

import java.util.List;
import java.util.regex.Pattern;

/// Where the Spring starter and the Vert.x cluster manager keep the things whose names have a
/// prefix. Each method returns prefixes of keys below `dcore/`. Rights and quotas both use them, so
/// that all that a team can write counts. Like every area of a quota, they must never change.
public final class FrameworkKeys {
  /// The start of a Vert.x cluster's name, a whole name, or the hash that stands for one. Any other
  /// prefix could select a part of another team's cluster.
  private static final Pattern CLUSTER = Pattern.compile("([A-Za-z0-9._-]+/?|#[0-9a-f]{64}/)?");

  private FrameworkKeys() {}

  /// Returns the elections and the histories of scheduled methods.
  ///
  /// @param escaped the same prefix, as it appears in the keys of elections
  public static List<String> ofSchedules(String prefix, String escaped) {
    return List.of(
        "election/scheduled%2F" + escaped,
        "scheduled/" + prefix,
        "scheduled-run/" + prefix,
        "scheduled-copy/" + prefix);
  }

  /// Returns the members, maps, locks and counters of Vert.x clusters. A cluster's name has no
  /// slash in these keys, so `billing/` includes `billing`.
  public static List<String> ofVertx(String prefix) {
    String primitives = "vertx:" + prefix.replace('/', ':');
    return CLUSTER.matcher(prefix).matches()
        ? List.of("vertx/" + prefix, "lock/" + primitives, "counter/" + primitives)
        : List.of();
  }
}
