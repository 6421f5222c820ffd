package dev.dcore.kernel.internal.store.mvcc;

import java.util.List;
import java.util.regex.Pattern;

/// Lists the reserved keys in which the Spring starter and the Vert.x cluster manager store a
/// team's data. A team is identified by the name prefix that it may access, such as `billing/`.
/// Each method returns key prefixes relative to `dcore/`.
///
/// Access checks and quotas share this mapping, so that everything a team may write is charged to
/// its quota. Quotas affect the results of replicated commands, so the mapping must never change.
public final class FrameworkKeys {
  /// Matches the team prefixes that can own Vert.x clusters:
  ///
  /// - the start of a cluster's name, such as `bill`
  /// - a whole name and a slash, such as `billing/`
  /// - a hashed name and a slash: `#`, 64 hex digits and `/`
  ///
  /// Any other prefix, such as `billing/eu`, gets no Vert.x keys. It could match some of the keys
  /// inside another team's cluster.
  private static final Pattern CLUSTER = Pattern.compile("([A-Za-z0-9._-]+/?|#[0-9a-f]{64}/)?");

  private FrameworkKeys() {}

  /// Returns the key prefixes that Spring's scheduled methods use for their elections and run
  /// histories.
  ///
  /// @param escaped `prefix` in the escaped form that election keys use
  public static List<String> ofSchedules(String prefix, String escaped) {
    return List.of(
        "election/scheduled%2F" + escaped,
        "scheduled/" + prefix,
        "scheduled-run/" + prefix,
        "scheduled-copy/" + prefix);
  }

  /// Returns the key prefixes that Vert.x clusters use for their members, maps, locks and counters.
  /// For example, the team prefix `billing/` gives `vertx/billing/`, `lock/vertx:billing:` and
  /// `counter/vertx:billing:`, which cover the cluster named `billing`.
  public static List<String> ofVertx(String prefix) {
    String primitives = "vertx:" + prefix.replace('/', ':');
    return CLUSTER.matcher(prefix).matches()
        ? List.of("vertx/" + prefix, "lock/" + primitives, "counter/" + primitives)
        : List.of();
  }
}
